// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The table of the members that a node knows.
#ifndef PEERKIT_GOSSIP_MEMBER_TABLE_HPP
#define PEERKIT_GOSSIP_MEMBER_TABLE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/detail/replay_window.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/digest_tree.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/shared_bytes.hpp>
#include <peerkit/gossip/members/shared_records.hpp>
#include <peerkit/gossip/members/slot_set.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// The index of a row. It does not change while the member is in the table.
using slot = std::uint32_t;
/// Means that there is no row.
inline constexpr slot no_slot = 0xffffffffU;

/// Returns a number for this version of a record. Nodes add up these numbers to compare their tables. `salt` changes
/// all numbers.
[[nodiscard]] constexpr std::uint64_t fingerprint(wire::record_view const& record, std::uint64_t salt = 0) noexcept {
    return fingerprint(record.short_id(), record.incarnation(), signature_mark(record.signature(), salt));
}

/// One row of the table: a member, and what this node knows about it.
///
/// The record is the announcement that the member has signed, byte for byte. Several data members are managed by other
/// parts of the engine, which are named in their comments.
struct alignas(64) member {
    /// A row has no free bits, so the values of `suspicion` from here on encode a `departure` instead.
    static constexpr std::uint16_t max_suspicions = 0xfffc;
    /// Means that no suspicion is running.
    static constexpr std::uint16_t no_suspicion = max_suspicions + static_cast<std::uint16_t>(departure::confirmed);

    short_id key{};
    time_point since{};               ///< when `state` last changed
    crypto::replay_window window{};   ///< the packets received from this member
    std::byte const* bytes = nullptr; ///< owned by the table
    std::uint16_t size : 11 = 0;
    std::uint16_t address : 3 = 0; ///< index of the announced address in use; managed by the address book
    std::uint16_t proven : 1 = 0;  ///< packets came from that address; managed by the address book
    std::uint16_t look : 1 = 0;    ///< another address may be better; managed by the address book
    std::uint8_t answered = 0;     ///< bit i: the member has answered at announced address i
    std::uint8_t barred = 0;       ///< bit i: the host program does not allow announced address i
    member_state state : 2 = member_state::alive;
    bool queued : 1 = false;        ///< an update waits to be sent; managed by the transmit queue
    bool used : 1 = false;          ///< false for a free row
    bool reported : 1 = false;      ///< the host program knows that this member is up, or this is the node itself
    bool in_order : 1 = false;      ///< the slot is in the probing order; survives `erase`; managed by the engine
    bool several : 1 = false;       ///< the record has more than one address
    bool elsewhere : 1 = false;     ///< reached at an address that is not in its record; managed by the return paths
    std::uint8_t transmits : 7 = 0; ///< how often the queued update was sent; managed by the transmit queue
    std::uint8_t met : 1 = 0;       ///< the member has this node's record of the current run; managed by the engine
    std::uint16_t suspicion = no_suspicion; ///< index of the running suspicion; managed by the suspicion set
    slot queue_next = no_slot;
    slot queue_previous = no_slot;

    /// Returns the bytes of the signed record. Valid until the record is replaced or the member is erased.
    [[nodiscard]] byte_view record_bytes() const noexcept { return {bytes, size}; }
    /// Returns a view of the signed record. Valid until the record is replaced or the member is erased.
    [[nodiscard]] wire::record_view record() const noexcept { return wire::record_view::trusted(record_bytes()); }
    /// Returns the incarnation of the record.
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return record().incarnation(); }
    /// Returns whether `suspicion` is the index of a running suspicion.
    [[nodiscard]] bool has_suspicion() const noexcept { return suspicion < max_suspicions; }
    /// Returns how the member departed; `confirmed` for a live one.
    [[nodiscard]] departure how_departed() const noexcept {
        return has_suspicion() ? departure::confirmed : static_cast<departure>(suspicion - max_suspicions);
    }
    /// Sets how the member departed. No suspicion may be running.
    void set_departure(departure how) noexcept {
        suspicion = static_cast<std::uint16_t>(max_suspicions + static_cast<std::uint16_t>(how));
    }
    /// Returns whether the member is dead and was forced to leave. Programs see it as `left`; the protocol treats it as
    /// dead, so that it can refute this.
    [[nodiscard]] bool forced_out() const noexcept {
        return state == member_state::dead && how_departed() >= departure::forced;
    }
    /// Returns whether the member was pruned, and is kept only until the other members have been told.
    [[nodiscard]] bool pruned() const noexcept { return how_departed() == departure::pruned; }
    /// Returns whether the member is dead only in the view of this node, which may have been cut off itself.
    [[nodiscard]] bool locally_dead() const noexcept { return how_departed() == departure::local; }
    /// Returns whether the identity of the member was revoked. Such a row is never removed.
    [[nodiscard]] bool revoked() const noexcept { return state == member_state::left && record().revoked(); }
    /// Returns whether all members should have this record, so that it counts when they compare their tables.
    [[nodiscard]] bool compared() const noexcept { return state <= member_state::suspect || revoked(); }
    /// Returns whether this node learnt about the member only after it was dead or had left. Such a record is not sent
    /// on.
    [[nodiscard]] bool hearsay() const noexcept { return state >= member_state::dead && !reported && !revoked(); }
    /// Returns whether the member has answered at the announced address with that index.
    [[nodiscard]] bool has_answered(std::size_t index) const noexcept { return (answered >> index & 1U) != 0; }
    /// Returns whether the host program allows the announced address with that index.
    [[nodiscard]] bool may_use(std::size_t index) const noexcept { return (barred >> index & 1U) == 0; }
    /// Returns whether the host program allows the address in use. If not, it allows none of the member.
    [[nodiscard]] bool usable() const noexcept { return may_use(address); }
    /// Returns the announced address in use.
    [[nodiscard]] ip_endpoint endpoint() const noexcept {
        return several ? record().gossip_endpoint(address) : record().first_endpoint();
    }
};

