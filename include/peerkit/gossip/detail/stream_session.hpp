// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One stream from its handshake on: who is at the other end, and how its frames are sealed.
#ifndef PEERKIT_GOSSIP_DETAIL_STREAM_SESSION_HPP
#define PEERKIT_GOSSIP_DETAIL_STREAM_SESSION_HPP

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
    [[nodiscard]] wire::envelope next_head() const noexcept;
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
    /// The key that this node has sealed the first message with.
    [[nodiscard]] std::uint32_t key_id() const noexcept { return key_id_; }

    /// Writes the next message of the handshake to `room`, which has `most` bytes. Returns its size.
    [[nodiscard]] result<std::size_t> write(stream_owner const& node, byte_span room);
    /// Reads the next one. Returns the node that wrote it; none for the first message, which does not prove that.
    /// @par Errors those of `crypto::open_frame`; `stream_unproven`
    [[nodiscard]] result<std::optional<peer>> read(stream_owner const& node, byte_span message);

    /// Bytes of a frame in front of its text.
    [[nodiscard]] std::size_t head() const noexcept { return keys_ != nullptr ? 0 : wire::envelope::head; }
    /// Seals the next frame, whose text of `size` bytes begins at `buffer[head()]`. Returns the size of the frame.
    [[nodiscard]] std::size_t seal(stream_owner const& node, byte_span buffer, std::size_t size) noexcept;
    /// Opens the next frame of the other side in place. @par Errors those of `crypto::open_frame`
    [[nodiscard]] result<byte_span> open(stream_owner const& node, byte_span frame) noexcept;

private:
    using proven_key = crypto::stream_keys::proven_key;
    using nonce = std::array<std::byte, 24>;

    [[nodiscard]] result<std::size_t> write_first(stream_owner const& node, byte_span room);
    [[nodiscard]] result<void> read_first(stream_owner const& node, byte_span message);
    [[nodiscard]] result<std::size_t> seal_message(stream_owner const& node, wire::envelope const& head,
                                                   byte_view plain, byte_span room);
    [[nodiscard]] result<byte_view> open_message(stream_owner const& node, byte_span message);
    void step() noexcept;
    [[nodiscard]] proven_key bound_key() const noexcept;
    [[nodiscard]] result<peer> check(stream_owner const& node, byte_view plain);
    [[nodiscard]] std::size_t seal_whole(stream_owner const& node, wire::envelope head, byte_span buffer,
                                         std::size_t size) noexcept;
    [[nodiscard]] result<byte_span> open_whole(stream_owner const& node, byte_span frame) noexcept;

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

#ifdef PEERKIT_ENGINE_BODIES
/// What both sides know before the handshake: the head of its first message, and the network.
[[nodiscard]] inline auto stream_prologue(byte_view first, network_id const& network) noexcept {
    constexpr std::string_view domain{"peerkit/stream/2\0", 17};
    std::array<std::byte, domain.size() + wire::envelope::head + sizeof(network_id::bytes)> made;
    byte_span const to{made};
    copy_bytes(as_bytes(domain), to);
    copy_bytes(first.first(wire::envelope::head), to.subspan(domain.size()));
    copy_bytes(network.bytes, to.subspan(domain.size() + wire::envelope::head));
    return made;
}

PEERKIT_INLINE wire::envelope stream_owner::next_head() const noexcept {
    wire::envelope head = policies.next_frame();
    head.sender = id.short_id();
    head.session = session;
    head.counter = ++frames;
    return head;
}

