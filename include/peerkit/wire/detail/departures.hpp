// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The message with which nodes compare the members that died or left.
#ifndef PEERKIT_WIRE_DETAIL_DEPARTURES_HPP
#define PEERKIT_WIRE_DETAIL_DEPARTURES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// The short ids whose first `bits` bits equal `prefix`.
struct id_range {
    static constexpr unsigned step = 4; ///< a range splits into 2^`step` parts
    static constexpr unsigned parts = 1U << step;
    static constexpr unsigned max_bits = 32;

    std::uint8_t bits = 0;
    std::uint32_t prefix = 0;

    [[nodiscard]] constexpr bool contains(short_id key) const noexcept {
        return bits == 0 || static_cast<std::uint64_t>(key) >> (64U - bits) == prefix;
    }
    [[nodiscard]] constexpr unsigned part_of(short_id key) const noexcept {
        return static_cast<unsigned>(static_cast<std::uint64_t>(key) >> (64U - bits - step)) % parts;
    }
    /// Requires `bits < max_bits`.
    [[nodiscard]] constexpr id_range part(unsigned index) const noexcept {
        return {static_cast<std::uint8_t>(bits + step), prefix << step | index};
    }
};

/// What a node knows about a member that died or left. Unlike a record, it is not signed.
struct departed_member {
    static constexpr std::size_t size = 8 + 8 + 1 + 4 + 4;
    static constexpr std::uint8_t has_record = 4; ///< a flag beside `dead_flags`: the sender can supply the record

    short_id key{};
    std::uint64_t incarnation = 0;
    std::uint8_t flags = 0;
    std::uint32_t age = 0;     ///< seconds since the departure
    std::uint32_t entries = 0; ///< the low bits of the sum of its entries' fingerprints
};

/// The body of a `departures` message. docs/internals/wire.md has the layout.
class departures_view {
public:
    enum class kind : std::uint8_t {
        sums,     ///< a digest for each part of the range
        question, ///< all departed members in the range; the receiver responds with those that differ
        news,     ///< some departed members; needs no response
    };
    using range_sums = std::array<std::uint32_t, id_range::parts>;
    static constexpr std::size_t head = limits_of(message_type::departures).least;
    /// Fits into a datagram beside a digest, even through a relay.
    static constexpr std::size_t max_members = 32;

    /// @par Errors
    /// `truncated`, `bad_flags`, `not_canonical`, `bad_length`, `reserved_incarnation`
    [[nodiscard]] static result<departures_view> parse(byte_view body) noexcept {
        if (body.size() < head) return fail(wire_error::truncated, body.size(), "departures");
        departures_view const view{body};
        if (view.type() > kind::news) return fail(wire_error::bad_flags, 0, "departures");
        id_range const range = view.range();
        unsigned const max_bits = id_range::max_bits - (view.type() == kind::sums ? id_range::step : 0);
        if (range.bits > max_bits || range.bits % id_range::step != 0 || std::uint64_t{range.prefix} >> range.bits != 0)
            return fail(wire_error::not_canonical, 1, "range");
        std::size_t const rest = body.size() - head;
        bool const has_valid_size = view.type() == kind::sums
                                        ? rest == sizeof(range_sums)
                                        : rest % departed_member::size == 0 && view.size() <= max_members;
        if (!has_valid_size) return fail(wire_error::bad_length, head, "departures");
        for (std::size_t i = 0; i < view.size(); ++i) {
            if (view[i].incarnation == 0 || view[i].incarnation >= limits::last_incarnation)
                return fail(wire_error::reserved_incarnation, head + i * departed_member::size + 8, "incarnation");
        }
        return view;
    }

    [[nodiscard]] kind type() const noexcept { return static_cast<kind>(body_[0]); }
    [[nodiscard]] id_range range() const noexcept {
        return {std::to_integer<std::uint8_t>(body_[1]), load_big<std::uint32_t>(body_.data() + 2)};
    }
    /// Only for `kind::sums`.
    [[nodiscard]] std::uint32_t sum(unsigned part) const noexcept {
        return load_big<std::uint32_t>(body_.data() + head + part * sizeof(std::uint32_t));
    }
    /// The number of members.
    [[nodiscard]] std::size_t size() const noexcept {
        return type() == kind::sums ? 0 : (body_.size() - head) / departed_member::size;
    }
    [[nodiscard]] departed_member operator[](std::size_t i) const noexcept {
        byte_reader in{body_.subspan(head + i * departed_member::size)};
        return {short_id{in.u64()}, in.u64(), in.u8(), in.u32(), in.u32()};
    }

    /// These return false if the message does not fit.
    /// @{
    static bool write(packet_writer& packet, id_range range, range_sums const& sums) noexcept {
        byte_writer out = begin(packet, kind::sums, range, sizeof sums);
        for (std::uint32_t const sum : sums) out.u32(sum);
        return static_cast<bool>(out);
    }
    static bool write(packet_writer& packet, kind type, id_range range,
                      std::span<departed_member const> members) noexcept {
        byte_writer out = begin(packet, type, range, members.size() * departed_member::size);
        for (departed_member const& member : members) {
            out.u64(static_cast<std::uint64_t>(member.key));
            out.u64(member.incarnation);
            out.u8(member.flags);
            out.u32(member.age);
            out.u32(member.entries);
        }
        return static_cast<bool>(out);
    }
    /// @}

private:
    explicit departures_view(byte_view body) noexcept : body_{body} {}

    [[nodiscard]] static byte_writer begin(packet_writer& packet, kind type, id_range range,
                                           std::size_t size) noexcept {
        byte_writer out{packet.body(message_type::departures, head + size)};
        out.u8(static_cast<std::uint8_t>(type));
        out.u8(range.bits);
        out.u32(range.prefix);
        return out;
    }

    byte_view body_;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
