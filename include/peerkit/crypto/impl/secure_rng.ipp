// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/secure_rng.hpp.
#ifndef PEERKIT_CRYPTO_IMPL_SECURE_RNG_IPP
#define PEERKIT_CRYPTO_IMPL_SECURE_RNG_IPP

#include <peerkit/crypto/secure_rng.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

PEERKIT_DECL result<secure_rng> secure_rng::make() noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    secure_rng made;
    made.reseed();
    return made;
}

PEERKIT_DECL secure_rng& secure_rng::operator=(secure_rng&& from) noexcept {
    if (this != &from) {
        block_ = std::move(from.block_);
        next_ = from.next_;
        from.reseed();
    }
    return *this;
}

PEERKIT_DECL void secure_rng::reseed() noexcept {
    block_.wipe();
    randombytes_buf(block_.data(), key_size);
    next_ = block_size;
}

PEERKIT_DECL void secure_rng::refill() noexcept {
    constexpr unsigned char no_nonce[crypto_stream_chacha20_NONCEBYTES] = {};
    secret_bytes<key_size> key{std::span<std::byte const, key_size>{block_.view().first(key_size)}};
    crypto_stream_chacha20(block_.data(), block_size, no_nonce, key.data());
    next_ = key_size;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
