// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/connections/transport.hpp.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_TRANSPORT_IPP
#define PEERKIT_GOSSIP_CONNECTIONS_TRANSPORT_IPP

#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/gossip/connections/transport.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/wire/stream.hpp>

#include <algorithm>
#include <array>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Datagrams -----------------------------------------------------------------------------------------------------

PEERKIT_DECL transport::route transport::choose_route(context node, slot to) {
    node.paths().on_use(node, to);
    return {node.paths().current_path(node, to), node.paths().is_path_proven(node, to)};
}

PEERKIT_DECL transport::draft transport::begin_datagram(context node, ip_endpoint const& to, bool relayed,
                                                        std::size_t limit) {
    // This may send a challenge to the relay, so it must come before the buffer is reserved.
    limit = std::min(limit, relayed ? max_relayed_size(node, to) : limits::packet);
    byte_span const buffer = node.out().room(limits::datagram);
    byte_span const text = buffer.subspan(wire::envelope::head + (relayed ? relayed_offset : 0));
    return {buffer, text, wire::packet_writer{text.first(limit)}};
}

PEERKIT_DECL void transport::finish_datagram(context node, ip_endpoint const& to, bool relayed, slot receiver,
                                             draft const& datagram) {
    std::size_t const size = compress(node, receiver, datagram.text, datagram.packet.size());
    if (relayed) [[unlikely]]
        send_relayed(node, to, receiver, datagram.buffer, size);
    else
        emit(node, to, receiver, seal(node, receiver, datagram.buffer, size));
}

PEERKIT_DECL void transport::finish_unpaired(context node, ip_endpoint const& to, wire::envelope head,
                                             draft const& datagram) {
    auto const encrypt = [&](crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) {
        node.policies().seal(nonce, ad, text_then_tag);
    };
    emit(node, to, no_slot,
         crypto::detail::seal_frame(head, node.self().network(), node_id{}, nullptr, datagram.buffer,
                                    datagram.packet.size(), encrypt));
}

PEERKIT_DECL wire::envelope transport::next_envelope(context node) noexcept {
    return node.self().as_stream_owner(node.policies()).next_head();
}

PEERKIT_DECL std::size_t transport::compress(context node, slot receiver, byte_span text, std::size_t size) noexcept {
    if (!node.self().traits().compresses || receiver == no_slot || !node.table()[receiver].record().takes_compressed())
        return size;
    return node.policies().compress(text, size, node.counters());
}

PEERKIT_DECL result<wire::packet_view> transport::decode(context node, byte_span plain, std::size_t max_size) noexcept {
    if (node.self().traits().compresses) {
        auto const expanded = node.policies().expand(plain, max_size, node.counters());
        if (!expanded) return fail(expanded.error());
        plain = *expanded;
    }
    return wire::packet_view::parse(plain);
}

PEERKIT_DECL byte_span transport::seal(context node, slot receiver, byte_span buffer, std::size_t plain_size) {
    byte_span const frame = buffer.first(overhead + plain_size);
    wire::envelope head = next_envelope(node);
    head.paired = true;
    head.encode(frame.first<wire::envelope::head>());
    node.policies().seal(*pair_key(node, receiver), wire::nonce_of(frame), wire::paired_data_of(frame),
                         frame.subspan(wire::envelope::head));
    return frame;
}

PEERKIT_DECL void transport::emit(context node, ip_endpoint const& to, slot receiver, byte_span datagram) {
    if (node.tcp_fallback().has_tunnels() && node.tcp_fallback().send(node, to, receiver, datagram)) [[unlikely]]
        return;
    ++node.counters().datagrams_sent;
    node.counters().bytes_sent += datagram.size();
    node.out().send_datagram(to, datagram.size());
}

// ---- Relayed datagrams ---------------------------------------------------------------------------------------------

