// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Detects whether this node is behind NAT or a firewall, and maintains its relays.
#ifndef PEERKIT_GOSSIP_NAT_OWN_RELAYS_HPP
#define PEERKIT_GOSSIP_NAT_OWN_RELAYS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A node behind NAT or a firewall can be reached only by those it has contacted first. It says so in its record and
/// names up to two relays. Once per probe period it sends each a keepalive ping, which refreshes the NAT mapping and
/// detects a failed relay.
///
/// - *NAT* is assumed if members observe a source address that this host does not have, and either the cluster has a
///   relay or some member reaches none of the announced addresses.
/// - *A firewall* is assumed if a member needed help to reach this node, and the *inbound test* then fails: a relay
///   acknowledges pings but cannot connect back.
///
/// Without such evidence, and while the node's probes succeed, this class sends nothing.
class own_relays
    : component<connection_table, known_relays, lifecycle, path_selector, tcp_fallback, transport, upcalls> {
public:
    /// The block in this node's record. Empty if the node is directly reachable.
    [[nodiscard]] std::optional<wire::detail::hidden_block> const& announced() const noexcept { return announced_; }
    /// This node's server-reflexive address, preferably as a relay observes it. Empty if no NAT has been observed.
    [[nodiscard]] ip_endpoint const& observed_address() const noexcept { return observed_; }

    /// The member `by` observes this node at an address that this host does not have.
    PEERKIT_DECL void on_nat_observed(context node, ip_endpoint const& where, short_id by);
    /// A member reaches none of this node's announced addresses.
    PEERKIT_DECL void on_unreachable(context node);
    /// A member needed a relay, an indirect ping or connection reversal to reach this node. Starts an inbound test.
    PEERKIT_DECL void on_inbound_failure(context node);
    /// Pings a relay, at most once per probe period. A node that has only probed members behind NAT gets no acks, and
    /// needs the relay's to learn that it is behind NAT itself.
    PEERKIT_DECL void on_probe_timeout(context node);
    PEERKIT_DECL void on_new_relay(context node);
    /// Handles the ack for a direct ping. Returns true if `from` is one of this node's relays.
    PEERKIT_DECL bool on_ack(context node, short_id from);
    /// A member has connected at this node's request, which passes the inbound test if it is the relay under test.
    PEERKIT_DECL void on_dialled_back(context node, short_id from);
    /// Lets the evidence of NAT expire soon, unless it is confirmed at the new addresses.
    PEERKIT_DECL void on_addresses_changed(const_context node) noexcept;
    /// Returns the next deadline.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);

private:
    /// Also the interval between conclusive inbound tests.
    static constexpr duration evidence_ttl = std::chrono::minutes{10};
    /// The consecutive unacknowledged pings after which a confirmed relay, or a new one, is given up.
    static constexpr std::uint8_t max_misses = 8, max_initial_misses = 4;
    /// The hellos sent to the address of a lost relay, at four per probe period.
    static constexpr std::uint8_t max_reconnects = 60;
    /// The `connect` requests in an inbound test, at one per probe period.
    static constexpr std::uint8_t test_requests = 4;

    struct reservation {
        short_id relay{};       ///< zero if unused
        bool confirmed = false; ///< the relay has acknowledged a keepalive
        std::uint8_t misses = 0;
        time_point next{}; ///< of the next keepalive
    };
    struct inbound_test {
        short_id relay{}; ///< zero if no test is running
        std::uint8_t requests = 0;
        std::uint8_t acks = 0; ///< for the pings that accompany the requests
        time_point next{};     ///< of the next request, or the earliest next test
    };

    [[nodiscard]] PEERKIT_DECL bool needs_relays(const_context node) const noexcept;
    /// Cycles through the live relays that have no reservation. Returns zero if there is none.
    [[nodiscard]] PEERKIT_DECL short_id next_relay(const_context node) noexcept;
    /// Pings the relay, after replacing it if it has failed.
    PEERKIT_DECL void keep_alive(context node, reservation& reserved);
    /// A restarted relay cannot contact a node behind NAT, so the node must find it. Returns when to try again.
    [[nodiscard]] PEERKIT_DECL time_point reconnect_lost_relay(context node);
    PEERKIT_DECL void wake_if_relays_needed(context node) const;
    PEERKIT_DECL void continue_inbound_test(context node);
    /// Re-signs this node's record if its block has changed, at most once per probe period.
    PEERKIT_DECL void announce(context node, bool behind_nat);

    std::optional<wire::detail::hidden_block> announced_;
    std::array<reservation, wire::detail::hidden_block::most_relays> reservations_{};
    inbound_test test_{};
    bool is_firewalled_ = false; ///< the result of the latest conclusive inbound test
    ip_endpoint observed_{};
    short_id last_candidate_{};
    ip_endpoint last_relay_{}; ///< the address of the relay that responded last
    std::uint8_t reconnects_left_ = 0;
    time_point next_reconnect_{};
    time_point nat_observed_until_{};
    time_point unreachable_until_{};
    time_point next_announcement_{};
    time_point next_discovery_ping_{}; ///< rate limit for `on_probe_timeout`
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
