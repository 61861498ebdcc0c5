// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detection/transitions.hpp.
#ifndef PEERKIT_GOSSIP_DETECTION_TRANSITIONS_IPP
#define PEERKIT_GOSSIP_DETECTION_TRANSITIONS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detection/transitions.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Alive, left, suspect and dead ----------------------------------------------------------------------------------

PEERKIT_DECL void transitions::before_renewal(context node, slot at, wire::record_view const& record, renewal change) {
    member const& row = node.table()[at];
    node.save_evidence(at);
    bool const was_failing = row.state == member_state::suspect || row.state == member_state::dead;
    if (was_failing && !change.has_restarted && !record.left() && !row.hearsay()) {
        node.self().load().on_slow_member(row.key, node.now(), node.tunables());
        duration const absence =
            node.now() - row.since + (row.has_suspicion() ? duration{} : node.tunables().suspicion_min);
        node.self().health().on_return(absence, node.table().count(member_state::alive) + 1, node.now(),
                                       node.tunables());
    }
    node.suspicions().stop(node.table(), at);
}

PEERKIT_DECL void transitions::on_alive(context node, slot at, renewal change, origin const& from) {
    member& row = node.table()[at];
    member_state const before = row.state;
    cause const why = cause_of_update(from, row.key);
    set_state(node, at, member_state::alive);
    if (before >= member_state::dead) {
        row.reported = true;
        if (before == member_state::dead && !change.has_restarted) node.digest_sync().on_return(node);
        node.broadcasts().tallies().on_recovery(node, at);
        node.prober().add_member(node, at);
        return node.notify(event_kind::member_up, why, at, from.sender);
    }
    if (before == member_state::suspect) node.notify(event_kind::member_refuted, cause::refuted, at, from.sender);
    if (change.has_changed) node.notify(event_kind::member_updated, why, at, from.sender);
    if (change.has_restarted) node.notify(event_kind::member_restarted, why, at, from.sender);
}

PEERKIT_DECL void transitions::on_left(context node, slot at, short_id by) {
    bool const was_live = node.is_live(at);
    node.suspicions().stop(node.table(), at);
    set_state(node, at, member_state::left);
    if (!was_live) return;
    node.notify(event_kind::member_left, node.table()[at].revoked() ? cause::revoked : cause::said_goodbye, at, by);
    node.notify_if_alone();
}

PEERKIT_DECL void transitions::on_accusation(context node, slot at, membership::detail::belief const& claim,
                                             std::span<short_id const> accusers, origin const& from, reply& answer) {
    using membership::departure;
    using membership::detail::ruling;
    member& row = node.table()[at];
    switch (membership::detail::judge({row.incarnation(), row.state, row.how_departed()}, claim)) {
    case ruling::stale: answer.announce(at); return node.refuse(gossip_error::stale);
    case ruling::unproven: answer.want(row.key, row.incarnation()); return node.refuse(gossip_error::unproven);
    case ruling::accuses:
        if (claim.state == member_state::suspect) return on_suspect(node, at, accusers);
        return on_dead(node, at, claim.how, accusers, from);
    case ruling::advances:
        if (claim.how == departure::pruned) return prune(node, at);
        if (claim.how == departure::forced) return force_out(node, at);
        return row.set_departure(departure::confirmed); // the verdict is no longer this node's alone
    case ruling::outranked: // the sender may still have suspected the member when the flag arrived there
        return answer.announce(at);
    case ruling::known: return;
    }
}

PEERKIT_DECL void transitions::on_suspect(context node, slot at, std::span<short_id const> accusers) {
    if (!verify_instead(node, at, accusers)) suspect(node, at, accusers, cause::accused);
}

PEERKIT_DECL void transitions::on_dead(context node, slot at, membership::departure how,
                                       std::span<short_id const> accusers, origin const& from) {
    if (node.self().traits().detector.bury == burying::after_a_look) {
        // The final pings give the member its chance to refute, wherever the verdict comes from.
        if (verify_instead(node, at, accusers)) return;
        suspect(node, at, accusers, cause::accused);
        if (node.table()[at].state == member_state::suspect) node.suspicions().hurry(node.table(), at);
        return;
    }
    // In a state exchange, the verdict may be left over from a partition.
    if (from.in_exchange) return suspect(node, at, accusers, cause::accused);
    declare_dead(node, at, cause::declared_by_other, accusers.front());
    if (how >= membership::departure::forced) force_out(node, at);
    if (how == membership::departure::pruned) prune(node, at);
}

PEERKIT_DECL void transitions::on_died_again(context node, slot at) {
    node.table()[at].set_departure(membership::departure::confirmed);
    set_state(node, at, member_state::dead);
}

