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

/// A member that announces this capability is a relay: it passes sealed messages between members that cannot reach each
/// other. `net::node_config::relay` sets it.
inline constexpr std::string_view relay_capability = "peerkit/relay";

/// What a relay does for other members at most.
///
/// @par Example
/// @code
/// config.relay = true;
/// config.relay_limits.bytes_per_second = 1'000'000;
/// @endcode
struct relay_limits {
    /// What one member may send through the relay: so much in datagrams, and as much over connections. Further
    /// datagrams are dropped, and connections are slowed down. From 64 KiB to 256 MiB.
    std::uint32_t bytes_per_second = std::uint32_t{4} << 20U;
    /// TCP connections that the relay holds for others. Two members that exchange large messages take two. They do
    /// not count for `tunables::max_streams`.
    std::uint16_t streams = 512;

    [[nodiscard]] friend constexpr bool operator==(relay_limits const&, relay_limits const&) noexcept = default;
};

/// Checks the limits of a relay. A node does this when it starts.
/// @par Errors
/// `bad_tunables`; its field names what is allowed
[[nodiscard]] constexpr result<void> check(relay_limits const& chosen) noexcept {
    if (chosen.bytes_per_second >= 64U << 10U && chosen.bytes_per_second <= 256U << 20U) return {};
    return fail(gossip_error::bad_tunables, 0, "64 KiB <= relay_limits.bytes_per_second <= 256 MiB");
}

/// The kinds of paths from a node to a member.
enum class path_kind : std::uint8_t {
    untried, ///< the member has not answered this node yet, and nothing has failed
    direct,  ///< datagrams go to an address of the member, or of its router
    relayed, ///< datagrams go through a relay
    none,    ///< the member answers this node on no path; others may reach it
};

/// Returns the name of the value, such as "relayed".
[[nodiscard]] constexpr std::string_view to_string(path_kind kind) noexcept {
    switch (kind) {
    case path_kind::untried: return "untried";
    case path_kind::direct: return "direct";
    case path_kind::relayed: return "relayed";
    case path_kind::none: return "none";
    }
    return "unknown";
}

/// How a node reaches a member now. `explanation::path` has one.
///
/// @par Example
/// @code
/// auto const why = node.explain(id);
/// if (why && why->path.kind == gossip::path_kind::relayed) log("through", to_string(why->path.relay));
/// @endcode
struct member_path {
    path_kind kind = path_kind::untried;
    ip_endpoint where{};      ///< where a direct path leads
    short_id relay{};         ///< of a relayed path
    bool hidden = false;      ///< the member announces that it is behind address translation or a firewall
    bool needs_relay = false; ///< it is hidden, and names no relay that is alive

    [[nodiscard]] friend constexpr bool operator==(member_path const&, member_path const&) noexcept = default;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
