// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/messaging/message_store.hpp.
#ifndef PEERKIT_GOSSIP_MESSAGING_MESSAGE_STORE_IPP
#define PEERKIT_GOSSIP_MESSAGING_MESSAGE_STORE_IPP

#include <peerkit/gossip/messaging/message_store.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL message_store::message_store(std::size_t max_bytes, short_id self) noexcept
    : max_bytes_{std::min<std::size_t>(max_bytes, 1U << 31U)}, self_{self} {}

PEERKIT_DECL std::uint64_t message_store::entry::bits_below(std::uint64_t highest) const noexcept {
    if (sequence > highest) return 0;
    std::uint64_t const skipped = highest - std::min(last(), highest);
    return skipped >= 64 ? 0 : ~std::uint64_t{0} >> (63 - (highest - skipped - sequence)) << skipped;
}

template <typename Predicate>
void message_store::erase_if(Predicate const& should_erase) noexcept {
    constexpr position erased = max_entries;
    std::array<position, max_entries> moved_to;
    std::size_t from = 0;
    position to = 0;
    entries_.erase_if([&](entry const& e) {
        bool const goes = from < first_ || should_erase(e);
        moved_to[from++] = goes ? erased : to++;
        return goes;
    });
    first_ = 0;
    for (std::vector<position>* const index : {&by_id_, &in_flight_}) {
        for (position& at : *index) at = moved_to[at];
        std::erase(*index, erased);
    }
}

PEERKIT_DECL bool message_store::admits(short_id origin, std::size_t size, bool large, time_point now,
                                        unsigned limit) const noexcept {
    load of_origin{size, 1}, of_others{size, 1};
    for (position const at : candidates(limit)) {
        entry const& e = entries_[at];
        if (!spreading(e, now, limit)) continue;
        if (e.origin == origin) of_origin.add(e.size);
        if (e.origin != self_) of_others.add(e.size);
    }
    std::size_t const most = large ? 4 : 5;
    if (!of_origin.within(max_bytes_, origin == self_ ? 2 : most - 1)) return false;
    if (of_others.within(max_bytes_, most)) return true;
    of_origin.add(size); // the other one still has as much afterwards
    return of_origin.weight(max_bytes_) <= largest(now, limit).weight(max_bytes_);
}

PEERKIT_DECL message_store::share message_store::largest(time_point now, unsigned limit) const noexcept {
    share found, sum;
    for (position const at : by_id_) {
        entry const& e = entries_[at];
        if (e.origin == self_ || !spreading(e, now, limit)) continue;
        if (e.origin != sum.origin) sum = {{}, e.origin};
        sum.add(e.size);
        if (sum.weight(max_bytes_) > found.weight(max_bytes_)) found = sum;
    }
    return found;
}

PEERKIT_DECL void message_store::make_share(std::size_t size, bool large, time_point now, unsigned limit) {
    load of_others{size, 1};
    for (position const at : candidates(limit)) {
        entry const& e = entries_[at];
        if (e.origin != self_ && spreading(e, now, limit)) of_others.add(e.size);
    }
    while (!of_others.within(max_bytes_, large ? 4 : 5)) {
        short_id const yields = largest(now, limit).origin;
        auto const later = [&](entry const& a, entry const& b) { // what was told most often is missed least
            bool const first = a.origin == yields && spreading(a, now, limit);
            bool const second = b.origin == yields && spreading(b, now, limit);
            return first != second ? second : a.told < b.told;
        };
        auto const at = std::max_element(entries_.begin() + first_, entries_.end(), later);
        if (at == entries_.end() || at->origin != yields) return;
        of_others.remove(at->size);
        ++dropped_;
        erase_if([&](entry const& e) { return &e == at; });
    }
}

PEERKIT_DECL std::uint64_t message_store::lowest_spreading(time_point now, unsigned limit,
                                                           std::uint64_t none) const noexcept {
    std::uint64_t found = none;
    for (position const at : candidates(limit)) {
        entry const& e = entries_[at];
        if (e.origin == self_ && spreading(e, now, limit)) found = std::min(found, e.sequence);
    }
    return found;
}

