// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The keys of streams, from a handshake: Noise_XXpsk0_25519_ChaChaPoly_SHA256, revision 34 of the specification.
#ifndef PEERKIT_CRYPTO_DETAIL_NOISE_HPP
#define PEERKIT_CRYPTO_DETAIL_NOISE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// An X25519 key pair.
class exchange_keys {
public:
    static constexpr std::size_t size = 32;
    using open_key = std::array<std::byte, size>;

    /// A new pair from the system's entropy. @par Errors `unavailable`
    [[nodiscard]] PEERKIT_DECL static result<exchange_keys> generate() noexcept;
    /// The pair that belongs to a secret.
    PEERKIT_DECL explicit exchange_keys(secret_bytes<size> secret) noexcept;

    /// What others may know.
    [[nodiscard]] open_key const& open() const noexcept { return open_; }
    /// The secret that this pair shares with the owner of `theirs`. False for keys with which every pair would share
    /// the same.
    [[nodiscard]] PEERKIT_DECL bool agree(byte_view theirs, secret_bytes<size>& shared) const noexcept;

private:
    secret_bytes<size> secret_;
    open_key open_{};
};

/// Seals or opens the messages of one direction, in their order.
class message_cipher {
public:
    static constexpr std::size_t tag = 16;

    message_cipher() noexcept = default;
    explicit message_cipher(secret_bytes<32> key) noexcept : key_{std::move(key)} {}

    /// The last `tag` bytes of `text` are for the tag.
    PEERKIT_DECL void seal(byte_view ad, byte_span text) noexcept;
    /// False if the text was not sealed as the next one by the other side; `text` is useless then.
    [[nodiscard]] PEERKIT_DECL bool open(byte_view ad, byte_span text) noexcept;

private:
    secret_bytes<32> key_;
    std::uint64_t count_ = 0;
};

/// Three messages. After them, both sides know that the other one has the shared key and the secret of its own key
/// pair. They have new keys for what follows, which an attacker cannot compute later from the shared key and those
/// pairs.
///
/// The side that dials writes first; then the two take turns. After an error the handshake is over.
///
/// @code{.unparsed}
/// noise_handshake dialer{noise_handshake::side::dials, prologue, shared, own, std::move(once)};
/// std::size_t const size = dialer.write({}, room);     // send these
/// auto const payload = dialer.read(answer);            // what the acceptor wrote
/// std::size_t const last = dialer.write(record, room); // dialer.done()
/// @endcode
class noise_handshake {
public:
    using side = stream_side;

    /// What one message takes beside its payload, at most.
    static constexpr std::size_t overhead = 32 + 32 + 2 * message_cipher::tag;

    /// @param prologue both sides must know the same: what they said before in clear
    /// @param shared the secret that makes them members of one network
    /// @param own outlives the handshake
    /// @param once a new secret for each handshake; its public key is computed when it is written
    PEERKIT_DECL noise_handshake(side which, byte_view prologue, secret_bytes<32> const& shared,
                                 exchange_keys const& own, secret_bytes<32> once) noexcept;

    /// Writes the next message to the front of `room`, which has `payload.size() + overhead` bytes. Returns its size.
    /// @par Errors `forged` for a key of the other side that no honest one uses.
    [[nodiscard]] PEERKIT_DECL result<std::size_t> write(byte_view payload, byte_span room) noexcept;
    /// Opens the next message in place and returns its payload. @par Errors `forged`
    [[nodiscard]] PEERKIT_DECL result<byte_view> read(byte_span message) noexcept;

    /// All three messages are through.
    [[nodiscard]] bool done() const noexcept { return step_ == 3; }
    /// Whether `write` comes next, not `read`.
    [[nodiscard]] bool writes_next() const noexcept { return !done() && (step_ % 2 == 0) == (side_ == side::dials); }
    /// The key whose secret the other side has proven to know. Once `read` has had its last message.
    [[nodiscard]] exchange_keys::open_key const& theirs() const noexcept { return theirs_; }

    struct ciphers {
        message_cipher sends;
        message_cipher receives;
    };
    /// For everything after the handshake. Once, when `done()`.
    [[nodiscard]] PEERKIT_DECL ciphers finish() noexcept;

private:
    using hash = std::array<std::byte, 32>;

    PEERKIT_DECL void mix_hash(byte_view bytes) noexcept;
    PEERKIT_DECL void mix_key(byte_view secret) noexcept;
    PEERKIT_DECL void mix_key_and_hash(byte_view secret) noexcept;
    [[nodiscard]] PEERKIT_DECL bool mix_agreed(exchange_keys const& ours, byte_view theirs) noexcept;
    PEERKIT_DECL void seal(byte_span text_then_tag) noexcept;
    [[nodiscard]] PEERKIT_DECL bool open(byte_span text_then_tag) noexcept;
    /// Mixes in what the lasting key of this message's writer shares with the reader's key for this handshake.
    [[nodiscard]] PEERKIT_DECL bool mix_static() noexcept;

    side side_;
    unsigned step_ = 0;
    exchange_keys const* own_;
    secret_bytes<32> once_secret_; ///< until this side writes for the first time
    std::optional<exchange_keys> once_;
    exchange_keys::open_key theirs_{};
    exchange_keys::open_key theirs_once_{};
    hash transcript_{};
    secret_bytes<32> chain_;
    message_cipher cipher_;
};

/// What the streams of one node have in common: the pair of keys that it proves on them, and memory for the next
/// streams, 6 KB from the first one on. So a node allocates nothing in steady state. Used by one thread at a time.
class stream_home {
public:
    explicit stream_home(exchange_keys own) noexcept : own_{std::move(own)} {}
    stream_home(stream_home const&) = delete;
    stream_home& operator=(stream_home const&) = delete;
    PEERKIT_DECL ~stream_home();

    [[nodiscard]] exchange_keys const& own() const noexcept { return own_; }
    [[nodiscard]] PEERKIT_DECL void* take(std::size_t size);
    PEERKIT_DECL void give_back(void* memory) noexcept;

private:
    static constexpr std::size_t at_once = 16;

    exchange_keys own_;
    std::array<void*, 32> free_{}; ///< blocks of one size
    std::size_t count_ = 0;
};

/// Returns the keys of one stream between nodes that share a network key.
/// @param prologue what both sides know before: the head of the first message, and the network
/// @param shared follows from the network key
/// @param home of this node
/// @param once a new secret for this stream
[[nodiscard]] PEERKIT_DECL std::unique_ptr<stream_keys> make_noise_stream(stream_side side, byte_view prologue,
                                                                          secret_bytes<32> const& shared,
                                                                          std::shared_ptr<stream_home> home,
                                                                          secret_bytes<32> once);

static_assert(noise_handshake::overhead <= stream_keys::overhead && message_cipher::tag == stream_keys::tag);

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/detail/noise.ipp>
#endif

#endif
