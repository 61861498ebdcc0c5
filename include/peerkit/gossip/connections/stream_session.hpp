// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The handshake and frame encryption of one TCP connection.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_STREAM_SESSION_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_STREAM_SESSION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The local end of a connection.
struct stream_owner {
    policy_calls& policies;
    policy_traits const& traits;
    network_id const& network;
    node_id const& id;
    std::uint64_t session;
    time_point now;
    std::uint64_t& frames; ///< the number sent in this session

    /// Allocates the next frame counter.
    [[nodiscard]] PEERKIT_DECL wire::envelope next_head() const noexcept;
};

/// A three-message handshake, started by the dialler. The second and third messages each carry a signature over fresh
/// key material, which authenticates their sender and rules out replay. docs/internals/wire.md describes every byte.
///
/// If the sealing policy has no per-connection keys, frames are sealed like datagrams and bound to both sides' nonces
/// instead. Any error ends the connection.
class stream_session {
public:
    /// The first plaintext byte of a handshake message. No message type has this value.
    static constexpr std::byte mark{41};
    /// The plaintext size of the first message, padded beyond that of its response to prevent amplification.
    static constexpr std::size_t first_message_size = 128;
    /// The plaintext size of the other two: mark, node id, signature, session and frame counter. A byte of flags
    /// follows, and counts as 0 if it is missing.
    static constexpr std::size_t proof_size = 1 + node_id::size + sizeof(crypto::signature) + 8 + 8;
    /// Flag: the sender keeps the connection open for further requests. Only release 0.4 still reads it.
    static constexpr std::byte keep_alive_flag{1};
    /// Flag: the sender also sends progress reports; see `stream_flow`.
    static constexpr std::byte progress_flag{2};
    /// Flag: the sender reassembles fragments, if it sends progress reports; see `frame_scheduler`. Releases before 0.4
    /// announce the same protocol version as this one, and the lack of this flag is what gives them away.
    static constexpr std::byte fragments_flag{4};
    static constexpr std::size_t max_message_size =
        wire::envelope::head + crypto::stream_keys::overhead + first_message_size;

    struct peer {
        node_id id{};
        std::uint64_t session = 0;
        std::uint64_t counter = 0; ///< of its latest frame
        bool reports = false;      ///< see `progress_flag`
        bool is_supported = false; ///< see `fragments_flag`
    };

    /// Whether the first message has been written or read.
    [[nodiscard]] bool began() const noexcept { return messages_ != 0; }
    /// Whether the handshake is complete, so that `seal` and `open` may be called.
    [[nodiscard]] bool proven() const noexcept { return messages_ == 3; }
    /// Whether this node has sent the first message and received no response.
    [[nodiscard]] bool unanswered() const noexcept { return messages_ == 1 && side_ == crypto::stream_side::dials; }
    /// Seals the first message with the alternative network key, during a key rotation.
    void use_other_key() noexcept { other_key_ = true; }
    /// The network key that the connection relies on: that of the handshake or, without per-connection keys, that of
    /// the peer's latest frame.
    [[nodiscard]] std::uint32_t key_id() const noexcept { return key_id_; }

    /// Writes the next handshake message to a buffer of `max_message_size` bytes, and returns its size.
    [[nodiscard]] PEERKIT_DECL result<std::size_t> write(stream_owner const& node, byte_span buffer);
    /// Reads the next handshake message. Returns its sender, except for the first, which is unauthenticated.
    /// @par Errors those of `crypto::open_frame`; `stream_unproven`
    [[nodiscard]] PEERKIT_DECL result<std::optional<peer>> read(stream_owner const& node, byte_span message);

    /// The offset of a frame's plaintext.
    [[nodiscard]] std::size_t head() const noexcept { return keys_ != nullptr ? 0 : wire::envelope::head; }
    /// Encrypts the `size` bytes at `buffer[head()]` in place, and returns the size of the frame.
    [[nodiscard]] PEERKIT_DECL std::size_t seal(stream_owner const& node, byte_span buffer, std::size_t size) noexcept;
    /// Decrypts the peer's next frame in place. @par Errors those of `crypto::open_frame`
    [[nodiscard]] PEERKIT_DECL result<byte_span> open(stream_owner const& node, byte_span frame) noexcept;

private:
    using proven_key = crypto::stream_keys::proven_key;
    using nonce = std::array<std::byte, 24>;

    [[nodiscard]] PEERKIT_DECL result<std::size_t> write_first(stream_owner const& node, byte_span buffer);
    [[nodiscard]] PEERKIT_DECL result<void> read_first(stream_owner const& node, byte_span message);
    [[nodiscard]] PEERKIT_DECL result<std::size_t> seal_message(stream_owner const& node, wire::envelope const& head,
                                                                byte_view plain, byte_span buffer);
    [[nodiscard]] PEERKIT_DECL result<byte_view> open_message(stream_owner const& node, byte_span message);
    PEERKIT_DECL void advance() noexcept;
    [[nodiscard]] PEERKIT_DECL proven_key bound_key() const noexcept;
    [[nodiscard]] PEERKIT_DECL result<peer> authenticate(stream_owner const& node, byte_view plain);
    [[nodiscard]] PEERKIT_DECL std::size_t seal_enveloped(stream_owner const& node, wire::envelope head,
                                                          byte_span buffer, std::size_t size) noexcept;
    [[nodiscard]] PEERKIT_DECL result<byte_span> open_enveloped(stream_owner const& node, byte_span frame) noexcept;

    std::unique_ptr<crypto::stream_keys> keys_; ///< null if frames are sealed like datagrams
    wire::frame_binding sends_{.direction = wire::frame_binding::acceptor}; ///< both are used only without `keys_`
    wire::frame_binding receives_{};
    nonce first_nonce_{};  ///< of the first message
    nonce second_nonce_{}; ///< of the second, without `keys_`
    crypto::stream_side side_ = crypto::stream_side::accepts;
    std::uint8_t messages_ = 0; ///< handshake messages so far
    bool other_key_ = false;
    std::uint32_t key_id_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/connections/stream_session.ipp>
#endif

#endif
