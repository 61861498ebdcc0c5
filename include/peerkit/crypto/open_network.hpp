// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A sealing policy for networks without a key: packets are not encrypted.
#ifndef PEERKIT_CRYPTO_OPEN_NETWORK_HPP
#define PEERKIT_CRYPTO_OPEN_NETWORK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Sends packets as plain text. Models `FrameSealing`. Any program that can reach a node can join its network and read
/// its packets.
///
/// It detects damaged packets and packets of other networks. Records of members are signed as in every network. Several
/// threads may use one object at the same time.
///
/// @par Example
/// @code
/// crypto::open_sealing const sealing{crypto::network_id_of("playground")};
/// @endcode
class open_sealing {
public:
    /// The number of this sealing in packets.
    static constexpr std::uint8_t suite = wire::suites::open;

    /// Creates the sealing of a network.
    explicit constexpr open_sealing(network_id const& network) noexcept : network_{network} {}

    /// Returns 0, the only key id.
    [[nodiscard]] constexpr std::uint32_t key_id() const noexcept { return 0; }
    /// Returns whether `id` is 0.
    [[nodiscard]] constexpr bool knows(std::uint32_t id) const noexcept { return id == 0; }

    /// Writes the tag into the last 16 bytes. The text stays readable.
    void seal(nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
        std::size_t const text = text_then_tag.size() - wire::envelope::tail;
        copy_bytes(tag(nonce, ad, text_then_tag.first(text)), text_then_tag.subspan(text));
    }
    /// Returns whether the tag fits.
    [[nodiscard]] bool open(std::uint32_t id, nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
        std::size_t const text = text_then_tag.size() - wire::envelope::tail;
        return knows(id) && equal(tag(nonce, ad, text_then_tag.first(text)), text_then_tag.subspan(text));
    }

private:
    [[nodiscard]] std::array<std::byte, 16> tag(nonce_view nonce, byte_view ad, byte_view text) const noexcept {
        std::array<std::byte, 8> ad_size{};
        store_big(ad_size.data(), std::uint64_t{ad.size()});
        crypto_generichash_state state;
        crypto_generichash_init(&state, detail::raw(network_.bytes.data()), network_.bytes.size(), 16);
        crypto_generichash_update(&state, detail::raw(nonce.data()), nonce.size());
        crypto_generichash_update(&state, detail::raw(ad_size.data()), ad_size.size());
        crypto_generichash_update(&state, detail::raw(ad.data()), ad.size());
        crypto_generichash_update(&state, detail::raw(text.data()), text.size());
        std::array<std::byte, 16> made;
        crypto_generichash_final(&state, detail::raw(made.data()), made.size());
        return made;
    }

    network_id network_;
};

static_assert(check_frame_sealing<open_sealing>());
static_assert(crypto_generichash_KEYBYTES_MIN <= 16 && crypto_generichash_BYTES_MIN <= 16);

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
