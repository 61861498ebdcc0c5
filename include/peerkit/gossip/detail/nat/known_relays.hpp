// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that are willing to relay, and the order in which a hidden member asks them.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_KNOWN_RELAYS_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_KNOWN_RELAYS_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_table.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// All nodes put the relays into the same order for one member, and into another for the next. So the load spreads, and
/// a node can guess the relays of a member whose record does not name them.
class known_relays {
public:
    /// True in most clusters.
    [[nodiscard]] bool empty() const noexcept { return relays_.empty(); }
    [[nodiscard]] PEERKIT_DECL bool contains(short_id key) const noexcept;

    /// The record of another member is new. Returns whether the member is a relay.
    PEERKIT_DECL bool on_record(wire::record_view const& record);
    PEERKIT_DECL void forget(short_id key) noexcept;

    /// The live relay that follows `after` in the order of `member`: the first one if `after` is zero, and zero behind
    /// the last one. Relays that are hidden themselves count only if there is no other.
    [[nodiscard]] PEERKIT_DECL short_id next_for(membership::member_table const& table, short_id member,
                                                 short_id after = {}) const noexcept;

private:
    struct relay {
        short_id key{};
        bool hidden = false;
    };

    membership::detail::plain_vector<relay> relays_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/nat/known_relays.ipp>
#endif

#endif
