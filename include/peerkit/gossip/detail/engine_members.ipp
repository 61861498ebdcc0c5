// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Other members' records and accusations: verifying them, and adding, replacing and forgetting members.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_MEMBERS_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_MEMBERS_IPP

#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/members/eviction.hpp>

#include <algorithm>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void engine_core::on_record(byte_view bytes, origin const& from, packet_notes& said, reply& answer) {
    if (slot const same = table_.find_same(wire::record_view::trusted(bytes)); same != no_slot)
        on_known_record(same, from.in_exchange, from.as_dead);
    else
        on_new_record(bytes, from, said, answer);
}

/// Handles a record that this node already has. In anti-entropy, it means that the sender counts the member as live.
PEERKIT_DECL void engine_core::on_known_record(slot at, bool in_exchange, bool as_dead) {
    ++counters_.duplicates;
    if (!in_exchange && at != self_) updates_.on_duplicate(*this, at);
    if (in_exchange && !as_dead) detail::transitions::on_vouched_for(*this, at);
}

/// Handles a record that this node does not have yet. `bytes` are the body of a message of a checked packet.
PEERKIT_DECL void engine_core::on_new_record(byte_view bytes, origin const& from, packet_notes& said, reply& answer) {
    wire::record_key const key = wire::record_view::trusted(bytes).key();
    if (key.subject == key_) return own_record_.on_record(*this, bytes, key, from, said, answer);
    slot const at = table_.find(key.subject);
    if (at != no_slot && key.incarnation < table_[at].incarnation()) return refuse(gossip_error::stale);
    auto const record = wire::record_view::parse(bytes);
    // A member without an address can be neither probed nor informed.
    if (!record || (record->address_count() == 0 && !record->revoked())) return refuse_malformed();
    if (!record->revoked() && !membership::can_be_reached(*record)) return refuse(gossip_error::unusable_address);
    if (at != no_slot && table_[at].record().id() != record->id()) return refuse(gossip_error::short_id_taken);
    // Only the member itself can contradict what is known of its departure.
    if (at == no_slot && (from.sender != key.subject || key.left) &&
        departures_.outdates(*this, *record, key.left || from.as_dead))
        return refuse(gossip_error::stale);
    if (!trustworthy(*record, from, said, at)) return;
    bool const late = is_late(*record, from);
    // A dead member has no claim to a name that a live one uses.
    if (late && at != no_slot && name_holder(*record, at) != no_slot) return;
    if (!late && !claim_name(*record, at)) return;
    said.source.reset(); // it was that of the record held so far
    if (at == no_slot) return insert(*record, late, from);
    if (record->incarnation() > table_[at].incarnation()) return renew(at, *record, from);
    resolve_conflict(at, *record, from);
}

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
    auto const state = m.type == wire::message_type::dead ? member_state::dead : member_state::suspect;
    membership::detail::belief const claim{m.incarnation, state, detail::departure_of(m.flags)};
    transitions_.on_accusation(*this, at, claim, accusers, from, answer);
}

/// Two signed records with one incarnation: two nodes use the key. All members keep the same record, whichever came
/// first.
PEERKIT_DECL void engine_core::resolve_conflict(slot at, wire::record_view const& record, origin const& from) {
    wire::record_key const key = record.key();
    // The record that registries get has the same incarnation and no run. It loses, and is no sign of a second node.
    bool const copy = record.run_key().empty() != table_[at].record().run_key().empty();
    bool const wins = membership::detail::wins_tie(record, table_[at].record(), table_[at].state);
    if (wins) {
        save_evidence(at);
        replace(at, record);
        if (record.left() && table_[at].state != member_state::left)
            detail::transitions::on_left(*this, at, from.sender);
        updates_.enqueue(*this, at);
    }
    if (!copy && first_conflict(key.subject, key.incarnation))
        notify(event_kind::conflict, cause_of_update(from, key.subject), at, from.sender);
    if (wins && record.revoked()) {
        sever(at);
        drop_refused(false); // the successor that the other revocation named
    }
}

