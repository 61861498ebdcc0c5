// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/name_policy.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAME_POLICY_IPP
#define PEERKIT_GOSSIP_IMPL_NAME_POLICY_IPP

#include <peerkit/gossip/name_policy.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

namespace detail {

PEERKIT_DECL void name_index::note(membership::slot at, std::string_view name) {
    (void)index_.note(at, membership::detail::slot_index::hash_of(as_bytes(name)));
}

PEERKIT_DECL membership::slot name_index::find(membership::member_table const& table, std::string_view name,
                                               membership::slot except) const noexcept {
    using namespace membership;
    for (slot at = index_.first(membership::detail::slot_index::hash_of(as_bytes(name))); at != no_slot;
         at = index_.next(at)) {
        member const& row = table[at];
        if (at != except && row.used && row.state <= member_state::suspect && row.record().name() == name) return at;
    }
    return no_slot;
}

} // namespace detail

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
