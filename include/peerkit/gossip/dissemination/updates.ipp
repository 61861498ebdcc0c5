// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The gossip queue, gossip rounds and the graceful leave.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_UPDATES_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_UPDATES_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/updates.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void updates::enqueue(context node, slot at) noexcept {
    queue_.push(node.table(), at);
    is_successor_due_ = true;
}

PEERKIT_DECL void updates::enqueue_newcomer(context node, slot at, bool is_news) {
    auto const pace = count_newcomers(node, 1);
    if (!is_news) return;
    // Gossip is no longer reliable at this rate, so let anti-entropy fill the gaps.
    if (pace != newcomers::pace::few) node.digest_sync().expedite(node);
    if (pace == newcomers::pace::flood) return;
    newcomers_.remember(node.table()[at].record().key());
    enqueue(node, at);
}

PEERKIT_DECL newcomers::pace updates::count_newcomers(context node, std::size_t count) noexcept {
    duration const interval = node.tunables().eager_interval;
    // Anti-entropy cannot replace gossip if the application has made it this slow.
    if (node.tunables().exchange_least > interval * duration::rep{newcomers::cooldown_intervals})
        return newcomers::pace::few;
    auto const pace = newcomers_.count(count, node.now(), interval);
    if (pace != newcomers::pace::flood) return pace;
    membership::member_table const& table = node.table();
    for (wire::record_key const& join : newcomers_.latest()) {
        slot const row = table.find(join.subject);
        bool const is_unchanged =
            row != no_slot && table[row].state == member_state::alive && table[row].incarnation() == join.incarnation;
        if (is_unchanged) forget(node, row);
    }
    newcomers_.forget_latest();
    return pace;
}

PEERKIT_DECL void updates::on_duplicate(context node, slot at) noexcept {
    if (queue_.size() > storm) queue_.count(node.table(), at, retransmit_limit(node));
}

PEERKIT_DECL void updates::forget(context node, slot at) noexcept { queue_.remove(node.table(), at); }

PEERKIT_DECL int updates::check_invariants(const_context node) const noexcept {
    return queue_.check_invariants(node.table());
}

PEERKIT_DECL void updates::piggyback(context node, wire::packet_writer& packet) {
    // Membership has priority, except in every fourth packet, so that neither kind of update starves the other.
    bool const entries_first = node.entries().store().queued() != 0 && (++packet_count_ & 3U) == 0;
    if (entries_first) node.entries().piggyback(node, packet);
    if (!queue_.empty()) {
        std::array<slot, max_urgent> suspects{};
        std::size_t const count = node.suspicions().size() <= max_urgent ? node.suspicions().size() : 0;
        for (std::uint32_t i = 0; i < count; ++i) suspects[i] = node.suspicions()[i].subject;
        auto const write = [&](slot at) {
            // `write_leave` sends our final record, together with a ping.
            if (at == node.self().own_slot() && node.self().leaving()) return false;
            return write_update(node, at, packet);
        };
        queue_.fill(node.table(), retransmit_limit(node), write, std::span{suspects}.first(count));
    }
    if (!entries_first) node.entries().piggyback(node, packet);
}

PEERKIT_DECL void updates::piggyback_if_near(context node, slot receiver, wire::packet_writer& packet) {
    if (node.peers().is_near(receiver)) piggyback(node, packet);
}

PEERKIT_DECL void updates::schedule(context node) noexcept {
    time_point const now = node.now();
    // Nobody is left to acknowledge our leave, so there is no point in waiting.
    if (node.self().leaving() && possible_ackers(node) == 0) leave_deadline_ = std::min(leave_deadline_, now);
    // `reachable()` includes this node unless it is leaving. The recently dead count too, because they may refute.
    bool const has_target =
        node.table().reachable() + (node.self().leaving() ? 1 : 0) > 1 ||
        (node.table().count(member_state::dead) != 0 && now - last_death_ < node.tunables().gossip_to_dead);
    // Our leave message may have been dequeued early, because the retransmit limit shrinks with the cluster.
    bool const has_pending = !queue_.empty() || node.entries().store().queued() != 0 || node.self().leaving();
    if (!has_pending || !has_target) {
        next_ = never;
        return;
    }
    bool const is_eager = queue_.has_fresh() || node.entries().store().has_fresh();
    duration const interval = is_eager ? node.tunables().eager_interval : node.tunables().gossip_interval;
    // A leave has a fixed deadline, and reduces the load anyway.
    next_ = std::max(now, last_round_ + (node.self().leaving() ? interval : node.stretch(interval)));
}

PEERKIT_DECL bool updates::tick(context node) {
    last_round_ = node.now();
    std::array<slot, 5> targets{};
    for (std::size_t i = 0; i < node.tunables().fan_out && (!queue_.empty() || node.entries().store().queued() != 0);
         ++i) {
        slot const target = pick_target(node);
        if (target == no_slot || std::find(targets.data(), targets.data() + i, target) != targets.data() + i) {
            targets[i] = no_slot;
            continue;
        }
        targets[i] = target;
        bool const has_broadcasts =
            node.upcalls().has_broadcasts() && node.table()[target].state <= member_state::suspect;
        node.transport().send(node, target, [&](wire::packet_writer& packet) {
            if (node.self().leaving()) write_leave(node, packet);
            packet.hold(has_broadcasts ? reserved_share(packet) : 0);
            piggyback(node, packet);
            bool const needs_whole_packet = packet.empty() && !queue_.empty();
            packet.release();
            // An update that fits only in an empty packet may use the broadcasts' share; otherwise it would starve.
            if (needs_whole_packet) piggyback(node, packet);
            if (has_broadcasts) node.upcalls().write_broadcasts(target, packet);
        });
    }
    if (node.self().leaving() && !node.table()[node.self().own_slot()].queued) {
        if (farewell_.enough(possible_ackers(node))) return true;
        queue_.push(node.table(), node.self().own_slot()); // at the retransmit limit, but still short of acks
    }
    schedule(node);
    return false;
}

