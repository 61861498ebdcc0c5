// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/updates.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_UPDATES_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_UPDATES_IPP

#include <peerkit/gossip/detail/dissemination/updates.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void updates::enqueue(context node, slot at) noexcept { queue_.push(node.table(), at); }

PEERKIT_DECL void updates::enqueue_newcomer(context node, slot at, bool is_news) {
    auto const pace = count_newcomers(node, 1);
    if (!is_news) return;
    if (pace != newcomers::pace::few) node.digest_sync().expedite(node);
    if (pace == newcomers::pace::flood) return;
    newcomers_.remember(node.table()[at].record().key());
    enqueue(node, at);
}

PEERKIT_DECL newcomers::pace updates::count_newcomers(context node, std::size_t count) noexcept {
    duration const interval = node.tunables().eager_interval;
    // Comparisons that the application has made so slow cannot take the place of gossip.
    if (node.tunables().exchange_least > interval * duration::rep{newcomers::calm}) return newcomers::pace::few;
    auto const pace = newcomers_.count(count, node.now(), interval);
    if (pace != newcomers::pace::flood) return pace;
    membership::member_table const& table = node.table();
    for (wire::record_key const& earlier : newcomers_.latest()) {
        slot const row = table.find(earlier.subject);
        bool const is_unchanged = row != no_slot && table[row].state == member_state::alive &&
                                  table[row].incarnation() == earlier.incarnation;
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
    entries& maps = node.entries();
    // Members come first and entries fill the rest. In every fourth packet it is the other way round, so that much news
    // of one kind does not hold up the other.
    bool const turned = maps.store().queued() != 0 && (++turn_ & 3U) == 0;
    if (turned) maps.piggyback(node, packet);
    if (!queue_.empty()) {
        queue_.fill(node.table(), retransmit_limit(node), [&](slot at) {
            // The leave message has a form of its own: `write_leave`.
            if (at == node.self().own_slot() && node.self().leaving()) return false;
            return write_update(node, at, packet);
        });
    }
    if (!turned) maps.piggyback(node, packet);
}

PEERKIT_DECL void updates::schedule(context node) noexcept {
    time_point const now = node.now();
    // There is no member left that could confirm the leave message.
    if (node.self().leaving() && confirming(node) == 0) leave_by_ = std::min(leave_by_, now);
    bool const has_receiver =
        node.table().reachable() + (node.self().leaving() ? 1 : 0) > 1 ||
        (node.table().count(member_state::dead) != 0 && now - last_death_ < node.tunables().gossip_to_dead);
    // The leave message may have dropped out of the queue because the cluster has become smaller.
    bool const has_news = !queue_.empty() || node.entries().store().queued() != 0 || node.self().leaving();
    if (!has_news || !has_receiver) {
        next_ = never;
        return;
    }
    bool const fresh = queue_.has_fresh() || node.entries().store().has_fresh();
    next_ = std::max(now, last_ + (fresh ? node.tunables().eager_interval : node.tunables().gossip_interval));
}

PEERKIT_DECL bool updates::tick(context node) {
    last_ = node.now();
    std::array<slot, 5> receivers{};
    for (std::size_t i = 0; i < node.tunables().fan_out && (!queue_.empty() || node.entries().store().queued() != 0);
         ++i) {
        slot const to = receiver(node);
        if (to == no_slot || std::find(receivers.data(), receivers.data() + i, to) != receivers.data() + i) {
            receivers[i] = no_slot;
            continue;
        }
        receivers[i] = to;
        bool const user_data = node.broadcasts().pending(node) && node.table()[to].state <= member_state::suspect;
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            if (node.self().leaving()) write_leave(node, packet);
            packet.hold(user_data ? updates::reserved_share(packet) : 0);
            piggyback(node, packet);
            bool const too_large = packet.empty() && !queue_.empty(); // for all but a whole packet
            packet.release();
            if (too_large) piggyback(node, packet);
            if (user_data) node.broadcasts().fill(node, to, packet);
        });
    }
    if (node.self().leaving() && !node.table()[node.self().own_slot()].queued) {
        if (farewell_.enough(confirming(node))) return true;
        queue_.push(node.table(), node.self().own_slot()); // sent often enough, but not confirmed yet
    }
    schedule(node);
    return false;
}

/// A random member. One time in four it may be one that was declared dead lately: it may still refute that.
PEERKIT_DECL membership::slot updates::receiver(context node) noexcept {
    bool const dead_too = (node.draw() & 3U) == 0;
    for (int tries = 0; tries < 24; ++tries) {
        slot const at = node.table().any(node.rng());
        member const& row = node.table()[at];
        if (!row.used || at == node.self().own_slot() || row.state == member_state::left) continue;
        if (row.state != member_state::dead) return at;
        if (dead_too && node.now() - row.since < node.tunables().gossip_to_dead) return at;
    }
    return node.random_alive(node.self().key());
}

/// Writes this node's last record and a ping, whose answer confirms both.
PEERKIT_DECL void updates::write_leave(context node, wire::packet_writer& packet) {
    if (!write_update(node, node.self().own_slot(), packet)) return;
    packet.ping(farewell_.nonce(), node.self().incarnation(), node.ring().epoch());
    queue_.count(node.table(), node.self().own_slot(), retransmit_limit(node));
}

PEERKIT_DECL void updates::on_unreachable(short_id key) {
    if (ended_.find_if([&](short_id ended) { return ended == key; }) == nullptr) ended_.push_back(key);
}

PEERKIT_DECL std::size_t updates::confirming(const_context node) const noexcept {
    auto const counts = [&](short_id key) { return node.is_live(node.table().find(key)); };
    return node.table().reachable() - static_cast<std::size_t>(std::count_if(ended_.begin(), ended_.end(), counts));
}

PEERKIT_DECL void updates::finish_leave(context node) {
    std::size_t const limit = node.table().count(member_state::left) == left_before_ ? 0 : storm;
    std::size_t sent = 0;
    for (slot at = 0; at < node.table().end() && sent < limit; ++at) {
        member const& row = node.table()[at];
        bool const waits =
            row.state <= member_state::suspect || (row.state == member_state::left && row.since >= began_);
        if (!row.used || at == node.self().own_slot() || !waits) continue;
        node.transport().send(
            node, at, [&](wire::packet_writer& packet) { (void)write_update(node, node.self().own_slot(), packet); });
        ++sent;
    }
}

PEERKIT_DECL void updates::begin_leave(context node) noexcept {
    leave_by_ = node.now() + node.tunables().leave_patience;
    began_ = node.now();
    left_before_ = node.table().count(member_state::left);
    farewell_.begin(node.draw() | 1U);
}

PEERKIT_DECL unsigned updates::retransmit_limit(const_context node) noexcept {
    return std::min(membership::detail::max_transmits,
                    node.tunables().retransmit_factor * membership::decades(node.table().reachable()));
}

PEERKIT_DECL bool updates::write_update(const_context node, slot at, wire::packet_writer& packet) {
    member const& row = node.table()[at];
    short_id const self = node.self().key();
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
    if (!node.table()[at].used) return; // dropped since the member was asked for
    member_state const state = node.table()[at].state;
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
