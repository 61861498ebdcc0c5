// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The broadcasts that are being spread, or that members may still ask for.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGE_STORE_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGE_STORE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/user_message.hpp>

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Signed broadcasts in one block of memory, which grows by doubling up to `max_bytes` and is then reused. Each is told
/// to others up to a limit, least told first, and kept beyond that so that members who missed it can ask for it, until
/// it is too old or newer ones need the room.
///
/// One that was told less than `limit` times, or is held until later than now, is being spread and makes no room:
/// `admits` tells whether another one fits beside those. This node has a quarter of the room for itself, and what
/// others send evicts only what it keeps beyond that; they have five eighths, one of them no more than half, and an
/// eighth less of both for what is large. When they have used that up, the member with the most under way yields to
/// those with less, so that no few members keep all others from being received. What is dropped then is at other
/// members, too.
class message_store {
public:
    /// More than this many are not kept, however small.
    static constexpr std::size_t max_entries = 1024;

    struct entry {
        short_id origin{};
        std::uint64_t session = 0;
        std::uint64_t sequence = 0;
        time_point since{};    ///< said, as far as is known
        time_point received{}; ///< here
        time_point held{};     ///< makes no room before
        std::uint32_t offset = 0;
        std::uint32_t size = 0;
        bool large = false;
        bool known = false;    ///< somebody else has it
        bool spread = false;   ///< it has reached the limit once, which grows with the cluster
        std::uint8_t told = 0; ///< times it was written into a packet for somebody new
    };

    message_store(std::size_t max_bytes, short_id self) noexcept;

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size() - first_; }
    [[nodiscard]] bool empty() const noexcept { return size() == 0; }
    /// Bytes of memory held.
    [[nodiscard]] std::size_t memory() const noexcept { return capacity_ + entries_.capacity() * sizeof(entry); }
    /// In the order they came in.
    [[nodiscard]] entry const& operator[](std::size_t i) const noexcept { return entries_[first_ + i]; }
    [[nodiscard]] byte_view bytes_of(entry const& e) const noexcept { return {arena_.get() + e.offset, e.size}; }
    /// How many made room for others: who missed them can no longer ask for them here.
    [[nodiscard]] std::uint64_t dropped() const noexcept { return dropped_; }

    /// Whether there is room for `size` more bytes of that origin beside what is being spread.
    [[nodiscard]] bool admits(short_id origin, std::size_t size, bool large, time_point now,
                              unsigned limit) const noexcept;
    /// The lowest sequence of this node's own session that is being spread; `none` if there is none.
    [[nodiscard]] std::uint64_t lowest_spreading(time_point now, unsigned limit, std::uint64_t none) const noexcept;
    /// Keeps a broadcast that was said at `since`, and makes no room of it before `held`; not checked for being there
    /// already. False if it is not admitted.
    bool push(wire::broadcast_view const& what, time_point since, time_point held, time_point now, unsigned limit);
    /// Null if it is not held (any more).
    [[nodiscard]] entry const* find(short_id origin, std::uint64_t session, std::uint64_t sequence) const noexcept;
    /// Somebody else was heard telling it: one time less to tell it. Its age is not signed, so the smallest counts.
    void count(short_id origin, std::uint64_t session, std::uint64_t sequence, time_point since) noexcept;
    /// Somebody took the `i`th: it is held until then at most.
    void release(std::size_t i, time_point held) noexcept;
    /// This node has slept, or its clock has leapt: what nobody else has yet is none the older.
    void postpone(duration by) noexcept;
    /// Forgets what was said at `before` or earlier, unless something newer came in ahead of it.
    void expire(time_point before) noexcept;

    /// Offers what was told less than `limit` times to `write(entry const&, byte_view) -> bool`, least told first and
    /// the oldest of those; what it takes counts as told `times` more. Gives up after a few that do not fit.
    template <typename Write>
    std::size_t fill(unsigned limit, unsigned times, Write&& write) {
        std::array<std::size_t, most_per_packet> taken{};
        std::size_t count = 0, misses = 0;
        unsigned level = lowest(limit, 0);
        while (level < limit && count < taken.size() && misses < patience) {
            for (std::size_t i = first_; i < entries_.size() && count < taken.size() && misses < patience; ++i) {
                if (entries_[i].told != level) continue;
                if (write(std::as_const(entries_[i]), bytes_of(entries_[i])))
                    taken[count++] = i;
                else
                    ++misses;
            }
            level = lowest(limit, level + 1);
        }
        // Only now, so that nothing is offered twice for one packet.
        for (std::size_t i = 0; i < count; ++i) {
            entry& e = entries_[taken[i]];
            e.told = static_cast<std::uint8_t>(std::min<unsigned>(e.told + times, max_told));
            e.spread = e.spread || e.told >= limit;
            e.known = e.known || !e.large; // of what is large only the name was told
        }
        return count;
    }
    /// Something was told less than `limit` times.
    [[nodiscard]] bool pending(unsigned limit) const noexcept { return lowest(limit, 0) < limit; }
    /// Something was never told.
    [[nodiscard]] bool untold() const noexcept { return pending(1); }

    /// What is held and newer than `before`, as ranges for an offer: as many as `to` has room for, those that come
    /// behind `last` in the order of origins and around its end. Gives how many there are, and in `last` the last one.
    [[nodiscard]] std::size_t ranges(std::span<wire::broadcast_range> to, wire::broadcast_range& last,
                                     time_point before) const noexcept;

    /// Forgets all broadcasts of a member.
    void forget(short_id origin) noexcept;

    /// 0, or: 63 an entry lies outside the memory, 64 two overlap or are out of order, 65 over a cap.
    [[nodiscard]] int check_invariants() const noexcept;

