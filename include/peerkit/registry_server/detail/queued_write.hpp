// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes that a replica forwards to the root of the registries.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_QUEUED_WRITE_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_QUEUED_WRITE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// A registration or deregistration that a replica has accepted and forwards to the root.
///
/// @par Example
/// @code
/// registry::forward_write const& request = std::get<registry::forward_write>(outbox.requests.front());
/// if (auto const* gone = std::get_if<registry::deregistration>(&request.write.what)) log(gone->id);
/// @endcode
struct queued_write {
    std::uint64_t number = 0; ///< later writes have higher numbers
    std::variant<registration, deregistration> what{};
    std::uint64_t source = 0; ///< a number for the source address of the request; 0: not limited

    /// Returns the node that the write is about.
    [[nodiscard]] node_id id() const noexcept {
        if (auto const* const gone = std::get_if<deregistration>(&what)) return gone->id;
        return wire::record_view::trusted(std::get<registration>(what).record).id();
    }
    /// Returns the lease of the registration.
    [[nodiscard]] lease_id lease() const noexcept {
        if (auto const* const gone = std::get_if<deregistration>(&what)) return gone->lease;
        return std::get<registration>(what).lease;
    }

    /// Returns the bytes to store. They do not contain what is needed only to check the write, such as the proof.
    [[nodiscard]] std::vector<std::byte> encode() const {
        std::vector<std::byte> bytes(8 + node_id::size + 16 + limits::described + max_domain + max_registry_text +
                                     max_found_by);
        byte_writer to{bytes};
        if (auto const* const gone = std::get_if<deregistration>(&what)) {
            to.u8(deregister_tag);
            to.bytes(gone->lease.bytes);
            to.bytes(gone->id.bytes);
        } else {
            auto const& r = std::get<registration>(what);
            to.u8(register_tag);
            to.bytes(r.lease.bytes);
            to.u16(static_cast<std::uint16_t>(r.record.size()));
            to.bytes(r.record);
            to.short_bytes(as_bytes(r.domain));
            to.u16(static_cast<std::uint16_t>(r.registry.size()));
            to.bytes(as_bytes(r.registry));
            to.short_bytes(as_bytes(r.found_by));
        }
        bytes.resize(to.position());
        return bytes;
    }
    /// Reads stored bytes.
    ///
    /// @par Errors
    /// `malformed` with the offset.
    [[nodiscard]] static result<queued_write> decode(std::uint64_t number, byte_view bytes) {
        byte_reader from{bytes};
        queued_write made{number, {}};
        std::uint8_t const tag = from.u8();
        lease_id lease;
        copy_bytes(from.bytes(lease.bytes.size()), lease.bytes);
        if (tag == deregister_tag) {
            made.what = deregistration{node_id::from_bytes(from.bytes(node_id::size)), lease};
        } else if (tag == register_tag) {
            registration r;
            r.lease = lease;
            byte_view const record = from.bytes(from.u16());
            r.record.assign(record.begin(), record.end());
            r.domain = as_text(from.short_bytes());
            r.registry = as_text(from.bytes(from.u16()));
            r.found_by = as_text(from.short_bytes());
            if (auto const ok = wire::record_view::parse(r.record); !ok) {
                return fail(registry_error::malformed, from.position(), "record");
            }
            if (r.domain.size() > max_domain || r.registry.size() > max_registry_text ||
                r.found_by.size() > max_found_by) {
                return fail(registry_error::malformed, from.position(), "queued write");
            }
            made.what = std::move(r);
        } else {
            return fail(registry_error::malformed, 0, "kind of write");
        }
        if (!from || from.remaining() != 0) return fail(registry_error::malformed, from.position(), "queued write");
        return made;
    }

private:
    static constexpr std::uint8_t register_tag = 1, deregister_tag = 2;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