/// Picks the successor once after each new update, and otherwise a random member.
PEERKIT_DECL membership::slot updates::pick_target(context node) {
    if (slot const at = std::exchange(is_successor_due_, false) ? node.peers().successor(node) : no_slot;
        at != no_slot) {
        // With a backlog, the successor would use up the transmissions of updates that it already has. One in another
        // group has few other sources.
        std::size_t const backlog = queue_.size() + node.entries().store().queued();
        if (backlog <= max_successor_backlog || !node.peers().is_near(at)) return at;
    }
    // One pick in four may be a recently dead member, which gives it a chance to refute.
    bool const include_dead = node.table().count(member_state::dead) != 0 && (node.draw() & 3U) == 0;
    for (int tries = include_dead ? 24 : 0; tries > 0; --tries) {
        slot const at = node.table().any(node.rng());
        member const& row = node.table()[at];
        if (!row.used || at == node.self().own_slot()) continue;
        if (row.state <= member_state::suspect) break;
        if (row.state == member_state::dead && node.now() - row.since < node.tunables().gossip_to_dead) return at;
    }
    return node.peers().pick(node);
}

/// Writes our final record and a ping. They share a packet, so an ack for the ping acknowledges the record.
PEERKIT_DECL void updates::write_leave(context node, wire::packet_writer& packet) {
    if (!write_update(node, node.self().own_slot(), packet)) return;
    packet.ping(farewell_.nonce(), node.self().incarnation(), node.ring().epoch());
    queue_.count(node.table(), node.self().own_slot(), retransmit_limit(node));
}

PEERKIT_DECL void updates::on_unreachable(short_id key) {
    if (exited_.find_if([&](short_id exited) { return exited == key; }) == nullptr) exited_.push_back(key);
}

PEERKIT_DECL std::size_t updates::possible_ackers(const_context node) const noexcept {
    auto const is_live = [&](short_id key) { return node.is_live(node.table().find(key)); };
    return node.table().reachable() - static_cast<std::size_t>(std::count_if(exited_.begin(), exited_.end(), is_live));
}

PEERKIT_DECL void updates::finish_leave(context node) {
    std::size_t const limit = node.table().count(member_state::left) == departures_before_leave_ ? 0 : storm;
    std::size_t sent = 0;
    for (slot at = 0; at < node.table().end() && sent < limit; ++at) {
        member const& row = node.table()[at];
        bool const may_be_waiting =
            row.state <= member_state::suspect || (row.state == member_state::left && row.since >= leave_started_);
        if (!row.used || at == node.self().own_slot() || !may_be_waiting) continue;
        node.transport().send(
            node, at, [&](wire::packet_writer& packet) { (void)write_update(node, node.self().own_slot(), packet); });
        ++sent;
    }
}

PEERKIT_DECL void updates::begin_leave(context node) noexcept {
    leave_deadline_ = node.now() + node.tunables().leave_patience;
    leave_started_ = node.now();
    departures_before_leave_ = node.table().count(member_state::left);
    farewell_.begin(node.draw() | 1U);
}

PEERKIT_DECL unsigned updates::retransmit_limit(const_context node) noexcept {
    return std::min(membership::detail::max_transmits,
                    node.tunables().retransmit_factor * membership::decades(node.table().reachable()));
}

PEERKIT_DECL bool updates::write_update(const_context node, slot at, wire::packet_writer& packet) {
    member const& row = node.table()[at];
    short_id const self = node.self().key();
    if (row.locally_dead() || (row.has_suspicion() && node.suspicions()[row.suspicion].is_local)) return true;
    if (row.pruned()) {
        return packet.accuse(wire::message_type::dead, row.key, row.incarnation(), std::span{&self, 1},
                             wire::dead_flags::forced_out | wire::dead_flags::pruned);
    }
    switch (row.state) {
    case member_state::alive:
    case member_state::left: return packet.announce(row.record_bytes());
    case member_state::suspect:
        return packet.accuse(wire::message_type::suspect, row.key, row.incarnation(),
                             node.suspicions()[row.suspicion].names());
    case member_state::dead:
        return packet.accuse(wire::message_type::dead, row.key, row.incarnation(), std::span{&self, 1},
                             row.forced_out() ? wire::dead_flags::forced_out : 0);
    }
    return false;
}

PEERKIT_DECL void updates::write_member(const_context node, slot at, wire::packet_writer& packet) {
    if (!node.table()[at].used) return; // removed since it was requested
    member_state const state = node.table()[at].state;
    // Without its accusation, which stays local, the record would vouch for a member that this node suspects.
    if (state == member_state::suspect && node.suspicions()[node.table()[at].suspicion].is_local) return;
    if (packet.remaining() < member_size(node, at) || !packet.announce(node.table()[at].record_bytes())) return;
    if (state == member_state::suspect || state == member_state::dead) (void)write_update(node, at, packet);
}

PEERKIT_DECL std::size_t updates::member_size(const_context node, slot at) noexcept {
    member const& row = node.table()[at];
    std::size_t const record = wire::message_head + row.record_bytes().size();
    std::size_t const accusers = row.state == member_state::suspect ? node.suspicions()[row.suspicion].names().size()
                                 : row.state == member_state::dead  ? 1
                                                                    : 0;
    if (accusers == 0) return record;
    return record + wire::message_head + wire::detail::accusation_head + 8 * accusers + (row.forced_out() ? 1 : 0);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
