// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// engine_core: datagrams and TCP connections that pass through a relay.
#ifndef PEERKIT_GOSSIP_NAT_ENGINE_RELAYED_IPP
#define PEERKIT_GOSSIP_NAT_ENGINE_RELAYED_IPP

#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/nat/relay_path.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

// No PEERKIT_DECL: g++ warns if a definition repeats `inline` after a `noinline` declaration.
void engine_core::on_relayed(byte_span packet, origin const& from) {
    contacts_.heard.note(from.row, now());
    if (detail::is_relayed(from.source)) return refuse(gossip_error::message_out_of_place); // one hop only
    paths_.on_packet(*this, from);
    auto const header = wire::detail::relayed_frame::parse(packet);
    if (!header || packet.size() > limits::packet) return refuse_malformed();
    if (header->receiver != key_) return relay_server_.forward_datagram(*this, from.sender, *header, packet);
    if (!relays_.contains(from.sender)) return refuse(gossip_error::not_relayed);
    reordered_frames_.watch(from.sender, table_[from.row].window, now());
    short_id const sender = header->inner.sender;
    std::uint64_t const malformed = counters_.malformed;
    byte_span const frame = packet.subspan(wire::detail::relayed_frame::head);
    bool const is_accepted = on_paired_datagram(header->inner, frame, detail::path_through(from.sender)) != short_id{};
    slot const row = table_.find(sender);
    if (is_accepted && row != no_slot) reordered_frames_.watch(sender, table_[row].window, now());
    if (is_accepted) return;
    // Hellos are never relayed, because the relay could read them. Ask the relay for the sender's record instead.
    if ((row != no_slot && counters_.malformed == malformed) || refuses(sender) || !try_spend(from, record_requests_))
        return;
    transport_.send(
        *this, from.source, sender_slot(from), detail::transport::max_unproven,
        [&](wire::packet_writer& request) { request.want(sender, row == no_slot ? 0 : table_[row].incarnation()); });
}

PEERKIT_DECL void engine_core::on_relay_handshake(stream_state& s) {
    transport_.send_frame(*this, s, [&](wire::packet_writer& packet) { packet.connect(s.beyond); });
    // Both ends have dialled, so the lower id takes the dialler's role in the end-to-end handshake.
    s = {.id = s.id,
         .use = key_ < s.beyond ? purpose::request : purpose::serve,
         .where = detail::path_through(s.partner),
         .deadline = now() + std::min(handshake_time, tuning().stream_timeout),
         .partner = s.beyond};
    connections_.arm(s, now());
    if (s.use == purpose::request) (void)write_handshake(s);
}

PEERKIT_DECL void engine_core::on_tunnelled(stream_state& s, byte_view datagram) {
    if (!s.is_tunnel() && !tcp_fallback_.accept(*this, s)) {
        refuse(gossip_error::not_relayed);
        return connections_.drop(*this, s.id, std::nullopt, true);
    }
    // Copies, because decompression reuses the frame's buffer, and the datagram may open or close connections.
    std::array<std::byte, limits::datagram> copy;
    copy_bytes(datagram, copy);
    ip_endpoint const from = s.where;
    std::uint64_t const accepted = counters_.datagrams_accepted;
    on_datagram(byte_span{copy}.first(datagram.size()), from, now(), out());
    tcp_fallback_.count_tunnelled(counters_.datagrams_accepted - accepted);
}

PEERKIT_DECL bool engine_core::on_connect(stream_state& s, short_id target) {
    if (target != key_) {
        relay_server_.splice(*this, s, target);
        return true;
    }
    if (table_.find(s.partner) == no_slot) {
        connections_.drop(*this, s.id, error{gossip_error::unknown_subject, 0, "connect"}, true);
        return true;
    }
    share(s);
    s.deadline = now() + tuning().stream_timeout;
    dial_backs_.on_arranged(*this, s);
    return false;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
