// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Initialises libsodium.
#ifndef PEERKIT_CRYPTO_SODIUM_HPP
#define PEERKIT_CRYPTO_SODIUM_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/detail/config.hpp>

#include <sodium.h>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Initialises libsodium. May be called any number of times and from any thread. The functions of this layer that make
/// or read secrets call it themselves.
/// @par Errors
/// `unavailable`. Later calls fail too.
///
/// @par Example
/// @code
/// if (auto const ready = crypto::ensure_sodium(); !ready) return fail(ready.error());
/// @endcode
[[nodiscard]] inline result<void> ensure_sodium() noexcept {
    static int const state = sodium_init();
    if (state < 0) return fail(crypto_error::unavailable, 0, "libsodium");
    return {};
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