PEERKIT_INLINE result<std::size_t> stream_session::write(stream_owner const& node, byte_span room) {
    if (messages_ == 0) return write_first(node, room);
    wire::envelope head;
    if (keys_ == nullptr) {
        head = node.next_head();
        if (messages_ == 1) {
            head.encode(room.first<wire::envelope::head>());
            copy_bytes(wire::nonce_of(room), second_);
        }
    }
    std::array<std::byte, proof + 1> plain;
    byte_writer to{plain};
    to.u8(std::to_integer<std::uint8_t>(mark));
    to.bytes(node.id.bytes);
    proven_key const ours = keys_ != nullptr ? keys_->ours() : bound_key();
    to.bytes(node.policies.sign(crypto::stream_key_to_sign(node.network, ours)));
    to.u64(node.session);
    to.u64(node.frames);
    to.u8(std::to_integer<std::uint8_t>(lasting | reports));
    auto const size = seal_message(node, head, plain, room);
    if (!size) return fail(size.error());
    step();
    return *size;
}

PEERKIT_INLINE result<std::size_t> stream_session::write_first(stream_owner const& node, byte_span room) {
    side_ = crypto::stream_side::dials;
    sends_.direction = wire::frame_binding::dialer;
    receives_.direction = wire::frame_binding::acceptor;
    wire::envelope head = node.next_head();
    std::size_t clear = 0;
    if (node.traits.keys_streams) {
        if (other_key_) head.key_id = node.policies.other_key();
        key_id_ = head.key_id;
        head.stream = true;
        head.encode(room.first<wire::envelope::head>());
        auto made = node.policies.key_stream(side_, head.key_id, stream_prologue(room, node.network));
        if (!made) return fail(made.error());
        keys_ = std::move(*made);
        clear = wire::envelope::head;
    }
    std::array<std::byte, opening> const plain{mark};
    auto const size = seal_message(node, head, plain, room.subspan(clear));
    if (!size) return fail(size.error());
    copy_bytes(wire::nonce_of(room), first_);
    step();
    return clear + *size;
}

/// Seals `plain` into the front of `room`, as a message of the handshake.
PEERKIT_INLINE result<std::size_t> stream_session::seal_message(stream_owner const& node, wire::envelope const& head,
                                                                byte_view plain, byte_span room) {
    if (keys_ != nullptr) return keys_->write(plain, room);
    copy_bytes(plain, room.subspan(wire::envelope::head));
    return seal_whole(node, head, room, plain.size());
}

PEERKIT_INLINE result<std::optional<stream_session::peer>> stream_session::read(stream_owner const& node,
                                                                                byte_span message) {
    if (messages_ == 0) {
        if (auto const ok = read_first(node, message); !ok) return fail(ok.error());
        step();
        return std::nullopt;
    }
    if (messages_ == 1 && message.size() >= wire::envelope::head) copy_bytes(wire::nonce_of(message), second_);
    auto const plain = open_message(node, message);
    if (!plain) return fail(plain.error());
    auto const who = check(node, *plain);
    if (!who) return fail(who.error());
    step();
    return *who;
}

PEERKIT_INLINE result<void> stream_session::read_first(stream_owner const& node, byte_span message) {
    std::size_t clear = 0;
    if (node.traits.keys_streams) {
        auto const head = wire::envelope::decode(message);
        if (!head) return fail(head.error());
        if (head->suite != node.traits.suite) return fail(wire::wire_error::bad_suite, 1, "suite");
        if (!head->stream || head->addressed) return fail(wire::wire_error::bad_flags, 1, "stream flag");
        auto made = node.policies.key_stream(side_, head->key_id, stream_prologue(message, node.network));
        if (!made) return fail(made.error());
        keys_ = std::move(*made);
        clear = wire::envelope::head;
    }
    auto const plain = open_message(node, message.subspan(clear));
    if (!plain) return fail(plain.error());
    // A shorter one would be answered with more than it has itself.
    if (plain->size() < opening || plain->front() != mark)
        return fail(gossip_error::stream_protocol, plain->size(), "handshake");
    copy_bytes(wire::nonce_of(message), first_);
    return {};
}

PEERKIT_INLINE result<byte_view> stream_session::open_message(stream_owner const& node, byte_span message) {
    if (keys_ != nullptr) return keys_->read(message);
    auto const plain = open_whole(node, message);
    if (!plain) return fail(plain.error());
    return byte_view{*plain};
}

