// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the member whose entries are evicted when the store of entries is full.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_ENTRY_EVICTION_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_ENTRY_EVICTION_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/entry_store.hpp>
#include <peerkit/membership/detail/eviction.hpp>
#include <peerkit/membership/member_table.hpp>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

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

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/membership/impl/entry_eviction.ipp>
#endif

#endif
