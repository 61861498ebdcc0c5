// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/nat/own_relays.hpp.
#ifndef PEERKIT_GOSSIP_NAT_OWN_RELAYS_IPP
#define PEERKIT_GOSSIP_NAT_OWN_RELAYS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/nat/own_relays.hpp>

#include <algorithm>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL bool own_relays::needs_relays(const_context node) const noexcept {
    bool const nat_matters = !node.relays().empty() || node.now() < unreachable_until_;
    return is_firewalled_ || (node.now() < nat_observed_until_ && nat_matters);
}

PEERKIT_DECL void own_relays::on_nat_observed(context node, ip_endpoint const& where, short_id by) {
    nat_observed_until_ = node.now() + evidence_ttl;
    if (!observed_ || node.relays().contains(by)) observed_ = where;
    if (node.tcp_fallback().is_udp_blocked()) observed_ = {}; // a TCP port is useless for hole punching
    wake_if_relays_needed(node);
}

PEERKIT_DECL void own_relays::on_unreachable(context node) {
    unreachable_until_ = node.now() + evidence_ttl;
    wake_if_relays_needed(node);
}

PEERKIT_DECL void own_relays::wake_if_relays_needed(context node) const {
    if (!announced_ && needs_relays(node)) node.paths().wake_at(node.now());
}

PEERKIT_DECL void own_relays::on_new_relay(context node) {
    wake_if_relays_needed(node);
    if (announced_ && reservations_[0].relay == short_id{} && reservations_[1].relay == short_id{})
        node.paths().wake_at(reservations_[0].next = node.now());
}

PEERKIT_DECL void own_relays::on_inbound_failure(context node) {
    if (node.relays().empty() || announced_ || test_.relay != short_id{} || node.now() < test_.next) return;
    test_ = {next_relay(node)};
    if (test_.relay != short_id{}) node.paths().wake_at(node.now());
}

PEERKIT_DECL void own_relays::on_probe_timeout(context node) {
    if (needs_relays(node) || node.now() < next_discovery_ping_) return;
    short_id const relay = next_relay(node);
    if (relay == short_id{}) return;
    slot const at = node.table().find(relay);
    node.transport().send_challenge(node, at, node.paths().direct_path(node, at));
    next_discovery_ping_ = node.now() + node.tunables().probe_period;
}

PEERKIT_DECL bool own_relays::on_ack(context node, short_id from) {
    if (from == test_.relay && test_.acks < test_requests) ++test_.acks;
    for (reservation& reserved : reservations_) {
        if (reserved.relay != from) continue;
        if (!reserved.confirmed) node.paths().wake_at(node.now());
        reserved = {from, true, 0, node.now() + node.tunables().probe_period};
        last_relay_ = node.paths().direct_path(node, node.table().find(from));
        reconnects_left_ = max_reconnects;
        return true;
    }
    return false;
}

PEERKIT_DECL void own_relays::on_dialled_back(context node, short_id from) {
    if (from != test_.relay) return;
    is_firewalled_ = false;
    test_ = {.next = node.now() + evidence_ttl};
}

PEERKIT_DECL void own_relays::on_addresses_changed(const_context node) noexcept {
    nat_observed_until_ = std::min(nat_observed_until_, node.now() + 5 * node.tunables().probe_period);
    unreachable_until_ = {};
    test_ = {};
}

PEERKIT_DECL short_id own_relays::next_relay(const_context node) noexcept {
    // Enough steps to skip both reserved relays and to wrap around the end of the order.
    for (std::size_t tries = 0; tries < reservations_.size() + 2; ++tries) {
        last_candidate_ = node.relays().next_for(node.table(), node.self().key(), last_candidate_);
        if (last_candidate_ != short_id{} && last_candidate_ != reservations_[0].relay &&
            last_candidate_ != reservations_[1].relay)
            return last_candidate_;
    }
    return {};
}

