// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The eviction policy of the entry store.
#ifndef PEERKIT_GOSSIP_MEMBERS_ENTRY_EVICTION_HPP
#define PEERKIT_GOSSIP_MEMBERS_ENTRY_EVICTION_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/entry_store.hpp>

#include <algorithm>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// Sampled eviction: picks the member whose entries make way when the entry store reaches its memory limit.
///
/// It samples rows evenly from a random offset. A member is *verified* once it has responded at its address; any other
/// may be a Sybil, and never displaces a verified member's entries. In order of preference, the victim is:
/// 1. the member that has been dead the longest;
/// 2. for a verified writer, the unverified member with the most bytes;
/// 3. the member with the most bytes, if that is more than the writer will have.
class entry_eviction {
public:
    static constexpr std::size_t sample_size = 64;

    /// @param self this node, which is never a victim
    template <Rng R>
    entry_eviction(member_table const& table, entry_store const& entries, slot self, R& rng) noexcept
        : table_{&table}, entries_{&entries}, self_{self}, first_{table.any(rng)} {}

    /// Returns the member to evict so that `owner` can store `bytes` more, or `no_slot`.
    [[nodiscard]] slot victim_for(slot owner, std::size_t bytes) const noexcept {
        bool const is_owner_verified = is_verified((*table_)[owner]);
        std::size_t const owner_total = entries_->bytes(owner) + bytes;
        slot dead = no_slot, unverified = no_slot, largest = no_slot;
        auto const is_larger = [&](slot at, slot than) {
            return than == no_slot || entries_->bytes(at) > entries_->bytes(than);
        };
        std::size_t const end = table_->end(), count = std::min(end, sample_size);
        for (std::size_t i = 0; i < count; ++i) {
            auto const at = static_cast<slot>((first_ + i * (end / count)) % end);
            member const& row = (*table_)[at];
            if (!row.used || at == self_ || at == owner || entries_->next(at, entry_store::none) == entry_store::none)
                continue;
            bool const is_row_verified = is_verified(row);
            if (is_row_verified && !is_owner_verified) continue;
            if (row.state >= member_state::dead) {
                if (dead == no_slot || row.since < (*table_)[dead].since) dead = at;
            } else if (is_row_verified != is_owner_verified) {
                if (is_larger(at, unverified)) unverified = at;
            } else if (entries_->bytes(at) > owner_total && is_larger(at, largest)) {
                largest = at;
            }
        }
        return dead != no_slot ? dead : unverified != no_slot ? unverified : largest;
    }

private:
    [[nodiscard]] static bool is_verified(member const& row) noexcept { return row.answered != 0 || row.elsewhere; }

    member_table const* table_;
    entry_store const* entries_;
    slot self_;
    slot first_;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
