// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The record, which is the signed announcement of a node: reads it in place, and writes it.
#ifndef PEERKIT_WIRE_RECORD_HPP
#define PEERKIT_WIRE_RECORD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/error.hpp>
#include <peerkit/wire/packed_range.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The fields of a record that decide whether it is newer than another one. Reading them is cheap, so receivers compare
/// them before they check a signature.
struct record_key {
    short_id subject{};
    std::uint64_t incarnation = 0;
    bool left = false; ///< the node has left
    [[nodiscard]] friend constexpr bool operator==(record_key const&, record_key const&) noexcept = default;
};

/// A view of a record, which is the signed announcement of a node: its description, id and incarnation. The bytes must
/// outlive the view. docs/internals/wire.md has the layout.
///
/// `parse` checks all but the signature; `crypto::verify_record` checks that. Only `to_description` allocates memory.
/// Several threads may read one view.
/// @par Example
/// @code
/// auto const received = wire::record_view::parse(body);
/// if (!received) return refuse(received.error());
/// if (!crypto::verify_record<crypto::ed25519_identity>(*received, network)) return refuse("bad signature");
/// for (std::string_view const role : received->roles()) log(received->name(), role);
/// @endcode
class record_view {
public:
    /// The offsets and sizes of the fields.
    using layout = record_layout;

    /// Makes a view of no record. Call only `bytes`, `size` and `operator bool` on it.
    constexpr record_view() noexcept = default;

    /// Checks a record: its layout, limits, texts and the order of its lists, but not the signature.
    /// @par Errors
    /// `wire_error`; the position is an offset in `bytes`
    [[nodiscard]] PEERKIT_DECL static result<record_view> parse(byte_view bytes) noexcept;
    /// Returns a view without any check, for bytes that `parse` has accepted before.
    [[nodiscard]] static constexpr record_view trusted(byte_view bytes) noexcept { return record_view{bytes}; }

    /// Returns the key of a record without any other check, to drop records that are already known. None if the bytes
    /// are too short for a record.
    [[nodiscard]] static constexpr std::optional<record_key> peek(byte_view bytes) noexcept {
        if (bytes.size() < layout::min_size) return std::nullopt;
        return record_view{bytes}.key();
    }

    /// Returns the bytes of the record.
    [[nodiscard]] constexpr byte_view bytes() const noexcept { return {data_, size_}; }
    /// Returns the number of bytes.
    [[nodiscard]] constexpr std::size_t size() const noexcept { return size_; }
    /// Returns false if this is a view of no record.
    [[nodiscard]] constexpr explicit operator bool() const noexcept { return size_ != 0; }

    /// Returns the id of the node.
    [[nodiscard]] node_id id() const noexcept { return node_id::from_bytes(at(layout::id, node_id::size)); }
    /// Returns the short id of the node.
    [[nodiscard]] constexpr peerkit::short_id short_id() const noexcept {
        return static_cast<peerkit::short_id>(load_big<std::uint64_t>(data_ + layout::id));
    }
    /// Returns the version of the announcement. Only the node itself can raise it.
    [[nodiscard]] constexpr std::uint64_t incarnation() const noexcept {
        return load_big<std::uint64_t>(data_ + layout::incarnation);
    }
    /// Returns true if the node has announced that it leaves.
    [[nodiscard]] constexpr bool left() const noexcept { return has_flag(layout::left_bit); }
    /// Returns true if the node can read compressed packets.
    [[nodiscard]] constexpr bool takes_compressed() const noexcept { return has_flag(layout::takes_compressed_bit); }
    /// Returns the fields that decide which of two records is newer.
    [[nodiscard]] constexpr record_key key() const noexcept { return {short_id(), incarnation(), left()}; }
    /// Returns the port for gossip, which is never 0.
    [[nodiscard]] constexpr std::uint16_t gossip_port() const noexcept {
        return load_big<std::uint16_t>(data_ + layout::gossip_port);
    }
    /// Returns the port of the node's HTTP API; 0 if it has none.
    [[nodiscard]] constexpr std::uint16_t api_port() const noexcept {
        return load_big<std::uint16_t>(data_ + layout::api_port);
    }
    /// Returns the name of the node.
    [[nodiscard]] std::string_view name() const noexcept { return detail::short_text(data_ + layout::name); }
    /// Returns the version of the program that the node announces; may be empty.
    [[nodiscard]] std::string_view version() const noexcept { return detail::short_text(data_ + version_offset()); }

