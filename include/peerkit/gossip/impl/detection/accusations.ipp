// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/detection/accusations.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DETECTION_ACCUSATIONS_IPP
#define PEERKIT_GOSSIP_IMPL_DETECTION_ACCUSATIONS_IPP

#include <peerkit/gossip/detail/detection/accusations.hpp>
#include <peerkit/gossip/detail/detection/prober.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void accusations::accuse(context node, slot at) {
    member const& row = node.table()[at];
    short_id const self = node.self().key();
    auto const openly = [&] { node.suspect(at, std::span{&self, 1}, cause::probe_failed); };
    if (node.self().traits().detector.accuse != accusing::quietly || row.state != member_state::alive ||
        node.self().is_isolated())
        return openly();
    if (list_.contains(row.key)) return;
    witness_set const asked{node.table(), self, row.key, row.incarnation()};
    if (asked.size() == 0) return openly();
    if (list_.full()) {
        ++node.counters().probes_unsure;
        return;
    }
    ++node.counters().accusations;
    accusation const made{row.key, row.incarnation(), node.draw() | 1U, asked, node.now()};
    list_.add(made);
    ask_jury(node, made);
    arm(node);
}

PEERKIT_DECL void accusations::ask_jury(context node, accusation const& a) {
    a.for_each_silent([&](short_id asked) {
        slot const at = node.table().find(asked);
        if (at == no_slot || node.table()[at].state != member_state::alive) return;
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            packet.check(a.nonce(), a.subject(), a.incarnation());
            node.updates().piggyback(node, packet);
        });
    });
}

/// Suspects the subject in the name of this node and of the witnesses. With few witnesses, further members are asked
/// once: many of the first ones may have failed as well. Their answers are published in turn.
PEERKIT_DECL void accusations::publish(context node, accusation& a) {
    std::array<short_id, limits::accusers> names{};
    std::size_t count = 0;
    names[count++] = node.self().key();
    for (short_id const witness : a.witnesses()) names[count++] = witness;
    bool const first = !a.is_published();
    a.published();
    short_id const subject = a.subject();
    slot const at = node.table().find(subject);
    if (first && !a.proven(witnesses) && a.widen(node.now()))
        ask_jury(node, a);
    else if (first || a.proven(witnesses))
        list_.remove(subject);
    node.suspect(at, std::span{names}.first(count), cause::probe_failed);
}

PEERKIT_DECL accusations::timetable accusations::times(const_context node) noexcept {
    probe_plan const whole = node.prober().plan_for(node, no_slot);
    duration const again = std::max(whole.helpers_again - whole.helpers_after, node.response_timeout(no_slot));
    return {again, hurried(whole).verdict_after + again};
}

PEERKIT_DECL bool accusations::is_outdated(const_context node, accusation const& a) noexcept {
    slot const at = node.table().find(a.subject());
    return !node.is_live(at) || node.table()[at].incarnation() != a.incarnation();
}

PEERKIT_DECL void accusations::arm(context node) noexcept {
    auto const [again, patience] = times(node);
    next_ = never;
    for (std::size_t i = 0; i < list_.size(); ++i)
        next_ = std::min(next_, list_[i].begun() + (list_[i].repeated() ? patience : again));
}

/// Each question is repeated once. Then a member that no witness reached is accused. If no witness answered at all,
/// other members are asked; if these do not answer either, this node assumes that its own connection has failed.
PEERKIT_DECL void accusations::tick_accusations(context node) {
    time_point const now = node.now();
    if (next_ > now) return;
    auto const [again, patience] = times(node);
    for (std::size_t i = 0; i < list_.size();) {
        accusation& a = list_[i];
        if (is_outdated(node, a)) {
            list_.remove(a.subject());
            continue;
        }
        ++i;
        if (!a.repeated() && now - a.begun() >= again) {
            a.repeat();
            ask_jury(node, a);
        }
        if (now - a.begun() < patience) continue;
        if (!a.answered() && a.widen(now)) {
            ask_jury(node, a);
            continue;
        }
        --i;
        if (!a.witnesses().empty() && !a.is_published()) {
            publish(node, a);
        } else if (a.is_published() && a.widen(now)) {
            ask_jury(node, a);
        } else {
            if (!a.answered()) ++node.counters().probes_unsure;
            list_.remove(a.subject());
        }
    }
    arm(node);
}

