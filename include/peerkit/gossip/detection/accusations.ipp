// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detection/accusations.hpp, in the order of its three steps.
#ifndef PEERKIT_GOSSIP_DETECTION_ACCUSATIONS_IPP
#define PEERKIT_GOSSIP_DETECTION_ACCUSATIONS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detection/accusations.hpp>
#include <peerkit/gossip/detection/prober.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void accusations::accuse(context node, slot at) {
    member const& row = node.table()[at];
    short_id const self = node.self().key();
    auto const suspect_now = [&] { node.transitions().suspect(node, at, std::span{&self, 1}, cause::probe_failed); };
    // Plain SWIM. Witnesses are also pointless if the member is a suspect already, or if this node can reach none.
    if (node.self().traits().detector.accuse != accusing::quietly || row.state != member_state::alive ||
        node.self().is_isolated())
        return suspect_now();
    if (is_pending(row.key)) return;
    witness_set const witnesses{node.table(), self, row.key, row.incarnation(), node.contacts().heard, node.now()};
    if (witnesses.size() == 0) return suspect_now();
    if (pending_.size() >= max_pending) {
        ++node.counters().probes_unsure;
        return;
    }
    ++node.counters().accusations;
    accusation const pending{row.key, row.incarnation(), node.draw() | 1U, witnesses, node.now()};
    pending_.push_back(pending);
    ask_witnesses(node, pending);
    update_deadline(node);
}

PEERKIT_DECL void accusations::probe_successors(context node, short_id silent) {
    if (node.self().traits().detector.watch != watching::ring) return;
    std::uint64_t distance = node.ring().distance(node.self().key(), silent);
    for (int started = 0; started < 2 && node.prober().can_start_extra_probe();) {
        slot const at = node.ring().after(node.table(), node.self().key(), distance);
        if (at == no_slot) return;
        short_id const key = node.table()[at].key;
        distance = node.ring().distance(node.self().key(), key);
        if (is_investigating(node, key) || node.prober().is_periodic_target(key)) continue;
        node.prober().start_extra_probe(node, at);
        ++started;
    }
}

PEERKIT_DECL bool accusations::is_investigating(context node, short_id key) const noexcept {
    return is_pending(key) || node.prober().has_extra_probe(key);
}

PEERKIT_DECL bool accusations::is_pending(short_id subject) const noexcept {
    return pending_.find_if([&](accusation const& a) { return a.subject() == subject; }) != nullptr;
}

PEERKIT_DECL void accusations::drop(short_id subject) noexcept {
    pending_.erase_if([&](accusation const& a) { return a.subject() == subject; });
}

PEERKIT_DECL void accusations::forget(short_id key) noexcept {
    pending_.erase_if([&](accusation const& a) {
        auto const by = a.witnesses();
        return a.subject() == key || std::find(by.begin(), by.end(), key) != by.end();
    });
}

/// Sends a `check` to each witness in the current group that has not reported yet. See `prober::on_check`.
PEERKIT_DECL void accusations::ask_witnesses(context node, accusation const& pending) {
    pending.for_each_silent([&](short_id witness) {
        slot const at = node.table().find(witness);
        if (at == no_slot || node.table()[at].state != member_state::alive) return;
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            packet.check(pending.nonce(), pending.subject(), pending.incarnation());
            node.updates().piggyback_if_near(node, at, packet);
        });
    });
}

PEERKIT_DECL void accusations::on_witness_report(context node, wire::message const& m, origin const& from,
                                                 packet_notes& said) {
    accusation* const pending = pending_.find_if([&](accusation const& a) { return a.nonce() == m.nonce; });
    if (pending == nullptr || from.over_stream) return node.refuse(gossip_error::unexpected_ack);
    short_id const subject = pending->subject();
    // `heard` counts only with the subject's proof, or a single witness could keep a crashed member alive.
    finding report = finding::unheard;
    if (m.type != wire::message_type::unheard)
        report =
            node.transport().verify_ack_proof(node, subject, m.nonce, said.proof) ? finding::heard : finding::unproven;
    if (!pending->answer(from.sender, report)) return node.refuse(gossip_error::unexpected_ack);
    said.answered = true;
    // Another member cannot reach the subject either, so the failed probe no longer counts against local health.
    if (report == finding::unheard) node.policies().accusation_confirmed(subject);
    if (is_outdated(node, *pending)) {
        drop(subject);
    } else if (pending->is_published()) {
        // Only the subject can refute it now, but a late confirmation still shortens the suspicion.
        if (report == finding::unheard) publish(node, *pending);
    } else if (pending->refuted()) { // a witness has proved an ack
        ++node.counters().accusations_let_go;
        drop(subject);
    } else if (pending->proven(enough_witnesses)) { // enough witnesses have failed too
        publish(node, *pending);
    } else {
        return;
    }
    update_deadline(node);
}

