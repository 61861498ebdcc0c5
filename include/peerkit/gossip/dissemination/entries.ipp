// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Signs, merges and evicts entries.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_ENTRIES_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_ENTRIES_IPP

#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_entry.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/entries.hpp>
#include <peerkit/gossip/members/entry_eviction.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL result<void> check_own_entry(std::string_view key, std::size_t value_size, bool is_for_session,
                                          entry_totals others) noexcept {
    if (auto ok = wire::check_entry_key(key); !ok) return ok;
    if (value_size > limits::entry_value)
        return fail_over_limit(gossip_error::entry_too_large, value_size, limits::entry_value, "limits::entry_value");
    if (others.count >= limits::own_entries)
        return fail_over_limit(gossip_error::too_many_entries, others.count + 1, limits::own_entries,
                               "limits::own_entries");
    std::size_t const total = others.bytes + wire::entry_view::size_of(key, value_size, is_for_session);
    if (total > limits::own_entry_bytes)
        return fail_over_limit(gossip_error::too_many_entries, total, limits::own_entry_bytes,
                               "limits::own_entry_bytes");
    return {};
}

PEERKIT_DECL result<void> entries::put(context node, std::string_view key, byte_view value, bool is_for_session) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "entry");
    slot const self = node.self().own_slot();
    std::uint64_t const session = is_for_session ? node.table()[self].record().session() : 0;
    entry_totals others{store_.count(self), store_.bytes(self)};
    if (auto const stored = store_.find(self, key); stored != store_type::none && !store_[stored].erased()) {
        if (equal(store_[stored].value(), value) && store_[stored].session() == session) {
            store_.mark_own(stored); // it may be inherited from an earlier session
            return {};
        }
        others = {0, others.bytes - store_[stored].bytes().size()}; // the count does not grow
    }
    if (auto ok = check_own_entry(key, value.size(), is_for_session, others); !ok) return ok;
    return sign(node, key, value, false, session);
}

PEERKIT_DECL result<void> entries::erase(context node, std::string_view key) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "entry");
    auto const stored = store_.find(node.self().own_slot(), key);
    if (stored != membership::entry_store::none && !store_[stored].erased()) return sign(node, key, {}, true);
    // An earlier session may have put the key, and the other members may have yet to tell us.
    if (stored != membership::entry_store::none) {
        store_.mark_own(stored);
    } else if (wire::check_entry_key(key) && !was_erased_unseen(key)) {
        if (erased_unseen_.size() == limits::entries) erased_unseen_.erase(erased_unseen_.begin());
        erased_unseen_.push_back(bounded_text<limits::entry_key>::cut(key));
    }
    return fail(core_error::not_found, 0, "entry");
}

PEERKIT_DECL bool entries::was_erased_unseen(std::string_view key) const noexcept {
    return erased_unseen_.find_if([&](auto const& erased) { return erased.view() == key; }) != nullptr;
}

PEERKIT_DECL result<void> entries::sign(context node, std::string_view key, byte_view value, bool erased,
                                        std::uint64_t session) {
    std::array<std::byte, wire::entry_view::most> buffer;
    std::uint64_t const version = std::max(version_, session_base_) + 1;
    auto const signed_entry = crypto::sign_entry(node.policies(), node.self().network(), version, key, value, erased,
                                                 node.signatures().buffer(), buffer, session);
    if (!signed_entry) return fail(signed_entry.error());
    // This tombstone evicts an older one. `on_own_entry` must not let that one's key come back.
    if (erased && store_.erased(node.self().own_slot()) >= limits::erased) forgotten_through_ = version_;
    auto const at = store_.put(node.self().own_slot(), *signed_entry, node.now());
    if (at == membership::entry_store::none) return fail(gossip_error::too_many_entries, 0, "entry");
    version_ = version;
    store_.mark_own(at);
    store_.push(at);
    node.updates().on_entry_queued();
    node.table().set_entries_sum(node.self().own_slot(), store_.sum(node.self().own_slot()));
    node.updates().schedule(node);
    return {};
}

