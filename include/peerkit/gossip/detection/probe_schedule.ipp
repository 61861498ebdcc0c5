// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of `prober` that chooses whom to probe, and when.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBE_SCHEDULE_IPP
#define PEERKIT_GOSSIP_DETECTION_PROBE_SCHEDULE_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detection/prober.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void prober::begin(context node) noexcept {
    // A random phase keeps nodes that start together from probing in lockstep.
    next_period_ = node.now() + uniform(node.rng(), node.tunables().probe_period);
}

PEERKIT_DECL void prober::stop() noexcept {
    next_period_ = never;
    in_flight_.keep_only_indirect();
}

PEERKIT_DECL void prober::postpone(duration gap) noexcept {
    for (std::size_t i = 0; i < in_flight_.size(); ++i) in_flight_[i].probe.postpone(gap);
    in_flight_.update_deadline();
    heartbeats_.postpone(gap);
    next_period_ = saturating_add(next_period_, gap);
}

/// Starts one of SWIM's protocol periods.
PEERKIT_DECL void prober::begin_period(context node) {
    bool const sends_heartbeats = node.self().traits().detector.watch == watching::heartbeats;
    duration const period = node.policies().probe_interval(node.tunables());
    // Count from when this period was due, so that timer delays do not accumulate, but never catch up in a burst.
    // Heartbeats keep their pace under load, because the members that watch this node expect it.
    next_period_ = std::max(saturating_add(next_period_, sends_heartbeats ? period : node.stretch(period)),
                            node.now() + node.tunables().probe_period / 2);
    if (node.own_record().is_yielding(node.now())) return; // nobody acks a node whose identity another one is using
    node.own_record().update_health(node);
    if (sends_heartbeats) return run_heartbeats(node);
    node.ring().count();
    open_nat_to_predecessors(node);
    if (in_flight_.has_periodic()) return; // a probe of a distant member can outlast the period
    probe_multihomed_member(node);
    slot const target = next_target(node);
    if (target == no_slot) return;
    ++node.counters().probes;
    bool const retry_better = node.paths().should_retry_better_address(node, target);
    start(node, target, {.reason = probe_reason::periodic}, plan_for(node, target),
          node.paths().candidate_paths(node, target, retry_better));
    cover_for_unreliable(node, target);
}

/// An unreliable member may fail to probe its successor, so the healthy member before it does that too.
PEERKIT_DECL void prober::cover_for_unreliable(context node, slot target) {
    if (node.self().traits().detector.watch != watching::ring || is_impaired(node, node.self().own_slot())) return;
    slot at = target;
    for (int skipped = 0; skipped < max_covered && at != no_slot && is_unreliable(node, at); ++skipped) {
        std::uint64_t const distance = node.ring().distance(node.self().key(), node.table()[at].key);
        at = node.ring().after(node.table(), node.self().key(), distance);
    }
    if (at != target && at != no_slot && can_start_extra_probe() &&
        !node.accusations().is_investigating(node, node.table()[at].key))
        start_extra_probe(node, at);
}

PEERKIT_DECL bool prober::is_impaired(const_context node, slot at) noexcept {
    return impairment_of(node.table()[at].record()) != impairment::none;
}

PEERKIT_DECL bool prober::is_unreliable(const_context node, slot at) const noexcept {
    return is_impaired(node, at) ||
           broken_links_.find(node.table()[at].record().first_endpoint(), node.now()) != nullptr;
}

PEERKIT_DECL membership::slot prober::next_target(context node) noexcept {
    if (node.self().traits().detector.watch == watching::ring) {
        // A node whose probes fail blames itself, but most members may really be down. Probing one that has just been
        // heard tells the two apart.
        if (!is_locally_healthy(node) && !node.self().is_isolated()) {
            slot const responsive = node.contacts().pick_responsive(node.table(), node.now(), node.rng());
            if (responsive != no_slot) return responsive;
        }
        slot at = node.ring().successor(node.table(), node.self().key());
        // Skip members that are probably down, or nobody would probe the ones after them.
        while (at != no_slot && node.accusations().is_investigating(node, node.table()[at].key))
            at = node.ring().after(node.table(), node.self().key(),
                                   node.ring().distance(node.self().key(), node.table()[at].key));
        return at;
    }
    // SWIM section 4.3: each round probes every live member once, in a new random order.
    for (int attempt = 0; attempt < 2; ++attempt) {
        while (round_index_ < round_.size()) {
            slot const at = round_[round_index_++];
            node.table()[at].in_order = false;
            member const& row = node.table()[at];
            if (row.used && at != node.self().own_slot() && row.state <= member_state::suspect) return at;
        }
        round_index_ = 0;
        round_.clear();
        node.table().for_each_live([&](slot at, member const&) {
            if (at == node.self().own_slot()) return;
            round_.push_back(at);
            node.table()[at].in_order = true;
        });
        shuffle(std::span{round_}, node.rng());
    }
    return no_slot;
}