PEERKIT_DECL bool message_store::push(wire::detail::signed_broadcasts const& what, time_point since, time_point held,
                                      time_point now, unsigned limit,
                                      std::optional<wire::detail::broadcast_timestamp> const& stamp) {
    byte_view const bytes = what.bytes();
    if (limit > in_flight_limit_) list_in_flight(limit);
    in_flight_limit_ = limit;
    std::erase_if(in_flight_, [&](position at) { return entries_[at].told >= limit && entries_[at].held <= now; });
    if (!admits(what.origin(), bytes.size(), !what.fits_datagram(), now, limit)) return false;
    if (what.origin() != self_) make_share(bytes.size(), !what.fits_datagram(), now, limit);
    make_room(bytes.size(), what.origin() == self_, now, limit);
    copy_bytes(bytes, {arena_.get() + used_, bytes.size()});
    auto const size = static_cast<std::uint32_t>(bytes.size());
    bool const known = what.origin() != self_;
    // Reserve first, so that a failed allocation leaves the indexes complete.
    if (entries_.size() == entries_.capacity()) entries_.reserve(std::max<std::size_t>(2 * entries_.size(), 4));
    by_id_.reserve(entries_.capacity());
    in_flight_.reserve(entries_.capacity());
    auto const at = static_cast<position>(entries_.size());
    entries_.push_back({what.origin(), what.session(), what.first(), since, now, held, used_, size, what.count(),
                        what.is_batch(), !what.fits_datagram(), known});
    entries_[at].stamp = stamp;
    by_id_.insert(by_id_.begin() + static_cast<std::ptrdiff_t>(place(block_of(entries_[at]), what.first())), at);
    in_flight_.push_back(at);
    used_ += size;
    return true;
}

PEERKIT_DECL message_store::entry const* message_store::find(short_id origin, std::uint64_t session,
                                                             std::uint64_t sequence) const noexcept {
    for (bool const large : {false, true}) {
        std::size_t const i = place({origin, session, sequence / alignment, large}, sequence);
        if (i == by_id_.size()) break;
        entry const& e = entries_[by_id_[i]];
        if (e.origin == origin && e.sequence == sequence && e.session == session) return &e;
    }
    return nullptr;
}

PEERKIT_DECL void message_store::count(short_id origin, std::uint64_t session, std::uint64_t sequence,
                                       time_point since) noexcept {
    auto* const e = const_cast<entry*>(find(origin, session, sequence));
    if (e == nullptr) return;
    if (e->told != 0 && e->told < max_told) ++e->told;
    e->since = std::min(std::max(e->since, since), e->received);
}

PEERKIT_DECL void message_store::release(std::size_t i, time_point held) noexcept {
    entry& e = entries_[first_ + i];
    e.held = std::min(e.held, held);
    e.known = true;
}

PEERKIT_DECL void message_store::postpone(duration by) noexcept {
    for (entry& e : entries_) {
        if (e.known) continue;
        for (time_point* const at : {&e.since, &e.received, &e.held}) *at = saturating_add(*at, by);
    }
}

PEERKIT_DECL void message_store::expire(time_point before) noexcept {
    for (; first_ != entries_.size() && entries_[first_].since <= before; ++first_) {
        entry const& e = entries_[first_];
        auto const same_id = by_id_.begin() + static_cast<std::ptrdiff_t>(place(block_of(e), e.sequence));
        by_id_.erase(std::find(same_id, by_id_.end(), first_));
    }
    in_flight_.erase(in_flight_.begin(), std::lower_bound(in_flight_.begin(), in_flight_.end(), first_));
    if (first_ != entries_.size()) return;
    entries_.clear();
    first_ = 0;
    used_ = 0;
}

PEERKIT_DECL void message_store::forget(short_id origin) noexcept {
    erase_if([&](entry const& e) { return e.origin == origin; });
    if (entries_.empty()) used_ = 0;
}