/// Whether a conflict is new to the host. The losing record goes on circulating and is told of once.
PEERKIT_DECL bool detail::engine_context::first_conflict(short_id subject, std::uint64_t version) noexcept {
    std::pair const what{subject, version};
    if (std::find(conflicts_.begin(), conflicts_.end(), what) != conflicts_.end()) return false;
    conflicts_[conflict_at_++ % conflicts_.size()] = what;
    return true;
}

/// Whether this node and the subject speak a common version of the protocol.
PEERKIT_DECL bool engine_core::shares_version(wire::record_view const& record) noexcept {
    auto const theirs = record.versions();
    return !theirs || theirs->common_with(wire::spoken_versions) != 0;
}

/// Whether the subject speaks a common version, and no handshake has shown that its release is too old.
PEERKIT_DECL bool engine_core::is_supported(wire::record_view const& record) const noexcept {
    return shares_version(record) &&
           (record.revoked() || older_releases_.find(record.short_id(), record.incarnation()) == nullptr);
}

/// Refuses a node that is not supported, and returns why. A note tells the host; `where` is the address of the node.
PEERKIT_DECL gossip_error engine_core::refuse_version(wire::record_view const& record,
                                                      ip_endpoint const& where) noexcept {
    if (shares_version(record)) {
        refuse(gossip_error::release_too_old);
        other_networks_.add(where, contact_error::older_release, now());
        return gossip_error::release_too_old;
    }
    refuse(gossip_error::other_version);
    std::uint8_t const lowest = record.versions()->lowest;
    bool const newer = lowest > wire::spoken_versions.highest;
    other_networks_.add(where, newer ? error{contact_error::newer_version, lowest} : contact_error::older_version,
                        now());
    return gossip_error::other_version;
}

/// The expensive checks, in the order of their cost. The caller has done the cheap ones.
PEERKIT_DECL bool engine_core::trustworthy(wire::record_view const& record, origin const& from, packet_notes& said,
                                           slot at) {
    // A revocation only ever excludes, so neither the lists nor the handler have a say in one that a peer passes on.
    bool const is_revocation = record.revoked() && (from.over_stream || from.row != no_slot);
    if (!is_revocation && !admitted(record.id())) {
        refuse(gossip_error::not_admitted);
        return false;
    }
    if (!is_supported(record)) {
        refuse_version(record, from.sender == record.short_id() && !detail::is_relayed(from.source)
                                   ? from.source
                                   : record.first_endpoint());
        return false;
    }
    if (!signatures_.verify(*this, record, from, said)) return false;
    if (is_revocation) return true;
    bool const is_direct = from.sender == record.short_id() && !detail::is_relayed(from.source);
    return accepts(record, {paths_.first_hop(*this, from.source), is_direct, from.over_stream, at != no_slot}, at);
}

/// Whether a record is that of a dead member: the sender says so, or this node has declared it dead and forgotten it
/// since. If the member is alive after all, it will be contacted and announce itself.
PEERKIT_DECL bool engine_core::is_late(wire::record_view const& record, origin const& from) const noexcept {
    if (record.left()) return false;
    bool const is_second_hand = from.called || from.sender != record.short_id();
    return from.as_dead ||
           (is_second_hand && departures_.forgotten().find(record.short_id(), record.incarnation()) != nullptr);
}

/// A member has come up at this address, so what runs there has the right key and version now.
inline void forget_foreign(contact_notes& notes, ip_endpoint const& member, time_point now) noexcept {
    for (ip_endpoint const& where : {member, ip_endpoint{member.address, 0}}) {
        auto const* const note = notes.find(where, now);
        if (note != nullptr && *note->why != contact_error::double_address) notes.erase(where);
    }
}