/// The other side of a partition has accused everybody on this one. Its word alone makes nobody a suspect.
PEERKIT_DECL bool transitions::verify_instead(context node, slot at, std::span<short_id const> accusers) {
    member const& row = node.table()[at];
    if (node.self().traits().detector.bury != burying::after_a_look || row.state != member_state::alive ||
        !std::ranges::all_of(accusers, [&](short_id accuser) { return was_cut_off(node, accuser); }))
        return false;
    if (node.prober().is_periodic_target(row.key) || node.accusations().is_investigating(node, row.key) ||
        !node.prober().can_start_extra_probe())
        return true;
    node.transport().send(node, at, [&](wire::packet_writer& packet) { // so that the member can refute it
        (void)packet.accuse(wire::message_type::suspect, row.key, row.incarnation(), accusers);
    });
    node.prober().start_extra_probe(node, at);
    return true;
}

PEERKIT_DECL bool transitions::was_cut_off(const_context node, short_id key) noexcept {
    constexpr duration recently = std::chrono::seconds{5};
    slot const at = node.table().find(key);
    if (at == no_slot) return false;
    if (node.table()[at].state == member_state::suspect || node.table()[at].state == member_state::dead) return true;
    bool has_died = false, has_returned = false;
    node.journal().for_each(key, [&](journal_entry const& entry) {
        has_died = has_died || entry.kind == event_kind::member_dead;
        bool const is_return =
            entry.kind == event_kind::member_refuted || (has_died && entry.kind == event_kind::member_up);
        has_returned = has_returned || (is_return && node.now() - entry.at < recently);
    });
    return has_returned;
}

// ---- This node's own decisions --------------------------------------------------------------------------------------

PEERKIT_DECL void transitions::suspect(context node, slot at, std::span<short_id const> accusers, cause why,
                                       short_id by) {
    member const& row = node.table()[at];
    bool const is_local = why == cause::probe_failed && node.self().traits().detector.accuse == accusing::quietly &&
                          node.self().hears_nobody();
    if (row.state == member_state::suspect) {
        if (!is_local && node.suspicions().confirm(node.table(), at, accusers) != 0) node.updates().enqueue(node, at);
        return;
    }
    if (node.suspicions().full()) return node.refuse(gossip_error::too_many_suspicions);
    node.self().load().on_silent_member(row.key, node.now(), node.tunables());
    flap_history const history = history_of(node, at);
    membership::suspicion_time const bounds = timeout_for(node, at, history, node.self().load().value());
    conclude(node, at, member_state::suspect);
    node.suspicions().start(node.table(), at, accusers, bounds, node.now());
    if (is_local) {
        node.suspicions().keep_local(node.table(), at);
        has_local_suspicions_ = true;
    } else {
        node.updates().enqueue(node, at);
    }
    // A closed port would show that the member needs no extra time.
    if (history.penalty != duration::zero() || node.self().load().value() > 1)
        node.accusations().send_final_probe(node, at);
    node.notify(event_kind::member_suspected, why, at, by == short_id{} ? accusers.front() : by);
}

PEERKIT_DECL void transitions::on_port_closed(context node, slot at) noexcept {
    if (node.is_live(at)) node.self().load().on_crash(node.now());
    if (node.table()[at].state != member_state::suspect) return;
    node.suspicions().on_refused(node.table(), at);
    node.suspicions().shorten(node.table(), at, timeout_for(node, at, {}, 1));
}

PEERKIT_DECL void transitions::on_load_fallen(context node) noexcept {
    for (std::uint32_t i = 0; i < node.suspicions().size(); ++i) {
        slot const at = node.suspicions()[i].subject;
        node.suspicions().shorten(node.table(), at,
                                  timeout_for(node, at, history_of(node, at), node.self().load().value()));
    }
}

/// The penalty has been decaying since the member last became alive here.
PEERKIT_DECL flap_history transitions::history_of(const_context node, slot at) noexcept {
    using std::chrono::milliseconds;
    member const& row = node.table()[at];
    health_block const health = health_block::of(row.record());
    if (health.outages == 0) return {};
    duration const age = node.now() - row.since;
    duration const penalty = std::min<duration>(milliseconds{health.penalty_ms}, node.tunables().max_flap_penalty);
    return {health.outages, milliseconds{health.last_outage_ms}, age, decayed_penalty(penalty, age)};
}

PEERKIT_DECL membership::suspicion_time transitions::timeout_for(const_context node, slot at,
                                                                 flap_history const& history,
                                                                 unsigned factor) noexcept {
    auto bounds = node.policies().time_to_refute(node.tunables(), node.table().reachable());
    for (duration* const time : {&bounds.shortest, &bounds.longest, &bounds.look_gap}) *time *= factor;
    bounds = node.policies().time_to_refute_for(node.tunables(), {node.table()[at].record(), history}, bounds);
    bounds.look_gap = std::max(bounds.look_gap, node.response_timeout(at));
    return bounds;
}

