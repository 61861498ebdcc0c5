// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A sealing policy for networks without a key: packets are not encrypted.
#ifndef PEERKIT_CRYPTO_OPEN_NETWORK_HPP
#define PEERKIT_CRYPTO_OPEN_NETWORK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/secret_bytes.hpp>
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
    PEERKIT_DECL void seal(nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept;
    /// Returns whether the tag fits.
    [[nodiscard]] PEERKIT_DECL bool open(std::uint32_t id, nonce_view nonce, byte_view ad,
                                         byte_span text_then_tag) const noexcept;

private:
    [[nodiscard]] PEERKIT_DECL std::array<std::byte, 16> tag(nonce_view nonce, byte_view ad,
                                                             byte_view text) const noexcept;

    network_id network_;
};

static_assert(check_frame_sealing<open_sealing>());
static_assert(crypto_generichash_KEYBYTES_MIN <= 16 && crypto_generichash_BYTES_MIN <= 16);

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/impl/open_network.ipp>
#endif

#endif