PEERKIT_DECL void engine_core::insert(wire::record_view const& record, bool late, origin const& from) {
    if (table_.size() >= table_.max_size()) {
        slot const victim = membership::eviction{table_, self_, rng()}.victim_for(record);
        bool const has_room = victim != no_slot && !(is_live(victim) && (late || record.left()));
        if (has_room ? table_[victim].revoked() : record.revoked()) ++revocations_.dropped;
        if (!late && !record.left() && (!has_room || is_live(victim))) table_overflows_.add(now());
        if (!has_room) return refuse(gossip_error::table_full);
        drop(victim, cause::evicted, key_);
    }
    member_state const state = late ? member_state::dead : record.left() ? member_state::left : member_state::alive;
    slot const at = table_.insert(record, state, now());
    broadcasts_.on_record(*this, at, true);
    peers_.on_record(*this, at);
    peers_.on_state_change();
    if (record.revoked()) {
        ++revocations_.accepted;
        find_successors();
    }
    if (connections_.all().find_if([&](stream_state const& s) { return s.partner == record.short_id(); }))
        close_refused_streams();
    membership::forgotten const& forgotten = departures_.forgotten();
    if (forgotten.has_overflowed() || forgotten.find(record.short_id(), record.incarnation()) != nullptr)
        table_[at].window.close();
    departures_.on_inserted(*this, at, from.as_dead || record.left());
    paths_.choose_address(table_[at]);
    if (table_[at].several && from.sender == record.short_id() && !detail::is_relayed(from.source)) {
        membership::announced_address source = membership::announcement_of(record, from.source);
        if (from.over_stream && source.as == announced_as::address) source.as = announced_as::endpoint; // any port
        paths_.on_announced_source(table_[at], source);
    }
    (void)endpoints_.note(at, record);
    paths_.on_record(*this, at, false);
    if (late) return; // kept, contacted now and then, and not forwarded (`member::hearsay`)
    note_name(at);
    ++updates_accepted_;
    if (record.revoked()) updates_.enqueue(*this, at);
    if (record.left()) return;
    mark_shared_addresses(at);
    // The cluster that a newcomer joins has these records already.
    bool const is_news = joined_ || (from.sender == record.short_id() && !from.in_exchange);
    if (!from.introduced) updates_.enqueue_newcomer(*this, at, is_news);
    load_.on_join(table_.reachable(), now(), tuning());
    prober_.add_member(*this, at);
    evidence_ = {};
    prober_.members_changed();
    if (traits_.detector.watch == watching::ring) ring_.came(at, table_[at].key, key_);
    table_[at].reported = true;
    if (from.in_exchange && from.sender != record.short_id()) push_pull_.on_newcomer();
    forget_foreign(other_networks_, table_[at].endpoint(), now());
    notify(event_kind::member_up, cause_of_update(from, record.short_id()), at, from.sender);
    suspect_displaced(at, from);
}

PEERKIT_DECL bool engine_core::replace(slot at, wire::record_view const& record) {
    bool const same_run = equal(table_[at].record().run_key(), record.run_key());
    std::uint64_t const session = table_[at].record().session();
    bool const named = table_[at].revoked();
    connections_.outdate_stale(*this, table_[at].record(), record);
    table_.replace(at, record);
    if (record.revoked()) ++revocations_.accepted;
    if (named || record.revoked()) find_successors();
    source_cache_.forget(at);
    peers_.on_record(*this, at);
    broadcasts_.on_record(*this, at, !same_run);
    if (!same_run) {
        entries_.on_new_session(*this, at, session);
        transport_.keys().forget(at);
        table_[at].met = 0;
        request_client_.on_member_gone(*this, table_[at].key); // the run that they were sent to is over
    }
    paths_.choose_address(table_[at]);
    paths_.on_record(*this, at, same_run);
    return endpoints_.note(at, record);
}

PEERKIT_DECL result<void> engine_core::introduce(byte_view bytes, time_point now, outbox& out) {
    if (!active()) return fail(gossip_error::not_running, 0, "introduce");
    enter(now, &out);
    auto const record = wire::record_view::parse(bytes);
    if (!record) return tl::unexpected{record.error()};
    if (record->revoked()) return introduce_revocation(*record);
    if (record->short_id() == key_ || record->left() || !membership::can_be_reached(*record)) return {};
    slot const at = table_.find(record->short_id());
    if (at != no_slot) {
        if (table_[at].record().id() != record->id()) return fail(gossip_error::short_id_taken, 0, "introduce");
        if (record->incarnation() <= table_[at].incarnation()) return {};
    }
    if (at == no_slot && departures_.outdates(*this, *record, false)) return {};
    if (!access().admits(record->id()) || !policies_->admits(record->id()))
        return fail(gossip_error::not_admitted, 0, "introduce");
    if (!is_supported(*record)) return fail(refuse_version(*record, record->first_endpoint()), 0, "introduce");
    // The host's list may be old, so it takes no name from a live member.
    if (name_holder(*record, at) != no_slot) return fail(gossip_error::name_taken, 0, "introduce");
    if (!signatures_.is_valid(*this, *record)) return fail(gossip_error::bad_signature, 0, "introduce");
    ++counters_.signatures_checked;
    if (!accepts(*record, {{}, false, false, at != no_slot}, at))
        return fail(gossip_error::refused_by_handler, 0, "introduce");
    origin const from{.introduced = true};
    if (at == no_slot) {
        insert(*record, is_late(*record, from), from);
        if (table_.find(record->short_id()) == no_slot) return fail(gossip_error::table_full, 0, "introduce");
    } else {
        renew(at, *record, from);
    }
    if (!joined_) notify_joined(cause::requested, record->short_id(), record->first_endpoint());
    return {};
}

