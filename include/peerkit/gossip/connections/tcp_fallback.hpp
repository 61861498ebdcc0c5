// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps a node reachable where UDP is blocked.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_TCP_FALLBACK_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_TCP_FALLBACK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Remembers the members that respond only over TCP, and tunnels datagrams through relays if no UDP arrives at all.
///
/// A tunnel is a TCP connection to a relay that carries whole, encrypted datagrams. Both ends treat its remote endpoint
/// as an ordinary UDP address, so the relay sees a member behind NAT, and probing and relaying work unchanged. Bulk
/// data uses other connections. Both fallbacks retry UDP once per probe period, and end as soon as it works.
class tcp_fallback : component<connection_table, events, known_relays, path_selector, relay_server, transport> {
public:
    /// @name Requests
    /// @{
    /// A request succeeded over TCP after its datagrams went unanswered.
    PEERKIT_DECL void on_datagrams_failed(short_id key);
    /// Whether a new request should skip UDP. If so, this also retries UDP when that is due.
    [[nodiscard]] PEERKIT_DECL bool is_needed(context node, slot at);
    void prefer_udp(short_id key) noexcept {
        tcp_only_.erase_if([key](tcp_only_member const& known) { return known.key == key; });
    }
    /// @}

    /// @name Tunnels
    /// @{
    [[nodiscard]] bool is_udp_blocked() const noexcept { return is_udp_blocked_; }
    [[nodiscard]] bool has_tunnels() const noexcept { return !tunnels_.empty(); }
    /// Returns false if no tunnel leads to `to`. A congested tunnel drops the datagram.
    [[nodiscard]] PEERKIT_DECL bool send(context node, ip_endpoint const& to, slot receiver, byte_view datagram);
    /// A probe's direct pings went unanswered.
    PEERKIT_DECL void on_unanswered(context node);
    PEERKIT_DECL void on_dialled(context node, stream_state& s);
    /// Turns an inbound connection into a tunnel, if this node is a relay and knows the member.
    [[nodiscard]] PEERKIT_DECL bool accept(context node, stream_state& s);
    PEERKIT_DECL void on_closed(context node, stream_state const& s) noexcept;
    /// Call after the process was paused for `gap`, because a closed tunnel must outlast the probes that used it.
    PEERKIT_DECL void postpone(duration gap) noexcept;
    /// Keeps tunnelled datagrams from counting as evidence that UDP works.
    void count_tunnelled(std::uint64_t accepted) noexcept { expected_datagrams_ += accepted; }
    /// Returns when to call it again.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);
    /// @}

private:
    /// Other members may have chosen any relay, so a node connects to more than its own two.
    static constexpr std::size_t max_relays = 8;
    static constexpr std::size_t max_unread_bytes = std::size_t{128} << 10U;

    struct tcp_only_member {
        short_id key{};
        time_point next_ping{};
    };
    struct tunnel {
        stream_id stream{};
        short_id partner{};
        ip_endpoint where{};
        time_point usable_at{};
        time_point expires = never; ///< once closed, it absorbs what running probes still send to its endpoint
    };

    [[nodiscard]] PEERKIT_DECL bool has_received_udp(context node) const noexcept;
    PEERKIT_DECL void add(context node, stream_state& s, time_point usable_at);
    PEERKIT_DECL void maintain(context node, short_id relay);

    membership::detail::plain_vector<tunnel> tunnels_;
    membership::detail::plain_vector<tcp_only_member> tcp_only_;
    bool is_udp_blocked_ = false;
    bool is_testing_udp_ = false;
    std::uint64_t expected_datagrams_ = 0; ///< `counters::datagrams_accepted` for as long as UDP stays blocked
    time_point next_check_ = never;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
