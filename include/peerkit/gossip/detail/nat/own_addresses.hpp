// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of the engine that learns where this node can be reached.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_OWN_ADDRESSES_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_OWN_ADDRESSES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detail/nat/observed_addresses.hpp>
#include <peerkit/wire/message.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Behind address translation, a node does not know the address that others have to use. Members tell it the address
/// that its packets come from. If several members name the same one, an event reports it, and the node announces that
/// address if its options say so.
///
/// Members also tell when they reach this node at none of the addresses that it announces.
class own_addresses : component<events, lifecycle, own_record, own_relays, path_selector, policy_calls> {
public:
    /// A member reports where it sees this node. `answer` is what the packet has led to so far.
    PEERKIT_DECL void on_observed(context node, wire::message const& m, origin const& from, reply const& answer);
    /// Forgets old reports.
    PEERKIT_DECL void expire(context node);
    /// A member is not admitted any more: what it reported does not count.
    void forget(short_id by) noexcept { seen_.forget(by); }
    /// This node announces other addresses than before.
    PEERKIT_DECL void on_addresses_changed() noexcept;

    /// Where several members see this node. None if they do not agree.
    [[nodiscard]] ip_endpoint observed(ip_family family) const noexcept { return seen_.believed(family); }
    /// Addresses of this host at which members see this node, and which it left out because it can announce no more.
    [[nodiscard]] std::vector<ip_address> const& omitted() const noexcept { return left_out_; }
    /// A member reported lately that it reaches this node at none of the addresses that it announces.
    [[nodiscard]] PEERKIT_DECL bool is_unreachable(time_point now) const noexcept;
    /// Signs the description of this node, with the address where others see it if that is wanted and there is room.
    [[nodiscard]] PEERKIT_DECL result<wire::record_view> sign(const_context node, std::uint64_t incarnation, bool left,
                                                              byte_span room) const;

private:
    static constexpr std::size_t most_left_out = 16;

    /// Whether members use an address of this host that it had to leave out.
    PEERKIT_DECL bool on_left_out(context node, ip_endpoint const& where, origin const& from);
    [[nodiscard]] PEERKIT_DECL static bool is_announced(const_context node, ip_address const& address) noexcept;
    PEERKIT_DECL void on_unreached(context node, ip_endpoint const& where, origin const& from);
    PEERKIT_DECL void adopt(context node);

    observed_addresses seen_;
    std::vector<ip_address> left_out_;
    short_id unreached_by_{};     ///< the first member that reported it
    time_point unreached_at_{};   ///< the latest report
    bool unreached_told_ = false; ///< the host knows it
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