static_assert(sizeof(member) == 64);
static_assert(limits::record < 1U << 11U && limits::addresses <= 8);

/// The members that a node knows, found by their short id in constant time. Also has dead members and those that left,
/// until the engine removes them.
///
/// Rows do not move, so a reference stays valid until the member is erased. Once the number of members is stable,
/// nothing is allocated. Only one thread at a time may use a table.
///
/// @par Example
/// @code
/// membership::slot const at = table.find(id.short_id());
/// if (at != membership::no_slot) log(table[at].record().name());
/// table.for_each([](membership::slot, membership::member const& row) { use(row.endpoint()); });
/// @endcode
class member_table {
public:
    /// Creates an empty table.
    /// @param max_members the maximum number of rows, at most 2^24 - 1
    /// @param hash_key a random number that must stay secret, so that others cannot choose ids that make the table slow
    /// @param shared stores the records if several tables have the same ones; must outlive the table. Null: the table
    /// stores them itself.
    PEERKIT_DECL member_table(std::size_t max_members, std::uint64_t hash_key, shared_records* shared = nullptr);
    /// Takes the rows of another table.
    member_table(member_table&&) noexcept = default;
    member_table& operator=(member_table&&) = delete;
    /// Frees all rows and records.
    PEERKIT_DECL ~member_table();

    /// Returns the number of rows, dead members and those that left included.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    /// Returns the maximum number of rows.
    [[nodiscard]] std::size_t max_size() const noexcept { return max_; }
    /// Returns the number of members in one state.
    [[nodiscard]] std::size_t count(member_state state) const noexcept {
        return counts_[static_cast<std::size_t>(state)];
    }
    /// Returns the number of members that are alive or suspect.
    [[nodiscard]] std::size_t reachable() const noexcept {
        return count(member_state::alive) + count(member_state::suspect);
    }

    /// Returns the number of members with more than one address.
    [[nodiscard]] std::size_t with_several() const noexcept { return several_; }

    /// Returns a slot that is greater than those of all members.
    [[nodiscard]] slot end() const noexcept { return end_; }
    /// Returns the row of a slot, which must be below `end()`.
    /// @{
    [[nodiscard]] member& operator[](slot at) noexcept { return blocks_[at / block_rows]->rows[at % block_rows]; }
    [[nodiscard]] member const& operator[](slot at) const noexcept {
        return blocks_[at / block_rows]->rows[at % block_rows];
    }
    /// @}

    /// Returns the slot of a member, or `no_slot`.
    [[nodiscard]] slot find(short_id key) const noexcept {
        std::uint64_t const hash = hash_of(key);
        std::uint32_t const tag = tag_of(hash);
        for (std::size_t i = home(hash);; i = (i + 1) & mask()) {
            std::uint32_t const place = index_[i];
            if (place == no_slot) return no_slot;
            if ((place & ~slot_mask) != tag) continue; // a row of another key is not touched
            slot const at = place & slot_mask;
            if ((*this)[at].key == key) return at;
        }
    }

    /// Returns the slot of a member, or `no_slot`. Faster if `before` is the slot that the member had a moment ago.
    [[nodiscard]] slot find(short_id key, slot before) const noexcept {
        if (before < end_ && (*this)[before].used && (*this)[before].key == key) return before;
        return find(key);
    }

