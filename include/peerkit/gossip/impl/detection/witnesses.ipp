// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/detection/witnesses.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DETECTION_WITNESSES_IPP
#define PEERKIT_GOSSIP_IMPL_DETECTION_WITNESSES_IPP

#include <peerkit/gossip/detail/detection/ring.hpp>
#include <peerkit/gossip/detail/detection/witnesses.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL witness_set::witness_set(membership::member_table const& table, short_id self, short_id subject,
                                      std::uint64_t incarnation) noexcept {
    auto const coarse = static_cast<std::uint32_t>(incarnation >> 8U);
    std::uint64_t const order = ring_place(subject, coarse);
    for (membership::slot at = 0; at < table.end(); ++at) {
        membership::member const& row = table[at];
        if (!row.used || row.state != membership::member_state::alive) continue;
        if (row.key == self || row.key == subject) continue;
        show(row.key, ring_place(static_cast<short_id>(static_cast<std::uint64_t>(row.key) ^ order), 0));
    }
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
