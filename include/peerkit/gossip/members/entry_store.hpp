// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The entries of all members' maps that one node holds: the latest version of each key, capped, and which are news.
#ifndef PEERKIT_GOSSIP_MEMBERS_ENTRY_STORE_HPP
#define PEERKIT_GOSSIP_MEMBERS_ENTRY_STORE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/digest_tree.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/shared_bytes.hpp>
#include <peerkit/gossip/members/slot_column.hpp>
#include <peerkit/gossip/members/transmit_queue.hpp>
#include <peerkit/wire/detail/entry.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// How an entry stands to what is held of its owner and key.
enum class entry_standing : std::uint8_t {
    newer, ///< nothing or an older version is held
    same,  ///< the very bytes are held
    older, ///< a newer version is held
    wins,  ///< the owner signed two entries with this version; everybody keeps the one whose bytes come first: this
    loses, ///< the same, and it is the other
};

/// Entries by the slot of their owner, ordered by key. Merging them is a join (commutative, associative, idempotent)
/// within the caps: what is kept beyond a cap are the highest versions. What is erased stays for a while without its
/// value, so that it is not taken over again from somebody who missed it. Nothing is verified here.
///
/// Memory is taken with the first entry; a changed value that is no longer than the one before reuses its memory,
/// unless a snapshot shares it.
class entry_store {
public:
    using id = std::uint32_t;
    static constexpr id none = 0xffffffffU;

    explicit entry_store(std::size_t max_bytes) noexcept : max_bytes_{max_bytes} {}

    /// Entries, erased ones included.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
    /// Bytes they take, which `max_bytes` caps.
    [[nodiscard]] std::size_t memory() const noexcept { return size_ * sizeof(row) + bytes_; }

    /// `none` if nothing is held of that key, not even that it was erased.
    [[nodiscard]] PEERKIT_DECL id find(slot owner, std::string_view key) const noexcept;
    [[nodiscard]] wire::entry_view operator[](id at) const noexcept {
        return wire::entry_view::trusted({rows_[at].bytes.data(), rows_[at].size});
    }
    /// Returns the bytes of an entry, which stay as they are when the store changes.
    [[nodiscard]] shared_bytes const& share(id at) const noexcept { return rows_[at].bytes; }
    /// Entries of a member that are not erased, erased ones, and the bytes of the former.
    [[nodiscard]] std::size_t count(slot owner) const noexcept { return read(owner).live; }
    [[nodiscard]] std::size_t erased(slot owner) const noexcept { return read(owner).erased; }
    [[nodiscard]] std::size_t bytes(slot owner) const noexcept { return read(owner).bytes; }
    /// The sum of the fingerprints of those that are not erased.
    [[nodiscard]] std::uint64_t sum(slot owner) const noexcept { return read(owner).sum; }
    /// The same under a salt; reads all of them.
    [[nodiscard]] PEERKIT_DECL std::uint64_t sum(slot owner, std::uint64_t salt) const noexcept;

    [[nodiscard]] PEERKIT_DECL entry_standing compare(slot owner, wire::entry_view const& said) const noexcept;

    /// Whether so many bytes more may be held. If not, the caller forgets something, or lets it be. The entries of
    /// `self` are not counted: they have a limit of their own.
    [[nodiscard]] bool fits(std::size_t bytes, slot self = no_slot) const noexcept {
        std::size_t const then = memory() + sizeof(row) + room_for(bytes);
        return then <= max_bytes_ || then <= max_bytes_ + memory(self);
    }
    /// Bytes that the entries of one member take.
    [[nodiscard]] PEERKIT_DECL std::size_t memory(slot owner) const noexcept;
    /// The entry of a member with the lowest version that is not erased; `none` if there is none.
    [[nodiscard]] id oldest(slot owner) const noexcept { return lowest(read(owner), false, none, 0); }

    /// Whether the member has changed less than `limits::entries` beyond `per_second` lately. Not charged for what
    /// others say in its name: ask before the signature is checked, charge after.
    [[nodiscard]] PEERKIT_DECL bool ready(slot owner, std::uint32_t per_second, time_point now) const noexcept;
    PEERKIT_DECL void charge(slot owner, std::uint32_t per_second, time_point now) noexcept;
    /// This node signed it in this life, so what an earlier life signed does not take its place.
    void mark_own(id at) noexcept { rows_[at].own = true; }
    [[nodiscard]] bool own(id at) const noexcept { return rows_[at].own; }
    /// False for an entry that was forgotten since its id was taken.
    [[nodiscard]] bool holds(id at) const noexcept { return at < rows_.size() && rows_[at].size != 0; }

    /// Takes over an entry that stands `newer` or `wins`. If the owner has too many for that, its lowest versions go.
    /// Gives `none`, and changes nothing, if its own version is the lowest. A failed allocation changes nothing.
    PEERKIT_DECL id put(slot owner, wire::entry_view const& said, time_point now);
    /// Forgets what is held of a member.
    PEERKIT_DECL void forget(slot owner) noexcept;
    /// Forgets what was erased at `before` or earlier, and of `except` nothing.
    PEERKIT_DECL void expire(time_point before, slot except) noexcept;
    /// Forgets one entry.
    PEERKIT_DECL void remove(id at) noexcept;