PEERKIT_DECL result<void> engine_core::introduce_revocation(wire::record_view const& record) {
    if (!signatures_.is_valid(*this, record)) return fail(gossip_error::bad_signature, 0, "revocation");
    ++counters_.signatures_checked;
    if (record.id() == id_) {
        retire(record);
        return {};
    }
    slot const at = table_.find(record.short_id());
    if (at != no_slot && table_[at].record().id() != record.id())
        return fail(gossip_error::short_id_taken, 0, "revocation");
    if (table_.find_same(record) != no_slot) return {};
    origin const from{.introduced = true};
    if (at == no_slot)
        insert(record, is_late(record, from), from);
    else if (table_[at].revoked())
        resolve_conflict(at, record, from);
    else
        renew(at, record, from);
    updates_.schedule(*this);
    if (table_.find(record.short_id()) == no_slot) return fail(gossip_error::table_full, 0, "revocation");
    return {};
}

PEERKIT_DECL void engine_core::renew(slot at, wire::record_view const& record, origin const& from) {
    member& row = table_[at];
    bool const had_departed = row.state >= member_state::dead;
    if (from.as_dead && had_departed && !record.revoked()) {
        replace(at, record);
        return detail::transitions::on_died_again(*this, at);
    }
    byte_view const run = row.record().run_key(); // the record that registries get has none
    bool const is_redescribed = !equal(row.record().said(), record.said());
    impairment const was = detail::impairment_of(row.record()), is = detail::impairment_of(record);
    if (is != was && is == impairment::stalling) contacts_.discard_trips(at, table_.end());
    detail::transitions::renewal const change{.has_changed = is_redescribed || is != was,
                                              .has_restarted = !run.empty() && !record.run_key().empty() &&
                                                               !equal(run, record.run_key())};
    detail::transitions::before_renewal(*this, at, record, change);
    if (is_redescribed && !membership::detail::covers(record, row.record())) paths_.forget_return_path(row, at);
    bool const moved = replace(at, record);
    if (row.several && row.proven == 0) mark_shared_addresses(at);
    note_name(at);
    ++updates_accepted_;
    updates_.enqueue(*this, at);
    if (record.left()) {
        detail::transitions::on_left(*this, at, from.sender);
        if (record.revoked()) sever(at);
        return;
    }
    if (had_departed) {
        if (from.in_exchange && from.sender != row.key) push_pull_.on_newcomer();
        forget_foreign(other_networks_, row.endpoint(), now());
    }
    detail::transitions::on_alive(*this, at, change, from);
    if (moved || had_departed) suspect_displaced(at, from);
}

PEERKIT_DECL void detail::engine_context::note_name(slot at) {
    if (options_.names != name_policy::allow) names_.note(at, table_[at].record().name());
}

PEERKIT_DECL membership::slot engine_core::name_holder(wire::record_view const& record, slot own) const noexcept {
    return options_.names == name_policy::allow ? no_slot : names_.find(table_, record.name(), own);
}