/// Returns 0 if the relay is unknown. The limit for an unproven address applies to the relay's address too.
PEERKIT_DECL std::size_t transport::max_relayed_size(context node, ip_endpoint const& path) {
    slot const relay = node.table().find(relay_of(path));
    if (relay == no_slot || relay == node.self().own_slot()) return 0;
    ip_endpoint const where = node.paths().direct_path(node, relay);
    if (!where || pair_key(node, relay) == nullptr) return 0;
    if (!node.paths().is_proven(node, relay, where)) send_challenge(node, relay, where);
    return node.paths().max_packet_size(node, relay, where) - wire::detail::relayed_frame::overhead;
}

/// Seals the packet for its receiver, and then again for the relay, which therefore cannot read it.
PEERKIT_DECL void transport::send_relayed(context node, ip_endpoint const& path, slot receiver, byte_span buffer,
                                          std::size_t size) {
    using wire::detail::relayed_frame;
    slot const relay = node.table().find(relay_of(path));
    byte_span const inner = buffer.subspan(relayed_offset);
    // The message types below `digest` belong to failure detection.
    bool const is_probe = static_cast<wire::message_type>(inner[wire::envelope::head]) < wire::message_type::digest;
    std::size_t const outer_size = relayed_frame::head + seal(node, receiver, inner, size).size();
    relayed_frame{node.table()[receiver].key, is_probe}.write_head(buffer.subspan(wire::envelope::head, outer_size));
    emit(node, node.paths().direct_path(node, relay), relay, seal(node, relay, buffer, outer_size));
}

PEERKIT_DECL bool transport::forward(context node, ip_endpoint const& to, slot receiver, byte_view packet) {
    if (pair_key(node, receiver) == nullptr) return false;
    byte_span const buffer = node.out().room(limits::datagram);
    copy_bytes(packet, buffer.subspan(wire::envelope::head));
    emit(node, to, receiver, seal(node, receiver, buffer, packet.size()));
    return true;
}

// ---- TCP frames ----------------------------------------------------------------------------------------------------

PEERKIT_DECL transport::draft transport::begin_frame(context node, stream_state& s) {
    byte_span const buffer = node.out().room(wire::stream_prefix + limits::stream_frame);
    std::size_t const head = s.session.head();
    byte_span const text = buffer.subspan(wire::stream_prefix + head);
    draft frame{buffer, text, wire::packet_writer{text.first(limits::stream_frame - head - wire::envelope::tail)}};
    if (s.flow.owes_report()) (void)frame.packet.progress(s.flow.report());
    return frame;
}

PEERKIT_DECL void transport::finish_frame(context node, stream_state& s, draft const& frame,
                                          std::size_t progress_report) {
    // Progress reports are exempt from flow control, or each would require another.
    s.flow.on_written(frame.packet.size() - progress_report, node.now());
    if (frame.packet.empty()) return;
    std::size_t const size = compress(node, node.table().find(s.partner), frame.text, frame.packet.size());
    byte_span const body = frame.buffer.subspan(wire::stream_prefix);
    send_sealed(node, s.id, frame.buffer, s.session.seal(node.self().as_stream_owner(node.policies()), body, size));
    if (s.flow.paced()) node.connections().arm(s, node.now());
}

PEERKIT_DECL void transport::send_scheduled(context node, stream_state& s) {
    while (!s.flow.scheduler().empty() && s.flow.has_room()) {
        send_frame(node, s, [&](wire::packet_writer& packet) {
            if (s.flow.scheduler().write_next(packet, s.flow.frame_size())) s.flow.on_lane_freed(node.now());
        });
    }
    node.connections().arm(s, node.now());
}

PEERKIT_DECL void transport::forward(context node, stream_id to, byte_view frame) {
    byte_span const buffer = node.out().room(wire::stream_prefix + frame.size());
    copy_bytes(frame, buffer.subspan(wire::stream_prefix));
    send_sealed(node, to, buffer, frame.size());
}

PEERKIT_DECL void transport::send_sealed(context node, stream_id to, byte_span buffer, std::size_t size) {
    wire::write_stream_prefix(buffer.first<wire::stream_prefix>(), size);
    ++node.counters().frames_sent;
    node.counters().stream_bytes_sent += wire::stream_prefix + size;
    node.out().send_frame(to, wire::stream_prefix + size);
}

