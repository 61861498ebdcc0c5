// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Access control: which nodes may be members, and how one is removed.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_ACCESS_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_ACCESS_IPP

#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/engine_core.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void engine_core::set_access(access_lists lists, time_point now, outbox& out) {
    enter(now, &out);
    access_ = std::move(lists);
    apply_access(false);
}

PEERKIT_DECL void engine_core::recheck_access(time_point now, outbox& out) {
    enter(now, &out);
    apply_access(true);
}

PEERKIT_DECL void engine_core::apply_access(bool recheck_records) {
    if (!running()) return;
    drop_refused(recheck_records);
    updates_.schedule(*this);
}

PEERKIT_DECL result<void> engine_core::ban(node_id const& id, time_point now, outbox& out) {
    if (id == id_) return fail(contact_error::is_this_node, 0, "ban");
    access_lists changed = access();
    if (changed.ban(id)) set_access(std::move(changed), now, out);
    return {};
}

PEERKIT_DECL result<void> engine_core::unban(node_id const& id, time_point now, outbox& out) {
    access_lists changed = access();
    if (!changed.unban(id)) return fail(core_error::not_found, 0, "ban");
    set_access(std::move(changed), now, out);
    return {};
}

PEERKIT_DECL void engine_core::compare_with(node_id const& id, time_point now, outbox& out) {
    slot const at = active() && id != id_ ? slot_of(id) : no_slot;
    if (!is_live(at)) return;
    enter(now, &out);
    digest_sync_.compare_early(*this, at);
}

PEERKIT_DECL result<void> engine_core::force_leave(node_id const& id, time_point now, outbox& out) {
    if (!active()) return fail(gossip_error::not_running, 0, "force_leave");
    if (id == id_) return fail(contact_error::is_this_node, 0, "force_leave");
    slot const at = slot_of(id);
    if (at == no_slot) return fail(gossip_error::unknown_subject, 0, "force_leave");
    if (table_[at].state == member_state::left) return {};
    enter(now, &out);
    if (table_[at].state != member_state::dead) {
        detail::transitions::declare_dead(*this, at, cause::requested, key_);
        // The accusation goes to the member as well: if it is alive, it refutes immediately.
        transport_.send_hello(*this, paths_.current_path(*this, at), at);
    }
    detail::transitions::force_out(*this, at);
    updates_.enqueue(*this, at); // even if this node never saw it alive
    updates_.schedule(*this);
    return {};
}

PEERKIT_DECL std::size_t engine_core::count(member_state state) const noexcept {
    if (state < member_state::dead || table_.count(member_state::dead) == 0) return table_.count(state);
    if (!table_.has_changes()) return snapshot_.count(state);
    std::size_t forced = 0;
    table_.for_each([&](slot, member const& row) { forced += row.forced_out() ? 1U : 0U; });
    return state == member_state::dead ? table_.count(state) - forced : table_.count(state) + forced;
}

PEERKIT_DECL result<void> engine_core::measure(node_id const& id, time_point now, outbox& out) {
    if (!active()) return fail(gossip_error::not_running, 0, "measure");
    if (id == id_) return fail(contact_error::is_this_node, 0, "measure");
    slot const at = slot_of(id);
    if (at == no_slot) return fail(gossip_error::unknown_subject, 0, "measure");
    if (table_[at].state > member_state::suspect) return fail(gossip_error::not_reachable, 0, "measure");
    enter(now, &out);
    if (!prober_.measure_rtt(*this, at)) return fail(gossip_error::too_many_requests, 0, "measure");
    return {};
}

// ---- Pruning -------------------------------------------------------------------------------------------------------
//
// Pruning is a forced leave with one more flag. A node adopts the flag only for a member that it already counts as dead
// or departed, and only for that incarnation, so pruning cannot evict a member that is able to refute.

PEERKIT_DECL result<void> engine_core::prune(node_id const& id, time_point now, outbox& out) {
    if (auto forced = force_leave(id, now, out); !forced) return forced;
    slot const at = slot_of(id);
    if (table_[at].revoked()) return fail(gossip_error::member_revoked, 0, "prune");
    enter(now, &out);
    detail::transitions::prune(*this, at);
    updates_.schedule(*this);
    return {};
}

/// Removes a pruned member once the flag has been gossiped. A recent death stays for `gossip_to_dead`: the member may
/// yet refute it, and nodes that still suspect the member get the flag only in reply to their own verdict.
PEERKIT_DECL void engine_core::sweep_pruned(slot at) {
    member const& row = table_[at];
    bool const is_spreading = row.queued && table_.reachable() > 1;
    if (is_spreading || (row.state == member_state::dead && now() - row.since < tuning().gossip_to_dead))
        return sweep_soon();
    forget(at, cause::requested);
}

