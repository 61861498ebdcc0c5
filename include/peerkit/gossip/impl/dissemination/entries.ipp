// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/entries.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_ENTRIES_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_ENTRIES_IPP

#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_entry.hpp>
#include <peerkit/gossip/detail/dissemination/entries.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/membership/detail/entry_eviction.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL result<void> entries::put(context node, std::string_view key, byte_view value) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "entry");
    if (auto ok = wire::check_entry_key(key); !ok) return ok;
    if (value.size() > limits::entry_value)
        return fail(gossip_error::entry_too_large, value.size(), "limits::entry_value");
    auto const held = store_.find(node.self().own_slot(), key);
    bool const there = held != membership::entry_store::none && !store_[held].erased();
    if (there && equal(store_[held].value(), value)) {
        store_.mark_own(held); // perhaps of an earlier run: from now on of this one
        return {};
    }
    if (!there && store_.count(node.self().own_slot()) >= limits::own_entries)
        return fail(gossip_error::too_many_entries, store_.count(node.self().own_slot()), "limits::own_entries");
    std::size_t const size = wire::entry_view::size_of(key, value.size());
    std::size_t const before = there ? store_[held].bytes().size() : 0;
    if (store_.bytes(node.self().own_slot()) - before + size > limits::own_entry_bytes)
        return fail(gossip_error::too_many_entries, store_.bytes(node.self().own_slot()), "limits::own_entry_bytes");
    return sign(node, key, value, false);
}

PEERKIT_DECL result<void> entries::erase(context node, std::string_view key) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "entry");
    auto const held = store_.find(node.self().own_slot(), key);
    if (held == membership::entry_store::none || store_[held].erased()) return fail(core_error::not_found, 0, "entry");
    return sign(node, key, {}, true);
}

PEERKIT_DECL result<void> entries::sign(context node, std::string_view key, byte_view value, bool erased) {
    std::array<std::byte, wire::entry_view::most> room;
    std::uint64_t const version = std::max(version_, first_) + 1;
    auto const made = crypto::sign_entry(local_signer{node.policies(), node.self()}, node.self().network(), version,
                                         key, value, erased, node.signatures().buffer(), room);
    if (!made) return fail(made.error());
    if (erased && store_.erased(node.self().own_slot()) >= limits::erased) dropped_ = version_;
    auto const at = store_.put(node.self().own_slot(), *made, node.now());
    if (at == membership::entry_store::none) return fail(gossip_error::too_many_entries, 0, "entry");
    version_ = version;
    store_.mark_own(at);
    store_.push(at);
    node.table().set_entries_sum(node.self().own_slot(), store_.sum(node.self().own_slot()));
    node.updates().schedule(node);
    return {};
}

PEERKIT_DECL void entries::on_entry(context node, byte_view body, origin const& from, reply& answer) {
    auto const what = wire::entry_view::parse(body);
    if (!what) return node.refuse_malformed();
    slot const owner = node.table().find(what->owner());
    if (owner == no_slot) {
        answer.want(what->owner(), 0);
        return node.refuse(gossip_error::unknown_subject);
    }
    if (node.table()[owner].revoked()) return node.refuse(gossip_error::not_admitted);
    using enum membership::entry_standing;
    auto const standing = store_.compare(owner, *what);
    if (standing == same) {
        ++node.counters().entries_repeated;
        // While there is much news, a copy from another member counts as sent: that member forwards it as well.
        if (!from.in_exchange && store_.queued() > storm)
            store_.count(store_.find(owner, what->key()), node.updates().retransmit_limit(node));
        return;
    }
    if (standing == older) {
        answer.entry(store_.find(owner, what->key()));
        return node.refuse(gossip_error::stale);
    }
    if (!may_take(node, owner, *what, from)) return;
    bool const conflict = standing == wins || standing == loses;
    if (conflict && owner != node.self().own_slot() && node.first_conflict(what->owner(), what->version()))
        node.notify(event_kind::conflict, cause_of_update(from, what->owner()), owner, from.sender);
    if (owner == node.self().own_slot()) return on_own_entry(node, *what, standing, from);
    if (standing == loses) return;
    auto const at = store_.put(owner, *what, node.now());
    if (at == membership::entry_store::none) return node.refuse(gossip_error::too_many_entries);
    store_.charge(owner, node.tunables().entry_changes_per_second, node.now());
    node.table().set_entries_sum(owner, store_.sum(owner));
    ++node.counters().entries_learnt;
    node.self().count_accepted_update();
    // The cluster that a newcomer joins has these entries already.
    if (node.self().joined() || !from.in_exchange) store_.push(at);
    notify_change(node, *what, from, owner);
}