    /// Calls `f(entry_view)` for the entries of a member that are not erased and begin with `prefix`, by ascending key.
    template <typename F>
    void for_each(slot owner, std::string_view prefix, F&& f) const {
        for (id at = first(owner); at != none; at = rows_[at].next) {
            wire::entry_view const held = (*this)[at];
            if (held.erased() || !held.key().starts_with(prefix)) continue;
            f(held);
        }
    }
    /// Calls `f(entry_view, bool own)` for all entries of a member, erased ones included.
    template <typename F>
    void for_each_with_erased(slot owner, F&& f) const {
        for (id at = first(owner); at != none; at = rows_[at].next) f((*this)[at], own(at));
    }
    /// What follows `after` by key, erased ones included; the first for `none`; `none` behind the last.
    [[nodiscard]] id next(slot owner, id after) const noexcept {
        return after == none ? first(owner) : rows_[after].next;
    }
    /// The marks of those that are not erased, ascending; valid until the next call.
    [[nodiscard]] PEERKIT_DECL std::span<std::uint32_t const> marks(slot owner, std::uint64_t salt);
    [[nodiscard]] static std::uint32_t mark(wire::entry_view const& e, std::uint64_t salt) noexcept {
        return static_cast<std::uint32_t>(print(e, salt));
    }

    // News: what is still sent to others, least often sent first.
    [[nodiscard]] std::size_t queued() const noexcept { return news_.size(); }
    /// Something was never sent.
    [[nodiscard]] bool has_fresh() const noexcept { return news_.has_fresh(); }
    void push(id at) noexcept { news_.push(rows_, at); }
    /// Another member has sent it: one time less to send it.
    void count(id at, unsigned limit) noexcept { news_.count(rows_, at, limit); }
    /// Offers news to `write(byte_view) -> bool`, as `transmit_queue::fill` does.
    template <typename Write>
    void fill(unsigned limit, Write&& write) {
        news_.fill(rows_, limit, [&](id at) { return write((*this)[at].bytes()); });
    }

    /// 0, or: 71 the entries of a member are not in order, or not its own, 72 a count, size or sum of a member is
    /// wrong, 73 over a cap, 74 the news are not linked, 75 the total is wrong.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    struct row {
        shared_bytes bytes;
        time_point since{}; ///< when this version was taken over
        slot owner = no_slot;
        id next = none; ///< by key; of free rows, the next free one
        id queue_next = none;
        id queue_previous = none;
        std::uint16_t size = 0; ///< 0: free
        std::uint16_t capacity = 0;
        std::uint8_t transmits = 0;
        bool queued = false;
        bool own = false;
    };
    struct owner_row {
        id first = none;
        std::uint16_t live = 0;
        std::uint16_t erased = 0;
        std::uint32_t bytes = 0;
        std::uint64_t sum = 0;
        time_point charged{};
        std::uint32_t level = 0; ///< changes at `charged` that are not worn off yet
    };

    [[nodiscard]] static std::uint64_t print(wire::entry_view const& e, std::uint64_t salt = 0) noexcept {
        return entry_fingerprint(e.version(), signature_mark(e.signature(), salt));
    }
    [[nodiscard]] static constexpr std::size_t room_for(std::size_t bytes) noexcept {
        return shared_bytes::capacity_for(bytes);
    }
    /// How many of the changes that were charged have worn off by now.
    [[nodiscard]] PEERKIT_DECL static std::uint32_t worn(owner_row const& of, std::uint32_t per_second,
                                                         time_point now) noexcept;
    [[nodiscard]] id first(slot owner) const noexcept { return read(owner).first; }
    [[nodiscard]] owner_row const& read(slot owner) const noexcept {
        static constexpr owner_row nothing{};
        std::uint32_t const index = column_[owner];
        return index == 0 ? nothing : owners_[index - 1];
    }
    [[nodiscard]] PEERKIT_DECL owner_row& make(slot owner);
    PEERKIT_DECL void drop_owner(slot owner) noexcept;
    PEERKIT_DECL void count_in(owner_row& of, id at) noexcept;
    PEERKIT_DECL void discount(owner_row& of, id at) noexcept;
    /// Removes entries of lower version until `said` can take the place of `replaced`. What has to go is found out
    /// first, so that nothing is lost for an entry that is refused.
    [[nodiscard]] PEERKIT_DECL bool make_room(owner_row& of, id replaced, wire::entry_view const& said) noexcept;
    /// The lowest version above `floor` among the erased entries or the others.
    [[nodiscard]] PEERKIT_DECL id lowest(owner_row const& of, bool erased, id except,
                                         std::uint64_t floor) const noexcept;
    /// Puts a free row, which there is, at its place in the order.
    [[nodiscard]] PEERKIT_DECL id link(owner_row& of, std::string_view key) noexcept;
    /// How much memory the row needs in place of what it has; 0 if it keeps that.
    [[nodiscard]] PEERKIT_DECL static std::size_t new_room(row const& r, std::size_t bytes) noexcept;
    PEERKIT_DECL void hold(row& r, byte_view bytes, shared_bytes memory, std::size_t room) noexcept;
    /// Of a row that is linked nowhere any more but in the queue.
    PEERKIT_DECL void release(id at) noexcept;

    std::size_t max_bytes_;
    detail::plain_vector<row> rows_;
    slot_column<std::uint32_t> column_; ///< by slot: 1 + index in `owners_`
    detail::plain_vector<owner_row> owners_;
    std::vector<std::uint32_t> free_owners_;
    id free_ = none;
    std::size_t size_ = 0;
    std::size_t bytes_ = 0;
    detail::transmit_queue<16, 4> news_;
    std::vector<std::uint32_t> marks_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/entry_store.ipp>
#endif

#endif
