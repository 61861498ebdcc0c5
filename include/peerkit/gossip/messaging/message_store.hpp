// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The broadcasts that are being spread, or that members may still ask for.
#ifndef PEERKIT_GOSSIP_MESSAGING_MESSAGE_STORE_HPP
#define PEERKIT_GOSSIP_MESSAGING_MESSAGE_STORE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/detail/broadcast_batch.hpp>
#include <peerkit/wire/detail/broadcast_timestamp.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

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
///
/// An entry is what one signature covers: a batch or a single broadcast. Two indexes keep its cost independent
/// of how many are retained: one is sorted by origin and sequence, and one lists the entries that are still in flight.
class message_store {
public:
    /// More than this many are not kept, however small.
    static constexpr std::size_t max_entries = 4096;

    struct entry {
        short_id origin{};
        std::uint64_t session = 0;
        std::uint64_t sequence = 0; ///< of its first broadcast
        time_point since{};         ///< said, as far as is known
        time_point received{};      ///< here
        time_point held{};          ///< makes no room before
        std::uint32_t offset = 0;
        std::uint32_t size = 0;
        std::uint8_t count = 1; ///< of broadcasts
        bool is_batch = false;
        bool large = false;
        bool known = false;    ///< somebody else has it
        bool spread = false;   ///< it has reached the limit once, which grows with the cluster
        std::uint8_t told = 0; ///< times it was written into a packet for somebody new
        std::optional<wire::detail::broadcast_timestamp> stamp{}; ///< forwarded as received, possibly unverified

        [[nodiscard]] std::uint64_t last() const noexcept { return sequence + count - 1; }
        /// Its broadcasts as bits of a `broadcast_range` that ends at `highest`.
        [[nodiscard]] PEERKIT_DECL std::uint64_t bits_below(std::uint64_t highest) const noexcept;
    };

