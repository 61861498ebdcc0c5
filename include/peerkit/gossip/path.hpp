// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a node reaches a member: directly, through a relay, or not at all.
#ifndef PEERKIT_GOSSIP_PATH_HPP
#define PEERKIT_GOSSIP_PATH_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A member that announces this capability is a relay: it forwards encrypted messages between members that cannot
/// reach each other. `net::node_config::relay` sets it.
inline constexpr std::string_view relay_capability = "peerkit/relay";

/// Limits on the traffic that a relay forwards.
///
/// @par Example
/// @code
/// config.relay = true;
/// config.relay_limits.bytes_per_second = 1'000'000;
/// @endcode
struct relay_limits {
    /// The rate limit per sending member, applied separately to UDP and TCP. Excess datagrams are dropped, and
    /// connections are throttled. From 64 KiB to 256 MiB.
    std::uint32_t bytes_per_second = std::uint32_t{4} << 20U;
    /// The maximum number of relayed TCP connections. A pair of members that exchange large messages uses two. They do
    /// not count towards `tunables::max_streams`.
    std::uint16_t streams = 512;

    [[nodiscard]] friend constexpr bool operator==(relay_limits const&, relay_limits const&) noexcept = default;
};

/// Validates a relay's limits, as a node does when it starts.
/// @par Errors
/// `bad_tunables`; its field gives the accepted range
[[nodiscard]] constexpr result<void> check(relay_limits const& requested) noexcept {
    if (requested.bytes_per_second >= 64U << 10U && requested.bytes_per_second <= 256U << 20U) return {};
    return fail(gossip_error::bad_tunables, 0, "64 KiB <= relay_limits.bytes_per_second <= 256 MiB");
}

/// The kind of path from this node to a member.
enum class path_kind : std::uint8_t {
    untried, ///< the member has not answered this node yet, and nothing has failed
    direct,  ///< datagrams go to the member's own address or its NAT's
    relayed, ///< datagrams go through a relay
    none,    ///< no path works from this node, although others may reach the member
};

/// Returns the enumerator's name, such as "relayed".
[[nodiscard]] constexpr std::string_view to_string(path_kind kind) noexcept {
    switch (kind) {
    case path_kind::untried: return "untried";
    case path_kind::direct: return "direct";
    case path_kind::relayed: return "relayed";
    case path_kind::none: return "none";
    }
    return "unknown";
}

/// The current path to a member, as reported in `explanation::path`.
///
/// @par Example
/// @code
/// auto const why = node.explain(id);
/// if (why && why->path.kind == gossip::path_kind::relayed) log("through", to_string(why->path.relay));
/// @endcode
struct member_path {
    path_kind kind = path_kind::untried;
    ip_endpoint where{};      ///< the destination of a direct path
    short_id relay{};         ///< the relay of a relayed path
    bool hidden = false;      ///< the member announces that it is behind NAT or a firewall
    bool needs_relay = false; ///< it is `hidden`, and none of its relays is alive

    [[nodiscard]] friend constexpr bool operator==(member_path const&, member_path const&) noexcept = default;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