// ---- Handshake -----------------------------------------------------------------------------------------------------

/// Sends a hello if the receiver may lack this node's record. Returns whether a packet can be sealed for it now.
PEERKIT_DECL bool transport::prepare(context node, ip_endpoint const& to, slot receiver) {
    if (receiver == no_slot || to.port == 0) return false;
    bool const known = pair_key(node, receiver) != nullptr;
    if (is_relayed(to)) return known; // the relay could read a hello
    if (!known && node.table()[receiver].revoked()) return false;
    if (!known || (node.table()[receiver].met == 0 && !should_know_us(node, receiver))) send_hello(node, to, receiver);
    return known;
}

/// Whether both nodes have been up long enough for gossip to have delivered this node's record.
PEERKIT_DECL bool transport::should_know_us(const_context node, slot receiver) noexcept {
    time_point const later = std::max(node.table()[node.self().own_slot()].since, node.table()[receiver].since);
    return node.now() - later > node.tunables().exchange_period;
}

PEERKIT_DECL void transport::send_skipped_hello(context node, ip_endpoint const& to, slot receiver) {
    if (node.table()[receiver].met == 0 && should_know_us(node, receiver) && !is_relayed(to))
        send_hello(node, to, receiver);
}

PEERKIT_DECL void transport::require_handshake(context node, slot at) noexcept { node.table()[at].met = 0; }

PEERKIT_DECL void transport::send_hello(context node, ip_endpoint const& to, slot receiver) {
    draft hello = begin_datagram(node, to, false, limits::packet);
    wire::packet_writer& packet = hello.packet;
    (void)packet.announce(node.table()[node.self().own_slot()].record_bytes());
    (void)packet.hello(challenges_.nonce(short_id{}, to, node.now()), node.self().incarnation(), node.ring().epoch());

    // To prevent amplification, the response may be no larger than the hello. So pad it to fit the receiver's record.
    std::size_t const response_size =
        receiver == no_slot ? limits::packet : std::size_t{node.table()[receiver].size} + 2 * wire::message_head + 32;
    std::size_t const tag_size = 16, max_padding = packet.remaining() - wire::message_head;
    std::size_t const padding = response_size > packet.size() ? response_size - packet.size() : 0;
    byte_span const proof = packet.body(wire::message_type::proof, std::clamp(padding, tag_size, max_padding));
    std::fill(proof.begin(), proof.end(), std::byte{0});

    wire::envelope const head = next_envelope(node);
    if (crypto::pair_key const* const key = receiver == no_slot ? nullptr : pair_key(node, receiver)) {
        head.encode(hello.buffer.first<wire::envelope::head>());
        node_id const receiver_id = node.table()[receiver].record().id();
        wire::additional_data const ad{hello.buffer, node.self().network(), receiver_id, true, nullptr};
        node.policies().seal(*key, wire::nonce_of(hello.buffer), ad.bytes(), proof.first(tag_size));
    }
    finish_unpaired(node, to, head, hello);
}

// Inline by its declaration: g++ warns if a definition repeats that after `noinline`.
crypto::pair_key const* transport::derive_pair_key(context node, slot at) {
    wire::record_view const record = node.table()[at].record();
    byte_view const session_key = record.run_key();
    crypto::pair_key derived{};
    // A revocation may carry a session key, because whoever has stolen the identity can sign one.
    if (session_key.empty() || record.revoked() ||
        !node.policies().agree(node.self().network(), {record.id(), session_key}, derived))
        return nullptr;
    crypto::pair_key const* const cached = keys_.set(at, derived);
    wipe(derived);
    return cached;
}

PEERKIT_DECL crypto::pair_key const* transport::find_pair_key(context node, short_id member_key) {
    slot const at = node.table().find(member_key);
    return at == no_slot || at == node.self().own_slot() ? nullptr : pair_key(node, at);
}

