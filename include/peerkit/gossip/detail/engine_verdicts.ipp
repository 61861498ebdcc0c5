// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Suspicions and deaths: adopting, raising and withdrawing them.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_VERDICTS_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_VERDICTS_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {
namespace detail {

/// Whether a member is suspected or dead, or was until a few seconds ago.
[[nodiscard]] inline bool was_cut_off(membership::member_table const& table, journal const& history, short_id key,
                                      time_point now) noexcept {
    constexpr duration recently = std::chrono::seconds{5};
    membership::slot const at = table.find(key);
    if (at == membership::no_slot) return false;
    if (table[at].state == membership::member_state::suspect || table[at].state == membership::member_state::dead)
        return true;
    bool has_died = false, has_returned = false;
    history.for_each(key, [&](journal_entry const& entry) {
        has_died = has_died || entry.kind == event_kind::member_dead;
        bool const is_return =
            entry.kind == event_kind::member_refuted || (has_died && entry.kind == event_kind::member_up);
        has_returned = has_returned || (is_return && now - entry.at < recently);
    });
    return has_returned;
}

} // namespace detail

PEERKIT_DECL void engine_core::on_accusation(wire::message const& m, origin const& from, reply& answer) {
    if (m.subject == key_) {
        if (m.incarnation < incarnation_) {
            answer.announce(self_);
            return refuse(gossip_error::stale);
        }
        if (m.incarnation > incarnation_) {
            if (m.type == wire::message_type::dead) own_record_.on_clone_dead(m.incarnation);
            answer.want(key_, incarnation_);
            return refuse(gossip_error::unproven);
        }
        if (active()) {
            own_record_.refute(*this, m.accusers[0]);
            answer.announce(self_);
        }
        return;
    }
    bool const pruned = (m.flags & wire::dead_flags::pruned) != 0;
    slot const at = table_.find(m.subject);
    if (at == no_slot) {
        if (!pruned) answer.want(m.subject, 0);
        return refuse(gossip_error::unknown_subject);
    }
    std::array<short_id, limits::accusers> kept;
    auto const accusers = admitted_accusers(m, kept);
    if (accusers.empty()) return refuse(gossip_error::not_admitted);
    member const& row = table_[at];
    if (m.incarnation > row.incarnation()) {
        answer.want(m.subject, row.incarnation());
        return refuse(gossip_error::unproven);
    }
    if (m.incarnation < row.incarnation()) {
        answer.announce(at);
        return refuse(gossip_error::stale);
    }
    bool const final = m.type == wire::message_type::dead;
    bool const forced = (m.flags & wire::dead_flags::forced_out) != 0;
    if (row.state >= member_state::dead && final && pruned != row.pruned())
        return pruned ? mark_pruned(at) : answer.announce(at);
    // Another member has come to the same verdict, so it is no longer this node's alone.
    if (row.locally_dead() && final) table_[at].suspicion = member::no_suspicion;
    if (row.state == member_state::dead && final && forced != row.forced_out()) {
        // The sender may still have suspected the member when the flag arrived there.
        return forced ? force_out(at) : answer.announce(at);
    }
    if (row.state >= member_state::dead) return;
    if (traits_.detector.bury == burying::after_a_look) {
        // The other side of a partition has accused everybody on this one. Its word alone makes nobody a suspect: the
        // subject gets to refute it, and this node probes for itself.
        auto const was_cut_off = [&](short_id accuser) {
            return detail::was_cut_off(table_, journal_, accuser, now());
        };
        if (row.state == member_state::alive && std::ranges::all_of(accusers, was_cut_off)) {
            if (prober_.is_periodic_target(row.key) || accusations_.is_investigating(*this, row.key) ||
                !prober_.can_start_extra_probe())
                return;
            transport_.send(*this, at, [&](wire::packet_writer& packet) {
                (void)packet.accuse(wire::message_type::suspect, row.key, row.incarnation(), accusers);
            });
            return prober_.start_extra_probe(*this, at);
        }
        // The last pings give the member its chance to refute, wherever the news comes from.
        suspect(at, accusers, cause::accused);
        if (final && table_[at].state == member_state::suspect) suspicions_.hurry(table_, at);
        return;
    }
    // Merged from a state exchange, "dead" may be old news of a partition: the subject gets its chance to refute.
    if (final && !from.in_exchange) {
        declare_dead(at, cause::declared_by_other, accusers.front());
        if (forced) force_out(at);
        if (pruned) mark_pruned(at);
        return;
    }
    suspect(at, accusers, cause::accused);
}

/// Marks a dead member as one that will not come back, and sends that on.
PEERKIT_DECL void engine_core::force_out(slot at) {
    if (!table_[at].pruned()) table_[at].suspicion = member::forced_mark;
    if (!table_[at].hearsay()) updates_.enqueue(*this, at);
}

