// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/updates.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_UPDATES_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_UPDATES_IPP

#include <peerkit/gossip/detail/dissemination/updates.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void updates::add(engine_context& node, slot at) noexcept { queue_.push(node.table(), at); }

PEERKIT_DECL void updates::add_newcomer(engine_context& node, slot at, bool is_news) {
    auto const pace = count_newcomers(node, 1);
    if (!is_news) return;
    if (pace != newcomers::pace::few) node.repair().hurry(node);
    if (pace == newcomers::pace::flood) return;
    newcomers_.remember(node.table()[at].record().key());
    add(node, at);
}

PEERKIT_DECL newcomers::pace updates::count_newcomers(engine_context& node, std::size_t count) noexcept {
    duration const interval = node.numbers().eager_interval;
    // Comparisons that the application has made so slow cannot take the place of gossip.
    if (node.numbers().exchange_least > interval * duration::rep{newcomers::calm}) return newcomers::pace::few;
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

PEERKIT_DECL void updates::repeated(engine_context& node, slot at) noexcept {
    if (queue_.size() > storm) queue_.count(node.table(), at, node.transmit_limit());
}

PEERKIT_DECL void updates::forget(engine_context& node, slot at) noexcept { queue_.remove(node.table(), at); }

PEERKIT_DECL int updates::check_invariants(engine_context const& node) const noexcept {
    return queue_.check_invariants(node.table());
}

PEERKIT_DECL void updates::fill(engine_context& node, wire::packet_writer& packet) {
    entries& maps = node.entries();
    // Members come first and entries fill the rest. In every fourth packet it is the other way round, so that much news
    // of one kind does not hold up the other.
    bool const turned = maps.held().queued() != 0 && (++turn_ & 3U) == 0;
    if (turned) maps.fill(node, packet);
    if (!queue_.empty()) {
        queue_.fill(node.table(), node.transmit_limit(), [&](slot at) {
            // The leave message has a form of its own: `write_leave`.
            if (at == node.self_row() && node.leaving()) return false;
            return node.write_update(at, packet);
        });
    }
    if (!turned) maps.fill(node, packet);
}

PEERKIT_DECL void updates::arm(engine_context& node) noexcept {
    time_point const now = node.now();
    // There is no member left that could confirm the leave message.
    if (node.leaving() && confirming(node) == 0) leave_by_ = std::min(leave_by_, now);
    bool const has_receiver =
        node.table().reachable() + (node.leaving() ? 1 : 0) > 1 ||
        (node.table().count(member_state::dead) != 0 && now - last_death_ < node.numbers().gossip_to_dead);
    // The leave message may have dropped out of the queue because the cluster has become smaller.
    bool const has_news = !queue_.empty() || node.entries().held().queued() != 0 || node.leaving();
    if (!has_news || !has_receiver) {
        next_ = never;
        return;
    }
    bool const fresh = queue_.has_fresh() || node.entries().held().has_fresh();
    next_ = std::max(now, last_ + (fresh ? node.numbers().eager_interval : node.numbers().gossip_interval));
}

PEERKIT_DECL bool updates::tick(engine_context& node) {
    last_ = node.now();
    std::array<slot, 5> receivers{};
    for (std::size_t i = 0; i < node.numbers().fan_out && (!queue_.empty() || node.entries().held().queued() != 0);
         ++i) {
        slot const to = receiver(node);
        if (to == no_slot || std::find(receivers.data(), receivers.data() + i, to) != receivers.data() + i) {
            receivers[i] = no_slot;
            continue;
        }
        receivers[i] = to;
        bool const user_data = node.broadcasts().pending(node) && node.table()[to].state <= member_state::suspect;
        node.send(to, [&](wire::packet_writer& packet) {
            if (node.leaving()) write_leave(node, packet);
            packet.hold(user_data ? engine_context::share_of(packet) : 0);
            fill(node, packet);
            bool const too_large = packet.empty() && !queue_.empty(); // for all but a whole packet
            packet.release();
            if (too_large) fill(node, packet);
            if (user_data) node.broadcasts().fill(node, to, packet);
        });
    }
    if (node.leaving() && !node.table()[node.self_row()].queued) {
        if (farewell_.enough(confirming(node))) return true;
        queue_.push(node.table(), node.self_row()); // sent often enough, but not confirmed yet
    }
    arm(node);
    return false;
}

/// A random member. One time in four it may be one that was declared dead lately: it may still refute that.
PEERKIT_DECL membership::slot updates::receiver(engine_context& node) noexcept {
    bool const dead_too = (node.draw() & 3U) == 0;
    for (int tries = 0; tries < 24; ++tries) {
        slot const at = node.table().any(node.rng());
        member const& row = node.table()[at];
        if (!row.used || at == node.self_row() || row.state == member_state::left) continue;
        if (row.state != member_state::dead) return at;
        if (dead_too && node.now() - row.since < node.numbers().gossip_to_dead) return at;
    }
    return node.random_alive(node.key());
}

/// Writes this node's last record and a ping, whose answer confirms both.
PEERKIT_DECL void updates::write_leave(engine_context& node, wire::packet_writer& packet) {
    if (!node.write_update(node.self_row(), packet)) return;
    packet.ping(farewell_.nonce(), node.incarnation(), node.ring().epoch());
    queue_.count(node.table(), node.self_row(), node.transmit_limit());
}

PEERKIT_DECL void updates::on_unreachable(short_id key) {
    if (ended_.find_if([&](short_id ended) { return ended == key; }) == nullptr) ended_.push_back(key);
}

PEERKIT_DECL std::size_t updates::confirming(engine_context const& node) const noexcept {
    auto const counts = [&](short_id key) { return node.lives(node.table().find(key)); };
    return node.table().reachable() - static_cast<std::size_t>(std::count_if(ended_.begin(), ended_.end(), counts));
}

PEERKIT_DECL void updates::end(engine_context& node) {
    std::size_t const limit = node.table().count(member_state::left) == left_before_ ? 0 : storm;
    std::size_t sent = 0;
    for (slot at = 0; at < node.table().end() && sent < limit; ++at) {
        member const& row = node.table()[at];
        bool const waits =
            row.state <= member_state::suspect || (row.state == member_state::left && row.since >= began_);
        if (!row.used || at == node.self_row() || !waits) continue;
        node.send(at, [&](wire::packet_writer& packet) { (void)node.write_update(node.self_row(), packet); });
        ++sent;
    }
}

PEERKIT_DECL void updates::leave(engine_context& node) noexcept {
    leave_by_ = node.now() + node.numbers().leave_patience;
    began_ = node.now();
    left_before_ = node.table().count(member_state::left);
    farewell_.begin(node.draw() | 1U);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