PEERKIT_DECL void transitions::declare_dead(context node, slot at, cause why, short_id by) {
    member& row = node.table()[at];
    bool const is_local = why == cause::suspicion_expired && node.suspicions()[row.suspicion].is_local;
    conclude(node, at, member_state::dead);
    node.policies().accusation_confirmed(row.key);
    node.digest_sync().on_death(node);
    if (is_local) {
        row.set_departure(membership::departure::local);
    } else {
        node.updates().on_death(node.now());
        node.updates().enqueue(node, at);
    }
    node.notify(event_kind::member_dead, why, at, by);
    node.notify_if_alone();
}

PEERKIT_DECL void transitions::force_out(context node, slot at) {
    member& row = node.table()[at];
    row.set_departure(std::max(row.how_departed(), membership::departure::forced));
    node.table().mark_changed(at);
    if (!row.hearsay()) node.updates().enqueue(node, at);
}

PEERKIT_DECL void transitions::prune(context node, slot at) {
    if (node.table()[at].revoked()) return;
    node.table()[at].set_departure(membership::departure::pruned);
    node.table().mark_changed(at);
    node.updates().enqueue(node, at);
    node.upcalls().on_pruned();
}

PEERKIT_DECL void transitions::evict(context node, slot at, cause why, short_id by) {
    conclude(node, at, member_state::dead);
    node.table()[at].set_departure(membership::departure::local);
    if (node.table()[at].reported) node.notify(event_kind::member_dead, why, at, by);
}

PEERKIT_DECL void transitions::discount_accuser(context node, short_id accuser) {
    for (slot at = node.suspicions().withdraw(accuser); at != no_slot; at = node.suspicions().withdraw(accuser)) {
        conclude(node, at, member_state::alive);
        node.notify(event_kind::member_refuted, cause::not_admitted, at, accuser);
    }
}

// ---- Local verdicts -------------------------------------------------------------------------------------------------

PEERKIT_DECL void transitions::on_heard_from(context node, slot sender) {
    // A stalling member explains its own silence, so it is no sign that this node's network has come back.
    bool const lifts_all = has_local_suspicions_ &&
                           (sender == no_slot || impairment_of(node.table()[sender].record()) != impairment::stalling);
    // Backwards, because ending a suspicion moves the last one into its place.
    for (std::size_t i = std::exchange(has_local_suspicions_, false) ? node.suspicions().size() : 0; i-- > 0;) {
        membership::suspicion const& suspicion = node.suspicions()[static_cast<std::uint32_t>(i)];
        if (suspicion.is_local && (lifts_all || suspicion.subject == sender))
            withdraw_verdict(node, suspicion.subject);
        else if (suspicion.is_local)
            has_local_suspicions_ = true;
    }
    if (sender != no_slot) on_vouched_for(node, sender);
}

PEERKIT_DECL void transitions::on_vouched_for(context node, slot at) {
    // The count spares fetching the row.
    if (node.table().count(member_state::dead) != 0 && node.table()[at].locally_dead()) withdraw_verdict(node, at);
}

PEERKIT_DECL void transitions::withdraw_verdict(context node, slot at) {
    bool const was_dead = node.table()[at].state == member_state::dead;
    ++node.counters().verdicts_withdrawn;
    conclude(node, at, member_state::alive);
    if (was_dead) {
        node.self().count_accepted_update();
        node.broadcasts().tallies().on_recovery(node, at);
        node.prober().add_member(node, at);
        node.digest_sync().expedite(node); // more members may be in the same situation
    }
    node.notify(was_dead ? event_kind::member_up : event_kind::member_refuted, cause::withdrawn, at, node.self().key());
}

// ---- Bookkeeping ----------------------------------------------------------------------------------------------------

PEERKIT_DECL void transitions::conclude(context node, slot at, member_state state) {
    node.save_evidence(at);
    node.suspicions().stop(node.table(), at);
    set_state(node, at, state);
}

PEERKIT_DECL void transitions::set_state(context node, slot at, member_state state) {
    member const& row = node.table()[at];
    node.table().set_state(at, state, node.now());
    if (row.revoked()) node.upcalls().on_revoked();
    if (state > member_state::suspect) node.request_client().on_member_gone(node, row.key);
    node.prober().members_changed();
    node.peers().on_state_change();
    if (node.self().traits().detector.watch != watching::ring) return;
    if (state == member_state::alive)
        node.ring().came(at, row.key, node.self().key());
    else
        node.ring().went(at);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
