// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/connections/stream_session.hpp.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_STREAM_SESSION_IPP
#define PEERKIT_GOSSIP_CONNECTIONS_STREAM_SESSION_IPP

#include <peerkit/gossip/connections/stream_session.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Binds the handshake to the header of its first message and to the network.
[[nodiscard]] inline auto stream_prologue(byte_view first, network_id const& network) noexcept {
    constexpr std::string_view domain{"peerkit/stream/2\0", 17};
    std::array<std::byte, domain.size() + wire::envelope::head + sizeof(network_id::bytes)> prologue;
    byte_span const to{prologue};
    copy_bytes(as_bytes(domain), to);
    copy_bytes(first.first(wire::envelope::head), to.subspan(domain.size()));
    copy_bytes(network.bytes, to.subspan(domain.size() + wire::envelope::head));
    return prologue;
}

PEERKIT_DECL wire::envelope stream_owner::next_head() const noexcept {
    wire::envelope head = policies.next_frame(now);
    head.sender = id.short_id();
    head.session = session;
    head.counter = ++frames;
    return head;
}

PEERKIT_DECL result<std::size_t> stream_session::write(stream_owner const& node, byte_span buffer) {
    if (messages_ == 0) return write_first(node, buffer);
    wire::envelope head;
    if (keys_ == nullptr) {
        head = node.next_head();
        if (messages_ == 1) {
            head.encode(buffer.first<wire::envelope::head>());
            copy_bytes(wire::nonce_of(buffer), second_nonce_);
        }
    }
    std::array<std::byte, proof_size + 1> plain;
    byte_writer to{plain};
    to.u8(std::to_integer<std::uint8_t>(mark));
    to.bytes(node.id.bytes);
    proven_key const ours = keys_ != nullptr ? keys_->ours() : bound_key();
    to.bytes(node.policies.sign(crypto::stream_key_to_sign(node.network, ours)));
    to.u64(node.session);
    to.u64(node.frames);
    to.u8(std::to_integer<std::uint8_t>(keep_alive_flag | progress_flag | fragments_flag));
    auto const size = seal_message(node, head, plain, buffer);
    if (!size) return fail(size.error());
    advance();
    return *size;
}

PEERKIT_DECL result<std::size_t> stream_session::write_first(stream_owner const& node, byte_span buffer) {
    side_ = crypto::stream_side::dials;
    sends_.direction = wire::frame_binding::dialer;
    receives_.direction = wire::frame_binding::acceptor;
    wire::envelope head = node.next_head();
    std::size_t clear_size = 0;
    if (node.traits.keys_streams) {
        if (other_key_) head.key_id = node.policies.other_key();
        key_id_ = head.key_id;
        head.stream = true;
        head.encode(buffer.first<wire::envelope::head>());
        auto keys = node.policies.key_stream(side_, head.key_id, stream_prologue(buffer, node.network));
        if (!keys) return fail(keys.error());
        keys_ = std::move(*keys);
        clear_size = wire::envelope::head;
    }
    std::array<std::byte, first_message_size> const plain{mark};
    auto const size = seal_message(node, head, plain, buffer.subspan(clear_size));
    if (!size) return fail(size.error());
    copy_bytes(wire::nonce_of(buffer), first_nonce_);
    advance();
    return clear_size + *size;
}

PEERKIT_DECL result<std::size_t> stream_session::seal_message(stream_owner const& node, wire::envelope const& head,
                                                              byte_view plain, byte_span buffer) {
    if (keys_ != nullptr) return keys_->write(plain, buffer);
    copy_bytes(plain, buffer.subspan(wire::envelope::head));
    return seal_enveloped(node, head, buffer, plain.size());
}

PEERKIT_DECL result<std::optional<stream_session::peer>> stream_session::read(stream_owner const& node,
                                                                              byte_span message) {
    if (messages_ == 0) {
        if (auto const ok = read_first(node, message); !ok) return fail(ok.error());
        advance();
        return std::nullopt;
    }
    if (messages_ == 1 && message.size() >= wire::envelope::head) copy_bytes(wire::nonce_of(message), second_nonce_);
    auto const plain = open_message(node, message);
    if (!plain) return fail(plain.error());
    auto const sender = authenticate(node, *plain);
    if (!sender) return fail(sender.error());
    advance();
    return *sender;
}

PEERKIT_DECL result<void> stream_session::read_first(stream_owner const& node, byte_span message) {
    std::size_t clear_size = 0;
    if (node.traits.keys_streams) {
        auto const head = wire::envelope::decode(message);
        if (!head) return fail(head.error());
        if (head->suite != node.traits.suite) return fail(wire::wire_error::bad_suite, 1, "suite");
        if (!head->stream || head->addressed) return fail(wire::wire_error::bad_flags, 1, "stream flag");
        auto keys = node.policies.key_stream(side_, head->key_id, stream_prologue(message, node.network));
        if (!keys) return fail(keys.error());
        keys_ = std::move(*keys);
        key_id_ = head->key_id;
        clear_size = wire::envelope::head;
    }
    auto const plain = open_message(node, message.subspan(clear_size));
    if (!plain) return fail(plain.error());
    // The response to a shorter message would be an amplification.
    if (plain->size() < first_message_size || plain->front() != mark)
        return fail(gossip_error::stream_protocol, plain->size(), "handshake");
    copy_bytes(wire::nonce_of(message), first_nonce_);
    return {};
}

