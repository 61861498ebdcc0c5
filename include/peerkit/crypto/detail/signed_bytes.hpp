// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What is signed: purpose, network and content together, so that no signature can be used for anything else.
#ifndef PEERKIT_CRYPTO_DETAIL_SIGNED_BYTES_HPP
#define PEERKIT_CRYPTO_DETAIL_SIGNED_BYTES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/entry.hpp>
#include <peerkit/wire/error.hpp>
#include <peerkit/wire/user_message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Where the bytes that are signed are put together; keeps its memory from one signature to the next.
using signing_room = std::vector<std::byte>;

namespace detail {

/// The size of domain and network id.
[[nodiscard]] constexpr std::size_t before_signed(std::string_view domain) noexcept {
    return domain.size() + sizeof(network_id::bytes);
}

/// Puts domain, network id and `bytes` together at the front of `room`, which is large enough.
[[nodiscard]] PEERKIT_DECL byte_view bytes_to_sign(std::string_view domain, network_id const& network, byte_view bytes,
                                                   byte_span room) noexcept;
/// The same in memory that grows if it has to.
[[nodiscard]] PEERKIT_DECL byte_view bytes_to_sign(std::string_view domain, network_id const& network, byte_view bytes,
                                                   signing_room& room);

} // namespace detail

/// Separates signatures over the keys of streams from every other use of a node's key.
inline constexpr std::string_view stream_key_domain{"peerkit/stream-key/2\0", 21};

/// What a node signs to prove which node is at the other end of a stream: the key that it proves in the handshake
/// (`stream_keys::ours`).
[[nodiscard]] inline auto stream_key_to_sign(network_id const& network, stream_keys::proven_key const& key) noexcept {
    std::array<std::byte, detail::before_signed(stream_key_domain) + sizeof key> made;
    static_cast<void>(detail::bytes_to_sign(stream_key_domain, network, key, made));
    return made;
}

/// Separates broadcast signatures from every other use of a node's key.
inline constexpr std::string_view broadcast_domain{"peerkit/broadcast/1\0", 20};

/// Writes and signs a broadcast of `signer` into `out`; the view covers the bytes written. The caller never signs two
/// broadcasts with the same session and sequence.
/// @par Errors those of `wire::check_topic`; `bad_length` for a payload over `limits::payload`; `no_room`;
/// `reserved_incarnation` for a session or sequence out of range
template <SigningSigns Signer>
[[nodiscard]] result<wire::broadcast_view> sign_broadcast(Signer const& signer, network_id const& network,
                                                          std::uint64_t session, std::uint64_t sequence,
                                                          std::string_view topic, byte_view payload, signing_room& room,
                                                          byte_span out) {
    using wire::broadcast_view, wire::wire_error;
    if (auto const ok = wire::check_topic(topic); !ok) return fail(ok.error());
    if (payload.size() > limits::payload) return fail(wire_error::bad_length, payload.size(), "payload");
    std::size_t const size = broadcast_view::size_of(topic, payload.size());
    if (out.size() < size) return fail(wire_error::no_room, size, "broadcast");
    byte_view const part = broadcast_view::write(out, signer.id().short_id(), session, sequence, topic, payload);
    if (part.empty()) return fail(wire_error::reserved_incarnation, 8, "session and sequence");
    copy_bytes(signer.sign(detail::bytes_to_sign(broadcast_domain, network, part, room)), out.subspan(part.size()));
    return broadcast_view::parse(out.first(size));
}

/// Separates entry signatures from every other use of a node's key.
inline constexpr std::string_view entry_domain{"peerkit/entry/1\0", 16};

/// Writes and signs an entry of `signer` into `out`; the view covers the bytes written. The caller never signs two
/// entries with the same version.
/// @par Errors those of `wire::check_entry_key`; `bad_length` for a value over `limits::entry_value`, its size the
/// position; `no_room`; `reserved_incarnation` for a version out of range; `trailing_bytes` for erased with a value
template <SigningSigns Signer>
[[nodiscard]] result<wire::entry_view> sign_entry(Signer const& signer, network_id const& network,
                                                  std::uint64_t version, std::string_view key, byte_view value,
                                                  bool erased, signing_room& room, byte_span out) {
    using wire::entry_view, wire::wire_error;
    if (auto const ok = wire::check_entry_key(key); !ok) return fail(ok.error());
    if (value.size() > limits::entry_value) return fail(wire_error::bad_length, value.size(), "entry value");
    if (erased && !value.empty()) return fail(wire_error::trailing_bytes, 0, "entry value");
    std::size_t const size = entry_view::size_of(key, value.size());
    if (out.size() < size) return fail(wire_error::no_room, size, "entry");
    byte_view const part = entry_view::write(out, signer.id().short_id(), version, key, value, erased);
    if (part.empty()) return fail(wire_error::reserved_incarnation, 8, "version");
    copy_bytes(signer.sign(detail::bytes_to_sign(entry_domain, network, part, room)), out.subspan(part.size()));
    return entry_view::trusted(out.first(size));
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/impl/signed_bytes.ipp>
#endif

#endif