PEERKIT_DECL void entries::on_entry(context node, byte_view body, origin const& from, reply& answer) {
    auto const entry = wire::entry_view::parse(body);
    if (!entry) return node.refuse_malformed();
    slot const owner = node.table().find(entry->owner());
    if (owner == no_slot) {
        answer.want(entry->owner(), 0);
        return node.refuse(gossip_error::unknown_subject);
    }
    if (node.table()[owner].revoked()) return node.refuse(gossip_error::not_admitted);
    using enum membership::entry_standing;
    auto const standing = store_.compare(owner, *entry);
    if (standing == same) {
        ++node.counters().entries_repeated;
        // If the queue is long, a duplicate counts as one of our transmissions, since its sender is spreading it too.
        if (!from.in_exchange && store_.queued() > storm)
            store_.count(store_.find(owner, entry->key()), node.updates().retransmit_limit(node));
        return;
    }
    if (standing == older) {
        answer.entry(store_.find(owner, entry->key()));
        return node.refuse(gossip_error::stale);
    }
    if (!admit(node, owner, *entry, from)) return;
    // The owner has signed two entries with one version. Every member keeps the one that sorts first.
    bool const conflict = standing == wins || standing == loses;
    if (conflict && owner != node.self().own_slot() && node.first_conflict(entry->owner(), entry->version()))
        node.notify(event_kind::conflict, cause_of_update(from, entry->owner()), owner, from.sender);
    if (owner == node.self().own_slot()) return on_own_entry(node, *entry, standing, from);
    if (standing == loses) return;
    std::uint64_t const session = node.table()[owner].record().session();
    auto const replaced = store_.find(owner, entry->key());
    bool const was_hidden = replaced != store_type::none && !store_[replaced].applies_to(session);
    bool const was_visible = replaced != store_type::none && !store_[replaced].erased() && !was_hidden;
    auto const at = store_.put(owner, *entry, node.now());
    if (at == membership::entry_store::none) return node.refuse(gossip_error::too_many_entries);
    store_.charge(owner, node.tunables().entry_changes_per_second, node.now());
    node.table().set_entries_sum(owner, store_.sum(owner));
    ++node.counters().entries_learnt;
    node.self().count_accepted_update();
    // While joining, do not gossip the cluster's own state back to it.
    if (node.self().joined() || !from.in_exchange) {
        store_.push(at);
        node.updates().on_entry_queued();
    }
    bool const is_hidden = !entry->applies_to(session);
    if (is_hidden ? was_visible : !(was_hidden && entry->erased()))
        notify_change(node, *entry, cause_of_update(from, entry->owner()), from.sender, owner);
}

PEERKIT_DECL void entries::on_new_session(context node, slot owner, std::uint64_t previous) {
    std::uint64_t const current = node.table()[owner].record().session();
    store_.for_each(owner, {}, [&](wire::entry_view const& entry) {
        if (entry.applies_to(previous) != entry.applies_to(current))
            notify_change(node, entry, cause::announced, node.table()[owner].key, owner);
    });
}

PEERKIT_DECL bool entries::accept_from_owner(context node, byte_view body, origin const& from, reply& answer) {
    auto const entry = wire::entry_view::parse(body);
    slot const owner = node.sender_slot(from);
    if (!entry || entry->owner() != from.sender || owner == no_slot) return false;
    // A higher stored version is not enough: it may come from an earlier session whose clock was ahead.
    auto const is_stored = [&] { return store_.compare(owner, *entry) == membership::entry_standing::same; };
    if (!is_stored()) on_entry(node, body, from, answer);
    return is_stored();
}

/// Checks the owner's rate limit, the signature and the memory limit. The caller charges the owner only afterwards, so
/// that forgeries cannot use up its budget.
PEERKIT_DECL bool entries::admit(context node, slot owner, wire::entry_view const& entry, origin const& from) {
    auto const reject = [&](gossip_error why) {
        node.refuse(why);
        return false;
    };
    if (owner != node.self().own_slot() && !store_.ready(owner, node.tunables().entry_changes_per_second, node.now()))
        return reject(gossip_error::too_many_entries);
    node_id const signer = node.table()[owner].record().id();
    if (!node.signatures().verify(node, from, verify_budget_, signer, crypto::entry_domain, entry.signed_part(),
                                  entry.signature()))
        return false;
    // Evict last, so that a forgery cannot displace anything.
    if (owner != node.self().own_slot() && !evict_for(node, owner, entry.bytes().size()))
        return reject(gossip_error::entries_full);
    return true;
}