    /// Returns the slot of the member if the table has exactly this record, and `no_slot` otherwise. Faster than
    /// `find`, because it reads neither row nor record.
    [[nodiscard]] slot find_same(wire::record_view const& record) const noexcept {
        std::uint64_t const hash = hash_of(record.short_id());
        std::uint32_t const tag = tag_of(hash);
        for (std::size_t i = home(hash);; i = (i + 1) & mask()) {
            std::uint32_t const place = index_[i];
            if (place == no_slot) return no_slot;
            slot const at = place & slot_mask;
            if ((place & ~slot_mask) == tag &&
                blocks_[at / block_rows]->likenesses[at % block_rows] == likeness(record))
                return at;
        }
    }

    /// Loads what a following `find` reads into the cache of the processor. Only makes it faster.
    void expect(short_id key) const noexcept {
        prefetch(blocks_.begin());
        prefetch(&index_[home(hash_of(key))]);
    }
    /// Loads the row of a member into the cache of the processor. Returns its slot, or `no_slot`; in rare cases it is
    /// that of another member.
    [[nodiscard]] slot expect_row(short_id key) const noexcept {
        std::uint64_t const hash = hash_of(key);
        for (std::size_t i = home(hash);; i = (i + 1) & mask()) {
            std::uint32_t const place = index_[i];
            if (place == no_slot) return no_slot;
            if ((place & ~slot_mask) != tag_of(hash)) continue;
            prefetch(&(*this)[place & slot_mask]);
            return place & slot_mask;
        }
    }

    /// Adds a member that is not in the table yet, and returns its slot. Returns `no_slot` if the table is full.
    [[nodiscard]] PEERKIT_DECL slot insert(wire::record_view const& record, member_state state, time_point now);

    /// Replaces the record of a member with a newer one. The address in use stays the same if the new record has it;
    /// otherwise the first address is used.
    PEERKIT_DECL void replace(slot at, wire::record_view const& record);

    /// Changes the state of a member.
    PEERKIT_DECL void set_state(slot at, member_state state, time_point now) noexcept;

    /// Removes a member. It must not be in the transmit queue or the suspicion set any more.
    PEERKIT_DECL void erase(slot at) noexcept;

    /// Returns a member's record, which stays as it is when the table changes.
    [[nodiscard]] PEERKIT_DECL shared_bytes share_record(slot at) const;

    /// Returns whether a row has changed since `clear_changes`. The table notes its own changes of records, states and
    /// entries.
    [[nodiscard]] bool has_changes() const noexcept { return has_changes_; }
    /// Notes a change that was made directly to a row.
    void mark_changed(slot at) noexcept {
        changed_.set(at, true);
        has_changes_ = true;
    }
    /// Calls `f(slot)` for each changed row, which may be free by now.
    template <typename F>
    void for_each_changed(F const& f) const {
        if (has_changes_) changed_.for_each(f);
    }
    /// Forgets which rows have changed.
    void clear_changes() noexcept {
        if (std::exchange(has_changes_, false)) changed_.clear();
    }

    /// Returns the fingerprint of a member's record.
    [[nodiscard]] std::uint64_t record_fingerprint(slot at) const noexcept {
        return membership::fingerprint((*this)[at].record());
    }
    /// Returns the sum of the fingerprints of a member's record and entries.
    [[nodiscard]] std::uint64_t fingerprint(slot at) const noexcept { return record_fingerprint(at) + entries_sum(at); }
    /// Returns the sum of the fingerprints of a member's entries, as `set_entries_sum` has set it.
    [[nodiscard]] std::uint64_t entries_sum(slot at) const noexcept { return at < entries_.size() ? entries_[at] : 0; }
    /// Sets the sum of the fingerprints of a member's entries.
    PEERKIT_DECL void set_entries_sum(slot at, std::uint64_t sum);

    /// Returns sums of the fingerprints of all members that nodes compare. They are always up to date.
    [[nodiscard]] digest_tree const& digest() const noexcept { return digest_; }

    /// Returns a random slot below `end()`, or `no_slot` if the table is empty. The row can be free or in any state, so
    /// check it and try again if needed.
    template <Rng R>
    [[nodiscard]] slot any(R& rng) const noexcept {
        return end_ == 0 ? no_slot : static_cast<slot>(uniform(rng, std::uint64_t{end_}));
    }