PEERKIT_DECL void accusations::on_witness_report(context node, wire::message const& m, origin const& from,
                                                 reply& answer) {
    accusation* const a = from.over_stream ? nullptr : list_.by_nonce(m.nonce);
    if (a == nullptr) return node.refuse(gossip_error::unexpected_ack);
    short_id const subject = a->subject();
    finding const what = m.type == wire::message_type::unheard                                     ? finding::unheard
                         : node.transport().verify_ack_proof(node, subject, m.nonce, answer.proof) ? finding::heard
                                                                                                   : finding::unproven;
    if (!a->answer(from.sender, what)) return node.refuse(gossip_error::unexpected_ack);
    answer.answered = true;
    if (what == finding::unheard) node.policies().accusation_confirmed(subject);
    if (is_outdated(node, *a)) {
        list_.remove(subject);
    } else if (a->is_published()) {
        if (what == finding::unheard) publish(node, *a);
    } else if (a->refuted()) {
        ++node.counters().accusations_let_go;
        list_.remove(subject);
    } else if (a->proven(witnesses)) {
        publish(node, *a);
    } else {
        return;
    }
    arm(node);
}

PEERKIT_DECL bool accusations::is_investigating(context node, short_id key) const noexcept {
    return list_.contains(key) || node.prober().has_extra_probe(key);
}

PEERKIT_DECL void accusations::tick(context node) {
    tick_accusations(node);
    tick_suspicions(node);
}

PEERKIT_DECL void accusations::probe_successors(context node, short_id silent) {
    if (node.self().traits().detector.watch != watching::ring) return;
    std::uint64_t from = node.ring().distance(node.self().key(), silent);
    for (int begun = 0; begun < 2 && node.prober().can_start_extra_probe();) {
        slot const at = node.ring().after(node.table(), node.self().key(), from);
        if (at == no_slot) return;
        short_id const key = node.table()[at].key;
        from = node.ring().distance(node.self().key(), key);
        if (is_investigating(node, key) || node.prober().is_periodic_target(key)) continue;
        node.prober().start_extra_probe(node, at);
        ++begun;
    }
}

/// The nonce of the last pings to a suspected member. It is computed, not stored, and changes with every incarnation
/// and every answer, so that an old answer does not count.
PEERKIT_DECL std::uint64_t accusations::look_nonce(const_context node, member const& subject) const noexcept {
    std::uint64_t const mixed = static_cast<std::uint64_t>(subject.key) ^ look_secret_;
    std::uint8_t const answers = node.suspicions()[subject.suspicion].answers;
    return ring_place(static_cast<short_id>(mixed + subject.incarnation()), answers) | 1U;
}

PEERKIT_DECL bool accusations::acks_final_probe(const_context node, wire::message const& ack,
                                                member const& sender) const noexcept {
    return sender.state == member_state::suspect && look_secret_ != 0 && ack.nonce == look_nonce(node, sender);
}

PEERKIT_DECL std::uint64_t accusations::counter_before_final_probe(member const& sender) const noexcept {
    first_look const* const found =
        first_looks_.find_if([&](first_look const& one) { return one.subject == sender.key; });
    return found == nullptr ? sender.window.highest : found->counter_before;
}

PEERKIT_DECL void accusations::note_look(const_context node, member const& subject) {
    first_looks_.erase_if([&](first_look const& one) {
        slot const at = node.table().find(one.subject);
        return at == no_slot || node.table()[at].state != member_state::suspect ||
               node.table()[at].incarnation() != one.incarnation;
    });
    if (first_looks_.find_if([&](first_look const& one) { return one.subject == subject.key; }) == nullptr)
        first_looks_.push_back({subject.key, subject.incarnation(), subject.window.highest});
}

/// Ends suspicions whose time is over. Before a member is declared dead, this node pings it as often as the suspicion
/// says. The ping carries the accusation, so that the answer refutes it. `tunables::looks_per_second` limits these
/// pings; the other suspicions wait.
PEERKIT_DECL void accusations::tick_suspicions(context node) {
    time_point const now = node.now();
    for (slot at = node.suspicions().expired(now); at != no_slot; at = node.suspicions().expired(now)) {
        membership::suspicion const& s = node.suspicions()[node.table()[at].suspicion];
        if (!s.to_look()) {
            node.declare_dead(at, cause::suspicion_expired, s.names().front());
        } else if (!looks_.take(now)) {
            node.suspicions().defer(node.table(), at, now + node.tunables().eager_interval);
        } else {
            ++node.counters().looks;
            if (look_secret_ == 0) look_secret_ = node.draw() | 1U;
            note_look(node, node.table()[at]);
            auto const to = node.paths().candidate_paths(node, at);
            for (std::size_t i = 0; i < to.size && i < 2; ++i)
                prober::send_ping(node, at, to.where[i], look_nonce(node, node.table()[at]), {}, false);
            node.suspicions().looked(node.table(), at, now);
        }
    }
}

PEERKIT_DECL void accusations::clear() noexcept {
    list_.clear();
    next_ = never;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
