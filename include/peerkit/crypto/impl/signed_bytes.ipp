// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/detail/signed_bytes.hpp.
#ifndef PEERKIT_CRYPTO_IMPL_SIGNED_BYTES_IPP
#define PEERKIT_CRYPTO_IMPL_SIGNED_BYTES_IPP

#include <peerkit/crypto/detail/signed_bytes.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

namespace detail {

PEERKIT_DECL byte_view bytes_to_sign(std::string_view domain, network_id const& network, byte_view bytes,
                                     byte_span room) noexcept {
    std::size_t const before = before_signed(domain);
    copy_bytes(as_bytes(domain), room);
    copy_bytes(network.bytes, room.subspan(domain.size()));
    copy_bytes(bytes, room.subspan(before));
    return room.first(before + bytes.size());
}

PEERKIT_DECL byte_view bytes_to_sign(std::string_view domain, network_id const& network, byte_view bytes,
                                     signing_room& room) {
    std::size_t const size = before_signed(domain) + bytes.size();
    if (room.size() < size) room.resize(size);
    return bytes_to_sign(domain, network, bytes, byte_span{room});
}

} // namespace detail

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