PEERKIT_DECL int message_store::check_invariants() const noexcept {
    if (entries_.size() > max_entries || capacity_ > max_bytes_) return 65;
    if (used_ > capacity_) return 63;
    if (by_id_.size() != size()) return 64;
    std::size_t end = 0;
    auto listed = in_flight_.begin();
    for (std::size_t at = first_; at < entries_.size(); ++at) {
        entry const& e = entries_[at];
        bool const is_listed = listed != in_flight_.end() && *listed == at;
        if (is_listed) ++listed;
        if (e.offset < end || (e.told < in_flight_limit_ && !is_listed)) return 64;
        end = std::size_t{e.offset} + e.size;
    }
    return end > used_ ? 63 : 0;
}

PEERKIT_DECL message_store::block message_store::block_of(wire::broadcast_range const& r) noexcept {
    return {r.origin, r.session, r.highest / alignment, r.large};
}

PEERKIT_DECL message_store::block message_store::block_of(entry const& e) noexcept {
    return {e.origin, e.session, e.sequence / alignment, e.large};
}

PEERKIT_DECL std::size_t message_store::place(block const& of, std::uint64_t sequence) const noexcept {
    auto const is_before = [&](position at) {
        auto const order = block_of(entries_[at]) <=> of;
        return std::is_eq(order) ? entries_[at].sequence < sequence : std::is_lt(order);
    };
    return static_cast<std::size_t>(std::partition_point(by_id_.begin(), by_id_.end(), is_before) - by_id_.begin());
}

/// The limit rises only when the cluster grows, and the next `push` or `fill` then updates the short list.
PEERKIT_DECL std::span<message_store::position const> message_store::candidates(unsigned limit) const noexcept {
    return limit > in_flight_limit_ ? by_id_ : in_flight_;
}

PEERKIT_DECL void message_store::list_in_flight(unsigned limit) {
    in_flight_.clear();
    for (std::size_t at = first_; at < entries_.size(); ++at) in_flight_.push_back(static_cast<position>(at));
    in_flight_limit_ = limit;
}

PEERKIT_DECL bool message_store::spreading(entry const& e, time_point now, unsigned limit) noexcept {
    return (e.told < limit && !e.spread) || e.held > now;
}

PEERKIT_DECL unsigned message_store::lowest(unsigned limit, unsigned from) const noexcept {
    unsigned found = limit;
    for (position const at : candidates(limit)) {
        if (unsigned const told = entries_[at].told; told >= from && told < found) found = told;
    }
    return found;
}

PEERKIT_DECL void message_store::make_room(std::size_t size, bool is_own, time_point now, unsigned limit) {
    if (entries_.size() < max_entries && capacity_ - used_ >= size) return;
    erase_if([](entry const&) { return false; });
    load kept{size, 1}, own = is_own ? kept : load{};
    for (entry const& e : entries_) {
        kept.add(e.size);
        if (e.origin == self_) own.add(e.size);
    }
    std::size_t const capacity =
        kept.bytes <= capacity_ / 8 * 7 ? capacity_ : std::min(max_bytes_, std::max<std::size_t>(kept.bytes * 2, 4096));
    auto const evict = [&](auto may_go) {
        if (kept.within(capacity, 7)) return;
        erase_if([&](entry const& e) {
            if (kept.within(capacity, 7) || !may_go(e) || (e.origin == self_ && own.within(max_bytes_, 2)))
                return false;
            kept.remove(e.size);
            if (e.origin == self_) own.remove(e.size);
            ++dropped_;
            return true;
        });
    };
    evict([&](entry const& e) { return !spreading(e, now, limit); });
    // What this node sent while it was alone is being spread from the moment it has a member, whatever room that takes.
    evict([&](entry const& e) { return e.origin == self_ && e.held <= now; });
    // A higher limit can likewise put more of the others' entries back in flight than their share allows.
    evict([&](entry const& e) { return e.held <= now; });
    move(capacity);
}

PEERKIT_DECL void message_store::move(std::size_t capacity) {
    std::unique_ptr<std::byte[]> larger{capacity == capacity_ ? nullptr : new std::byte[capacity]};
    std::byte* const to = larger ? larger.get() : arena_.get();
    used_ = 0;
    for (entry& e : entries_) {
        std::memmove(to + used_, arena_.get() + e.offset, e.size);
        e.offset = used_;
        used_ += e.size;
    }
    if (larger) arena_ = std::move(larger);
    capacity_ = capacity;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