PEERKIT_DECL void detail::engine_context::suspect(slot at, std::span<short_id const> accusers, cause why, short_id by) {
    bool const is_local = why == cause::probe_failed && traits_.detector.accuse == accusing::quietly && hears_nobody();
    if (table_[at].state == member_state::suspect) {
        if (!is_local && suspicions_.confirm(table_, at, accusers) != 0) updates_.enqueue(*this, at);
        return;
    }
    if (suspicions_.full()) return refuse(gossip_error::too_many_suspicions);
    auto bounds = time_to_refute(tuning(), table_.reachable());
    for (duration* const time : {&bounds.shortest, &bounds.longest, &bounds.look_gap}) *time = load_.stretch(*time);
    bounds = time_to_refute_for({table_[at].record(), flaps_.history_of(table_[at].key, now())}, bounds);
    bounds.look_gap = std::max(bounds.look_gap, response_timeout(at));
    save_evidence(at);
    set_state(at, member_state::suspect);
    suspicions_.start(table_, at, accusers, bounds, now());
    if (is_local) {
        suspicions_.keep_local(table_, at);
        has_local_suspicions_ = true;
    } else {
        updates_.enqueue(*this, at);
    }
    notify(event_kind::member_suspected, why, at, by == short_id{} ? accusers.front() : by);
}

PEERKIT_DECL void detail::engine_context::declare_dead(slot at, cause why, short_id by) {
    bool const is_local = why == cause::suspicion_expired && suspicions_[table_[at].suspicion].is_local;
    save_evidence(at);
    suspicions_.stop(table_, at);
    set_state(at, member_state::dead);
    accusation_confirmed(table_[at].key);
    digest_sync_.on_death(*this);
    if (is_local) {
        table_[at].suspicion = member::local_mark;
    } else {
        updates_.on_death(now());
        updates_.enqueue(*this, at);
    }
    notify(event_kind::member_dead, why, at, by);
    notify_if_alone();
}

/// Changes the state of a member, and with it the ring.
PEERKIT_DECL void detail::engine_context::set_state(slot at, member_state state) noexcept {
    table_.set_state(at, state, now());
    if (table_[at].revoked()) find_successors();
    if (state > member_state::suspect) request_client_.on_member_gone(*this, table_[at].key);
    prober_.members_changed();
    peers_.on_state_change();
    if (traits_.detector.watch == watching::ring) {
        if (state == member_state::alive)
            ring_.came(at, table_[at].key, key_);
        else
            ring_.went(at);
    }
}

/// Only confirmed outages count, so that a single false accusation does not slow down detection.
PEERKIT_DECL void detail::engine_context::note_flap(slot at) {
    member const& row = table_[at];
    // A suspicion begins about two periods into an outage.
    duration outage = now() - row.since + 2 * tuning().probe_period;
    if (row.has_suspicion()) {
        membership::suspicion const& suspicion = suspicions_[row.suspicion];
        if (suspicion.is_local || (suspicion.accuser_count == 1 && suspicion.accusers[0] != key_)) return;
    } else {
        // Damping could not have bridged a longer outage.
        if (row.suspicion != member::no_suspicion || row.hearsay() || now() - row.since > tuning().max_flap_penalty)
            return;
        outage += tuning().suspicion_min;
    }
    flaps_.on_recovery(row.key, outage, tuning().max_flap_penalty, now());
}

// ---- Local verdicts -------------------------------------------------------------------------------------------------
//
// A node that hears from nobody must report its peers as dead, since it may be the last one left. More often it is cut
// off, and gossiping those verdicts would make every member sign a refutation. So they are never sent, and this node
// withdraws them by itself.

/// Withdraws all local suspicions, and the sender's local death. Other deaths wait for `on_known_record`, because the
/// sender may be a newcomer and the dead may really have failed.
PEERKIT_DECL void engine_core::on_heard_from(slot sender) {
    // Backwards, because ending a suspicion moves the last one into its place.
    for (std::size_t i = std::exchange(has_local_suspicions_, false) ? suspicions_.size() : 0; i-- > 0;) {
        membership::suspicion const& suspicion = suspicions_[static_cast<std::uint32_t>(i)];
        if (suspicion.is_local) withdraw_verdict(suspicion.subject);
    }
    if (sender != no_slot && table_[sender].locally_dead()) withdraw_verdict(sender);
}

/// Handles a record that this node already has. In anti-entropy, it means that the sender counts the member as live.
PEERKIT_DECL void engine_core::on_known_record(slot at, bool in_exchange, bool as_dead) {
    ++counters_.duplicates;
    if (!in_exchange && at != self_) updates_.on_duplicate(*this, at);
    if (in_exchange && !as_dead && table_.count(member_state::dead) != 0 && table_[at].locally_dead())
        withdraw_verdict(at);
}

PEERKIT_DECL void engine_core::withdraw_verdict(slot at) {
    bool const was_dead = table_[at].state == member_state::dead;
    ++counters_.verdicts_withdrawn;
    save_evidence(at);
    suspicions_.stop(table_, at);
    set_state(at, member_state::alive);
    if (was_dead) {
        ++updates_accepted_;
        broadcasts_.tallies().on_recovery(*this, at);
        prober_.add_member(*this, at);
        digest_sync_.expedite(*this); // more members may be in the same situation
    }
    notify(was_dead ? event_kind::member_up : event_kind::member_refuted, cause::withdrawn, at, key_);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
