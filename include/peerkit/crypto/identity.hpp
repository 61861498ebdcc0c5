// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The identity of a node: an Ed25519 key pair.
#ifndef PEERKIT_CRYPTO_IDENTITY_HPP
#define PEERKIT_CRYPTO_IDENTITY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// An Ed25519 key pair (RFC 8032), made with libsodium. Models `Signing`.
///
/// Can be moved but not copied, and overwrites its secret when it is destroyed. Several threads may call const
/// functions at the same time. `load_or_create_identity` keeps an identity in a file (crypto/key_file.hpp).
///
/// @par Example
/// @code
/// auto const identity = crypto::ed25519_identity::generate();
/// if (!identity) return fail(identity.error());
/// auto const signature = identity->sign(message);
/// log(crypto::ed25519_identity::verify(identity->id(), message, signature)); // true
/// @endcode
class ed25519_identity {
public:
    /// The number of secret bytes from which an identity is made.
    static constexpr std::size_t seed_size = crypto_sign_SEEDBYTES;

    /// Returns a new random identity.
    /// @par Errors
    /// `unavailable`
    [[nodiscard]] PEERKIT_DECL static result<ed25519_identity> generate() noexcept;
    /// Returns the identity that belongs to 32 secret bytes.
    /// @par Errors
    /// `unavailable`, `weak_key`
    [[nodiscard]] PEERKIT_DECL static result<ed25519_identity> from_seed(
        std::span<std::byte const, seed_size> seed) noexcept;

    /// Returns the public key, which is the id of the node.
    [[nodiscard]] node_id id() const noexcept { return id_; }

    /// Returns the signature of a message.
    [[nodiscard]] PEERKIT_DECL signature sign(byte_view message) const noexcept;

    /// Returns whether `given` is the signature of the message by the node `id`.
    ///
    /// Accepts exactly the signatures that `crypto_sign_verify_detached` of libsodium accepts.
    [[nodiscard]] PEERKIT_DECL static bool verify(node_id const& id, byte_view message, byte_view given) noexcept;

    /// Returns the 32 secret bytes, for a key file.
    [[nodiscard]] PEERKIT_DECL secret_bytes<seed_size> seed() const noexcept;

private:
    ed25519_identity() noexcept = default;

    node_id id_;
    secret_bytes<crypto_sign_SECRETKEYBYTES> secret_;
};

static_assert(check_signing<ed25519_identity>());
static_assert(sizeof(signature) == crypto_sign_BYTES && node_id::size == crypto_sign_PUBLICKEYBYTES);

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/detail/identity.ipp>
#endif

#endif
