// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One stream from its handshake on: who is at the other end, and how its frames are sealed.
#ifndef PEERKIT_GOSSIP_DETAIL_CONNECTIONS_STREAM_SESSION_HPP
#define PEERKIT_GOSSIP_DETAIL_CONNECTIONS_STREAM_SESSION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/frame.hpp>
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

/// The node at this end of a stream, with its policies.
struct stream_owner {
    policy_calls& policies;
    policy_traits const& traits;
    network_id const& network;
    node_id const& id;
    std::uint64_t session;
    std::uint64_t& frames; ///< sent in this session

    /// The head of the next frame.
    [[nodiscard]] PEERKIT_DECL wire::envelope next_head() const noexcept;
};

/// The side that dials writes the first message of the handshake and the third, the other side the second. The second
/// and the third prove which node wrote them, and that it did so now. docs/internals/wire.md describes every byte.
///
/// Where the sealing policy has no keys for single streams, frames are sealed as datagrams are, and bound to random
/// numbers of both sides. After an error the stream ends.
class stream_session {
public:
    /// The plaintext of a handshake message begins with this byte, which is no message type.
    static constexpr std::byte mark{41};
    /// Plaintext of the first message. It makes that message longer than its answer.
    static constexpr std::size_t opening = 128;
    /// Plaintext of the others: mark, node id, signature, session and counter of the node's latest frame. This release
    /// adds a byte with flags.
    static constexpr std::size_t proof = 1 + node_id::size + sizeof(crypto::signature) + 8 + 8;
    /// A flag: the node keeps the stream open for further requests.
    static constexpr std::byte lasting{1};
    /// A flag: the node reports what it has read from such a stream; see `stream_flow`.
    static constexpr std::byte reports{2};
    /// The longest message.
    static constexpr std::size_t most = wire::envelope::head + crypto::stream_keys::overhead + opening;

    /// The node at the other end.
    struct peer {
        node_id id{};
        std::uint64_t session = 0;
        std::uint64_t counter = 0; ///< of the latest frame that it had sent
        bool lasting = false;      ///< it keeps the stream open for further requests
        bool reports = false;      ///< and reports what it has read
    };

    /// The first message was written or read.
    [[nodiscard]] bool began() const noexcept { return messages_ != 0; }
    /// The handshake is over: `seal` and `open` may be called.
    [[nodiscard]] bool proven() const noexcept { return messages_ == 3; }
    /// This node has written the first message and read no answer.
    [[nodiscard]] bool unanswered() const noexcept { return messages_ == 1 && side_ == crypto::stream_side::dials; }
    /// The first message will be sealed with the other key that is accepted.
    void use_other_key() noexcept { other_key_ = true; }
    /// The network key that the stream depends on: that of the handshake, or without stream keys that of the peer's
    /// latest frame.
    [[nodiscard]] std::uint32_t key_id() const noexcept { return key_id_; }

    /// Writes the next message of the handshake to `room`, which has `most` bytes. Returns its size.
    [[nodiscard]] PEERKIT_DECL result<std::size_t> write(stream_owner const& node, byte_span room);
    /// Reads the next one. Returns the node that wrote it; none for the first message, which does not prove that.
    /// @par Errors those of `crypto::open_frame`; `stream_unproven`
    [[nodiscard]] PEERKIT_DECL result<std::optional<peer>> read(stream_owner const& node, byte_span message);

    /// Bytes of a frame in front of its text.
    [[nodiscard]] std::size_t head() const noexcept { return keys_ != nullptr ? 0 : wire::envelope::head; }
    /// Seals the next frame, whose text of `size` bytes begins at `buffer[head()]`. Returns the size of the frame.
    [[nodiscard]] PEERKIT_DECL std::size_t seal(stream_owner const& node, byte_span buffer, std::size_t size) noexcept;
    /// Opens the next frame of the other side in place. @par Errors those of `crypto::open_frame`
    [[nodiscard]] PEERKIT_DECL result<byte_span> open(stream_owner const& node, byte_span frame) noexcept;

private:
    using proven_key = crypto::stream_keys::proven_key;
    using nonce = std::array<std::byte, 24>;

    [[nodiscard]] PEERKIT_DECL result<std::size_t> write_first(stream_owner const& node, byte_span room);
    [[nodiscard]] PEERKIT_DECL result<void> read_first(stream_owner const& node, byte_span message);
    [[nodiscard]] PEERKIT_DECL result<std::size_t> seal_message(stream_owner const& node, wire::envelope const& head,
                                                                byte_view plain, byte_span room);
    [[nodiscard]] PEERKIT_DECL result<byte_view> open_message(stream_owner const& node, byte_span message);
    PEERKIT_DECL void step() noexcept;
    [[nodiscard]] PEERKIT_DECL proven_key bound_key() const noexcept;
    [[nodiscard]] PEERKIT_DECL result<peer> check(stream_owner const& node, byte_view plain);
    [[nodiscard]] PEERKIT_DECL std::size_t seal_whole(stream_owner const& node, wire::envelope head, byte_span buffer,
                                                      std::size_t size) noexcept;
    [[nodiscard]] PEERKIT_DECL result<byte_span> open_whole(stream_owner const& node, byte_span frame) noexcept;

    std::unique_ptr<crypto::stream_keys> keys_; ///< none: frames are sealed as datagrams are
    wire::frame_binding sends_{.direction = wire::frame_binding::acceptor}; ///< without `keys_`, as `receives_`
    wire::frame_binding receives_{};
    nonce first_{};  ///< of the first message
    nonce second_{}; ///< of the second, without `keys_`
    crypto::stream_side side_ = crypto::stream_side::accepts;
    std::uint8_t messages_ = 0; ///< written and read
    bool other_key_ = false;
    std::uint32_t key_id_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/connections/stream_session.ipp>
#endif

#endif