// ---- Removing members ----------------------------------------------------------------------------------------------
//
// A datagram needs a current network key and a pair key, which only a member that is served has. Streams, relayed
// streams and pending requests are authenticated once, so every kind of removal has to end them here.

PEERKIT_DECL bool detail::engine_context::serves(node_id const& id) const noexcept {
    // Routes refer to members by short id, so a second identity with the same one would act as that member.
    slot const at = table_.find(id.short_id());
    return (at == no_slot || (table_[at].record().id() == id && !table_[at].revoked())) && admitted(id);
}

PEERKIT_DECL sender_access engine_core::access_of(delivery const& message) const noexcept {
    if (message.from == id_) return sender_access::granted;
    if (slot_of(message.from) == no_slot || !serves(message.from)) return sender_access::denied;
    if (message.awaited() == request_id{}) return sender_access::granted;
    served_request const* const pending = request_server_.find(message.awaited());
    if (pending == nullptr) return sender_access::denied;
    return policies_->holds_key(pending->key_id) ? sender_access::granted : sender_access::suspended;
}

template <typename Predicate>
void engine_core::close_streams_if(Predicate is_refused) {
    while (stream_state const* const refused = connections_.all().find_if(is_refused))
        connections_.drop(*this, refused->id, error{gossip_error::not_admitted, 0, "stream"}, true);
}

/// Also covers peers that have completed a handshake without ever becoming members.
PEERKIT_DECL void engine_core::close_refused_streams() {
    close_streams_if([&](stream_state const& s) { return s.identity && !serves(s.identity); });
}

/// Closes the streams of removed network keys; peers with a current key reconnect and retransmit. The host changes
/// keys directly in the sealing policy, so this runs before each input that reads a stream or sends user data on one.
PEERKIT_DECL void engine_core::check_keys() {
    while (std::uint32_t* const found =
               keys_in_use_.find_if([&](std::uint32_t id) { return !policies_->holds_key(id); })) {
        std::uint32_t const removed = *found;
        keys_in_use_.erase(found);
        ++removals_;
        close_streams_if([&](stream_state const& s) { return s.identity && s.session.key_id() == removed; });
        relay_server_.on_key_removed(*this, removed);
    }
}

PEERKIT_DECL void engine_core::drop_refused(bool recheck_records) {
    find_successors();
    for (slot at = 0; at < table_.end(); ++at) {
        member const& row = table_[at];
        // A revocation stays, in case the lists admit its identity again.
        if (!row.used || at == self_ || row.revoked()) continue;
        if (!admitted(row.record().id()) || (recheck_records && !accepts_by_any_route(row.record(), at))) exclude(at);
    }
    close_refused_streams();
    notify_if_alone();
}

PEERKIT_DECL bool engine_core::accepts(wire::record_view const& record, announcement_context const& how, slot at) {
    if (policies_->on_announcement(record, how) == verdict::accept) return true;
    refuse(gossip_error::refused_by_handler);
    // A tombstone goes too, because a node that has a row is served.
    if (at == no_slot || table_[at].revoked() || accepts_by_any_route(record, at)) return false;
    std::uint64_t const accepted = table_[at].incarnation();
    exclude(at);
    // Other members may still send the record that was accepted.
    departures_.forgotten().add({record.short_id(), accepted, now()});
    notify_if_alone();
    return false;
}

/// A handler that only objects to how a record arrived, such as by forwarding, has nothing against the member. So try
/// every combination before evicting it.
PEERKIT_DECL bool engine_core::accepts_by_any_route(wire::record_view const& record, slot at) {
    ip_endpoint const where = paths_.direct_path(*this, at);
    for (bool const direct : {false, true}) {
        for (bool const over_stream : {false, true}) {
            if (policies_->on_announcement(record, {where, direct, over_stream, true, true}) == verdict::accept)
                return true;
        }
    }
    return false;
}

// ---- Strangers -----------------------------------------------------------------------------------------------------
//
// `on_announcement` judges a node by its record, which a handshake does not carry. Until that record is accepted, the
// peer is a stranger: it can introduce itself and nothing else. If both sides screen records, one has to go first, so a
// stranger may also ask for this node's own record.