PEERKIT_DECL bool entries::accept_from_owner(context node, byte_view body, origin const& from, reply& answer) {
    auto const what = wire::entry_view::parse(body);
    slot const owner = node.sender_slot(from);
    if (!what || what->owner() != from.sender || owner == no_slot) return false;
    // A higher version does not count: it may be of an earlier run, whose clock was ahead.
    auto const is_held = [&] { return store_.compare(owner, *what) == membership::entry_standing::same; };
    if (!is_held()) on_entry(node, body, from, answer);
    return is_held();
}

/// The expensive checks, in the order of their cost. Only signed entries are charged to their owner, so that no other
/// node can use up its budget.
PEERKIT_DECL bool entries::may_take(context node, slot owner, wire::entry_view const& what, origin const& from) {
    auto const refused = [&](gossip_error why) {
        node.refuse(why);
        return false;
    };
    if (owner != node.self().own_slot() && !store_.ready(owner, node.tunables().entry_changes_per_second, node.now()))
        return refused(gossip_error::too_many_entries);
    node_id const by = node.table()[owner].record().id();
    if (!node.signatures().verify(node, from, verifies_, by, crypto::entry_domain, what.signed_part(),
                                  what.signature()))
        return false;
    // Last, so that no entry is evicted for one with a bad signature.
    if (owner != node.self().own_slot() && !make_room(node, owner, what.bytes().size()))
        return refused(gossip_error::entries_full);
    return true;
}

/// An entry that this node signed and does not hold: in an earlier run, or another node uses its key. What the host has
/// put or erased in this run is signed again with a higher version; any other entry of an earlier run is taken over.
PEERKIT_DECL void entries::on_own_entry(context node, wire::entry_view const& what, membership::entry_standing standing,
                                        origin const& from) {
    if (!node.self().active()) return;
    if (standing == membership::entry_standing::wins || standing == membership::entry_standing::loses)
        node.own_record().notify_conflict(node);
    auto const held = store_.find(node.self().own_slot(), what.key());
    bool const of_this_run = held != membership::entry_store::none && store_.own(held);
    bool const erased_since =
        held == membership::entry_store::none && what.version() > first_ && what.version() <= dropped_;
    if (!of_this_run && !erased_since) {
        if (standing == membership::entry_standing::loses) return;
        if (!protect_own(node, what)) return node.refuse(gossip_error::too_many_entries);
        auto const at = store_.put(node.self().own_slot(), what, node.now());
        if (at == membership::entry_store::none) return node.refuse(gossip_error::too_many_entries);
        version_ = std::max(version_, what.version());
        node.table().set_entries_sum(node.self().own_slot(), store_.sum(node.self().own_slot()));
        node.self().count_accepted_update();
        return notify_change(node, what, from, node.self().own_slot());
    }
    if (!adoptions_.take(node.now())) return node.own_record().notify_conflict(node);
    version_ = std::max(version_, what.version());
    auto const done = of_this_run ? sign_again(node, held) : sign(node, what.key(), {}, true);
    if (!done) node.refuse(gossip_error::too_many_entries);
}

PEERKIT_DECL result<void> entries::sign_again(context node, store_type::id own) {
    wire::entry_view const held = store_[own]; // `sign` has copied it before it changes the store
    return sign(node, held.key(), held.value(), held.erased());
}

