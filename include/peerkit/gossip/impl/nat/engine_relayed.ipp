// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// engine: datagrams and streams that take a way through a relay.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_ENGINE_RELAYED_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_ENGINE_RELAYED_IPP

#include <peerkit/gossip/detail/nat/relay_path.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

// ---- Datagrams -----------------------------------------------------------------------------------------------------

/// The room for a packet that takes a way through a relay; 0 if the relay is not known. A relay that has not answered
/// at its address yet gets small packets only, and is asked for the proof.
PEERKIT_DECL std::size_t engine_context::room_through(ip_endpoint const& way) {
    slot const relay = table_.find(relay_of(way));
    if (relay == no_slot || relay == self_) return 0;
    ip_endpoint const where = paths_.members().direct_way(*this, relay);
    if (!where || key_of(relay) == nullptr) return 0;
    if (!paths_.proven_at(*this, relay, where)) ping_for_proof(relay, where);
    return paths_.room_at(*this, relay, where) - wire::detail::relayed_frame::overhead;
}

/// Seals a packet for its receiver, and the result for the relay. The packet is in `buffer` behind the heads of both.
PEERKIT_DECL void engine_context::send_through(ip_endpoint const& way, slot receiver, byte_span buffer,
                                               std::size_t size) {
    using wire::detail::relayed_frame;
    slot const relay = table_.find(relay_of(way));
    byte_span const inner = buffer.subspan(relayed_offset);
    // All types below this one serve to find out which members are alive.
    bool const is_probe = static_cast<wire::message_type>(inner[wire::envelope::head]) < wire::message_type::digest;
    std::size_t const outer_size = relayed_frame::head + seal_for(receiver, inner, size).size();
    relayed_frame{table_[receiver].key, is_probe}.write_head(buffer.subspan(wire::envelope::head, outer_size));
    send_sealed(paths_.members().direct_way(*this, relay), relay, seal_for(relay, buffer, outer_size));
}

PEERKIT_DECL bool engine_context::send_unchanged(ip_endpoint const& to, slot receiver, byte_view packet) {
    if (key_of(receiver) == nullptr) return false;
    byte_span const buffer = out().room(limits::datagram);
    copy_bytes(packet, buffer.subspan(wire::envelope::head));
    send_sealed(to, receiver, seal_for(receiver, buffer, packet.size()));
    return true;
}

/// Handles a checked packet that begins with a `relayed` message: passes it on, or opens the frame in it.
// Inline by its declaration: g++ warns if a definition repeats that after `noinline`.
void engine_core::on_relayed(byte_span packet, origin const& from) {
    contacts_.heard.note(from.row, now());
    if (is_relayed(from.source)) return refuse(gossip_error::message_out_of_place); // one hop only
    paths_.members().on_packet(*this, from);
    auto const what = wire::detail::relayed_frame::parse(packet);
    if (!what || packet.size() > limits::packet) return refuse_malformed();
    if (what->receiver != key_) return relaying_.pass_on(*this, from.sender, *what, packet);
    if (!paths_.relays().contains(from.sender)) return refuse(gossip_error::not_relayed);
    late_frames_.watch(from.sender, table_[from.row].window, now());
    short_id const sender = what->inner.sender;
    std::uint64_t const malformed = counters_.malformed;
    byte_span const frame = packet.subspan(wire::detail::relayed_frame::head);
    bool const is_accepted = on_member_frame(what->inner, frame, way_through(from.sender)) != short_id{};
    slot const known = table_.find(sender);
    if (is_accepted && known != no_slot) late_frames_.watch(sender, table_[known].window, now());
    if (is_accepted) return;
    // First contacts do not pass a relay, which could read them. But it has the record that this node may lack.
    if ((known != no_slot && counters_.malformed == malformed) || refuses(sender) || !affords(from, wants_)) return;
    send(from.source, sender_row(from), unproven_room, [&](wire::packet_writer& question) {
        question.want(sender, known == no_slot ? 0 : table_[known].incarnation());
    });
}

// ---- Streams -------------------------------------------------------------------------------------------------------

PEERKIT_DECL void engine_context::send_unchanged(stream_id to, byte_view frame) {
    byte_span const buffer = out().room(wire::stream_prefix + frame.size());
    copy_bytes(frame, buffer.subspan(wire::stream_prefix));
    send_sealed(to, buffer, frame.size());
}

/// A relay has proven itself: asks it for the member beyond. From here on the relay passes frames on, and the stream
/// begins anew as one with that member. The member with the lower id counts as the one that dials.
PEERKIT_DECL void engine_core::pass_relay(stream_state& s) {
    send_frame(s, [&](wire::packet_writer& packet) { packet.connect(s.beyond); });
    s = {.id = s.id,
         .use = key_ < s.beyond ? purpose::request : purpose::serve,
         .where = way_through(s.partner),
         .deadline = now() + std::min(handshake_time, numbers().stream_timeout),
         .partner = s.beyond};
    connections_.arm(*this);
    if (s.use == purpose::request) (void)write_handshake(s);
}

/// Handles a datagram as if it had come from the connection's remote address.
PEERKIT_DECL void engine_core::on_tunnelled(stream_state& s, byte_view datagram) {
    if (!s.is_tunnel && !paths_.tcp_fallback().accept(*this, s)) {
        refuse(gossip_error::not_relayed);
        return connections_.drop(*this, s.id, std::nullopt, true);
    }
    // Copies, because decompression reuses the frame's buffer, and the datagram may open or close connections.
    std::array<std::byte, limits::datagram> copy;
    copy_bytes(datagram, copy);
    ip_endpoint const from = s.where;
    std::uint64_t const accepted = counters_.datagrams_accepted;
    on_datagram(byte_span{copy}.first(datagram.size()), from, now(), out());
    paths_.tcp_fallback().count_tunnelled(counters_.datagrams_accepted - accepted);
}

/// Handles `connect` on a stream. True if the engine does not have the stream any more.
PEERKIT_DECL bool engine_core::on_connect(stream_state& s, short_id target) {
    if (target != key_) {
        relaying_.join(*this, s, target);
        return true;
    }
    if (!s.lasting || table_.find(s.partner) == no_slot) {
        connections_.drop(*this, s.id, error{gossip_error::unknown_subject, 0, "connect"}, true);
        return true;
    }
    share(s);
    s.deadline = now() + numbers().stream_timeout;
    paths_.dial_backs().on_arranged(*this, s);
    return false;
}

PEERKIT_DECL void engine_context::ping_for_proof(slot to, ip_endpoint const& where) {
    send(where, to, unproven_room, [&](wire::packet_writer& packet) { ask_for_proof(to, where, packet); });
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