/// Suspects the subject, naming this node and every witness that has confirmed so far as its accusers.
PEERKIT_DECL void accusations::publish(context node, accusation& pending) {
    std::array<short_id, limits::accusers> accusers{};
    std::size_t count = 0;
    accusers[count++] = node.self().key();
    for (short_id const witness : pending.witnesses()) accusers[count++] = witness;
    bool const first = !pending.is_published();
    pending.published();
    short_id const subject = pending.subject();
    slot const at = node.table().find(subject);
    // With too few confirmations, the first group of witnesses may have failed along with the subject: ask the second.
    if (first && !pending.proven(enough_witnesses) && pending.widen(node.now()))
        ask_witnesses(node, pending);
    else if (first || pending.proven(enough_witnesses))
        drop(subject);
    node.transitions().suspect(node, at, std::span{accusers}.first(count), cause::probe_failed);
}

PEERKIT_DECL void accusations::tick(context node) {
    expire_accusations(node);
    expire_suspicions(node);
}

/// Retransmits each `check` once, and then decides on the reports that have arrived.
PEERKIT_DECL void accusations::expire_accusations(context node) {
    time_point const now = node.now();
    if (next_ > now) return;
    auto const [retransmit, give_up] = timeouts(node);
    for (std::size_t i = 0; i < pending_.size();) {
        accusation& pending = pending_[i];
        if (is_outdated(node, pending)) {
            drop(pending.subject());
            continue;
        }
        if (!pending.repeated() && now - pending.begun() >= retransmit) {
            pending.repeat();
            ask_witnesses(node, pending);
        }
        if (now - pending.begun() < give_up) {
            ++i;
        } else if (!pending.answered() && pending.widen(now)) {
            ask_witnesses(node, pending); // the whole first group may be down, so try the second
            ++i;
        } else if (!pending.witnesses().empty() && !pending.is_published()) {
            publish(node, pending); // one confirmation suffices, at the price of a longer suspicion
        } else if (!pending.answered() && awaits_stalling_witness(node, pending) && pending.prolong(now)) {
            ++i; // the check is waiting in its socket
        } else {
            // If no witness responded at all, the fault is probably in this node's own network.
            if (!pending.answered()) ++node.counters().probes_unsure;
            // Once isolated it needs none, and a node that stalls may not run long enough for another probe.
            bool const needs_no_witness = !pending.answered() && node.self().is_isolated();
            slot const subject = node.table().find(pending.subject());
            drop(pending.subject());
            if (needs_no_witness) accuse(node, subject);
        }
    }
    update_deadline(node);
}

PEERKIT_DECL bool accusations::is_outdated(const_context node, accusation const& pending) noexcept {
    slot const at = node.table().find(pending.subject());
    return !node.is_live(at) || node.table()[at].incarnation() != pending.incarnation();
}

PEERKIT_DECL bool accusations::awaits_stalling_witness(const_context node, accusation const& pending) noexcept {
    if (node.self().is_isolated()) return false; // then it suspects without witnesses
    bool is_found = false;
    pending.for_each_silent([&](short_id witness) {
        slot const at = node.table().find(witness);
        is_found = is_found || (node.is_live(at) && impairment_of(node.table()[at].record()) == impairment::stalling);
    });
    return is_found;
}

PEERKIT_DECL accusations::witness_timeouts accusations::timeouts(const_context node) noexcept {
    probe_plan const plan = node.prober().plan_for(node, no_slot);
    duration const retransmit = std::max(plan.helpers_again - plan.helpers_after, node.response_timeout(no_slot));
    // A witness that receives only the retransmission still needs time for a whole probe.
    return {retransmit, shortened(plan).verdict_after + retransmit};
}

PEERKIT_DECL void accusations::update_deadline(context node) noexcept {
    auto const [retransmit, give_up] = timeouts(node);
    next_ = never;
    for (accusation const& pending : pending_)
        next_ = std::min(next_, pending.begun() + (pending.repeated() ? give_up : retransmit));
}

PEERKIT_DECL void accusations::postpone(duration gap) noexcept {
    for (accusation& pending : pending_) pending.postpone(gap);
    next_ = saturating_add(next_, gap);
}

