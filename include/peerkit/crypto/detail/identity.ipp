// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/identity.hpp.
#ifndef PEERKIT_CRYPTO_DETAIL_IDENTITY_IPP
#define PEERKIT_CRYPTO_DETAIL_IDENTITY_IPP

#include <peerkit/crypto/identity.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

PEERKIT_DECL result<ed25519_identity> ed25519_identity::generate() noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    ed25519_identity made;
    crypto_sign_keypair(detail::raw(made.id_.bytes.data()), made.secret_.data());
    return made;
}

PEERKIT_DECL result<ed25519_identity> ed25519_identity::from_seed(std::span<std::byte const, seed_size> seed) noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    if (detail::is_one_value(seed)) return fail(crypto_error::weak_key, 0, "seed");
    ed25519_identity made;
    crypto_sign_seed_keypair(detail::raw(made.id_.bytes.data()), made.secret_.data(), detail::raw(seed.data()));
    return made;
}

PEERKIT_DECL signature ed25519_identity::sign(byte_view message) const noexcept {
    signature made;
    crypto_sign_detached(detail::raw(made.data()), nullptr, detail::raw(message.data()), message.size(),
                         secret_.data());
    return made;
}

PEERKIT_DECL bool ed25519_identity::verify(node_id const& id, byte_view message, byte_view given) noexcept {
    return given.size() == crypto_sign_BYTES &&
           crypto_sign_verify_detached(detail::raw(given.data()), detail::raw(message.data()), message.size(),
                                       detail::raw(id.bytes.data())) == 0;
}

PEERKIT_DECL secret_bytes<ed25519_identity::seed_size> ed25519_identity::seed() const noexcept {
    secret_bytes<seed_size> copy;
    crypto_sign_ed25519_sk_to_seed(copy.data(), secret_.data());
    return copy;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