// ---- Indirect acks -------------------------------------------------------------------------------------------------

/// This cannot collide with a datagram's AEAD nonce, because no session is that high.
[[nodiscard]] inline auto ack_proof_nonce(std::uint64_t probe_nonce, short_id subject) noexcept {
    std::array<std::byte, 24> nonce{};
    store_big(nonce.data(), ~std::uint64_t{0});
    store_big(nonce.data() + 8, probe_nonce);
    store_big(nonce.data() + 16, static_cast<std::uint64_t>(subject));
    return nonce;
}
inline constexpr std::string_view ack_proof_domain{"peerkit/answer/2"};

PEERKIT_DECL void transport::write_ack_proof(context node, std::uint64_t nonce, short_id asker,
                                             wire::packet_writer& packet) {
    crypto::pair_key const* const key = find_pair_key(node, asker);
    if (key == nullptr) return;
    std::array<std::byte, wire::detail::answer_proof_size> proof{};
    store_big(proof.data(), nonce);
    store_big(proof.data() + 8, node.policies().next_frame(node.now()).key_id);
    node.policies().seal(*key, ack_proof_nonce(nonce, node.self().key()), as_bytes(ack_proof_domain),
                         byte_span{proof}.subspan(12));
    (void)packet.proof_for(proof);
}

PEERKIT_DECL bool transport::verify_ack_proof(context node, short_id subject, std::uint64_t nonce, byte_view proof) {
    crypto::pair_key const* const key = find_pair_key(node, subject);
    if (key == nullptr || proof.empty() || load_big<std::uint64_t>(proof.data()) != nonce) return false;
    std::array<std::byte, wire::envelope::tail> tag{};
    copy_bytes(proof.subspan(12), tag);
    return node.policies().open(*key, load_big<std::uint32_t>(proof.data() + 8), ack_proof_nonce(nonce, subject),
                                as_bytes(ack_proof_domain), tag) == crypto::seal_state::opened;
}

// ---- Address validation --------------------------------------------------------------------------------------------

PEERKIT_DECL void transport::write_challenge(const_context node, slot to, ip_endpoint const& where,
                                             wire::packet_writer& packet, std::uint64_t mask) const noexcept {
    std::uint64_t const nonce = challenges_.nonce(node.table()[to].key, where, node.now());
    packet.ping(nonce ^ mask, node.self().incarnation(), node.ring().epoch());
}

PEERKIT_DECL void transport::send_challenge(context node, slot to, ip_endpoint const& where) {
    send(node, where, to, max_unproven, [&](wire::packet_writer& packet) { write_challenge(node, to, where, packet); });
}

PEERKIT_DECL void transport::write_acks(context node, reply& answer, slot sender, ip_endpoint const& where,
                                        wire::packet_writer& packet) {
    if (answer.question_of != short_id{}) write_ack_proof(node, answer.question, answer.question_of, packet);
    for (std::size_t i = 0; i < answer.ack_count; ++i)
        packet.ack(answer.acks[i], node.self().incarnation(), node.ring().epoch());
    if (answer.ack_count != 0 && node.paths().announced(node, sender, where).as != announced_as::endpoint)
        packet.observed(where);
    if (!answer.proof_asked && !node.paths().is_proven(node, sender, where))
        write_challenge(node, sender, where, packet);
    answer.question_of = short_id{};
    answer.ack_count = 0;
    answer.proof_asked = true;
}

PEERKIT_DECL bool transport::may_respond(context node, slot to, ip_endpoint const& where, std::size_t bytes) noexcept {
    if (node.paths().is_proven(node, to, where)) return true;
    if (bytes > allowance_) {
        node.refuse(gossip_error::address_unproven);
        return false;
    }
    allowance_ -= bytes;
    return true;
}

PEERKIT_DECL bool transport::may_ping_indirectly(context node, slot subject) noexcept {
    if (node.paths().is_path_proven(node, subject) || !std::exchange(pinged_unproven_, true)) return true;
    node.refuse(gossip_error::address_unproven);
    return false;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