    PEERKIT_DECL message_store(std::size_t max_bytes, short_id self) noexcept;

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size() - first_; }
    [[nodiscard]] bool empty() const noexcept { return size() == 0; }
    /// Bytes of memory held, without the indexes.
    [[nodiscard]] std::size_t memory() const noexcept { return capacity_ + entries_.capacity() * sizeof(entry); }
    /// In the order they came in.
    [[nodiscard]] entry const& operator[](std::size_t i) const noexcept { return entries_[first_ + i]; }
    [[nodiscard]] byte_view bytes_of(entry const& e) const noexcept { return {arena_.get() + e.offset, e.size}; }
    /// How many made room for others: who missed them can no longer ask for them here.
    [[nodiscard]] std::uint64_t dropped() const noexcept { return dropped_; }

    /// Whether there is room for `size` more bytes of that origin beside what is being spread.
    [[nodiscard]] PEERKIT_DECL bool admits(short_id origin, std::size_t size, bool large, time_point now,
                                           unsigned limit) const noexcept;
    /// The lowest sequence of this node's own session that is being spread; `none` if there is none.
    [[nodiscard]] PEERKIT_DECL std::uint64_t lowest_spreading(time_point now, unsigned limit,
                                                              std::uint64_t none) const noexcept;
    /// Keeps a broadcast that was said at `since`, and makes no room of it before `held`; not checked for being there
    /// already. False if it is not admitted.
    PEERKIT_DECL bool push(wire::detail::signed_broadcasts const& what, time_point since, time_point held,
                           time_point now, unsigned limit,
                           std::optional<wire::detail::broadcast_timestamp> const& stamp = {});
    /// The entry that begins with `sequence`, or null if it is not held (any more).
    [[nodiscard]] PEERKIT_DECL entry const* find(short_id origin, std::uint64_t session,
                                                 std::uint64_t sequence) const noexcept;
    /// Calls `f(i, bits)` for each entry that holds some of `wanted`, with its index and its part of the bitmap.
    template <typename F>
    void for_each_in(wire::broadcast_range const& wanted, F const& f) const {
        std::uint64_t const lowest_wanted = wanted.highest - std::min<std::uint64_t>(wanted.highest, 63);
        block const end{wanted.origin, wanted.session, wanted.highest / alignment, true};
        std::size_t i = place({wanted.origin, wanted.session, lowest_wanted / alignment, false}, 0);
        for (; i < by_id_.size() && block_of(entries_[by_id_[i]]) <= end; ++i) {
            std::uint64_t const bits = entries_[by_id_[i]].bits_below(wanted.highest) & wanted.bitmap;
            if (bits != 0) f(by_id_[i] - first_, bits);
        }
    }
    /// Calls `f(entry const&)` for this node's own entries, earlier sessions first.
    template <typename F>
    void for_each_own(F const& f) const {
        for (std::size_t i = place({self_, 0, 0, false}, 0); i < by_id_.size(); ++i) {
            if (entries_[by_id_[i]].origin != self_) return;
            f(entries_[by_id_[i]]);
        }
    }
    /// Somebody else was heard telling it: one time less to tell it. Its age is not signed, so the smallest counts.
    PEERKIT_DECL void count(short_id origin, std::uint64_t session, std::uint64_t sequence, time_point since) noexcept;
    /// Somebody took the `i`th: it is held until then at most.
    PEERKIT_DECL void release(std::size_t i, time_point held) noexcept;
    /// This node has slept, or its clock has leapt: what nobody else has yet is none the older.
    PEERKIT_DECL void postpone(duration by) noexcept;
    /// Forgets what was said at `before` or earlier, unless something newer came in ahead of it.
    PEERKIT_DECL void expire(time_point before) noexcept;

    /// Offers what was told less than `limit` times to `write(entry const&) -> bool`, least told first and
    /// the oldest of those; what it takes counts as told once more. Gives up after a few that do not fit.
    template <typename Write>
    std::size_t fill(unsigned limit, Write&& write) {
        std::array<std::size_t, most_per_packet> taken{};
        std::size_t count = 0, misses = 0;
        if (limit > in_flight_limit_) list_in_flight(limit);
        unsigned level = lowest(limit, 0);
        while (level < limit && count < taken.size() && misses < patience) {
            for (position const i : in_flight_) {
                if (count == taken.size() || misses == patience) break;
                if (entries_[i].told != level) continue;
                if (write(std::as_const(entries_[i])))
                    taken[count++] = i;
                else
                    ++misses;
            }
            level = lowest(limit, level + 1);
        }
        // Only now, so that nothing is offered twice for one packet.
        for (std::size_t i = 0; i < count; ++i) {
            entry& e = entries_[taken[i]];
            e.told = static_cast<std::uint8_t>(std::min<unsigned>(e.told + 1U, max_told));
            e.spread = e.spread || e.told >= limit;
            e.known = e.known || !e.large; // of what is large only the name was told
        }
        return count;
    }
    /// Something was told less than `limit` times.
    [[nodiscard]] bool pending(unsigned limit) const noexcept { return lowest(limit, 0) < limit; }
    /// Something was never told.
    [[nodiscard]] bool untold() const noexcept { return pending(1); }

    /// The entries that `include(entry const&)` accepts, as ranges for an offer: as many as `to` has room for, those
    /// that come behind `last` in the order of origins and around its end. Gives how many there are, and in `last` the
    /// last one.
    template <typename Include>
    [[nodiscard]] std::size_t ranges(std::span<wire::broadcast_range> to, wire::broadcast_range& last,
                                     Include const& include) const {
        std::size_t const start = place(block_of(last), ~std::uint64_t{0});
        std::size_t count = 0;
        for (std::size_t step = 0; step < by_id_.size(); ++step) {
            entry const& e = entries_[by_id_[(start + step) % by_id_.size()]];
            bool const begins_range = count == 0 || block_of(to[count - 1]) != block_of(e);
            if (begins_range && count == to.size()) break;
            if (!include(e)) continue;
            if (begins_range) to[count++] = {e.origin, e.session, e.last(), 0, e.large};
            wire::broadcast_range& range = to[count - 1];
            std::uint64_t const highest = std::max(range.highest, e.last());
            range.bitmap = range.bitmap << (highest - range.highest) | e.bits_below(highest);
            range.highest = highest;
        }
        if (count != 0) last = to[count - 1];
        return count;
    }

    /// Forgets all broadcasts of a member.
    PEERKIT_DECL void forget(short_id origin) noexcept;

    /// 0, or: 63 an entry lies outside the memory, 64 two overlap, or the order or an index is wrong, 65 over a cap.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using position = std::uint16_t; ///< in `entries_`

    static constexpr std::uint64_t alignment = wire::detail::batch_layout::alignment;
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
    [[nodiscard]] PEERKIT_DECL static block block_of(wire::broadcast_range const& r) noexcept;
    [[nodiscard]] PEERKIT_DECL static block block_of(entry const& e) noexcept;
    /// The index in `by_id_` of the first entry that is not before this block and sequence.
    [[nodiscard]] PEERKIT_DECL std::size_t place(block const& of, std::uint64_t sequence) const noexcept;
    /// Includes every entry that is held back from eviction or was told less than `limit` times.
    [[nodiscard]] PEERKIT_DECL std::span<position const> candidates(unsigned limit) const noexcept;
    /// Rebuilds `in_flight_` for a higher limit.
    PEERKIT_DECL void list_in_flight(unsigned limit);
    /// Removes the expired entries and those for which `should_erase(entry const&)` is true, oldest first.
    template <typename Predicate>
    void erase_if(Predicate const& should_erase) noexcept;
    [[nodiscard]] PEERKIT_DECL static bool spreading(entry const& e, time_point now, unsigned limit) noexcept;
    /// What is being spread of the member that has the most; this node does not count.
    [[nodiscard]] PEERKIT_DECL share largest(time_point now, unsigned limit) const noexcept;
    /// Lets the members with the most yield until `size` more bytes fit.
    PEERKIT_DECL void make_share(std::size_t size, bool large, time_point now, unsigned limit);
    /// The least number of times, at least `from`, that something was told; `limit` if nothing was told less.
    [[nodiscard]] PEERKIT_DECL unsigned lowest(unsigned limit, unsigned from) const noexcept;
    /// Makes `size` free bytes behind `used_` and a free entry: in a larger block, or where the oldest were. So many of
    /// these go that the next ones need not move anything.
    /// @param is_own whether the room is for a broadcast of this node
    PEERKIT_DECL void make_room(std::size_t size, bool is_own, time_point now, unsigned limit);
    /// Everything held, without gaps, in a block of that size.
    PEERKIT_DECL void move(std::size_t capacity);

    std::size_t max_bytes_;
    short_id self_;
    std::unique_ptr<std::byte[]> arena_;
    std::size_t capacity_ = 0;
    std::uint32_t used_ = 0;                          ///< bytes up to the end of the last entry
    membership::detail::plain_vector<entry> entries_; ///< in the order they came in, which is that of their bytes
    std::size_t first_ = 0;                           ///< those before are forgotten
    std::vector<position> by_id_;                     ///< all that are not forgotten, by block and sequence
    std::vector<position> in_flight_;                 ///< ascending; `candidates` for limits up to `in_flight_limit_`
    unsigned in_flight_limit_ = 0;
    std::uint64_t dropped_ = 0;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/messaging/message_store.ipp>
#endif

#endif