/// Whether an unauthenticated hello may be answered with this node's record. It may be a replay, so nothing changes.
PEERKIT_DECL bool engine_core::accepts_greeting(wire::record_view const& record, ip_endpoint const& from) {
    if (!signatures_.is_valid(*this, record)) {
        refuse(gossip_error::bad_signature);
        return false;
    }
    slot const at = table_.find(record.short_id());
    announcement_context const how{paths_.first_hop(*this, from), !detail::is_relayed(from), false, at != no_slot};
    if (policies_->on_announcement(record, how) == verdict::accept ||
        (at != no_slot && accepts_by_any_route(record, at)))
        return true;
    refuse(gossip_error::refused_by_handler);
    return false;
}

PEERKIT_DECL bool engine_core::is_stranger(stream_state const& s) const noexcept {
    return traits_.screens_records && !s.is_accepted && table_.find(s.partner) == no_slot;
}

/// Returns true to skip the rest of the frame.
PEERKIT_DECL bool engine_core::apply_stranger_message(stream_state& s, wire::message const& m, packet_notes& said,
                                                      reply& answer) {
    if (m.type == wire::message_type::ping) answer.ack(m.nonce); // a TCP probe has the record after the ping
    if (m.type == wire::message_type::want && m.subject == key_) answer.announce(self_);
    if (m.type != wire::message_type::announce || wire::record_view::trusted(m.record).short_id() != s.partner)
        return m.type == wire::message_type::exchange_end;
    stream_id const id = s.id;
    on_record(m.record, {s.where, s.partner, true, s.exchanging || s.awaits_record}, said, answer);
    // The loser of a name conflict needs the exchange to learn of it.
    if (stream_state* const same = connections_.find(id))
        same->is_accepted = last_refusal_ == gossip_error::name_taken || last_refusal_ == gossip_error::table_full;
    return false;
}

/// Called after a frame that has left the partner a stranger.
PEERKIT_DECL void engine_core::answer_stranger(stream_state& s, reply const& answer) {
    if (s.use == purpose::serve && !s.exchanging && !s.refused && answer.announce_count != 0) {
        transport_.send_frame(*this, s,
                              [&](wire::packet_writer& packet) { packet.announce(table_[self_].record_bytes()); });
        return;
    }
    if (!s.refused) refuse(gossip_error::not_admitted);
    connections_.drop(*this, s.id, error{s.refused.value_or(gossip_error::not_admitted), 0, "stream"}, true);
}

/// Sends this node's state, unless it first has to see the record of the partner's current session.
PEERKIT_DECL void engine_core::open_exchange(stream_state& s) {
    slot const at = table_.find(s.partner);
    s.awaits_record = traits_.screens_records && (!is_live(at) || table_[at].window.session != s.partner_session);
    if (!s.awaits_record) return detail::push_pull::begin(*this, s);
    transport_.send_frame(*this, s, [&](wire::packet_writer& packet) { packet.want(s.partner, 0); });
}

/// Removes a member, along with everything from it or for it.
PEERKIT_DECL void engine_core::exclude(slot at) {
    refuse(gossip_error::not_admitted);
    request_client_.forget(*this, table_[at].key, gossip_error::not_admitted);
    sever(at);
    drop(at, cause::not_admitted, key_);
}

/// Ends every route of an excluded or revoked member, and withdraws its broadcasts and accusations.
PEERKIT_DECL void engine_core::sever(slot at) {
    short_id const key = table_[at].key;
    ++removals_;
    request_client_.forget(*this, key, gossip_error::not_reachable);
    request_server_.forget(key);
    close_streams_if([&](stream_state const& s) { return s.partner == key || detail::relay_of(s.where) == key; });
    relay_server_.forget(*this, key);
    transport_.keys().forget(at);
    broadcasts_.forget(key);
    prober_.forget(key);
    accusations_.forget(key);
    own_addresses_.forget(key);
    detail::transitions::discount_accuser(*this, key);
}

/// Filters out the accusers that are revoked or could not be admitted. `kept` is the storage for the result.
PEERKIT_DECL std::span<short_id const> engine_core::admitted_accusers(
    wire::message const& m, std::array<short_id, limits::accusers>& kept) const noexcept {
    auto const accusers = m.accuser_list();
    if (!guarded()) return accusers;
    auto const end = std::copy_if(accusers.begin(), accusers.end(), kept.begin(), [&](short_id key) {
        slot const at = table_.find(key);
        return at == no_slot ? !traits_.selective && !refuses(key) : !table_[at].revoked();
    });
    return {kept.begin(), end};
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
