// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Encryption with the network key, which can be replaced while the network runs.
#ifndef PEERKIT_CRYPTO_KEY_RING_HPP
#define PEERKIT_CRYPTO_KEY_RING_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/detail/noise.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/crypto/network_keys.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// A temporary key pair of a node for one run (X25519, RFC 7748). `xchacha_sealing::begin_run` makes it. Models
/// `RunKeys`.
///
/// @par Example
/// @code
/// auto const run = sealing.begin_run();
/// if (!run) return fail(run.error());
/// crypto::pair_key secret;
/// if (run->agree(network, identity.id(), other, secret)) use(secret);
/// @endcode
class x25519_run {
public:
    /// Takes a key pair.
    explicit x25519_run(exchange_keys keys) noexcept : keys_{std::move(keys)} {}

    /// Returns the public key.
    [[nodiscard]] run_key const& key() const noexcept { return keys_.open(); }
    /// Makes the secret that this node shares with another one for the current run of both. The other node gets the
    /// same. Returns false if its public key is invalid.
    [[nodiscard]] PEERKIT_DECL bool agree(network_id const& network, node_id const& self, run_of const& other,
                                          pair_key& made) const noexcept;

private:
    exchange_keys keys_;
};

class stream_home;

/// Encrypts packets with XChaCha20-Poly1305 under a key made from the network key. Models `StreamSealing` and
/// `PairSealing`.
///
/// It has a primary key, which encrypts, and at most one other key that is accepted too. To replace the key of a
/// running network, call `install` with the new key on every node, then `use` on every node, and then `remove` with the
/// old key on every node.
///
/// Can be moved but not copied. Several threads may encrypt and decrypt at the same time, as long as none changes the
/// keys.
///
/// @par Example
/// @code
/// auto key = crypto::load_network_key("/etc/example/net.key");
/// if (!key) return fail(key.error());
/// crypto::xchacha_sealing sealing{*key};
/// if (auto const done = sealing.install(new_key); !done) return fail(done.error()); // accepts both keys now
/// @endcode
class xchacha_sealing {
public:
    /// The number of this encryption in packets.
    static constexpr std::uint8_t suite = wire::suites::xchacha20poly1305;

    /// Encrypts with `primary` and accepts no other key.
    explicit xchacha_sealing(network_key const& primary) noexcept : primary_{primary} {}

    /// Returns the id of the primary key.
    [[nodiscard]] std::uint32_t key_id() const noexcept { return primary_.id; }
    /// Returns whether packets with this key id can be decrypted.
    [[nodiscard]] PEERKIT_DECL bool knows(std::uint32_t id) const noexcept;

    /// Accepts a second key. Does nothing if it is known already.
    /// @par Errors
    /// `key_id_collision`, `key_ring_full`; position is the key id.
    [[nodiscard]] PEERKIT_DECL result<void> install(network_key const& key) noexcept;
    /// Makes the key with this id the primary one. The old primary key is still accepted.
    /// @par Errors
    /// `no_key`
    [[nodiscard]] PEERKIT_DECL result<void> use(std::uint32_t id) noexcept;
    /// Removes the key with this id.
    /// @par Errors
    /// `no_key`; `key_in_use` for the primary key
    [[nodiscard]] PEERKIT_DECL result<void> remove(std::uint32_t id) noexcept;
    /// Returns the number of keys: 1 or 2.
    [[nodiscard]] std::size_t key_count() const noexcept { return has_other_ ? 2 : 1; }
    /// Replaces all keys. `with.first` becomes the primary key. An error changes nothing.
    /// @par Errors
    /// `key_id_collision`
    [[nodiscard]] PEERKIT_DECL result<void> replace(network_keys const& with) noexcept;

    /// Encrypts a text in place, as `FrameSealing` requires. The last 16 bytes are for the tag. `seal_frame` encrypts a
    /// whole packet.
    PEERKIT_DECL void seal(nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept;
    /// Decrypts a text in place, as `FrameSealing` requires. `open_frame` decrypts a whole packet.
    [[nodiscard]] PEERKIT_DECL bool open(std::uint32_t id, nonce_view nonce, byte_view ad,
                                         byte_span text_then_tag) const noexcept;

    /// Returns new temporary keys for one run of a node.
    /// @par Errors
    /// `unavailable`
    [[nodiscard]] PEERKIT_DECL result<x25519_run> begin_run() const noexcept;
    /// Encrypts a text between two members, as `PairSealing` requires. The key is made from the network key and the
    /// secret that the two share.
    PEERKIT_DECL void seal(pair_key const& pair, nonce_view nonce, byte_view ad,
                           byte_span text_then_tag) const noexcept;
    /// Decrypts a text between two members, as `PairSealing` requires.
    [[nodiscard]] PEERKIT_DECL bool open(pair_key const& pair, std::uint32_t id, nonce_view nonce, byte_view ad,
                                         byte_span text_then_tag) const noexcept;

    /// Returns the keys of a new stream. They are made in a handshake (Noise XXpsk0).
    /// @param side whether this node has opened the stream
    /// @param id the network key to use
    /// @param prologue bytes that must be the same on both sides
    /// @par Errors
    /// `no_key`, `unavailable`
    [[nodiscard]] PEERKIT_DECL result<std::unique_ptr<stream_keys>> key_stream(stream_side side, std::uint32_t id,
                                                                               byte_view prologue);
    /// Returns the id of the second key, or of the primary key if there is no other.
    [[nodiscard]] std::uint32_t other_key_id() const noexcept { return has_other_ ? other_.id : primary_.id; }

private:
    /// Subkey of a network key for the handshakes of streams.
    static constexpr std::uint8_t stream_subkey = 18;

    struct slot {
        slot() noexcept = default;
        PEERKIT_DECL explicit slot(network_key const& from) noexcept;

        std::uint32_t id = 0;
        network_key::subkey key;
        network_key::subkey stream_key;
    };

    slot primary_;
    slot other_;
    bool has_other_ = false;
    std::shared_ptr<stream_home> streams_; ///< made for the first one and never stored
};

static_assert(check_stream_sealing<xchacha_sealing>());
static_assert(PairSealing<xchacha_sealing>);
static_assert(crypto_aead_xchacha20poly1305_ietf_KEYBYTES == 32 && crypto_aead_xchacha20poly1305_ietf_NPUBBYTES == 24);
static_assert(crypto_aead_xchacha20poly1305_ietf_ABYTES == wire::envelope::tail);

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/detail/key_ring.ipp>
#endif

#endif
