// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which members and entries are removed for new ones when there is no more room, and what is remembered of them.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_EVICTION_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_EVICTION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/entry_store.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_state.hpp>
#include <peerkit/membership/member_table.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Chooses the member that is removed from a full table for a new one, so that an attacker with few addresses cannot
/// fill the table. A key costs an attacker nothing, but an address at which a node answers does.
///
/// Looks at 64 rows, spread evenly over the table. An address (of IPv6: a /64) that an eighth of them announce is
/// crowded. A new member from another address replaces the member that has been dead the longest, or else the one that
/// came last to the most crowded address. A new member from a crowded address replaces only dead members with that
/// address.
class eviction {
public:
    static constexpr std::size_t looks = 64;
    /// So many rows with one address are a crowd: a part of those looked at, but not fewer than `least`.
    static constexpr std::size_t part = 8, least = 4;

    /// @param self is never chosen
    template <Rng R>
    eviction(member_table const& table, slot self, R& rng) noexcept : table_{&table} {
        look(self, table.any(rng));
    }

    /// The member that is removed for the one that `newcomer` describes; `no_slot` if there is none.
    [[nodiscard]] slot victim_for(wire::record_view const& newcomer) const noexcept;

private:
    struct claim {
        std::uint64_t place;
        slot by; ///< the member that announces it; members with a higher slot came later
        friend constexpr auto operator<=>(claim const&, claim const&) noexcept = default;
    };

    /// Fills `seen_` and `claims_` from rows that begin with `first`.
    void look(slot self, std::size_t first) noexcept;
    /// Which of two dead members is removed first. Revocations are removed last, and of these the latest first: so
    /// those of invented members do not displace real ones.
    [[nodiscard]] bool goes_before(slot one, slot other) const noexcept;
    [[nodiscard]] static std::uint64_t place_of(ip_address const& address) noexcept;
    [[nodiscard]] std::size_t crowd() const noexcept { return std::max(seen_count_ / part, least); }
    /// The members that announce that place.
    [[nodiscard]] std::span<claim const> at(std::uint64_t place) const noexcept;

    member_table const* table_;
    std::array<slot, looks> seen_;
    std::array<claim, looks * limits::addresses> claims_;
    std::size_t seen_count_ = 0;
    std::size_t claim_count_ = 0;
};

/// Chooses the member whose entries are dropped when those of all members together take too much memory.
///
/// Looks at 64 rows, spread evenly over the table. A member is known if it has answered this node at its address; a
/// member that has not may be invented. Entries of a known member are never dropped for those of an unknown one.
/// Otherwise these are dropped, in this order: all of a dead member, the longest dead first; those of an unknown
/// member, for a known one; those of the member with the most, as long as it has more than the newcomer will have.
class entry_eviction {
public:
    static constexpr std::size_t looks = 64;

    /// @param self its entries are never dropped
    template <Rng R>
    entry_eviction(member_table const& table, entry_store const& entries, slot self, R& rng) noexcept
        : table_{&table}, entries_{&entries}, self_{self}, first_{table.any(rng)} {}

    /// The member whose entries are dropped for `bytes` more of `owner`; `no_slot` if there is none.
    [[nodiscard]] slot victim_for(slot owner, std::size_t bytes) const noexcept;

private:
    /// Whether the member has answered this node at an address of its own.
    [[nodiscard]] static bool known(member const& row) noexcept { return row.answered != 0 || row.elsewhere; }

    member_table const* table_;
    entry_store const* entries_;
    slot self_;
    slot first_;
};

/// Remembers the last incarnation of members that were removed, so that old news does not bring them back. Of two
/// members with the same place only the later one is remembered, so a few old records may be accepted. Sixteen bytes a
/// place, allocated when the first member is removed. Not thread safe.
class forgotten {
public:
    static constexpr std::size_t places = 1024;

    void add(short_id key, std::uint64_t incarnation);
    /// Whether that incarnation, or a later one, was forgotten.
    [[nodiscard]] bool covers(short_id key, std::uint64_t incarnation) const noexcept;
    /// Whether it may have been forgotten: another member may have taken its place since.
    [[nodiscard]] bool may_cover(short_id key, std::uint64_t incarnation) const noexcept;

private:
    struct entry {
        short_id key{};
        std::uint64_t incarnation = 0;
    };
    [[nodiscard]] static std::size_t place_of(short_id key) noexcept;

