// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/candidate_book.hpp.
#ifndef PEERKIT_NODE_DETAIL_CANDIDATE_BOOK_IPP
#define PEERKIT_NODE_DETAIL_CANDIDATE_BOOK_IPP

#include <peerkit/node/detail/candidate_book.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL candidate_book::candidate_book(book_bounds const& bounds, std::uint64_t hash_key)
    : bounds_{std::max<std::size_t>(bounds.candidates, 1), std::min(bounds.strangers, bounds.candidates),
              bounds.linger},
      table_{hash_key} {}

PEERKIT_DECL candidate_book::taken candidate_book::take_answer(std::span<discovery::candidate const> found,
                                                               candidate_gate const& gate, time_point now) {
    ++answer_;
    taken made;
    shortest_life_.reset();
    last_dropped_.clear();
    for (discovery::candidate const& c : found) {
        if (c.time_to_live > duration::zero()) {
            duration const life = std::min(c.time_to_live, longest_life);
            shortest_life_ = std::min(shortest_life_.value_or(life), life);
        }
        made.news |= put(c, gate, false, now).news;
    }
    table_.for_each_named([&](known_candidate& entry) {
        bool const still = retire(entry, now);
        made.named += still ? 1U : 0U;
        return still;
    });
    return made;
}

PEERKIT_DECL known_candidate* candidate_book::keep(discovery::candidate const& c, candidate_gate const& gate,
                                                   time_point now) {
    return put(c, gate, true, now).entry;
}

PEERKIT_DECL known_candidate* candidate_book::recall(discovery::candidate const& c,
                                                     known_candidate::service_list const& services,
                                                     candidate_gate const& gate, time_point now) {
    std::size_t const before = size();
    bool const room = recalled_ < (bounds_.candidates + 1) / 2 && before < bounds_.candidates;
    if (!room && find_for(c.id, c.addresses) == nullptr) {
        count(drop_reason::no_room);
        return nullptr;
    }
    known_candidate* const entry = put(c, gate, true, now).entry;
    if (size() > before) ++recalled_;
    if (entry != nullptr && entry->id == c.id) entry->services = services;
    return entry;
}

PEERKIT_DECL candidate_book::learnt candidate_book::learn(node_id const& id, std::span<ip_endpoint const> where,
                                                          discovery::provenance from, candidate_gate const& gate,
                                                          time_point now) {
    discovery::candidate c;
    c.id = id;
    c.source = from;
    for (ip_endpoint const& w : where) static_cast<void>(c.addresses.push_back(w));
    known_candidate* const there = find_for(id, c.addresses);
    if (there != nullptr) {
        forget_learnt(*there, c.addresses);
        // Only strangers vouch for it now, and they have their share: it needs a place like any other.
        if (strangers() > bounds_.strangers) table_.erase(*there);
    }
    // From here on `there` may be anything: what is put in moves candidates, and may evict or merge them.
    auto const [entry, news, is_new] = put(c, gate, true, now);
    if (entry == nullptr) {
        // The gate refused all its addresses of now.
        if (known_candidate* const left = find(id); left != nullptr && left->places.empty()) table_.erase(*left);
        return {};
    }
    entry->member = id.short_id();
    for (known_place& place : entry->places) {
        if (!c.addresses.contains(place.where) || place.last != call_result::refused) continue;
        place.last = call_result::called; // the failure was before the member came up
        place.why.reset();
    }
    forget_earlier_life(*entry);
    if (!entry->sought()) table_.set_due(*entry, never);
    return {entry, is_new};
}

PEERKIT_DECL void candidate_book::said_goodbye(node_id const& id) {
    short_id const key = id.short_id();
    table_.for_each([&](known_candidate& entry) {
        if (entry.id ? entry.id != id : entry.member != key) return;
        forget_learnt(entry, {});
        // Where only strangers still vouch for it, they have their share.
        if (entry.places.empty() || strangers() > bounds_.strangers) table_.erase(entry);
    });
}

PEERKIT_DECL bool candidate_book::expect_return(node_id const& id, time_point when) noexcept {
    bool is_seed = false;
    table_.for_each([&](known_candidate& entry) {
        if (entry.standing != trust::user || entry.member != id.short_id()) return;
        table_.set_due(entry, std::min(due(entry), when));
        is_seed = true;
    });
    return is_seed;
}