/// Handles an unknown entry with our own signature, from an earlier session or a clone. If the application has put or
/// erased the key in this session, we re-sign our value with a higher version. Otherwise we adopt the entry, or erase
/// it if it was tied to that session.
PEERKIT_DECL void entries::on_own_entry(context node, wire::entry_view const& entry,
                                        membership::entry_standing standing, origin const& from) {
    if (!node.self().active()) return;
    if (standing == membership::entry_standing::wins || standing == membership::entry_standing::loses)
        node.own_record().notify_conflict(node);
    auto const stored = store_.find(node.self().own_slot(), entry.key());
    bool const written_this_session = stored != membership::entry_store::none && store_.own(stored);
    bool const had_tombstone = entry.version() > session_base_ && entry.version() <= forgotten_through_;
    bool const erased_this_session = (stored == membership::entry_store::none && had_tombstone) ||
                                     (!entry.erased() && was_erased_unseen(entry.key())) ||
                                     !entry.applies_to(node.table()[node.self().own_slot()].record().session());
    if (!written_this_session && !erased_this_session) {
        if (standing == membership::entry_standing::loses) return;
        if (!protect_current_entries(node, entry)) return node.refuse(gossip_error::too_many_entries);
        auto const at = store_.put(node.self().own_slot(), entry, node.now());
        if (at == membership::entry_store::none) return node.refuse(gossip_error::too_many_entries);
        version_ = std::max(version_, entry.version());
        node.table().set_entries_sum(node.self().own_slot(), store_.sum(node.self().own_slot()));
        node.self().count_accepted_update();
        return notify_change(node, entry, cause_of_update(from, entry.owner()), from.sender, node.self().own_slot());
    }
    if (!re_sign_budget_.take(node.now())) return node.own_record().notify_conflict(node);
    version_ = std::max(version_, entry.version());
    auto const superseded = written_this_session ? re_sign(node, stored) : sign(node, entry.key(), {}, true);
    if (!superseded) node.refuse(gossip_error::too_many_entries);
}

PEERKIT_DECL result<void> entries::re_sign(context node, store_type::id own) {
    wire::entry_view const stored = store_[own]; // `sign` copies it before changing the store
    return sign(node, stored.key(), stored.value(), stored.erased(), stored.session());
}

/// A full map evicts its lowest versions, which are this session's if the clock was set back. Re-signs those above
/// `inherited` before it is adopted. Returns false if that fails or exceeds the rate limit.
PEERKIT_DECL bool entries::protect_current_entries(context node, wire::entry_view const& inherited) {
    constexpr std::uint64_t lead = 65'536; // stay above that session's other entries too
    slot const self = node.self().own_slot();
    bool const fits =
        store_.count(self) < limits::entries && store_.bytes(self) + inherited.bytes().size() <= limits::entry_bytes;
    if (fits || inherited.erased()) return true;
    for (auto at = store_.next(self, store_type::none); at != store_type::none; at = store_.next(self, at)) {
        if (!store_.own(at) || store_[at].erased() || store_[at].version() > inherited.version()) continue;
        version_ = std::max(version_, inherited.version() + lead);
        if (!re_sign_budget_.take(node.now()) || !re_sign(node, at)) return false;
    }
    return true;
}

/// Ensures that `bytes` more fit, if necessary by evicting from the member that `entry_eviction` picks.
PEERKIT_DECL bool entries::evict_for(context node, slot owner, std::size_t bytes) noexcept {
    slot const self = node.self().own_slot();
    if (store_.fits(bytes, self)) return true;
    if (!node.is_live(owner)) return false; // or anti-entropy would bring back each victim in turn
    overflows_.add(node.now());
    slot const victim =
        membership::detail::entry_eviction{node.table(), store_, self, node.rng()}.victim_for(owner, bytes);
    if (victim == no_slot) return false;
    // A dead member loses its whole map, as it would when its tombstone expires. A live one loses its oldest entries.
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

PEERKIT_DECL void entries::notify_change(context node, wire::entry_view const& entry, cause why, short_id by,
                                         slot owner) {
    bool const exists = !entry.erased() && entry.applies_to(node.table()[owner].record().session());
    event change = node.make_event(owner, exists ? event_kind::entry_changed : event_kind::entry_erased, why, by, {});
    change.key = bounded_text<limits::entry_key>::cut(entry.key());
    change.version = entry.version();
    node.out().notify(change);
}

PEERKIT_DECL void entries::piggyback(context node, wire::packet_writer& packet) {
    if (store_.queued() == 0) return;
    store_.fill(node.updates().retransmit_limit(node),
                [&](byte_view bytes) { return packet.copy(wire::message_type::entry, bytes); });
}

PEERKIT_DECL std::size_t entries::marks_size(slot at) const noexcept {
    return wire::message_head + wire::entry_marks_view::head + 4 * store_.count(at);
}

PEERKIT_DECL std::uint32_t entries::record_mark(const_context node, slot at, std::uint64_t salt) noexcept {
    return static_cast<std::uint32_t>(membership::fingerprint(node.table()[at].record(), salt));
}

PEERKIT_DECL void entries::write_marks(context node, slot at, bool wants_reply, std::uint64_t salt,
                                       wire::packet_writer& packet) {
    (void)wire::entry_marks_view::write(packet, node.table()[at].key, wants_reply, record_mark(node, at, salt),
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