/// Whether a member may have the name in its record. Another member with that name is dropped if its claim is worse.
PEERKIT_DECL bool engine_core::claim_name(wire::record_view const& record, slot own) {
    slot const holder = name_holder(record, own);
    if (holder == no_slot || record.left()) return true;
    bool const wins = wins_name(options_.names, record.key(), table_[holder].record().key());
    if (!wins || holder == self_) {
        // The host is notified once of a new member that is refused, and of the loss of its own name.
        node_id const loser = wins ? id_ : record.id();
        if (!wins) refuse(gossip_error::name_taken);
        if (first_conflict(loser.short_id(), 0)) {
            event e;
            e.kind = event_kind::refused;
            e.why = cause::name_taken;
            e.subject = loser;
            e.incarnation = wins ? incarnation_ : record.incarnation();
            e.by = wins ? record.short_id() : table_[holder].key;
            e.what = error{gossip_error::name_taken, 0, "name"};
            out().notify(e);
        }
        return wins;
    }
    drop(holder, cause::name_taken, record.short_id());
    return true;
}

/// Forgets a member that may be alive. The host first learns that its entries are gone and that it is dead.
PEERKIT_DECL void engine_core::drop(slot at, cause why, short_id by) {
    if (table_[at].state <= member_state::suspect) {
        for_each_entry_at(at, {}, [&](wire::entry_view const& entry) {
            event erased = make_event(at, event_kind::entry_erased, why, by, {});
            erased.key = bounded_text<limits::entry_key>::cut(entry.key());
            erased.version = entry.version();
            out().notify(erased);
        });
        detail::transitions::evict(*this, at, why, by);
    }
    forget(at, why);
}

PEERKIT_DECL void engine_core::forget(slot at, cause why) {
    auto const how = table_[at].revoked() ? membership::departure::local : table_[at].how_departed();
    save_evidence(at);
    if (table_[at].reported) notify(event_kind::member_removed, why, at, key_);
    updates_.forget(*this, at);
    suspicions_.stop(table_, at);
    contacts_.forget(at);
    source_cache_.forget(at);
    names_.clear(at);
    endpoints_.clear(at);
    paths_.forget(*this, at);
    relay_server_.forget(*this, table_[at].key);
    // Once it is admitted again, it may come back with the record it has.
    if (why != cause::not_admitted)
        departures_.forgotten().add({table_[at].key, table_[at].incarnation(), table_[at].since, how});
    transport_.keys().forget(at);
    request_client_.forget(*this, table_[at].key, gossip_error::not_reachable);
    request_server_.retire(table_[at].key, now());
    entries_.forget(*this, at);
    bool const named = table_[at].revoked();
    table_.erase(at);
    if (named) find_successors();
}

PEERKIT_DECL void detail::engine_context::notify_if_alone() {
    if (!joined_ || !active() || table_.reachable() > 1) return;
    joined_ = false;
    notify(event_kind::isolated, cause::alone, self_, key_);
}

PEERKIT_DECL void detail::engine_context::notify(event_kind kind, cause why, slot at, short_id by,
                                                 std::uint32_t count) {
    member const& row = table_[at];
    journal_.note(now(), row.key, by, kind, why);
    event& e = out().notify();
    e.kind = kind;
    e.why = why;
    e.by = by;
    e.subject = row.record().id();
    e.incarnation = row.incarnation();
    e.where = kind == event_kind::unreachable_address ? row.endpoint() : view(at, row).endpoint();
    e.count = count;
    attach_evidence(e, at);
}

/// Called before the state of a row changes: remembers what the event will report of the state that ends.
PEERKIT_DECL void detail::engine_context::save_evidence(slot at) noexcept {
    member const& row = table_[at];
    evidence_ = {std::max(now() - row.since, duration::zero()), {}, 0};
    if (row.has_suspicion()) evidence_.accused_by(suspicions_[row.suspicion].names());
}

PEERKIT_DECL void detail::engine_context::attach_evidence(event& e, slot at) noexcept {
    switch (e.kind) {
    case event_kind::member_suspected:
        if (table_[at].has_suspicion()) evidence_.accused_by(suspicions_[table_[at].suspicion].names());
        break;
    case event_kind::member_dead:
        if (evidence_.accuser_count == 0) evidence_.accused_by({&e.by, 1});
        break;
    case event_kind::member_up: evidence_.accuser_count = 0; break;
    case event_kind::member_refuted:
    case event_kind::member_left:
    case event_kind::member_removed: break;
    default: return; // not a change of state
    }
    e.age = evidence_.age;
    e.accusers = evidence_.accusers;
    e.accuser_count = evidence_.accuser_count;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