PEERKIT_DECL void accusations::clear() noexcept {
    pending_.clear();
    next_ = never;
}

/// A suspect counts as expired whenever a final probe (a *look*) is due; these fill the end of its timeout. It is
/// declared dead once it has acked none of them. An ack starts them over (`engine_core::on_ack`).
PEERKIT_DECL void accusations::expire_suspicions(context node) {
    time_point const now = node.now();
    for (slot at = node.suspicions().expired(now); at != no_slot; at = node.suspicions().expired(now)) {
        membership::suspicion const& suspicion = node.suspicions()[node.table()[at].suspicion];
        bool const needs_final_probe = suspicion.to_look();
        time_point const earliest = suspicion.start + node.stretch(node.tunables().suspicion_min);
        if (!needs_final_probe && !suspicion.is_refused && node.self().load().value() > 1 && now < earliest) {
            // The overload has shown itself only since this suspicion began.
            node.suspicions().defer(node.table(), at, std::min(earliest, now + node.tunables().probe_period));
        } else if (!needs_final_probe) {
            transitions::declare_dead(node, at, cause::suspicion_expired, suspicion.names().front());
        } else if (!final_probe_budget_.take(now)) {
            // Over the rate limit, as after a mass failure: postpone the death rather than skip the probe.
            node.suspicions().defer(node.table(), at, now + node.tunables().eager_interval);
        } else {
            send_final_probe(node, at);
            node.suspicions().looked(node.table(), at, now);
        }
    }
}

/// A frame does not prove that the suspect can still receive, and it may have been held back, so the delay is limited.
PEERKIT_DECL void accusations::on_shared_frame(context node, slot sender) noexcept {
    member const& row = node.table()[sender];
    if (row.state != member_state::suspect) return;
    tunables const& tuning = node.tunables();
    time_point const limit = saturating_add(node.suspicions()[row.suspicion].start, tuning.stream_timeout);
    duration const failure_timeout = 2 * tuning.verdict_after + tuning.suspicion_min;
    node.suspicions().defer(node.table(), sender, std::min(saturating_add(node.now(), failure_timeout), limit));
}

/// Pings the suspect on up to two paths, without helpers. The ping carries the suspicion, so the ack can refute it.
PEERKIT_DECL void accusations::send_final_probe(context node, slot at) {
    ++node.counters().looks;
    if (nonce_secret_ == 0) nonce_secret_ = node.draw() | 1U;
    record_baseline(node, node.table()[at]);
    auto const paths = node.paths().candidate_paths(node, at);
    for (std::size_t i = 0; i < paths.size && i < 2; ++i)
        prober::send_ping(node, at, paths.where[i], final_probe_nonce(node, node.table()[at]), {}, false);
}

/// Derived rather than stored. It changes with each incarnation and each ack, so a replayed ack does not count.
PEERKIT_DECL std::uint64_t accusations::final_probe_nonce(const_context node, member const& subject) const noexcept {
    std::uint64_t const keyed = static_cast<std::uint64_t>(subject.key) ^ nonce_secret_;
    std::uint8_t const acks = node.suspicions()[subject.suspicion].answers;
    return ring_place(static_cast<short_id>(keyed + subject.incarnation()), acks) | 1U;
}

PEERKIT_DECL bool accusations::acks_final_probe(const_context node, wire::message const& ack,
                                                member const& sender) const noexcept {
    return sender.state == member_state::suspect && nonce_secret_ != 0 && ack.nonce == final_probe_nonce(node, sender);
}

PEERKIT_DECL std::uint64_t accusations::counter_before_final_probe(member const& sender) const noexcept {
    auto const* const found = baselines_.find_if([&](counter_baseline const& b) { return b.subject == sender.key; });
    return found == nullptr ? sender.window.highest : found->counter_before;
}

PEERKIT_DECL void accusations::record_baseline(const_context node, member const& subject) {
    // This class is not told when a suspicion ends, so stale baselines are pruned here.
    baselines_.erase_if([&](counter_baseline const& b) {
        slot const at = node.table().find(b.subject);
        return at == no_slot || node.table()[at].state != member_state::suspect ||
               node.table()[at].incarnation() != b.incarnation;
    });
    if (baselines_.find_if([&](counter_baseline const& b) { return b.subject == subject.key; }) == nullptr)
        baselines_.push_back({subject.key, subject.incarnation(), subject.window.highest});
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
