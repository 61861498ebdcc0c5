// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/connections/tcp_fallback.hpp.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_TCP_FALLBACK_IPP
#define PEERKIT_GOSSIP_CONNECTIONS_TCP_FALLBACK_IPP

#include <peerkit/gossip/connections/tcp_fallback.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

#include <array>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void tcp_fallback::on_datagrams_failed(short_id key) {
    prefer_udp(key);
    tcp_only_.push_back({key, time_point::min()});
}

PEERKIT_DECL bool tcp_fallback::is_needed(context node, slot at) {
    auto* const known =
        tcp_only_.find_if([&](tcp_only_member const& other) { return other.key == node.table()[at].key; });
    if (known == nullptr) return false;
    if (known->next_ping <= node.now()) {
        known->next_ping = node.now() + node.tunables().probe_period;
        node.transport().send_challenge(node, at, node.paths().current_path(node, at));
    }
    return true;
}

PEERKIT_DECL bool tcp_fallback::send(context node, ip_endpoint const& to, slot receiver, byte_view datagram) {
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
    node.transport().send_frame(node, carrier, [&](wire::packet_writer& packet) {
        packet.copy(wire::message_type::tunnelled, byte_view{copy}.first(datagram.size()));
    });
    return true;
}

PEERKIT_DECL void tcp_fallback::on_unanswered(context node) {
    if (is_udp_blocked_ || node.relays().empty() || !node.tunables().stream_fallback) return;
    expected_datagrams_ = node.counters().datagrams_accepted;
    if (expected_datagrams_ != 0 && node.now() - node.self().last_received() <= node.tunables().probe_period) return;
    is_udp_blocked_ = true;
    node.paths().wake_at(next_check_ = node.now());
}

PEERKIT_DECL void tcp_fallback::on_dialled(context node, stream_state& s) {
    slot const at = node.table().find(s.partner);
    if (!is_udp_blocked_ || at == no_slot) return node.connections().drop(node, s.id, std::nullopt, true);
    // After an outage TCP may simply have recovered first, so give UDP one more round trip.
    node.paths().wake_at(next_check_ = node.now() + node.ping_timeout(at));
    add(node, s, next_check_);
    node.transport().send_challenge(node, at, s.where);
}

PEERKIT_DECL bool tcp_fallback::accept(context node, stream_state& s) {
    bool const is_plain =
        s.use == purpose::serve && s.mode == stream_mode::single && !s.exchanging && !is_relayed(s.where);
    if (!is_plain || !node.relay_server().is_enabled() || node.table().find(s.partner) == no_slot) return false;
    add(node, s, node.now());
    return true;
}

PEERKIT_DECL void tcp_fallback::on_closed(context node, stream_state const& s) noexcept {
    tunnel* const closed = tunnels_.find_if([&](tunnel const& known) { return known.stream == s.id; });
    if (closed == nullptr) return;
    if (s.use == purpose::tunnel) return void(tunnels_.erase(closed));
    // The member's end was a TCP port, which must not be mistaken for a UDP address from now on.
    node.paths().wake_at(closed->expires = node.now() + node.stretch(node.tunables().stream_timeout));
    slot const at = node.table().find(s.partner);
    if (at == no_slot) return;
    node.paths().forget_address(node.table()[at], at, s.where);
}

PEERKIT_DECL void tcp_fallback::postpone(duration gap) noexcept {
    for (tunnel& known : tunnels_) known.expires = saturating_add(known.expires, gap);
}

PEERKIT_DECL time_point tcp_fallback::tick(context node) {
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
        relay = node.relays().next_for(node.table(), node.self().key(), relay);
        if (relay == short_id{}) break;
        maintain(node, relay);
    }
    return next_check_ = node.now() + node.tunables().probe_period;
}

PEERKIT_DECL bool tcp_fallback::has_received_udp(context node) const noexcept {
    return node.counters().datagrams_accepted != expected_datagrams_;
}

PEERKIT_DECL void tcp_fallback::add(context node, stream_state& s, time_point usable_at) {
    for (stream_state& older : node.connections().all()) {
        if (older.is_tunnel() && older.partner == s.partner && older.use == s.use)
            node.connections().outdate(older, node.now());
    }
    tunnels_.erase_if([&](tunnel const& older) { return older.partner == s.partner && older.where == s.where; });
    s.mode = stream_mode::tunnel;
    s.flow.begin(node.tunables().stream_timeout / 5);
    tunnels_.push_back({s.id, s.partner, s.where, usable_at});
    node.connections().arm(s, node.now());
}

PEERKIT_DECL void tcp_fallback::maintain(context node, short_id relay) {
    slot const at = node.table().find(relay);
    stream_state const* const own = node.connections().all().find_if(
        [&](stream_state const& s) { return s.use == purpose::tunnel && s.partner == relay && s.works(); });
    if (own == nullptr) {
        node.connections().dial_member(node, at, purpose::tunnel, 0);
    } else if (own->is_tunnel()) {
        node.notify_udp_blocked(at);
        node.transport().send_challenge(node, at, own->where); // also keeps the tunnel open
        is_testing_udp_ = true;
        node.transport().send_challenge(node, at, own->where);
        is_testing_udp_ = false;
    }
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
