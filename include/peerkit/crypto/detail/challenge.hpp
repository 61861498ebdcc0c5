// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lets a node prove that it has its private key: it signs bytes that the other side has chosen.
#ifndef PEERKIT_CRYPTO_DETAIL_CHALLENGE_HPP
#define PEERKIT_CRYPTO_DETAIL_CHALLENGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// The prefix of the signed bytes. It makes the signature useless for any other purpose.
inline constexpr std::string_view challenge_domain{"peerkit/challenge/1\0", 20};

/// The maximum size of a challenge in bytes. Use at least 16 random bytes, so that no earlier answer fits.
inline constexpr std::size_t largest_challenge = 64;
/// The maximum size of a subject in bytes.
inline constexpr std::size_t largest_subject = 2048;

namespace detail {
/// The challenge behind its size, then what the answer is about: whoever chooses the one cannot write the other.
[[nodiscard]] inline byte_view challenge_to_sign(network_id const& network, byte_view challenge, byte_view subject,
                                                 signing_room& room) {
    std::array<std::byte, 1 + largest_challenge + largest_subject> both;
    byte_writer to{both};
    to.short_bytes(challenge);
    to.bytes(subject);
    return bytes_to_sign(challenge_domain, network, to.written(), room);
}
[[nodiscard]] constexpr bool is_challenge(byte_view challenge, byte_view subject) noexcept {
    return !challenge.empty() && challenge.size() <= largest_challenge && subject.size() <= largest_subject;
}
} // namespace detail

/// Returns the answer of `signer` to a challenge, for one network.
/// @param signer the identity of this node
/// @param network the network for which the answer is valid
/// @param challenge the bytes that the other side has sent
/// @param subject what the answer is for, in words that the signer chooses, such as the name of the receiver. The other
/// side verifies it too. So a receiver cannot pass the challenge of a third party to this node and use the answer
/// there.
/// @par Errors
/// `wire_error::bad_length` if the challenge is empty or longer than `largest_challenge`, or the subject is longer than
/// `largest_subject`.
///
/// @par Example
/// @code
/// auto const proof = crypto::sign_challenge(identity, network, challenge, as_bytes("door 7"));
/// if (!proof) return fail(proof.error());
/// // The door that sent the challenge checks the answer:
/// if (crypto::verify_challenge<crypto::ed25519_identity>(id, network, challenge, *proof, as_bytes("door 7"))) open();
/// @endcode
template <SigningSigns Signer>
[[nodiscard]] result<signature> sign_challenge(Signer const& signer, network_id const& network, byte_view challenge,
                                               byte_view subject = {}) {
    if (!detail::is_challenge(challenge, subject)) {
        return fail(wire::wire_error::bad_length, challenge.size(), "challenge");
    }
    signing_room room;
    return signer.sign(detail::challenge_to_sign(network, challenge, subject, room));
}

/// Returns whether `proof` is the answer of the node `who` to this challenge, with this subject and for this network.
template <SigningVerifies Signer>
[[nodiscard]] bool verify_challenge(node_id const& who, network_id const& network, byte_view challenge, byte_view proof,
                                    byte_view subject = {}) {
    if (!detail::is_challenge(challenge, subject)) return false;
    signing_room room;
    return Signer::verify(who, detail::challenge_to_sign(network, challenge, subject, room), proof);
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