    /// Returns the addresses (`typed_address`), the preferred one first.
    [[nodiscard]] constexpr packed_range<detail::packed_address> addresses() const noexcept {
        return packed_range<detail::packed_address>{data_ + addresses_offset()};
    }
    /// Returns the roles (`std::string_view`) in ascending order.
    [[nodiscard]] constexpr packed_range<detail::packed_text> roles() const noexcept {
        return packed_range<detail::packed_text>{addresses().after()};
    }
    /// Returns the capabilities (`std::string_view`) in ascending order.
    [[nodiscard]] constexpr packed_range<detail::packed_text> capabilities() const noexcept {
        return packed_range<detail::packed_text>{roles().after()};
    }
    /// Returns the labels (`label_view`) in ascending order of their keys.
    [[nodiscard]] constexpr packed_range<detail::packed_label> labels() const noexcept {
        return packed_range<detail::packed_label>{capabilities().after()};
    }
    /// Returns the services (`service_view`) in ascending order of their names.
    [[nodiscard]] constexpr packed_range<detail::packed_service> services() const noexcept {
        return packed_range<detail::packed_service>{labels().after()};
    }

    /// Returns the number of addresses.
    [[nodiscard]] constexpr std::size_t address_count() const noexcept { return addresses().size(); }
    /// Returns address `i` with its port, or with the gossip port if it has none. Returns an empty endpoint if there is
    /// no such address.
    [[nodiscard]] PEERKIT_DECL ip_endpoint gossip_endpoint(std::size_t i) const noexcept;
    /// Returns the first announced address with its port; an empty endpoint if there are no addresses. It need not be
    /// reachable from this node: send to `member_view::endpoint` instead.
    [[nodiscard]] constexpr ip_endpoint first_endpoint() const noexcept {
        std::byte const* const from = data_ + addresses_offset();
        if (from[0] == std::byte{0}) return {};
        typed_address const a = detail::packed_address::decode(from + 1);
        return {a.address, a.port != 0 ? a.port : gossip_port()};
    }

    /// Returns the index of an address for `gossip_endpoint`; none if the node does not announce it.
    [[nodiscard]] PEERKIT_DECL std::optional<std::size_t> index_of(ip_endpoint const& where) const noexcept;

    /// Returns the bytes of the description: all between the incarnation and the blocks or the signature.
    [[nodiscard]] constexpr byte_view said() const noexcept {
        return at(layout::gossip_port, size_ - layout::gossip_port - layout::signature_size - blocks().size());
    }
    /// Returns the blocks behind the description, one after another (`find_block`). Records of format 1 have none.
    [[nodiscard]] constexpr byte_view blocks() const noexcept {
        if (data_[layout::format] == std::byte{layout::format_version}) return {};
        std::byte const* const from = services().after();
        return {from, static_cast<std::size_t>(data_ + size_ - layout::signature_size - from)};
    }
    /// Returns the public key of the node's present run (`run_block`), 32 bytes; empty if there is none.
    [[nodiscard]] constexpr byte_view run_key() const noexcept {
        auto const run = find_block(blocks(), run_block::type);
        return run ? run->subspan(2, run_block::key_size) : byte_view{};
    }
    /// Returns a number that identifies the node's present run: the start of `run_key`, or 0 if there is none.
    [[nodiscard]] std::uint64_t session() const noexcept {
        byte_view const key = run_key();
        return key.empty() ? 0 : load_big<std::uint64_t>(key.data());
    }
    /// Returns true if the record revokes the identity of the node for good.
    [[nodiscard]] constexpr bool revoked() const noexcept {
        return left() && incarnation() == limits::last_incarnation;
    }
    /// Returns the node that replaces a revoked one in lists of allowed nodes; zero if there is none.
    [[nodiscard]] node_id successor() const noexcept {
        auto const named = revoked() ? find_block(blocks(), layout::successor_block) : std::nullopt;
        return named && named->size() == node_id::size ? node_id::from_bytes(*named) : node_id{};
    }
    /// Returns the versions of the protocol that the node supports; none if it does not announce them.
    [[nodiscard]] constexpr std::optional<version_range> versions() const noexcept {
        auto const run = find_block(blocks(), run_block::type);
        if (!run) return std::nullopt;
        return version_range{std::to_integer<std::uint8_t>((*run)[0]), std::to_integer<std::uint8_t>((*run)[1])};
    }
    /// Returns all bytes but the signature. The signature covers them, and the id of the network.
    [[nodiscard]] constexpr byte_view unsigned_part() const noexcept { return {data_, size_ - layout::signature_size}; }
    /// Returns the signature, 64 bytes.
    [[nodiscard]] constexpr byte_view signature() const noexcept {
        return at(size_ - layout::signature_size, layout::signature_size);
    }

