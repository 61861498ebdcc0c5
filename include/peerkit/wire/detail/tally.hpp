// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The message from which a member learns that it has missed broadcasts of the sender.
#ifndef PEERKIT_WIRE_DETAIL_TALLY_HPP
#define PEERKIT_WIRE_DETAIL_TALLY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/error.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// The body of a `tally` message. docs/internals/wire.md has the layout.
struct tally {
    static constexpr std::size_t size = limits_of(message_type::tally).least;

    std::uint64_t run = 0;     ///< the first bytes of the receiver's run key
    std::uint64_t session = 0; ///< of the sender's broadcasts
    std::uint64_t before = 0;  ///< the broadcasts up to this sequence may be older than the receiver's run
    std::uint64_t last = 0;    ///< the sequence of the sender's latest broadcast

    /// Reads a body. Bytes that a later version added at the end are ignored.
    /// @par Errors
    /// `truncated`; `reserved_incarnation` for a session or sequence that no broadcast can have; `not_canonical`
    [[nodiscard]] static result<tally> parse(byte_view body) noexcept {
        byte_reader in{body};
        tally const read{in.u64(), in.u64(), in.u64(), in.u64()};
        if (!in) return fail(wire_error::truncated, in.position(), "tally");
        auto const is_reserved = [](std::uint64_t number) { return number == 0 || number >= limits::incarnation; };
        if (is_reserved(read.session)) return fail(wire_error::reserved_incarnation, 8, "session");
        if (is_reserved(read.last)) return fail(wire_error::reserved_incarnation, 24, "sequence");
        if (read.before > read.last) return fail(wire_error::not_canonical, 16, "sequence");
        return read;
    }
    /// Adds the message to a packet, if it fits.
    void write(packet_writer& packet) const noexcept {
        byte_span const body = packet.body(message_type::tally, size);
        if (body.empty()) return;
        store_big(body.data(), run);
        store_big(body.data() + 8, session);
        store_big(body.data() + 16, before);
        store_big(body.data() + 24, last);
    }

    [[nodiscard]] friend bool operator==(tally const&, tally const&) = default;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
