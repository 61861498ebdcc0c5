// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/nat/dial_backs.hpp.
#ifndef PEERKIT_GOSSIP_NAT_DIAL_BACKS_IPP
#define PEERKIT_GOSSIP_NAT_DIAL_BACKS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/nat/dial_backs.hpp>
#include <peerkit/gossip/nat/relay_path.hpp>

#include <algorithm>
#include <array>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void dial_backs::insert(expiring_set& set, expiring_key const& added, time_point now) {
    set.erase_if([&](expiring_key const& entry) { return entry.until <= now || entry.member_key == added.member_key; });
    set.push_back(added);
}

PEERKIT_DECL bool dial_backs::contains(expiring_set const& set, short_id key, time_point now) noexcept {
    return set.find_if([&](expiring_key const& item) { return item.member_key == key && now < item.until; }) != nullptr;
}

PEERKIT_DECL void dial_backs::request_connection(context node, slot at) {
    time_point const now = node.now();
    short_id const key = node.table()[at].key;
    // Outlasts the longest retransmission interval, so a waiting request renews the attempt in time.
    time_point const until = now + pending_request::longest_wait + node.tunables().probe_period;
    if (attempt* const existing = attempts_.find_if([&](attempt const& other) { return other.member_key == key; })) {
        existing->until = until;
        return;
    }
    ip_endpoint const path = node.paths().current_path(node, at);
    bool const is_announced =
        node.paths().announced(node, at, path).as == announced_as::endpoint && node.paths().is_proven(node, at, path);
    bool const is_undialable =
        is_relayed(path) || (node.paths().is_behind_nat(at) && !is_announced) || contains(undialable_, key, now);
    attempts_.push_back({key, is_undialable ? now : now + node.tunables().probe_period, until});
    node.paths().wake_at(attempts_.back().next);
}

PEERKIT_DECL time_point dial_backs::tick(context node) {
    time_point next = never;
    for (std::size_t i = 0; i < attempts_.size();) {
        attempt pending = attempts_[i]; // a copy: a dial may evict connections, whose requests then add attempts
        slot const at = node.table().find(pending.member_key);
        if (!node.self().active() || !node.is_live(at) || pending.until <= node.now() ||
            node.connections().shared_with(pending.member_key) != nullptr) {
            attempts_.erase(&attempts_[i]);
            continue;
        }
        if (pending.next <= node.now()) send_connect(node, at, pending);
        attempts_[i++] = pending;
        next = std::min(next, pending.next);
    }
    return next;
}

PEERKIT_DECL void dial_backs::send_connect(context node, slot at, attempt& pending) {
    // Cycle through the targets: this node, unless it is behind NAT too and a relay exists, and then the relays.
    auto const relays = node.paths().relays_for(node, at);
    std::array<short_id, 3> targets{};
    std::size_t count = 0;
    if (!node.own_relays().announced() || relays[0] == short_id{}) targets[count++] = node.self().key();
    for (short_id const relay : relays) {
        if (relay != short_id{}) targets[count++] = relay;
    }
    bool const all_were_tried = pending.tries >= tries_per_target * count;
    pending.next = node.now() + (all_were_tried ? node.tunables().probe_period : 2 * node.ping_timeout(at));
    auto const awaits_handshake = [&](stream_state const& s) {
        return s.partner == pending.member_key && !is_relayed(s.where) && s.session.unanswered();
    };
    // A member that has accepted the TCP connection is reachable, just slow to complete the handshake.
    if (std::any_of(node.connections().all().begin(), node.connections().all().end(), awaits_handshake)) return;
    short_id const target = targets[pending.tries++ / tries_per_target % count];
    bool const is_relay = target != node.self().key();
    if (is_relay) dial(node, at, target);
    // Send through the target, because the current path's relay may be the one that has failed.
    ip_endpoint const path = is_relay && is_relayed(node.paths().current_path(node, at))
                                 ? path_through(target)
                                 : node.paths().current_path(node, at);
    node.paths().on_use(node, at);
    node.transport().send(node, path, at, transport::max_unproven,
                          [&](wire::packet_writer& packet) { packet.connect(target); });
}