PEERKIT_DECL void prober::add_member(context node, slot at) {
    if (node.self().traits().detector.watch != watching::shuffled) return;
    // Under churn the round would never end, so leave further members to the next one.
    if (round_.size() - round_index_ >= node.table().size()) return;
    if (round_index_ > round_.size() / 2) {
        round_.erase(round_.begin(), round_.begin() + static_cast<std::ptrdiff_t>(round_index_));
        round_index_ = 0;
    }
    if (node.table()[at].in_order) return;
    round_.push_back(at); // before setting the flag, in case it throws
    node.table()[at].in_order = true;
    auto const offset = static_cast<std::size_t>(uniform(node.rng(), std::uint64_t{round_.size() - round_index_}));
    std::swap(round_.back(), round_[round_index_ + offset]);
}

/// The ring keeps a node on one target for several periods, so it is slow to learn which addresses of the other members
/// work. Every second period, this probes a member that has several, preferring one whose address is unsettled.
PEERKIT_DECL void prober::probe_multihomed_member(context node) {
    if (node.self().traits().detector.watch != watching::ring) return;
    if ((++periods_ & 1U) != 0) return;
    for (int attempt = 0; attempt < 4; ++attempt) {
        slot const at = node.random_alive(node.self().key());
        if (at == no_slot || node.table().with_several() == 0 || !node.table()[at].several || !can_start_extra_probe())
            continue;
        member const& row = node.table()[at];
        bool const settled = row.proven != 0 && row.look == 0;
        if (settled && (node.draw() & 7U) != 0) continue;
        if (node.accusations().is_investigating(node, row.key)) continue;
        return start_extra_probe(node, at);
    }
}

/// A NAT admits packets only from addresses that this node has recently sent to. So a node behind one pings the members
/// that probe it in the current ring order and in the next.
PEERKIT_DECL void prober::open_nat_to_predecessors(context node) {
    if (node.self().traits().detector.watch != watching::ring || !node.own_addresses().is_unreachable(node.now()))
        return;
    for (std::uint32_t const orders_ahead : {0U, 1U}) {
        slot const at = node.ring().predecessor(node.table(), node.self().key(), orders_ahead);
        if (at != no_slot && can_start_extra_probe() && !has_extra_probe(node.table()[at].key))
            start_extra_probe(node, at);
    }
}

/// Sends this period's heartbeats, and treats a member whose own are overdue like one that failed a probe.
PEERKIT_DECL void prober::run_heartbeats(context node) {
    if (!heartbeats_.known()) heartbeats_.rebuild(node.table(), node.self().key(), node.now());
    heartbeats_.for_each_watcher([&](short_id watcher) {
        slot const at = node.table().find(watcher);
        if (at == no_slot) return;
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            packet.heartbeat(node.self().incarnation(), node.ring().epoch());
            node.updates().piggyback_if_near(node, at, packet);
        });
    });
    duration const timeout = node.stretch(node.tunables().probe_period * node.self().traits().silence);
    heartbeats_.for_each_silent(timeout, node.now(), [&](short_id silent) {
        ++node.counters().probes_failed;
        slot const at = node.table().find(silent);
        if (node.is_live(at) && (is_locally_healthy(node) || node.self().is_isolated()))
            node.accusations().accuse(node, at);
    });
}

PEERKIT_DECL void prober::start_extra_probe(context node, slot at) {
    ++node.counters().inquiries;
    bool const retry_better = node.paths().should_retry_better_address(node, at);
    start(node, at, {.reason = probe_reason::extra}, shortened(plan_for(node, at)),
          node.paths().candidate_paths(node, at, retry_better));
}

PEERKIT_DECL bool prober::measure_rtt(context node, slot at) {
    if (!in_flight_.can_add(probe_reason::rtt)) return false;
    auto paths = node.paths().candidate_paths(node, at);
    paths.size = std::min<std::uint8_t>(paths.size, 1);
    start(node, at, {.reason = probe_reason::rtt}, {.waves = 0, .verdict_after = node.tunables().verdict_after}, paths);
    return true;
}

PEERKIT_DECL void prober::on_unreachable(context node, slot at, ip_endpoint const& where) {
    if (at != no_slot) {
        member const& row = node.table()[at];
        if (row.state == member_state::alive && !is_periodic_target(row.key) &&
            !node.accusations().is_investigating(node, row.key) && can_start_extra_probe() &&
            admit_icmp_error(node, row.key))
            start_extra_probe(node, at);
    }
    for (std::size_t i = 0; i < in_flight_.size(); ++i) {
        // The probe may skip ahead to TCP, which a helper leaves to its requester and a measurement does not need.
        if (in_flight_[i].reason != probe_reason::indirect && in_flight_[i].reason != probe_reason::rtt)
            in_flight_[i].probe.on_unreachable(where, node.now());
    }
    in_flight_.update_deadline();
}

/// Limits the probes that ICMP errors start to one per member, and 16 in total, per `contact_period`. Without it, a
/// firewall that rejects UDP to a member that acks over TCP would make each probe trigger the next.
PEERKIT_DECL bool prober::admit_icmp_error(const_context node, short_id subject) noexcept {
    icmp_holdoff* oldest = &icmp_holdoffs_[0];
    for (icmp_holdoff& holdoff : icmp_holdoffs_) {
        if (holdoff.subject == subject && holdoff.until > node.now()) return false;
        if (holdoff.until < oldest->until) oldest = &holdoff;
    }
    if (oldest->until > node.now()) return false;
    *oldest = {subject, node.now() + node.tunables().contact_period};
    return true;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