PEERKIT_DECL result<byte_view> stream_session::open_message(stream_owner const& node, byte_span message) {
    if (keys_ != nullptr) return keys_->read(message);
    auto const plain = open_enveloped(node, message);
    if (!plain) return fail(plain.error());
    return byte_view{*plain};
}

PEERKIT_DECL void stream_session::advance() noexcept {
    ++messages_;
    if (keys_ != nullptr || messages_ == 3) return;
    if (messages_ == 1) {
        (side_ == crypto::stream_side::dials ? receives_ : sends_).binding = first_nonce_;
        return;
    }
    // From here on, frames are bound to both sides' nonces, so they cannot be replayed on another connection.
    byte_span const both{sends_.binding};
    copy_bytes(byte_view{first_nonce_}.last(12), both);
    copy_bytes(byte_view{second_nonce_}.last(12), both.subspan(12));
    receives_.binding = sends_.binding;
}

/// What each side signs if the handshake has no keys of its own: both sides' nonces.
PEERKIT_DECL crypto::stream_keys::proven_key stream_session::bound_key() const noexcept {
    proven_key key;
    copy_bytes(byte_view{first_nonce_}.last(16), key);
    copy_bytes(byte_view{second_nonce_}.last(16), byte_span{key}.subspan(16));
    return key;
}

PEERKIT_DECL result<stream_session::peer> stream_session::authenticate(stream_owner const& node, byte_view plain) {
    auto const unproven = [] { return fail(gossip_error::stream_unproven, 0, "handshake"); };
    if (plain.size() < proof_size || plain.front() != mark) return unproven();
    peer sender;
    copy_bytes(plain.subspan(1, node_id::size), sender.id.bytes);
    plain = plain.subspan(1 + node_id::size);
    proven_key const theirs = keys_ != nullptr ? keys_->theirs() : bound_key();
    byte_view const signature = plain.first(sizeof(crypto::signature));
    if (!node.policies.verify(sender.id, crypto::stream_key_to_sign(node.network, theirs), signature))
        return unproven();
    sender.session = load_big<std::uint64_t>(plain.data() + sizeof(crypto::signature));
    sender.counter = load_big<std::uint64_t>(plain.data() + sizeof(crypto::signature) + 8);
    byte_view const flags = plain.subspan(sizeof(crypto::signature) + 16);
    sender.reports = !flags.empty() && (flags[0] & progress_flag) != std::byte{0};
    sender.is_supported = !flags.empty() && (flags[0] & fragments_flag) != std::byte{0};
    return sender;
}

PEERKIT_DECL std::size_t stream_session::seal(stream_owner const& node, byte_span buffer, std::size_t size) noexcept {
    if (keys_ == nullptr) return seal_enveloped(node, node.next_head(), buffer, size);
    byte_span const frame = buffer.first(size + crypto::stream_keys::tag);
    keys_->seal(frame);
    return frame.size();
}

PEERKIT_DECL result<byte_span> stream_session::open(stream_owner const& node, byte_span frame) noexcept {
    if (keys_ == nullptr) return open_enveloped(node, frame);
    if (frame.size() < crypto::stream_keys::tag || !keys_->open(frame))
        return fail(crypto::crypto_error::forged, 0, "frame");
    return frame.first(frame.size() - crypto::stream_keys::tag);
}

PEERKIT_DECL std::size_t stream_session::seal_enveloped(stream_owner const& node, wire::envelope head, byte_span buffer,
                                                        std::size_t size) noexcept {
    byte_span const frame = crypto::detail::seal_frame(
        head, node.network, {}, &sends_, buffer, size,
        [&](crypto::nonce_view at, byte_view ad, byte_span text) { node.policies.seal(at, ad, text); });
    ++sends_.index;
    return frame.size();
}

PEERKIT_DECL result<byte_span> stream_session::open_enveloped(stream_owner const& node, byte_span frame) noexcept {
    auto const head = wire::envelope::decode(frame);
    if (!head) return fail(head.error());
    auto const opened =
        crypto::detail::open_frame(*head, node.traits.suite, node.network, node.id, &receives_, frame,
                                   [&](std::uint32_t key, crypto::nonce_view at, byte_view ad, byte_span text) {
                                       return node.policies.open(key, at, ad, text);
                                   });
    if (!opened) return fail(opened.error());
    ++receives_.index;
    key_id_ = head->key_id;
    return opened->plain;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
