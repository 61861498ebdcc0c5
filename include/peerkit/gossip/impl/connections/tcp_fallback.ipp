// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/connections/tcp_fallback.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_TCP_FALLBACK_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_TCP_FALLBACK_IPP

#include <peerkit/gossip/detail/connections/tcp_fallback.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

#include <array>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void tcp_fallback::on_datagrams_failed(short_id key) {
    prefer_udp(key);
    tcp_only_.push_back({key, time_point::min()});
}

PEERKIT_DECL bool tcp_fallback::is_needed(engine_context& node, slot at) {
    auto* const known =
        tcp_only_.find_if([&](tcp_only_member const& other) { return other.key == node.table()[at].key; });
    if (known == nullptr) return false;
    if (known->next_ping <= node.now()) {
        known->next_ping = node.now() + node.numbers().probe_period;
        node.ping_for_proof(at, node.paths().way_to(node, at));
    }
    return true;
}

PEERKIT_DECL bool tcp_fallback::send(engine_context& node, ip_endpoint const& to, slot receiver, byte_view datagram) {
    // Another member behind the same NAT may have that port number for UDP.
    tunnel const* const found = tunnels_.find_if([&](tunnel const& open) {
        return open.where == to && (receiver == no_slot || node.table()[receiver].key == open.partner);
    });
    if (found == nullptr || is_testing_udp_ || node.now() < found->usable_at) return false;
    if (found->expires != never) return true;
    stream_state& carrier = *node.connections().find(found->stream);
    if (carrier.flow.in_flight() > max_unread_bytes) return true;

    std::array<std::byte, limits::datagram> copy; // the frame is built where the datagram is now
    copy_bytes(datagram, copy);
    node.send_frame(carrier, [&](wire::packet_writer& packet) {
        copy_bytes(byte_view{copy}.first(datagram.size()), packet.body(wire::message_type::tunnelled, datagram.size()));
    });
    return true;
}

PEERKIT_DECL void tcp_fallback::on_unanswered(engine_context& node) {
    if (is_udp_blocked_ || node.paths().relays().empty() || !node.numbers().stream_fallback) return;
    expected_datagrams_ = node.counted().datagrams_accepted;
    if (expected_datagrams_ != 0 && node.now() - node.last_received() <= node.numbers().probe_period) return;
    is_udp_blocked_ = true;
    node.paths().wake_at(next_check_ = node.now());
}

PEERKIT_DECL void tcp_fallback::on_dialled(engine_context& node, stream_state& s) {
    slot const at = node.table().find(s.partner);
    if (!is_udp_blocked_ || at == no_slot) return node.connections().drop(node, s.id, std::nullopt, true);
    // After an outage TCP may simply have recovered first, so give UDP one more round trip.
    node.paths().wake_at(next_check_ = node.now() + node.ping_patience(at));
    add(node, s, next_check_);
    node.ping_for_proof(at, s.where);
}

PEERKIT_DECL bool tcp_fallback::accept(engine_context& node, stream_state& s) {
    bool const is_plain = s.use == purpose::serve && !s.shared && !s.exchanging && !is_relayed(s.where);
    if (!is_plain || !node.relaying().is_willing() || node.table().find(s.partner) == no_slot) return false;
    add(node, s, node.now());
    return true;
}

PEERKIT_DECL void tcp_fallback::on_closed(engine_context& node, stream_state const& s) noexcept {
    tunnel* const closed = tunnels_.find_if([&](tunnel const& known) { return known.stream == s.id; });
    if (closed == nullptr) return;
    if (s.use == purpose::tunnel) return void(tunnels_.erase(closed));
    // The member's end was a TCP port, which must not be mistaken for a UDP address from now on.
    node.paths().wake_at(closed->expires = node.now() + node.numbers().stream_timeout);
    slot const at = node.table().find(s.partner);
    if (at == no_slot) return;
    if (node.paths().return_path(at) == s.where) node.paths().return_paths().forget(node.table()[at], at);
    node.paths().members().forget_address(at, s.where);
}

PEERKIT_DECL time_point tcp_fallback::tick(engine_context& node) {
    tunnels_.erase_if([&](tunnel const& known) { return known.expires <= node.now(); });
    for (tunnel const& known : tunnels_) node.paths().wake_at(known.expires);
    if (node.now() < next_check_) return next_check_;
    if (has_received_udp(node)) {
        is_udp_blocked_ = false;
        auto const is_own_tunnel = [](stream_state const& s) { return s.use == purpose::tunnel; };
        while (stream_state const* const own = node.connections().all().find_if(is_own_tunnel))
            node.connections().drop(node, own->id, std::nullopt, true);
        return next_check_ = never;
    }
    short_id relay{};
    for (std::size_t i = 0; i < max_relays; ++i) {
        relay = node.paths().relays().next_for(node.table(), node.key(), relay);
        if (relay == short_id{}) break;
        maintain(node, relay);
    }
    return next_check_ = node.now() + node.numbers().probe_period;
}

PEERKIT_DECL bool tcp_fallback::has_received_udp(engine_context& node) const noexcept {
    return node.counted().datagrams_accepted != expected_datagrams_;
}

PEERKIT_DECL void tcp_fallback::add(engine_context& node, stream_state& s, time_point usable_at) {
    for (stream_state& older : node.connections().all()) {
        if (older.is_tunnel && older.partner == s.partner && older.use == s.use) older.outdated = true;
    }
    tunnels_.erase_if([&](tunnel const& older) { return older.partner == s.partner && older.where == s.where; });
    s.is_tunnel = true;
    s.flow.begin(node.numbers().stream_timeout / 5);
    tunnels_.push_back({s.id, s.partner, s.where, usable_at});
    node.connections().arm(node);
}

PEERKIT_DECL void tcp_fallback::maintain(engine_context& node, short_id relay) {
    slot const at = node.table().find(relay);
    stream_state const* const own = node.connections().all().find_if(
        [&](stream_state const& s) { return s.use == purpose::tunnel && s.partner == relay && s.works(); });
    if (own == nullptr) {
        node.connections().dial_member(node, at, purpose::tunnel, 0);
    } else if (own->is_tunnel) {
        node.note_blocked(at);
        node.ping_for_proof(at, own->where); // also keeps the tunnel open
        is_testing_udp_ = true;
        node.ping_for_proof(at, own->where);
        is_testing_udp_ = false;
    }
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