    /// Returns the value of a label; none if there is no such label.
    [[nodiscard]] std::optional<std::string_view> label_value(std::string_view key) const noexcept {
        for (label_view const& l : labels()) {
            if (l.key == key) return l.value;
        }
        return std::nullopt;
    }
    /// Returns true if the node has a role.
    [[nodiscard]] bool has_role(std::string_view role) const noexcept {
        for (std::string_view const r : roles()) {
            if (r == role) return true;
        }
        return false;
    }

    /// Returns true if the node has a capability.
    [[nodiscard]] bool has_capability(std::string_view capability) const noexcept {
        for (std::string_view const c : capabilities()) {
            if (c == capability) return true;
        }
        return false;
    }

    /// Returns a copy of the description.
    [[nodiscard]] PEERKIT_DECL description to_description() const;

    /// Compares all bytes.
    [[nodiscard]] friend bool operator==(record_view const& left, record_view const& right) noexcept {
        return equal(left.bytes(), right.bytes());
    }

private:
    constexpr explicit record_view(byte_view bytes) noexcept : data_{bytes.data()}, size_{bytes.size()} {}

    [[nodiscard]] constexpr bool has_flag(unsigned bit) const noexcept {
        return (std::to_integer<unsigned>(data_[layout::flags]) & bit) != 0;
    }
    [[nodiscard]] constexpr byte_view at(std::size_t offset, std::size_t count) const noexcept {
        return {data_ + offset, count};
    }
    [[nodiscard]] constexpr std::size_t version_offset() const noexcept {
        return layout::name + detail::short_size(data_ + layout::name);
    }
    [[nodiscard]] constexpr std::size_t addresses_offset() const noexcept {
        return version_offset() + detail::short_size(data_ + version_offset());
    }

    std::byte const* data_ = nullptr;
    std::size_t size_ = 0;
};

static_assert(std::is_trivially_copyable_v<record_view>);

namespace detail {

/// Checks everything that `record_view::parse` promises, over the record without its signature.
[[nodiscard]] PEERKIT_DECL result<void> check_unsigned_record(byte_view bytes) noexcept;
/// Returns the size of the record of `d` without blocks and signature.
[[nodiscard]] PEERKIT_DECL result<std::size_t> measure_record(description const& d) noexcept;

} // namespace detail

/// Writes a record without its signature to `out`, and returns the number of bytes written. The signature belongs
/// directly behind them. `crypto::sign_record` does both.
/// @param d the description; call `peerkit::normalize` on it first
/// @param id the node
/// @param incarnation from 1 to `limits::incarnation - 1`
/// @param left whether the node announces that it leaves
/// @param out room for the record; the signature is not written and needs no room here
/// @param blocks further blocks, one after another, in ascending order of their types
/// @par Errors
/// `wire_error::record_too_large` (position: the size; the field names the part that is too long);
/// `wire_error::no_room` (position: the size needed); `wire_error::not_canonical` if the description is not normalized;
/// those of `record_view::parse`
[[nodiscard]] PEERKIT_DECL result<std::size_t> encode_record(description const& d, node_id const& id,
                                                             std::uint64_t incarnation, bool left, byte_span out,
                                                             byte_view blocks = {}) noexcept;

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/record.ipp>
#endif

#endif