    /// Returns the slot of a member that is alive or suspect, chosen uniformly, or `no_slot` if there is none.
    template <Rng R>
    [[nodiscard]] slot any_live(R& rng) const noexcept {
        std::size_t const live = reachable();
        if (live == 0) return no_slot;
        auto const rank = static_cast<slot>(uniform(rng, std::uint64_t{live}));
        return live == end_ ? rank : live_.select(rank);
    }

    /// Calls `f(slot, member const&)` for each member that is alive or suspect, without reading the other rows. `f`
    /// must not add or remove members, or change their state.
    template <typename F>
    void for_each_live(F&& f) const {
        live_.for_each([&](slot at) { f(at, (*this)[at]); });
    }

    /// Calls `f(slot, member const&)` for each member.
    template <typename F>
    void for_each(F&& f) const {
        for (slot at = 0; at < end_; ++at) {
            if (member const& row = (*this)[at]; row.used) f(at, row);
        }
    }

    /// Checks the table, for tests. Returns 0 if it is correct, or a number: 1 a count is wrong; 2 a member cannot be
    /// found; 3 a row does not fit its record; 4 there are too many rows; 5 the digest is wrong.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    static constexpr std::size_t block_rows = 128;
    static constexpr std::uint32_t slot_mask = 0xffffff;

    struct block {
        std::array<member, block_rows> rows;
        std::array<std::uint32_t, block_rows> likenesses{};
    };

    /// Tells a record from all others, for this table alone: the universal hash NH of UMAC (RFC 4418) over the
    /// signature. Its key does not leave the node, so no signer can aim at two records that look alike here. By chance
    /// this table takes one of 2^32 newer records for the one it holds, and gets the next one after it.
    [[nodiscard]] std::uint32_t likeness(wire::record_view const& record) const noexcept {
        std::byte const* const signature = record.signature().data();
        auto const keyed = [&](std::size_t i) {
            std::uint32_t word = 0; // in the byte order of this machine, which alone uses it
            std::memcpy(&word, signature + 4 * i, sizeof word);
            return word + likeness_keys_[i];
        };
        std::uint64_t sum = static_cast<std::uint64_t>(record.short_id()) + record.incarnation();
        for (std::size_t i = 0; i < likeness_keys_.size() / 2; ++i)
            sum += std::uint64_t{keyed(i)} * keyed(i + likeness_keys_.size() / 2);
        return static_cast<std::uint32_t>(sum * hash_key_ >> 32U);
    }
    /// Notes what is read of a record that the row holds now. `kept`: which of its addresses is the one in use.
    PEERKIT_DECL void describe(slot at, wire::record_view const& record,
                               std::optional<std::size_t> kept = std::nullopt) noexcept;
    /// Which addresses of a new record the row's member has answered at.
    [[nodiscard]] PEERKIT_DECL static std::uint8_t still_answered(member const& row,
                                                                  wire::record_view const& record) noexcept;
    PEERKIT_DECL void hold(member& row, byte_view bytes);
    PEERKIT_DECL void release(member& row) noexcept;

    [[nodiscard]] std::size_t mask() const noexcept { return index_.size() - 1; }
    [[nodiscard]] std::uint64_t hash_of(short_id key) const noexcept {
        std::uint64_t const word = (static_cast<std::uint64_t>(key) ^ hash_key_) * 0x9e3779b97f4a7c15ULL;
        return (word ^ (word >> 29U)) * hash_key_;
    }
    [[nodiscard]] std::size_t home(std::uint64_t hash) const noexcept {
        return static_cast<std::size_t>(hash >> 32U) & mask();
    }
    [[nodiscard]] static std::uint32_t tag_of(std::uint64_t hash) noexcept {
        return static_cast<std::uint32_t>(hash) & ~slot_mask;
    }
    PEERKIT_DECL void place(slot at) noexcept;
    PEERKIT_DECL void unplace(slot at) noexcept;
    PEERKIT_DECL void rehash(std::size_t slots);

    std::size_t max_;
    std::uint64_t hash_key_;
    std::array<std::uint32_t, 16> likeness_keys_{};
    shared_records* shared_;
    detail::plain_vector<std::unique_ptr<block>> blocks_;
    detail::plain_vector<std::uint32_t> index_; ///< a slot, and above `slot_mask` as many bits of the key's hash
    std::array<std::size_t, 4> counts_{};
    std::size_t size_ = 0;
    std::size_t several_ = 0;
    slot end_ = 0;
    slot free_ = no_slot;
    digest_tree digest_;
    std::vector<std::uint64_t> entries_; ///< by slot; empty as long as nobody has entries
    detail::slot_set live_;              ///< the members that are alive or suspect
    detail::slot_set changed_;
    bool has_changes_ = false;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/member_table.ipp>
#endif

#endif