PEERKIT_DECL void candidate_book::forgotten(node_id const& id, time_point now) noexcept {
    short_id const key = id.short_id();
    table_.for_each([&](known_candidate& entry) {
        if (entry.id ? entry.id == id : entry.member == key) table_.set_due(entry, std::min(due(entry), now));
    });
}

PEERKIT_DECL void candidate_book::called(known_candidate& entry, ip_endpoint const& where, time_point now) noexcept {
    entry.last = {call_result::called, now, where, {}, std::nullopt};
    known_place* const place = place_of(entry, where);
    if (place != nullptr && place->last != call_result::refused) place->last = call_result::called;
}

PEERKIT_DECL known_candidate* candidate_book::answered(ip_endpoint const& where, short_id by, time_point now) noexcept {
    known_candidate* const entry = find_called(where);
    if (entry == nullptr) return nullptr;
    entry->last = {call_result::answered, now, where, by, std::nullopt};
    entry->unanswered = 0;
    entry->tried = 0;
    entry->member = by;
    for (std::size_t i = 0; i < entry->places.size(); ++i) {
        if (entry->places[i].where != where) continue;
        entry->proven_place = static_cast<std::uint8_t>(i);
        entry->places[i].last = call_result::answered;
        entry->places[i].why.reset();
    }
    return entry;
}

PEERKIT_DECL void candidate_book::refused(ip_endpoint const& where, error why, time_point now) noexcept {
    if (known_candidate* const entry = find_called(where)) {
        entry->last = {call_result::refused, now, where, {}, why};
    }
    if (known_candidate* const entry = find(where)) {
        known_place& place = *place_of(*entry, where);
        place.last = call_result::refused;
        place.why = why;
    }
}

PEERKIT_DECL std::uint64_t candidate_book::dropped(drop_reason why) const noexcept {
    return drops_[static_cast<std::size_t>(why)];
}

PEERKIT_DECL known_candidate const* candidate_book::find(ip_endpoint const& where) const noexcept {
    return table_.find_at(where, anybody);
}

PEERKIT_DECL int candidate_book::check_invariants() const noexcept {
    if (size() > bounds_.candidates) return 41;
    if (strangers() > bounds_.strangers) return 42;
    return table_.check_invariants();
}

PEERKIT_DECL known_candidate* candidate_book::find_for(node_id const& id, address_list const& places) noexcept {
    auto const may_be = [&](known_candidate const& c) { return !id || !c.id || c.id == id; };
    known_candidate* found = find(id);
    for (std::size_t i = 0; found == nullptr && i < places.size(); ++i) found = table_.find_at(places[i], may_be);
    return found;
}

PEERKIT_DECL known_candidate* candidate_book::find_called(ip_endpoint const& where) noexcept {
    return table_.find_at(where, [](known_candidate const& c) { return c.last.what == call_result::called; });
}

PEERKIT_DECL known_place* candidate_book::place_of(known_candidate& entry, ip_endpoint const& where) noexcept {
    for (known_place& p : entry.places) {
        if (p.where == where) return &p;
    }
    return nullptr;
}

PEERKIT_DECL candidate_book::put_result candidate_book::put(discovery::candidate const& c, candidate_gate const& gate,
                                                            bool kept, time_point now) {
    address_list usable;
    for (ip_endpoint const& where : c.addresses) {
        if (auto const why = gate.why_not(c, where)) {
            count(*why);
            if (!kept) note_dropped(c, where, *why);
        } else if (!usable.contains(where)) {
            static_cast<void>(usable.push_back(where));
        }
    }
    if (usable.empty()) return {};
    trust const standing = trust_of(c.source);
    known_candidate* into = find_for(c.id, usable);
    bool const is_new = into == nullptr;
    if (is_new) {
        if (!make_room(standing, now)) {
            count(drop_reason::no_room);
            if (!kept) note_dropped(c, usable.front(), drop_reason::no_room);
            return {};
        }
        into = &table_.add(standing);
    }
    // Also when memory runs out below: the counts are right, and no candidate is without an address.
    struct settling {
        candidate_table& in;
        known_candidate& entry;
        ~settling() {
            if (entry.places.empty())
                in.erase(entry);
            else
                in.settle(entry);
        }
    } const settles{table_, *into};
    if (c.id && !into->id && standing >= into->standing) table_.set_id(*into, c.id);
    put_result made{into, false, is_new};
    for (ip_endpoint const& where : usable) made.news |= put_place(*into, where, c, kept, now);
    if (!kept) table_.set_named(*into);
    if (standing != trust::stranger) absorb(*into);
    made.news |= describe(*into, c, standing, kept);
    // Who is known through members only is left to the engine.
    made.news |= !learnt_from_members.contains(c.source) && due(*into) == never;
    if (made.news) table_.set_due(*into, std::min(due(*into), now));
    return made;
}