/// A full map evicts its lowest versions. If the clock was set back, those are the entries of this run, so they get
/// higher versions before an entry of an earlier run is taken over. False if the budget does not allow that now.
PEERKIT_DECL bool entries::protect_own(context node, wire::entry_view const& earlier) {
    constexpr std::uint64_t lead = 65'536; // so that the next entries of that run are below them too
    slot const self = node.self().own_slot();
    bool const fits =
        store_.count(self) < limits::entries && store_.bytes(self) + earlier.bytes().size() <= limits::entry_bytes;
    if (fits || earlier.erased()) return true;
    for (auto at = store_.next(self, store_type::none); at != store_type::none; at = store_.next(self, at)) {
        if (!store_.own(at) || store_[at].erased() || store_[at].version() > earlier.version()) continue;
        version_ = std::max(version_, earlier.version() + lead);
        if (!adoptions_.take(node.now()) || !sign_again(node, at)) return false;
    }
    return true;
}

/// Makes room for so many bytes of a member, if need be by forgetting entries of others: see `entry_eviction`.
PEERKIT_DECL bool entries::make_room(context node, slot owner, std::size_t bytes) noexcept {
    slot const self = node.self().own_slot();
    if (store_.fits(bytes, self)) return true;
    slot const victim =
        membership::detail::entry_eviction{node.table(), store_, self, node.rng()}.victim_for(owner, bytes);
    if (victim == no_slot) return false;
    // The map of a dead member goes as a whole, as it would with its tombstone. A live one loses what it put first.
    if (node.table()[victim].state >= member_state::dead) forget(node, victim);
    for (auto at = store_.oldest(victim); at != store_type::none && !store_.fits(bytes, self);) {
        store_.remove(at);
        at = store_.oldest(victim);
    }
    node.table().set_entries_sum(victim, store_.sum(victim));
    return store_.fits(bytes, self);
}

PEERKIT_DECL void entries::forget(context node, slot owner) noexcept {
    if (store_.empty()) return;
    store_.forget(owner);
    node.table().set_entries_sum(owner, 0);
}

PEERKIT_DECL void entries::notify_change(context node, wire::entry_view const& what, origin const& from, slot owner) {
    event_kind const kind = what.erased() ? event_kind::entry_erased : event_kind::entry_changed;
    event e = node.make_event(owner, kind, cause_of_update(from, what.owner()), from.sender, {});
    e.key = bounded_text<limits::entry_key>::cut(what.key());
    e.version = what.version();
    node.out().notify(e);
}

PEERKIT_DECL bool entries::write(byte_view bytes, wire::packet_writer& packet) noexcept {
    byte_span const body = packet.body(wire::message_type::entry, bytes.size());
    if (body.empty()) return false;
    copy_bytes(bytes, body);
    return true;
}

PEERKIT_DECL void entries::piggyback(context node, wire::packet_writer& packet) {
    if (store_.queued() == 0) return;
    store_.fill(node.updates().retransmit_limit(node), [&](byte_view bytes) { return write(bytes, packet); });
}

PEERKIT_DECL std::size_t entries::marks_size(slot at) const noexcept {
    return wire::message_head + wire::entry_marks_view::head + 4 * store_.count(at);
}

PEERKIT_DECL std::uint32_t entries::record_mark(const_context node, slot at, std::uint64_t salt) noexcept {
    return static_cast<std::uint32_t>(membership::fingerprint(node.table()[at].record(), salt));
}

PEERKIT_DECL void entries::write_marks(context node, slot at, bool answer, std::uint64_t salt,
                                       wire::packet_writer& packet) {
    (void)wire::entry_marks_view::write(packet, node.table()[at].key, answer, record_mark(node, at, salt),
                                        store_.marks(at, salt));
}

PEERKIT_DECL int entries::check_invariants(const_context node) const noexcept {
    if (int const code = store_.check_invariants(); code != 0) return code;
    for (slot at = 0; at < node.table().end(); ++at) {
        if (node.table().entries_sum(at) != store_.sum(at)) return 76;
    }
    return 0;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
