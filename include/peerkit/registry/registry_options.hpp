// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The options of a registry.
#ifndef PEERKIT_REGISTRY_REGISTRY_OPTIONS_HPP
#define PEERKIT_REGISTRY_REGISTRY_OPTIONS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/detail/node_table.hpp>
#include <peerkit/registry/error.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// The role of a registry.
enum class registry_role : std::uint8_t {
    root,       ///< decides on all writes; there is one for each network
    secondary,  ///< public replica; forwards writes to the root
    integrated, ///< replica inside a node, for its machine; forwards writes to the root
};

/// Returns the name of the role, such as "root".
[[nodiscard]] constexpr std::string_view to_string(registry_role role) noexcept {
    switch (role) {
    case registry_role::root: return "root";
    case registry_role::secondary: return "secondary";
    case registry_role::integrated: return "integrated";
    }
    return "unknown";
}
/// Returns the role with this name, or none.
[[nodiscard]] constexpr std::optional<registry_role> parse_role(std::string_view text) noexcept {
    if (text == "root") return registry_role::root;
    if (text == "secondary") return registry_role::secondary;
    if (text == "integrated") return registry_role::integrated;
    return std::nullopt;
}

/// Limit for the requests of one source address.
struct source_rate {
    std::uint32_t per_second = 0; ///< on average; 0: no limit
    std::uint32_t burst = 0;      ///< at the same time
};

/// Options of a registry. The defaults fit a registry for up to 100,000 nodes.
struct registry_options {
    registry_role role = registry_role::root;
    network_id network{}; ///< only nodes of this network can register
    std::string name{};   ///< of this registry, up to 63 bytes; each replica needs its own
    /// Names and addresses by which nodes reach this registry if they differ from its own, for example those of a
    /// proxy. Port 0 stands for all ports. A node that uses another address is refused.
    std::vector<endpoint> names{};
    std::string token{}; ///< secret that all registries of the network share; empty: replicas cannot write
    /// Token that every client needs, even on this machine; empty: none. It must differ from `token`. A root that has
    /// one refuses replicas that have none.
    std::string client_token{};
    node_table::options table{}; ///< limits for the number of nodes

    duration heartbeat_interval = std::chrono::seconds{30}; ///< interval that nodes are asked to use
    unsigned missed_heartbeats = 3;                         ///< in a row, until a node is offline
    duration heartbeat_grace = std::chrono::seconds{5};     ///< additional time for the last heartbeat to arrive
    duration expire_after = std::chrono::minutes{10};       ///< time offline until a node is removed
    duration name_hold = std::chrono::minutes{10};      ///< time after the removal until another node can use the name
    duration remember_removals = std::chrono::hours{1}; ///< for replicas that were disconnected; at least `name_hold`
    /// Self-preservation needs at least this number of nodes. It means: if most nodes stop sending heartbeats at once,
    /// the registry assumes that its own network failed and sets none offline.
    std::size_t preservation_min = 3;
    duration preservation_limit = std::chrono::hours{1}; ///< longest time of self-preservation
    /// If a replica does not answer, its nodes stay online for this time.
    duration replica_hold = std::chrono::hours{24};

    source_rate writes{20, 400};         ///< limit for registrations and removals of one source
    source_rate requests{200, 2'000};    ///< limit for all requests of one source
    std::size_t rows_of_source = 10'000; ///< number of nodes that one source can register
    /// Applies the limits for sources to loopback addresses, too. For a registry behind a proxy on the same machine.
    bool limit_loopback = false;

    // Only for replicas.
    /// Time between requests for changes if the root does not support waiting.
    duration refresh_interval = std::chrono::seconds{60};
    duration fetch_timeout = std::chrono::seconds{10}; ///< for an answer of the root, in addition to `long_poll`
    /// Time for which the root may wait for a change before it answers. 0: it answers at once.
    duration long_poll = std::chrono::seconds{55};
    duration retry_first = std::chrono::seconds{1}; ///< delay after a failure; it doubles with each failure
    duration retry_most = std::chrono::seconds{60}; ///< largest delay after failures
    /// If the root has not answered a write after this time, the write is queued.
    duration answer_wait = std::chrono::seconds{3};
    duration beat_interval = std::chrono::seconds{5}; ///< between requests that forward heartbeats
    std::size_t queue_limit = 0;   ///< writes queued for the root; 0: 1,000 for `integrated`, else 5,000
    std::size_t page_rows = 1'000; ///< largest number of nodes in a page of changes
    std::size_t page_bytes = 4U << 20U;

    /// Returns true if the limits for sources do not apply to this address.
    [[nodiscard]] bool exempt(ip_address const& source) const noexcept {
        return source.is_loopback() && !limit_loopback;
    }
    /// Returns the limit for queued writes.
    [[nodiscard]] std::size_t queue_size() const noexcept {
        if (queue_limit != 0) return queue_limit;
        return role == registry_role::integrated ? 1'000 : 5'000;
    }
    /// Returns after which time without a heartbeat a node is offline.
    [[nodiscard]] duration offline_after() const noexcept {
        return heartbeat_interval * static_cast<int>(missed_heartbeats) + heartbeat_grace;
    }
};

/// Checks that the options are valid and fit together.
///
/// @par Errors
/// `bad_option` with the name of the first invalid option.
/// @par Example
/// @code
/// auto valid = registry::check(registry::registry_options{.network = network, .missed_heartbeats = 0}); // bad_option
/// @endcode
[[nodiscard]] inline result<void> check(registry_options const& o) noexcept {
    auto const bad = [](char const* field) { return fail(registry_error::bad_option, 0, field); };
    constexpr duration zero{}, day = std::chrono::hours{24};
    if (o.heartbeat_interval <= zero || o.heartbeat_interval > day) return bad("heartbeat_interval");
    if (o.missed_heartbeats == 0 || o.missed_heartbeats > 100) return bad("missed_heartbeats");
    if (o.heartbeat_grace < zero || o.heartbeat_grace > day) return bad("heartbeat_grace");
    if (o.expire_after < zero || o.expire_after > 365 * day) return bad("expire_after");
    if (o.name_hold < zero || o.name_hold > 365 * day) return bad("name_hold");
    if (o.remember_removals < o.name_hold) return bad("remember_removals");
    if (o.table.max_rows == 0) return bad("max_rows");
    if (o.table.max_removals == 0) return bad("max_removals");
    if (o.name.size() > 63) return bad("name");
    if (!o.client_token.empty() && o.client_token == o.token) return bad("client_token");
    if (o.role != registry_role::root && o.name.empty()) return bad("name");
    if (o.refresh_interval <= zero || o.refresh_interval > day) return bad("refresh_interval");
    if (o.fetch_timeout <= zero || o.fetch_timeout > day) return bad("fetch_timeout");
    if (o.long_poll < zero || o.long_poll > day) return bad("long_poll");
    if (o.retry_first <= zero || o.retry_first > o.retry_most) return bad("retry_first");
    if (o.retry_most > day) return bad("retry_most");
    if (o.answer_wait < zero || o.answer_wait > day) return bad("answer_wait");
    if (o.beat_interval <= zero || o.beat_interval > o.heartbeat_interval) return bad("beat_interval");
    if (o.page_rows == 0) return bad("page_rows");
    return {};
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
