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
    [[nodiscard]] PEERKIT_DECL slot victim_for(wire::record_view const& newcomer) const noexcept;

private:
    struct claim {
        std::uint64_t place;
        slot by; ///< the member that announces it; members with a higher slot came later
        friend constexpr auto operator<=>(claim const&, claim const&) noexcept = default;
    };

    /// Fills `seen_` and `claims_` from rows that begin with `first`.
    PEERKIT_DECL void look(slot self, std::size_t first) noexcept;
    /// Which of two dead members is removed first. Revocations are removed last, and of these the latest first: so
    /// those of invented members do not displace real ones.
    [[nodiscard]] PEERKIT_DECL bool goes_before(slot one, slot other) const noexcept;
    [[nodiscard]] PEERKIT_DECL static std::uint64_t place_of(ip_address const& address) noexcept;
    [[nodiscard]] std::size_t crowd() const noexcept { return std::max(seen_count_ / part, least); }
    /// The members that announce that place.
    [[nodiscard]] PEERKIT_DECL std::span<claim const> at(std::uint64_t place) const noexcept;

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
    [[nodiscard]] PEERKIT_DECL slot victim_for(slot owner, std::size_t bytes) const noexcept;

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

    PEERKIT_DECL void add(short_id key, std::uint64_t incarnation);
    /// Whether that incarnation, or a later one, was forgotten.
    [[nodiscard]] PEERKIT_DECL bool covers(short_id key, std::uint64_t incarnation) const noexcept;
    /// Whether it may have been forgotten: another member may have taken its place since.
    [[nodiscard]] PEERKIT_DECL bool may_cover(short_id key, std::uint64_t incarnation) const noexcept;

private:
    struct entry {
        short_id key{};
        std::uint64_t incarnation = 0;
    };
    [[nodiscard]] PEERKIT_DECL static std::size_t place_of(short_id key) noexcept;

    plain_vector<entry> held_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/membership/impl/eviction.ipp>
#endif

#endif