PEERKIT_DECL time_point own_relays::tick(context node) {
    if (!node.self().active()) return never;
    time_point const now = node.now();
    // The firewall may have been opened since the last test.
    if (is_firewalled_ && test_.relay == short_id{} && test_.next <= now)
        test_ = {reservations_[0].confirmed ? reservations_[0].relay : reservations_[1].relay};
    if (test_.relay != short_id{} && test_.next <= now) continue_inbound_test(node);
    time_point next = test_.relay != short_id{} ? test_.next : never;
    bool const behind_nat = needs_relays(node);
    if (!behind_nat) reservations_ = {};
    for (reservation& reserved : reservations_) {
        if (behind_nat && reserved.next <= now) keep_alive(node, reserved);
        if (behind_nat) next = std::min(next, reserved.next);
    }
    if (behind_nat) next = std::min(next, reconnect_lost_relay(node));
    announce(node, behind_nat);
    return announced_.has_value() != behind_nat ? std::min(next, now + node.tunables().probe_period) : next;
}

PEERKIT_DECL void own_relays::keep_alive(context node, reservation& reserved) {
    bool const is_gone = !node.relays().contains(reserved.relay) || !node.is_live(node.table().find(reserved.relay));
    if (is_gone || reserved.misses == (reserved.confirmed ? max_misses : max_initial_misses)) {
        if (reserved.confirmed) node.connections().outdate_relayed(node, reserved.relay, {});
        // After a relay that never responded, wait a period: this node's own link may be down.
        bool const backs_off = reserved.relay != short_id{} && !reserved.confirmed;
        reserved = {backs_off ? short_id{} : next_relay(node)};
    }
    if (reserved.relay == short_id{}) {
        reserved.next = node.now() + node.tunables().probe_period;
        return;
    }
    slot const at = node.table().find(reserved.relay);
    ip_endpoint const in_use = node.paths().direct_path(node, at);
    node.transport().send_challenge(node, at, in_use);
    // After a miss, try the relay's other addresses too.
    auto const addresses =
        reserved.misses != 0 ? node.paths().default_paths(node, at) : membership::address_book::endpoints{};
    for (std::size_t i = 0; i < addresses.size; ++i) {
        if (addresses.where[i] != in_use) node.transport().send_challenge(node, at, addresses.where[i]);
    }
    ++reserved.misses;
    reserved.next = node.now() + node.ping_timeout(at);
}

PEERKIT_DECL time_point own_relays::reconnect_lost_relay(context node) {
    auto const responds = [](reservation const& reserved) {
        return reserved.confirmed && reserved.misses <= max_initial_misses;
    };
    if (reconnects_left_ == 0 || !last_relay_ || std::ranges::any_of(reservations_, responds)) return never;
    if (next_reconnect_ <= node.now()) {
        --reconnects_left_;
        next_reconnect_ = node.now() + node.tunables().probe_period / 4;
        if (node.paths().may_contact(last_relay_))
            node.transport().send_hello(node, last_relay_, no_slot); // it may have a new identity
    }
    return next_reconnect_;
}

PEERKIT_DECL void own_relays::continue_inbound_test(context node) {
    slot const at = node.table().find(test_.relay);
    if (test_.requests == test_requests || !node.is_live(at)) {
        // A missing connection shows a firewall only if the requests reached the relay, as the acks indicate.
        bool const is_conclusive = test_.requests == test_requests && test_.acks >= test_requests / 2;
        is_firewalled_ = is_firewalled_ || is_conclusive;
        test_ = {.next = node.now() + (is_conclusive ? evidence_ttl : evidence_ttl / 60)};
        return;
    }
    ip_endpoint const where = node.paths().direct_path(node, at);
    node.transport().send(node, where, at, transport::max_unproven, [&](wire::packet_writer& packet) {
        node.transport().write_challenge(node, at, where, packet);
        packet.connect(node.self().key());
    });
    ++test_.requests;
    test_.next = node.now() + node.tunables().probe_period;
}

PEERKIT_DECL void own_relays::announce(context node, bool behind_nat) {
    std::optional<wire::detail::hidden_block> block;
    if (behind_nat) block = wire::detail::hidden_block{};
    for (std::size_t i = 0; behind_nat && i < reservations_.size(); ++i) {
        if (reservations_[i].confirmed) block->relays[i] = reservations_[i].relay;
        // Wait for a new relay's first ack, so that one record can name both relays.
        if (reservations_[i].relay != short_id{} && !reservations_[i].confirmed && reservations_[i].misses <= 1) return;
    }
    if (block == announced_ || node.now() < next_announcement_ || node.upcalls().is_yielding()) return;
    next_announcement_ = node.now() + node.tunables().probe_period;
    announced_ = block;
    (void)node.announce_self(node.self().incarnation() + 1, false);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
