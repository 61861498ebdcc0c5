// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which members are removed for new ones when there is no more room.
#ifndef PEERKIT_GOSSIP_MEMBERS_EVICTION_HPP
#define PEERKIT_GOSSIP_MEMBERS_EVICTION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_table.hpp>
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

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/eviction.ipp>
#endif

#endif
