// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Learns the addresses at which other members reach this node.
#ifndef PEERKIT_GOSSIP_NAT_OWN_ADDRESSES_HPP
#define PEERKIT_GOSSIP_NAT_OWN_ADDRESSES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/nat/observed_addresses.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// STUN-style address discovery. Members report the source address of this node's packets, which behind NAT is
/// its observed (server-reflexive) address. Once several agree, an `address_observed` event is raised, and with
/// `advertise_observed` the node announces that address. Members also report when none of the announced ones works.
class own_addresses : component<events, lifecycle, own_relays, path_selector, policy_calls, upcalls> {
public:
    /// Handles an `observed` message. `answer` tells which pings and acks preceded it in the packet.
    PEERKIT_DECL void on_observed(context node, wire::message const& report, origin const& from,
                                  packet_notes const& said, reply const& answer);
    PEERKIT_DECL void expire(context node);
    /// Discards the reports of a member that is no longer admitted.
    void forget(short_id by) noexcept { reports_.forget(by); }
    /// Allows another `unreachable_address` event.
    void on_addresses_changed() noexcept {
        first_reporter_ = {};
        unreachable_notified_ = false;
    }

    /// The address on which several members agree, or an empty endpoint.
    [[nodiscard]] ip_endpoint observed(ip_family family) const noexcept { return reports_.believed(family); }
    /// This host's addresses that members use, but that did not fit into the record.
    [[nodiscard]] std::vector<ip_address> const& omitted() const noexcept { return omitted_; }
    /// Whether a member has reported in the last minute that it reaches none of the announced addresses.
    [[nodiscard]] PEERKIT_DECL bool is_unreachable(time_point now) const noexcept;
    /// Signs this node's record into `buffer`, with the observed addresses if they are to be advertised and fit.
    [[nodiscard]] PEERKIT_DECL result<wire::record_view> sign(const_context node, std::uint64_t incarnation, bool left,
                                                              byte_span buffer) const;

private:
    static constexpr std::size_t max_omitted = 16;

    /// A member uses an address of this host. If the record is full, notifies the application once, so that it can
    /// choose other addresses; otherwise the omission was deliberate. Returns whether `omitted` now has the address.
    PEERKIT_DECL bool on_host_address(context node, ip_endpoint const& where, origin const& from);
    /// Ignores the port, because a NAT with port forwarding may still rewrite the source port of outbound packets.
    [[nodiscard]] PEERKIT_DECL static bool is_announced(const_context node, ip_address const& address) noexcept;
    PEERKIT_DECL void on_unreachable(context node, ip_endpoint const& where, origin const& from);
    PEERKIT_DECL void on_consensus_changed(context node);

    observed_addresses reports_;
    std::vector<ip_address> omitted_;
    short_id first_reporter_{};   ///< the first member to report this node unreachable
    time_point unreachable_at_{}; ///< the latest such report
    bool unreachable_notified_ = false;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
