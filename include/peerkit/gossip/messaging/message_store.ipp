// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/messaging/message_store.hpp.
#ifndef PEERKIT_GOSSIP_MESSAGING_MESSAGE_STORE_IPP
#define PEERKIT_GOSSIP_MESSAGING_MESSAGE_STORE_IPP

#include <peerkit/gossip/messaging/message_store.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL message_store::message_store(std::size_t max_bytes, short_id self) noexcept
    : max_bytes_{std::min<std::size_t>(max_bytes, 1U << 31U)}, self_{self} {}

PEERKIT_DECL bool message_store::admits(short_id origin, std::size_t size, bool large, time_point now,
                                        unsigned limit) const noexcept {
    load of_origin{size, 1}, of_others{size, 1};
    for (entry const& e : held()) {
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
    std::array<std::pair<std::uint64_t, std::uint32_t>, max_entries> all; // origin and size
    std::size_t count = 0;
    for (entry const& e : held()) {
        if (e.origin != self_ && spreading(e, now, limit))
            all[count++] = {static_cast<std::uint64_t>(e.origin), e.size};
    }
    std::sort(all.data(), all.data() + count);
    share found, sum;
    for (std::size_t i = 0; i < count; ++i) {
        if (short_id const origin{all[i].first}; origin != sum.origin) sum = {{}, origin};
        sum.add(all[i].second);
        if (sum.weight(max_bytes_) > found.weight(max_bytes_)) found = sum;
    }
    return found;
}

PEERKIT_DECL void message_store::make_share(std::size_t size, bool large, time_point now, unsigned limit) {
    load of_others{size, 1};
    for (entry const& e : held()) {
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
        entries_.erase(at);
    }
}

PEERKIT_DECL std::uint64_t message_store::lowest_spreading(time_point now, unsigned limit,
                                                           std::uint64_t none) const noexcept {
    for (entry const& e : held()) {
        if (e.origin == self_ && spreading(e, now, limit)) return e.sequence;
    }
    return none;
}

PEERKIT_DECL bool message_store::push(wire::broadcast_view const& what, time_point since, time_point held,
                                      time_point now, unsigned limit,
                                      std::optional<wire::detail::broadcast_timestamp> const& stamp) {
    byte_view const bytes = what.bytes();
    if (!admits(what.origin(), bytes.size(), !what.fits_datagram(), now, limit)) return false;
    if (what.origin() != self_) make_share(bytes.size(), !what.fits_datagram(), now, limit);
    make_room(bytes.size(), what.origin() == self_, now, limit);
    copy_bytes(bytes, {arena_.get() + used_, bytes.size()});
    auto const size = static_cast<std::uint32_t>(bytes.size());
    bool const known = what.origin() != self_;
    entries_.push_back(
        {what.origin(), what.session(), what.sequence(), since, now, held, used_, size, !what.fits_datagram(), known});
    entries_.back().stamp = stamp;
    used_ += size;
    return true;
}

PEERKIT_DECL message_store::entry const* message_store::find(short_id origin, std::uint64_t session,
                                                             std::uint64_t sequence) const noexcept {
    for (std::size_t i = entries_.size(); i-- > first_;) {
        entry const& e = entries_[i];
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
    while (first_ != entries_.size() && entries_[first_].since <= before) ++first_;
    if (first_ != entries_.size()) return;
    entries_.clear();
    first_ = 0;
    used_ = 0;
}

PEERKIT_DECL void message_store::forget(short_id origin) noexcept {
    entries_.erase(entries_.begin(), std::exchange(first_, 0));
    entries_.erase_if([&](entry const& e) { return e.origin == origin; });
    if (entries_.empty()) used_ = 0;
}

PEERKIT_DECL std::size_t message_store::ranges(std::span<wire::broadcast_range> to, wire::broadcast_range& last,
                                               time_point before) const noexcept {
    // Blocks up to that of `last` come after all others.
    auto const before_in_turn = [after = block_of(last)](block const& a, block const& b) {
        return (a <= after) != (b <= after) ? b <= after : a < b;
    };
    std::size_t count = 0;
    for (entry const& e : held()) {
        if (e.since <= before) continue;
        wire::broadcast_range const one{e.origin, e.session, e.sequence, 1, e.large};
        auto const end = to.begin() + static_cast<std::ptrdiff_t>(count);
        auto const at = std::partition_point(to.begin(), end,
                                             [&](auto const& r) { return before_in_turn(block_of(r), block_of(one)); });
        if (at != end && block_of(*at) == block_of(one)) {
            std::uint64_t const highest = std::max(at->highest, e.sequence);
            at->bitmap = at->bitmap << (highest - at->highest) | std::uint64_t{1} << (highest - e.sequence);
            at->highest = highest;
        } else if (at != to.end()) {
            count = std::min(count + 1, to.size());
            std::move_backward(at, to.begin() + static_cast<std::ptrdiff_t>(count) - 1,
                               to.begin() + static_cast<std::ptrdiff_t>(count));
            *at = one;
        }
    }
    if (count != 0) last = to[count - 1];
    return count;
}

PEERKIT_DECL int message_store::check_invariants() const noexcept {
    if (entries_.size() > max_entries || capacity_ > max_bytes_) return 65;
    if (used_ > capacity_) return 63;
    std::size_t end = 0;
    for (entry const& e : held()) {
        if (e.offset < end) return 64;
        end = std::size_t{e.offset} + e.size;
    }
    return end > used_ ? 63 : 0;
}

PEERKIT_DECL message_store::block message_store::block_of(wire::broadcast_range const& r) noexcept {
    return {r.origin, r.session, r.highest / 64, r.large};
}

PEERKIT_DECL std::span<message_store::entry const> message_store::held() const noexcept {
    return {entries_.begin() + first_, size()};
}

PEERKIT_DECL bool message_store::spreading(entry const& e, time_point now, unsigned limit) noexcept {
    return (e.told < limit && !e.spread) || e.held > now;
}

PEERKIT_DECL unsigned message_store::lowest(unsigned limit, unsigned from) const noexcept {
    unsigned found = limit;
    for (entry const& e : held()) {
        if (unsigned const told = e.told; told >= from && told < found) found = told;
    }
    return found;
}

PEERKIT_DECL void message_store::make_room(std::size_t size, bool is_own, time_point now, unsigned limit) {
    if (entries_.size() < max_entries && capacity_ - used_ >= size) return;
    entries_.erase(entries_.begin(), std::exchange(first_, 0));
    load kept{size, 1}, own = is_own ? kept : load{};
    for (entry const& e : entries_) {
        kept.add(e.size);
        if (e.origin == self_) own.add(e.size);
    }
    std::size_t const capacity =
        kept.bytes <= capacity_ / 8 * 7 ? capacity_ : std::min(max_bytes_, std::max<std::size_t>(kept.bytes * 2, 4096));
    auto const evict = [&](auto may_go) {
        entries_.erase_if([&](entry const& e) {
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
