// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What is signed: purpose, network and content together, so that no signature can be used for anything else.
#ifndef PEERKIT_CRYPTO_DETAIL_SIGNED_BYTES_HPP
#define PEERKIT_CRYPTO_DETAIL_SIGNED_BYTES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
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
[[nodiscard]] inline byte_view bytes_to_sign(std::string_view domain, network_id const& network, byte_view bytes,
                                             byte_span room) noexcept {
    std::size_t const before = before_signed(domain);
    copy_bytes(as_bytes(domain), room);
    copy_bytes(network.bytes, room.subspan(domain.size()));
    copy_bytes(bytes, room.subspan(before));
    return room.first(before + bytes.size());
}
/// The same in memory that grows if it has to.
[[nodiscard]] inline byte_view bytes_to_sign(std::string_view domain, network_id const& network, byte_view bytes,
                                             signing_room& room) {
    std::size_t const size = before_signed(domain) + bytes.size();
    if (room.size() < size) room.resize(size);
    return bytes_to_sign(domain, network, bytes, byte_span{room});
}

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

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
