// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of an identity that signs messages.
#ifndef PEERKIT_CRYPTO_SIGNING_HPP
#define PEERKIT_CRYPTO_SIGNING_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <concepts>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// An Ed25519 signature (RFC 8032), 64 bytes.
using signature = std::array<std::byte, 64>;

/// `signer.id()` returns the id of the node, which is its public key. It never changes.
template <typename T>
concept SigningHasId = requires(T const& signer) {
    { signer.id() } noexcept -> std::same_as<node_id>;
};

/// `signer.sign(message)` returns a signature that `T::verify` accepts for `signer.id()`.
template <typename T>
concept SigningSigns = requires(T const& signer, byte_view message) {
    { signer.sign(message) } noexcept -> std::same_as<signature>;
};

/// `T::verify(id, message, signature)` returns whether the node `id` has signed the message. It returns false for
/// signatures that do not have 64 bytes, and for ids that are not proper keys.
template <typename T>
concept SigningVerifies = requires(node_id const& id, byte_view bytes) {
    { T::verify(id, bytes, bytes) } noexcept -> std::same_as<bool>;
};

/// The identity of a node. Models: `ed25519_identity` (crypto/identity.hpp), and for simulations `fake_identity`
/// (crypto/fake.hpp). See docs/internals/extend.md.
template <typename T>
concept Signing = SigningHasId<T> && SigningSigns<T> && SigningVerifies<T>;

/// Returns true if `T` is `Signing`. Otherwise the program does not compile, and the message names what is missing.
///
/// @par Example
/// @code
/// static_assert(crypto::check_signing<crypto::ed25519_identity>());
/// @endcode
template <typename T>
consteval bool check_signing() {
    static_assert(SigningHasId<T>,
                  "peerkit: a Signing needs `node_id id() const noexcept`; see docs/internals/extend.md");
    static_assert(SigningSigns<T>, "peerkit: a Signing needs `signature sign(byte_view message) const noexcept`; see "
                                   "docs/internals/extend.md");
    static_assert(SigningVerifies<T>,
                  "peerkit: a Signing needs `static bool verify(node_id const&, byte_view message, byte_view "
                  "signature) noexcept`; see docs/internals/extend.md");
    return Signing<T>;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