private:
    static constexpr std::size_t most_per_packet = 24;
    static constexpr std::size_t patience = 4;
    static constexpr std::uint8_t max_told = 200;

    struct load {
        std::size_t bytes = 0, count = 0;
        constexpr void add(std::size_t size) noexcept {
            bytes += size;
            ++count;
        }
        constexpr void remove(std::size_t size) noexcept {
            bytes -= size;
            --count;
        }
        [[nodiscard]] constexpr bool within(std::size_t max_bytes, std::size_t eighths) const noexcept {
            return bytes <= max_bytes / 8 * eighths && count <= max_entries / 8 * eighths;
        }
        /// The part of the room that it takes, in bytes or in number.
        [[nodiscard]] constexpr std::uint64_t weight(std::size_t max_bytes) const noexcept {
            return std::max(std::uint64_t{bytes} * max_entries, std::uint64_t{count} * max_bytes);
        }
    };
    struct share : load {
        short_id origin{};
    };

    /// Those of one block can be one range.
    struct block {
        short_id origin;
        std::uint64_t session;
        std::uint64_t number;
        bool large;

        friend constexpr auto operator<=>(block const&, block const&) noexcept = default;
    };
    [[nodiscard]] static block block_of(wire::broadcast_range const& r) noexcept;
    [[nodiscard]] std::span<entry const> held() const noexcept;
    [[nodiscard]] static bool spreading(entry const& e, time_point now, unsigned limit) noexcept;
    /// What is being spread of the member that has the most; this node does not count.
    [[nodiscard]] share largest(time_point now, unsigned limit) const noexcept;
    /// Lets the members with the most yield until `size` more bytes fit.
    void make_share(std::size_t size, bool large, time_point now, unsigned limit);
    /// The least number of times, at least `from`, that something was told; `limit` if nothing was told less.
    [[nodiscard]] unsigned lowest(unsigned limit, unsigned from) const noexcept;
    /// Makes `size` free bytes behind `used_` and a free entry: in a larger block, or where the oldest were. So many of
    /// these go that the next ones need not move anything.
    /// @param is_own whether the room is for a broadcast of this node
    void make_room(std::size_t size, bool is_own, time_point now, unsigned limit);
    /// Everything held, without gaps, in a block of that size.
    void move(std::size_t capacity);

    std::size_t max_bytes_;
    short_id self_;
    std::unique_ptr<std::byte[]> arena_;
    std::size_t capacity_ = 0;
    std::uint32_t used_ = 0;                  ///< bytes up to the end of the last entry
    membership::plain_vector<entry> entries_; ///< in the order they came in, which is that of their bytes
    std::size_t first_ = 0;                   ///< those before are forgotten
    std::uint64_t dropped_ = 0;
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE message_store::message_store(std::size_t max_bytes, short_id self) noexcept
    : max_bytes_{std::min<std::size_t>(max_bytes, 1U << 31U)}, self_{self} {}