PEERKIT_DECL bool candidate_book::put_place(known_candidate& entry, ip_endpoint const& where,
                                            discovery::candidate const& c, bool kept, time_point now) {
    known_place* at = place_of(entry, where);
    bool const is_new = at == nullptr;
    if (is_new) {
        if (entry.places.size() == limits::addresses && !drop_place(entry, trust_of(c.source))) return false;
        at = &table_.add_place(entry, {where, {}, {}, {}, 0, {}});
    }
    if (kept) {
        at->kept.insert(c.source);
        return is_new;
    }
    if (at->answer != answer_) at->renewed = {};
    at->answer = answer_;
    at->renewed.insert(c.source);
    at->named.insert(c.source);
    duration const life = std::max(std::min(c.time_to_live, longest_life),
                                   trust_of(c.source) == trust::user ? duration::zero() : bounds_.linger);
    at->good_until = std::max(at->good_until, saturating_add(now, life));
    return is_new;
}

PEERKIT_DECL bool candidate_book::drop_place(known_candidate& entry, trust than) {
    auto const trust_at = [&](std::size_t i) { return trust_of(entry.places[i].sources()); };
    std::size_t least = 0;
    for (std::size_t i = 1; i < entry.places.size(); ++i) least = trust_at(i) < trust_at(least) ? i : least;
    if (trust_at(least) >= than) return false;
    table_.erase_place(entry, least);
    return true;
}

PEERKIT_DECL bool candidate_book::describe(known_candidate& entry, discovery::candidate const& c, trust standing,
                                           bool kept) {
    std::string_view const text = c.name.view();
    if (!text.empty() && (entry.name.empty() || standing >= entry.name_from)) {
        if (entry.name != text) entry.name = text;
        entry.name_from = standing;
    }
    if (kept) return false;
    entry.strategy = c.strategy;
    bool const first = entry.answer != answer_;
    entry.answer = answer_;
    bool back = false;
    if (first) entry.state_before = entry.state;
    if (first || (entry.state != discovery::presence::online && c.state != discovery::presence::unknown)) {
        back = c.state == discovery::presence::online && entry.state_before == discovery::presence::offline;
        if (back) entry.unanswered = 0;
        entry.state = c.state;
    }
    return back;
}

PEERKIT_DECL void candidate_book::absorb(known_candidate& into) {
    for (std::size_t i = 0; i < into.places.size(); ++i) {
        ip_endpoint const where = into.places[i].where;
        auto const same = [&](known_candidate const& c) { return &c != &into && (!c.id || !into.id); };
        while (known_candidate* const other = table_.find_at(where, same)) merge(*other, into);
    }
}

PEERKIT_DECL void candidate_book::merge(known_candidate& from, known_candidate& into) {
    for (known_place const& p : from.places) {
        if (known_place* const at = place_of(into, p.where)) {
            at->kept.insert(p.kept);
            at->named.insert(p.named);
            if (p.answer == at->answer) at->renewed.insert(p.renewed);
            at->good_until = std::max(at->good_until, p.good_until);
        } else if (into.places.size() < limits::addresses) {
            table_.add_place(into, p);
        }
    }
    if (from.id && !into.id) {
        node_id const id = from.id;
        table_.erase_id(from);
        table_.set_id(into, id);
    }
    if (into.name.empty() || (!from.name.empty() && from.name_from > into.name_from)) {
        into.name = std::move(from.name);
        into.name_from = from.name_from;
    }
    if (from.last.when > into.last.when) into.last = from.last;
    if (into.member == short_id{}) into.member = from.member;
    if (into.services.empty()) into.services = from.services;
    table_.set_due(into, std::min(due(into), due(from)));
    if (table_.is_named(from)) table_.set_named(into);
    table_.erase(from);
}

