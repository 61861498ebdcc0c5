// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The addresses at which other members see this node.
#ifndef PEERKIT_GOSSIP_NAT_OBSERVED_ADDRESSES_HPP
#define PEERKIT_GOSSIP_NAT_OBSERVED_ADDRESSES_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Behind address translation a node does not know the address that others have to use; they do, because its packets
/// come from there. One member may err or lie, so an endpoint is believed when several members name the same one within
/// a window, address and port: where every destination sees another port, nothing can be announced.
///
/// The latest vote of each member and family counts, and of all votes the latest `most`. Not thread safe.
class observed_addresses {
public:
    static constexpr std::size_t needed = 3;                     ///< members that have to agree
    static constexpr std::size_t most = 16;                      ///< votes kept
    static constexpr duration window = std::chrono::minutes{10}; ///< a vote counts this long
    static constexpr duration pause = std::chrono::minutes{1};   ///< between changes of what is believed

    /// Whether a member whose packet came from `witness` can have seen this node at `seen`: a unicast address that is
    /// not bound to one machine or link, and none of a private network if the witness itself is outside.
    [[nodiscard]] static constexpr bool plausible(ip_address const& seen, ip_address const& witness) noexcept {
        switch (classify(seen)) {
        case address_class::global_v6:
        case address_class::global_v4: return true;
        case address_class::private_use:
        case address_class::overlay: {
            address_class const from = classify(witness);
            return from != address_class::global_v6 && from != address_class::global_v4;
        }
        default: return false;
        }
    }

    /// `by` sees this node at `where`. True if something else is believed now; ask `changed` then.
    [[nodiscard]] PEERKIT_DECL bool note(ip_endpoint const& where, short_id by, time_point now) noexcept;
    /// The vote of this member does not count any more; `expire` tells what follows from that.
    PEERKIT_DECL void forget(short_id by) noexcept;
    /// Lets old votes go. True if something else is believed now.
    [[nodiscard]] PEERKIT_DECL bool expire(time_point now) noexcept;

    /// None if nothing is.
    [[nodiscard]] PEERKIT_DECL ip_endpoint believed(ip_family family) const noexcept;
    /// Whether the last call that returned true changed what is believed of this family.
    [[nodiscard]] bool changed(ip_family family) const noexcept { return of(family).changed; }
    /// How many members say so.
    [[nodiscard]] PEERKIT_DECL std::size_t observers(ip_family family) const noexcept;
    [[nodiscard]] bool any() const noexcept { return beliefs_[0].where || beliefs_[1].where; }

private:
    struct vote {
        ip_endpoint where{};
        short_id by{};
        time_point when = time_point::min();
    };
    struct belief {
        ip_endpoint where{};
        bool changed = false;
    };

    [[nodiscard]] PEERKIT_DECL belief const& of(ip_family family) const noexcept;
    [[nodiscard]] PEERKIT_DECL ip_family family_of(belief const& b) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::size_t count(ip_endpoint const& where) const noexcept;

    std::array<vote, most> votes_{};
    std::array<belief, 2> beliefs_{};
    time_point next_change_ = time_point::min();
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/nat/observed_addresses.ipp>
#endif

#endif