PEERKIT_INLINE bool message_store::admits(short_id origin, std::size_t size, bool large, time_point now,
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

PEERKIT_INLINE message_store::share message_store::largest(time_point now, unsigned limit) const noexcept {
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

PEERKIT_INLINE void message_store::make_share(std::size_t size, bool large, time_point now, unsigned limit) {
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

PEERKIT_INLINE std::uint64_t message_store::lowest_spreading(time_point now, unsigned limit,
                                                             std::uint64_t none) const noexcept {
    for (entry const& e : held()) {
        if (e.origin == self_ && spreading(e, now, limit)) return e.sequence;
    }
    return none;
}

PEERKIT_INLINE bool message_store::push(wire::broadcast_view const& what, time_point since, time_point held,
                                        time_point now, unsigned limit) {
    byte_view const bytes = what.bytes();
    if (!admits(what.origin(), bytes.size(), !what.fits_datagram(), now, limit)) return false;
    if (what.origin() != self_) make_share(bytes.size(), !what.fits_datagram(), now, limit);
    make_room(bytes.size(), what.origin() == self_, now, limit);
    copy_bytes(bytes, {arena_.get() + used_, bytes.size()});
    auto const size = static_cast<std::uint32_t>(bytes.size());
    bool const known = what.origin() != self_;
    entries_.push_back(
        {what.origin(), what.session(), what.sequence(), since, now, held, used_, size, !what.fits_datagram(), known});
    used_ += size;
    return true;
}

PEERKIT_INLINE message_store::entry const* message_store::find(short_id origin, std::uint64_t session,
                                                               std::uint64_t sequence) const noexcept {
    for (std::size_t i = entries_.size(); i-- > first_;) {
        entry const& e = entries_[i];
        if (e.origin == origin && e.sequence == sequence && e.session == session) return &e;
    }
    return nullptr;
}

PEERKIT_INLINE void message_store::count(short_id origin, std::uint64_t session, std::uint64_t sequence,
                                         time_point since) noexcept {
    auto* const e = const_cast<entry*>(find(origin, session, sequence));
    if (e == nullptr) return;
    if (e->told != 0 && e->told < max_told) ++e->told;
    e->since = std::min(std::max(e->since, since), e->received);
}

PEERKIT_INLINE void message_store::release(std::size_t i, time_point held) noexcept {
    entry& e = entries_[first_ + i];
    e.held = std::min(e.held, held);
    e.known = true;
}

PEERKIT_INLINE void message_store::postpone(duration by) noexcept {
    for (entry& e : entries_) {
        if (e.known) continue;
        for (time_point* const at : {&e.since, &e.received, &e.held}) *at = saturating_add(*at, by);
    }
}

PEERKIT_INLINE void message_store::expire(time_point before) noexcept {
    while (first_ != entries_.size() && entries_[first_].since <= before) ++first_;
    if (first_ != entries_.size()) return;
    entries_.clear();
    first_ = 0;
    used_ = 0;
}

PEERKIT_INLINE void message_store::forget(short_id origin) noexcept {
    entries_.erase(entries_.begin(), std::exchange(first_, 0));
    entries_.erase_if([&](entry const& e) { return e.origin == origin; });
    if (entries_.empty()) used_ = 0;
}

PEERKIT_INLINE std::size_t message_store::ranges(std::span<wire::broadcast_range> to, wire::broadcast_range& last,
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

PEERKIT_INLINE int message_store::check_invariants() const noexcept {
    if (entries_.size() > max_entries || capacity_ > max_bytes_) return 65;
    if (used_ > capacity_) return 63;
    std::size_t end = 0;
    for (entry const& e : held()) {
        if (e.offset < end) return 64;
        end = std::size_t{e.offset} + e.size;
    }
    return end > used_ ? 63 : 0;
}

PEERKIT_INLINE message_store::block message_store::block_of(wire::broadcast_range const& r) noexcept {
    return {r.origin, r.session, r.highest / 64, r.large};
}

PEERKIT_INLINE std::span<message_store::entry const> message_store::held() const noexcept {
    return {entries_.begin() + first_, size()};
}

PEERKIT_INLINE bool message_store::spreading(entry const& e, time_point now, unsigned limit) noexcept {
    return (e.told < limit && !e.spread) || e.held > now;
}

PEERKIT_INLINE unsigned message_store::lowest(unsigned limit, unsigned from) const noexcept {
    unsigned found = limit;
    for (entry const& e : held()) {
        if (unsigned const told = e.told; told >= from && told < found) found = told;
    }
    return found;
}

PEERKIT_INLINE void message_store::make_room(std::size_t size, bool is_own, time_point now, unsigned limit) {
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

PEERKIT_INLINE void message_store::move(std::size_t capacity) {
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
#endif

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