/// A message was written or read.
PEERKIT_INLINE void stream_session::step() noexcept {
    ++messages_;
    if (keys_ != nullptr || messages_ == 3) return;
    if (messages_ == 1) {
        (side_ == crypto::stream_side::dials ? receives_ : sends_).binding = first_;
        return;
    }
    // From here on frames are bound to random numbers of both sides.
    byte_span const both{sends_.binding};
    copy_bytes(byte_view{first_}.last(12), both);
    copy_bytes(byte_view{second_}.last(12), both.subspan(12));
    receives_.binding = sends_.binding;
}

/// What is signed where the handshake proves no key: random numbers of both sides.
PEERKIT_INLINE crypto::stream_keys::proven_key stream_session::bound_key() const noexcept {
    proven_key made;
    copy_bytes(byte_view{first_}.last(16), made);
    copy_bytes(byte_view{second_}.last(16), byte_span{made}.subspan(16));
    return made;
}

PEERKIT_INLINE result<stream_session::peer> stream_session::check(stream_owner const& node, byte_view plain) {
    auto const unproven = [] { return fail(gossip_error::stream_unproven, 0, "handshake"); };
    if (plain.size() < proof || plain.front() != mark) return unproven();
    peer who;
    copy_bytes(plain.subspan(1, node_id::size), who.id.bytes);
    plain = plain.subspan(1 + node_id::size);
    proven_key const theirs = keys_ != nullptr ? keys_->theirs() : bound_key();
    byte_view const signature = plain.first(sizeof(crypto::signature));
    if (!node.policies.verify(who.id, crypto::stream_key_to_sign(node.network, theirs), signature)) return unproven();
    who.session = load_big<std::uint64_t>(plain.data() + sizeof(crypto::signature));
    who.counter = load_big<std::uint64_t>(plain.data() + sizeof(crypto::signature) + 8);
    byte_view const flags = plain.subspan(sizeof(crypto::signature) + 16);
    who.lasting = !flags.empty() && (flags[0] & lasting) != std::byte{0};
    who.reports = who.lasting && (flags[0] & reports) != std::byte{0};
    return who;
}

PEERKIT_INLINE std::size_t stream_session::seal(stream_owner const& node, byte_span buffer, std::size_t size) noexcept {
    if (keys_ == nullptr) return seal_whole(node, node.next_head(), buffer, size);
    byte_span const frame = buffer.first(size + crypto::stream_keys::tag);
    keys_->seal(frame);
    return frame.size();
}

PEERKIT_INLINE result<byte_span> stream_session::open(stream_owner const& node, byte_span frame) noexcept {
    if (keys_ == nullptr) return open_whole(node, frame);
    if (frame.size() < crypto::stream_keys::tag || !keys_->open(frame))
        return fail(crypto::crypto_error::forged, 0, "frame");
    return frame.first(frame.size() - crypto::stream_keys::tag);
}

PEERKIT_INLINE std::size_t stream_session::seal_whole(stream_owner const& node, wire::envelope head, byte_span buffer,
                                                      std::size_t size) noexcept {
    byte_span const frame = crypto::detail::seal_frame(
        head, node.network, {}, &sends_, buffer, size,
        [&](crypto::nonce_view at, byte_view ad, byte_span text) { node.policies.seal(at, ad, text); });
    ++sends_.index;
    return frame.size();
}

PEERKIT_INLINE result<byte_span> stream_session::open_whole(stream_owner const& node, byte_span frame) noexcept {
    auto const head = wire::envelope::decode(frame);
    if (!head) return fail(head.error());
    auto const opened =
        crypto::detail::open_frame(*head, node.traits.suite, node.network, node.id, &receives_, frame,
                                   [&](std::uint32_t key, crypto::nonce_view at, byte_view ad, byte_span text) {
                                       return node.policies.open(key, at, ad, text);
                                   });
    if (!opened) return fail(opened.error());
    ++receives_.index;
    return opened->plain;
}
#endif

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
