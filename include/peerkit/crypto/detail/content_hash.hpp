// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A hash of bytes for which no second input can be found.
#ifndef PEERKIT_CRYPTO_DETAIL_CONTENT_HASH_HPP
#define PEERKIT_CRYPTO_DETAIL_CONTENT_HASH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// BLAKE2b with 256 bits.
[[nodiscard]] inline std::array<std::byte, 32> content_hash(byte_view of) noexcept {
    std::array<std::byte, 32> made{};
    crypto_generichash(detail::raw(made.data()), made.size(), detail::raw(of.data()), of.size(), nullptr, 0);
    return made;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
