// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of membership/detail/entry_eviction.hpp.
#ifndef PEERKIT_MEMBERSHIP_IMPL_ENTRY_EVICTION_IPP
#define PEERKIT_MEMBERSHIP_IMPL_ENTRY_EVICTION_IPP

#include <peerkit/membership/detail/entry_eviction.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL slot entry_eviction::victim_for(slot owner, std::size_t bytes) const noexcept {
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

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
