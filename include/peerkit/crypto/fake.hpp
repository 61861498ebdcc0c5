// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replacements for signatures and encryption in simulations and fuzz tests. They are fast, deterministic and insecure.
#ifndef PEERKIT_CRYPTO_FAKE_HPP
#define PEERKIT_CRYPTO_FAKE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// An identity for simulations, made from a number. Models `Signing`. Anyone can forge its signatures.
///
/// @par Example
/// @code
/// crypto::fake_identity const identity{42};
/// auto const signature = identity.sign(message);
/// log(crypto::fake_identity::verify(identity.id(), message, signature)); // true
/// @endcode
class fake_identity {
public:
    /// Creates the identity of a number.
    explicit constexpr fake_identity(std::uint64_t seed) noexcept {
        seeded_rng rng{seed};
        for (std::size_t i = 0; i < node_id::size; i += 8) store_big(id_.bytes.data() + i, rng());
    }

    /// Returns the id of the node.
    [[nodiscard]] constexpr node_id id() const noexcept { return id_; }
    /// Returns the signature of a message.
    [[nodiscard]] signature sign(byte_view message) const noexcept { return signature_of(id_, message); }
    /// Returns whether the signature belongs to this id and message.
    [[nodiscard]] static bool verify(node_id const& id, byte_view message, byte_view given) noexcept {
        return equal(signature_of(id, message), given);
    }

private:
    [[nodiscard]] static signature signature_of(node_id const& id, byte_view message) noexcept {
        word_hash hash{0x7369676e61747572ULL};
        hash.part(id.bytes);
        hash.part(message);
        seeded_rng words{hash.value()};
        signature made;
        for (std::size_t i = 0; i < made.size(); i += 8) store_big(made.data() + i, words());
        return made;
    }

    node_id id_;
};

/// Sealing for simulations. Models `FrameSealing`. It does not encrypt, but it refuses damaged packets and those of
/// other keys, networks and receivers.
///
/// @par Example
/// @code
/// crypto::fake_sealing const sealing{7};
/// log(sealing.knows(sealing.key_id())); // true
/// @endcode
class fake_sealing {
public:
    /// The suite that it replaces.
    static constexpr std::uint8_t suite = wire::suites::xchacha20poly1305;

    /// Creates a sealing with one key.
    explicit constexpr fake_sealing(std::uint64_t key = 0) noexcept : fake_sealing{key, key} {}
    /// Creates a sealing that seals with the first key and opens with both, as nodes do while the key of their network
    /// changes.
    constexpr fake_sealing(std::uint64_t seals, std::uint64_t opens) noexcept : key_{seals}, other_{opens} {}

    /// Returns the key id of a key.
    [[nodiscard]] static constexpr std::uint32_t id_of(std::uint64_t key) noexcept {
        return static_cast<std::uint32_t>(word_hash::mixed(key ^ 0x6b65796964ULL));
    }
    /// Returns the id of the first key.
    [[nodiscard]] constexpr std::uint32_t key_id() const noexcept { return id_of(key_); }
    /// Returns whether one of the keys has that id.
    [[nodiscard]] constexpr bool knows(std::uint32_t id) const noexcept {
        return id == key_id() || id == id_of(other_);
    }

    /// Writes the tag into the last 16 bytes. The text stays readable.
    void seal(nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
        std::size_t const text = text_then_tag.size() - wire::envelope::tail;
        copy_bytes(tag(key_, nonce, ad, text_then_tag.first(text)), text_then_tag.subspan(text));
    }
    /// Returns whether the tag fits.
    [[nodiscard]] bool open(std::uint32_t id, nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
        if (!knows(id)) return false;
        std::size_t const text = text_then_tag.size() - wire::envelope::tail;
        std::uint64_t const key = id == key_id() ? key_ : other_;
        return equal(tag(key, nonce, ad, text_then_tag.first(text)), text_then_tag.subspan(text));
    }

private:
    [[nodiscard]] static std::array<std::byte, wire::envelope::tail> tag(std::uint64_t key, nonce_view nonce,
                                                                         byte_view ad, byte_view text) noexcept {
        word_hash hash{key};
        hash.part(nonce);
        hash.part(ad);
        hash.part(text);
        std::array<std::byte, wire::envelope::tail> made;
        std::uint64_t const value = hash.value();
        store_big(made.data(), value);
        store_big(made.data() + 8, word_hash::mixed(value + 0x9e3779b97f4a7c15ULL));
        return made;
    }

    std::uint64_t key_;
    std::uint64_t other_;
};

static_assert(check_signing<fake_identity>());
static_assert(check_frame_sealing<fake_sealing>());

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