PEERKIT_DECL void dial_backs::on_relay_refused(context node, short_id member_key) {
    attempt* const pending = attempts_.find_if([&](attempt const& other) { return other.member_key == member_key; });
    if (pending == nullptr || pending->tries == 0 || pending->tries > tries_per_target) return;
    pending->tries = tries_per_target;
    node.paths().wake_at(pending->next = node.now());
}

PEERKIT_DECL void dial_backs::on_connect(context node, short_id target, origin const& from) {
    slot const at = node.sender_slot(from);
    if (!node.is_live(at) || !node.self().active()) return node.refuse(gossip_error::not_reachable);
    if (target != from.sender && !node.relays().contains(target)) return node.refuse(gossip_error::not_relayed);
    // To a relay, this may just be the sender's inbound test, which says nothing about the relay's reachability.
    if (!node.relay_server().is_enabled()) node.own_relays().on_inbound_failure(node);
    if (contains(just_connected_, from.sender, node.now())) return;
    if (!node.try_spend(from, dial_limit_)) return node.refuse(gossip_error::too_many_streams);
    dial(node, at, target);
}

PEERKIT_DECL void dial_backs::on_direct_path(context node, slot at) {
    short_id const key = node.table()[at].key;
    stream_state const* const open = node.connections().shared_with(key);
    if (open != nullptr && is_relayed(open->where)) dial(node, at, key);
}

PEERKIT_DECL void dial_backs::dial(context node, slot at, short_id target) {
    short_id const key = node.table()[at].key;
    bool const is_direct = target == key;
    if (is_direct) insert(awaiting_dial_, {key, node.now() + node.tunables().stream_timeout}, node.now());
    auto const is_in_flight = [&](stream_state const& s) {
        if (s.use == purpose::relay) return s.partner == target && s.beyond == key;
        if (s.partner != key || s.session.proven() || !s.works()) return false;
        return is_direct ? s.use == purpose::request && !is_relayed(s.where) : relay_of(s.where) == target;
    };
    if (std::any_of(node.connections().all().begin(), node.connections().all().end(), is_in_flight)) return;
    if (!node.connections().make_room(node)) return;
    stream_id const dialled = node.connections().dial_member(node, node.table().find(target),
                                                             is_direct ? purpose::request : purpose::relay, 0);
    if (dialled != stream_id{} && !is_direct) node.connections().find(dialled)->beyond = key;
}

PEERKIT_DECL void dial_backs::on_connected(short_id key) noexcept {
    attempts_.erase_if([&](attempt const& pending) { return pending.member_key == key; });
}

PEERKIT_DECL bool dial_backs::on_opened(context node, stream_state& s) {
    on_connected(s.partner);
    if (!is_relayed(s.where) && !contains(awaiting_dial_, s.partner, node.now())) return false;
    node.transport().send_frame(node, s, [&](wire::packet_writer& packet) { packet.connect(s.partner); });
    on_arranged(node, s);
    return true;
}

PEERKIT_DECL void dial_backs::on_arranged(context node, stream_state& s) {
    time_point const now = node.now();
    short_id const key = s.partner;
    s.arranged = true;
    if (s.use == purpose::serve && !is_relayed(s.where)) node.own_relays().on_dialled_back(node, key);
    if (attempts_.find_if([&](attempt const& other) { return other.member_key == key && other.tries != 0; }) != nullptr)
        insert(undialable_, {key, now + undialable_ttl}, now);
    on_connected(key);
    insert(just_connected_, {key, now + node.tunables().probe_period / 2}, now);
    node.connections().outdate_dials(node, key);
    node.upcalls().on_connected(key, s);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