PEERKIT_DECL void candidate_book::forget_learnt(known_candidate& entry, address_list const& but) {
    for (std::size_t i = entry.places.size(); i-- > 0;) {
        known_place& p = entry.places[i];
        if (but.contains(p.where)) continue;
        p.kept.erase(superseded_by_members);
        if (p.sources().empty()) table_.erase_place(entry, i);
    }
    table_.settle(entry);
}

PEERKIT_DECL void candidate_book::forget_earlier_life(known_candidate& entry) {
    provenance_set others = entry.sources;
    others.erase(discovery::provenance::stored);
    if (others == entry.sources) return;
    if (trust_of(others) == trust::stranger && strangers() >= bounds_.strangers) return;
    for (known_place& p : entry.places) {
        provenance_set rest = p.sources();
        rest.erase(discovery::provenance::stored);
        if (!rest.empty()) p.kept.erase(discovery::provenance::stored);
    }
    table_.settle(entry);
}

PEERKIT_DECL bool candidate_book::retire(known_candidate& entry, time_point now) {
    provenance_set named;
    for (std::size_t i = entry.places.size(); i-- > 0;) {
        known_place& p = entry.places[i];
        if (now >= p.good_until) p.named = p.answer == answer_ ? p.renewed : provenance_set{};
        named.insert(p.named);
        if (p.sources().empty()) table_.erase_place(entry, i);
    }
    if (entry.places.empty()) {
        table_.erase(entry);
        return false;
    }
    table_.settle(entry);
    if (strangers() > bounds_.strangers) {
        // Only strangers still vouch for it, and they have their share.
        count(drop_reason::evicted);
        table_.erase(entry);
        return false;
    }
    if (!named.empty()) return true;
    entry.strategy = {};
    entry.state = discovery::presence::unknown;
    return false;
}

PEERKIT_DECL bool candidate_book::make_room(trust standing, time_point now) {
    bool const crowded = standing == trust::stranger && strangers() >= bounds_.strangers;
    if (size() < bounds_.candidates && !crowded) return true;
    time_point& again = look_again_[static_cast<std::size_t>(standing)];
    if (now < again) return false;
    known_candidate* victim = nullptr;
    table_.for_each([&](known_candidate& entry) {
        // In place of one of the others, a stranger would be one too many.
        if (!gives_way(entry, standing) || (crowded && entry.standing != standing)) return;
        if (victim == nullptr ||
            std::pair{entry.standing, entry.last.when} < std::pair{victim->standing, victim->last.when}) {
            victim = &entry;
        }
    });
    if (victim == nullptr) {
        again = now + std::chrono::seconds{1};
        return false;
    }
    count(drop_reason::evicted);
    table_.erase(*victim);
    return true;
}

PEERKIT_DECL bool candidate_book::gives_way(known_candidate const& entry, trust to) noexcept {
    constexpr provenance_set earlier_life{discovery::provenance::stored};
    // The last call may still be answered.
    bool const vain = entry.unanswered > 1 && entry.last.what != call_result::answered;
    if (entry.sources == earlier_life && vain) return true;
    if (entry.standing != to) return entry.standing < to;
    return entry.unanswered >= hopeless && entry.last.what != call_result::answered &&
           !entry.sources.contains(discovery::provenance::host);
}

PEERKIT_DECL void candidate_book::note_dropped(discovery::candidate const& c, ip_endpoint const& where,
                                               drop_reason why) {
    if (last_dropped_.size() < bounds_.candidates) last_dropped_.push_back({c.name, c.strategy, where, why});
}

PEERKIT_DECL void candidate_book::count(drop_reason why) noexcept { ++drops_[static_cast<std::size_t>(why)]; }

} // namespace node

PEERKIT_END_NAMESPACE

#endif