    plain_vector<entry> held_;
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE slot eviction::victim_for(wire::record_view const& newcomer) const noexcept {
    slot oldest = no_slot;
    auto const consider = [&](slot at) {
        if ((*table_)[at].state >= member_state::dead && (oldest == no_slot || goes_before(at, oldest))) oldest = at;
    };
    bool crowded = false;
    for (std::size_t k = 0; k < newcomer.address_count(); ++k) {
        auto const neighbours = at(place_of(newcomer.gossip_endpoint(k).address));
        if (neighbours.size() < crowd()) continue;
        crowded = true;
        for (claim const& c : neighbours) consider(c.by);
    }
    if (crowded) return oldest;
    for (std::size_t i = 0; i < seen_count_; ++i) consider(seen_[i]);
    if (oldest != no_slot) return oldest;
    std::span<claim const> most;
    for (std::size_t i = 0; i < claim_count_;) {
        auto const here = at(claims_[i].place);
        if (here.size() > most.size()) most = here;
        i += here.size();
    }
    return most.size() >= crowd() ? most.back().by : no_slot;
}

PEERKIT_INLINE void eviction::look(slot self, std::size_t first) noexcept {
    std::size_t const end = table_->end(), count = std::min(end, looks);
    for (std::size_t i = 0; i < count; ++i) {
        auto const at = static_cast<slot>((first + i * (end / count)) % end);
        member const& row = (*table_)[at];
        if (!row.used || at == self) continue;
        seen_[seen_count_++] = at;
        wire::record_view const record = row.record();
        for (std::size_t k = 0; k < record.address_count(); ++k)
            claims_[claim_count_++] = {place_of(record.gossip_endpoint(k).address), at};
    }
    auto const begin = claims_.begin(), last = begin + static_cast<std::ptrdiff_t>(claim_count_);
    std::sort(begin, last);
    claim_count_ = static_cast<std::size_t>(std::unique(begin, last) - begin);
}

PEERKIT_INLINE bool eviction::goes_before(slot one, slot other) const noexcept {
    member const &a = (*table_)[one], &b = (*table_)[other];
    if (a.revoked() != b.revoked()) return b.revoked();
    return a.revoked() ? a.since > b.since : a.since < b.since;
}

PEERKIT_INLINE std::uint64_t eviction::place_of(ip_address const& address) noexcept {
    byte_view const bytes = address.bytes();
    if (bytes.size() == 4) return load_big<std::uint32_t>(bytes.data());
    return bytes.size() == 16 ? load_big<std::uint64_t>(bytes.data()) : 0;
}

PEERKIT_INLINE std::span<eviction::claim const> eviction::at(std::uint64_t place) const noexcept {
    std::span const all{claims_.data(), claim_count_};
    auto const first = std::lower_bound(all.begin(), all.end(), claim{place, 0});
    return {first, std::upper_bound(first, all.end(), claim{place, no_slot})};
}

PEERKIT_INLINE slot entry_eviction::victim_for(slot owner, std::size_t bytes) const noexcept {
    bool const owner_known = known((*table_)[owner]);
    std::size_t const will_have = entries_->bytes(owner) + bytes;
    slot dead = no_slot, unknown = no_slot, richest = no_slot;
    auto const richer = [&](slot at, slot than) {
        return than == no_slot || entries_->bytes(at) > entries_->bytes(than);
    };
    std::size_t const end = table_->end(), count = std::min(end, looks);
    for (std::size_t i = 0; i < count; ++i) {
        auto const at = static_cast<slot>((first_ + i * (end / count)) % end);
        member const& row = (*table_)[at];
        if (!row.used || at == self_ || at == owner || entries_->next(at, entry_store::none) == entry_store::none)
            continue;
        bool const at_known = known(row);
        if (at_known && !owner_known) continue;
        if (row.state >= member_state::dead) {
            if (dead == no_slot || row.since < (*table_)[dead].since) dead = at;
        } else if (at_known != owner_known) {
            if (richer(at, unknown)) unknown = at;
        } else if (entries_->bytes(at) > will_have && richer(at, richest)) {
            richest = at;
        }
    }
    return dead != no_slot ? dead : unknown != no_slot ? unknown : richest;
}

PEERKIT_INLINE void forgotten::add(short_id key, std::uint64_t incarnation) {
    held_.reserve(places);
    while (held_.size() < places) held_.emplace_back();
    held_[place_of(key)] = {key, incarnation};
}

PEERKIT_INLINE bool forgotten::covers(short_id key, std::uint64_t incarnation) const noexcept {
    if (held_.empty()) return false;
    entry const& found = held_[place_of(key)];
    return found.key == key && incarnation <= found.incarnation;
}

PEERKIT_INLINE bool forgotten::may_cover(short_id key, std::uint64_t incarnation) const noexcept {
    if (held_.empty()) return false;
    entry const& found = held_[place_of(key)];
    return found.key != short_id{} && (found.key != key || incarnation <= found.incarnation);
}

PEERKIT_INLINE std::size_t forgotten::place_of(short_id key) noexcept {
    return static_cast<std::size_t>(static_cast<std::uint64_t>(key) % places);
}
#endif

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
