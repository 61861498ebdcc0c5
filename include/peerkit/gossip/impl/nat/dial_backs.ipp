// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/dial_backs.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_DIAL_BACKS_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_DIAL_BACKS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/nat/dial_backs.hpp>
#include <peerkit/gossip/detail/nat/relay_path.hpp>

#include <algorithm>
#include <array>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void dial_backs::add(notes& to, note const& one, time_point now) {
    to.erase_if([&](note const& other) { return other.until <= now || other.member_key == one.member_key; });
    to.push_back(one);
}

PEERKIT_DECL bool dial_backs::has(notes const& all, short_id key, time_point now) noexcept {
    return all.find_if([&](note const& one) { return one.member_key == key && now < one.until; }) != nullptr;
}

// ---- Asking --------------------------------------------------------------------------------------------------------

PEERKIT_DECL void dial_backs::request_connection(context node, slot at) {
    time_point const now = node.now();
    short_id const key = node.table()[at].key;
    // Longer than a request waits for its next repetition.
    time_point const until = now + pending_request::longest_wait + node.tunables().probe_period;
    if (attempt* const known = attempts_.find_if([&](attempt const& one) { return one.member_key == key; })) {
        known->until = until;
        return;
    }
    ip_endpoint const way = node.paths().current_path(node, at);
    bool const is_its_own =
        node.paths().announced(node, at, way).as == announced_as::endpoint && node.paths().is_proven(node, at, way);
    bool const accepts_none =
        is_relayed(way) || (node.paths().is_behind_nat(at) && !is_its_own) || has(unreached_, key, now);
    attempts_.push_back({key, accepts_none ? now : now + node.tunables().probe_period, until});
    node.paths().wake_at(attempts_.back().next);
}

PEERKIT_DECL time_point dial_backs::tick(context node) {
    time_point next = never;
    for (std::size_t i = 0; i < attempts_.size();) {
        attempt one = attempts_[i]; // a copy: a dial may end other streams, and their requests then want something
        slot const at = node.table().find(one.member_key);
        if (!node.self().active() || !node.is_live(at) || one.until <= node.now() ||
            node.connections().shared_with(one.member_key) != nullptr) {
            attempts_.erase(&attempts_[i]);
            continue;
        }
        if (one.next <= node.now()) ask(node, at, one);
        attempts_[i++] = one;
        next = std::min(next, one.next);
    }
    return next;
}

PEERKIT_DECL void dial_backs::ask(context node, slot at, attempt& one) {
    // The targets in turn: this node, unless it accepts no connections and there is a relay; then the relays.
    auto const relays = node.paths().relays_for(node, at);
    std::array<short_id, 3> targets{};
    std::size_t count = 0;
    if (!node.own_relays().announced() || relays[0] == short_id{}) targets[count++] = node.self().key();
    for (short_id const relay : relays) {
        if (relay != short_id{}) targets[count++] = relay;
    }
    bool const all_were_tried = one.asks >= asks_per_target * count;
    one.next = node.now() + (all_were_tried ? node.tunables().probe_period : 2 * node.ping_timeout(at));
    auto const is_connected = [&](stream_state const& s) {
        return s.partner == one.member_key && !is_relayed(s.where) && s.session.unanswered();
    };
    // A member that has accepted a connection and does not answer on it is only slow.
    if (std::any_of(node.connections().all().begin(), node.connections().all().end(), is_connected)) return;
    short_id const target = targets[one.asks++ / asks_per_target % count];
    bool const is_relay = target != node.self().key();
    if (is_relay) dial(node, at, target);
    // The way in use may lead through a relay that has failed.
    ip_endpoint const way = is_relay && is_relayed(node.paths().current_path(node, at))
                                ? path_through(target)
                                : node.paths().current_path(node, at);
    node.paths().on_use(node, at);
    node.transport().send(node, way, at, transport::max_unproven,
                          [&](wire::packet_writer& packet) { packet.connect(target); });
}

PEERKIT_DECL void dial_backs::on_relay_refused(context node, short_id member_key) {
    attempt* const one = attempts_.find_if([&](attempt const& other) { return other.member_key == member_key; });
    if (one == nullptr || one->asks == 0 || one->asks > asks_per_target) return;
    one->asks = asks_per_target;
    node.paths().wake_at(one->next = node.now());
}

// ---- Dialling ------------------------------------------------------------------------------------------------------

PEERKIT_DECL void dial_backs::on_connect(context node, short_id target, origin const& from) {
    slot const at = node.sender_slot(from);
    if (!node.is_live(at) || !node.self().active()) return node.refuse(gossip_error::not_reachable);
    if (target != from.sender && !node.relays().contains(target)) return node.refuse(gossip_error::not_relayed);
    // Members ask a relay to connect in order to test themselves.
    if (!node.relay_server().is_enabled()) node.own_relays().on_inbound_failure(node);
    if (has(connected_, from.sender, node.now())) return;
    if (!node.try_spend(from, dials_)) return node.refuse(gossip_error::too_many_streams);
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
    if (is_direct) add(awaiting_, {key, node.now() + node.tunables().stream_timeout}, node.now());
    auto const is_under_way = [&](stream_state const& s) {
        if (s.use == purpose::relay) return s.partner == target && s.beyond == key;
        if (s.partner != key || s.session.proven() || !s.works()) return false;
        return is_direct ? s.use == purpose::request && !is_relayed(s.where) : relay_of(s.where) == target;
    };
    if (std::any_of(node.connections().all().begin(), node.connections().all().end(), is_under_way)) return;
    if (!node.connections().make_room(node)) return;
    stream_id const made = node.connections().dial_member(node, node.table().find(target),
                                                          is_direct ? purpose::request : purpose::relay, 0);
    if (made != stream_id{} && !is_direct) node.connections().find(made)->beyond = key;
}

PEERKIT_DECL void dial_backs::on_connected(short_id key) noexcept {
    attempts_.erase_if([&](attempt const& one) { return one.member_key == key; });
}

PEERKIT_DECL bool dial_backs::on_opened(context node, stream_state& s) {
    on_connected(s.partner);
    if (!s.shared || !(is_relayed(s.where) || has(awaiting_, s.partner, node.now()))) return false;
    node.transport().send_frame(node, s, [&](wire::packet_writer& packet) { packet.connect(s.partner); });
    on_arranged(node, s);
    return true;
}

PEERKIT_DECL void dial_backs::on_arranged(context node, stream_state& s) {
    time_point const now = node.now();
    short_id const key = s.partner;
    s.arranged = true;
    if (s.use == purpose::serve && !is_relayed(s.where)) node.own_relays().on_dialled_back(node, key);
    if (attempts_.find_if([&](attempt const& one) { return one.member_key == key && one.asks != 0; }) != nullptr)
        add(unreached_, {key, now + remembered_for}, now);
    on_connected(key);
    add(connected_, {key, now + node.tunables().probe_period / 2}, now);
    node.connections().outdate_dials(node, key);
    node.request_client().on_connection(node, key);
    node.broadcasts().on_connection(node, s);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
