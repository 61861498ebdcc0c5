// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Routes a map's requests around broken links.
#ifndef PEERKIT_DATA_DETAIL_REQUEST_ROUTER_HPP
#define PEERKIT_DATA_DETAIL_REQUEST_ROUTER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Sends requests directly, or through a third participant if two live members cannot reach each other.
///
/// It detects that as SWIM does: when a request fails or is slow, it pings the peer directly and then through random
/// participants. If only an indirect ping succeeds, that detour is used until a direct ping succeeds again. A false
/// positive costs an extra hop and some retries.
///
/// Pings are datagrams, so they miss a TCP connection that is still backing off after packet loss. A request that times
/// out therefore also starts a detour, for a limited time.
class request_router {
public:
    /// The tokens of the live participants other than this node.
    using peer_tokens = std::map<node_id, std::uint64_t>;

    request_router(host& node, std::function<peer_tokens()> live_peers)
        : node_{node}, live_peers_{std::move(live_peers)} {}

    /// Like `host::request`. A request that is stuck on a broken link or at a suspect fails early, so that its caller
    /// retries.
    PEERKIT_DECL void send(node_id const& to, bytes payload, time_limit limit, host::response_handler on_response);
    PEERKIT_DECL void on_member_changed(node_id const& member);
    PEERKIT_DECL void on_tick();
    void stop() { in_flight_.clear(); }

private:
    static constexpr std::size_t detours_tried = 3;
    static constexpr duration scan_interval = std::chrono::milliseconds{250};
    static constexpr duration slow_request_age = std::chrono::seconds{1};
    /// A write that arrives this late replaces nothing newer, so an abandoned one cannot undo its retry.
    static constexpr duration abandoned_request_age = std::chrono::seconds{2};
    static constexpr duration ping_timeout = std::chrono::milliseconds{1'500};
    static constexpr duration ping_interval = std::chrono::seconds{2};
    static constexpr duration timeout_detour_time = std::chrono::seconds{10};

    struct detour {
        node_id via;
        std::uint64_t token;
    };
    struct attempt {
        node_id to;
        time_point sent_at;
        bool is_direct;
        host::response_handler on_response;
    };
    /// Exists only for a peer that has a detour or was pinged recently.
    struct link_state {
        std::optional<detour> route{};
        time_point next_ping = time_point::min(); ///< `never` while a ping is in flight
        bool is_broken = false;                   ///< the latest direct ping failed
        time_point avoid_until = time_point::min();
    };

    PEERKIT_DECL void transmit(node_id const& to, std::optional<detour> const& route, bytes payload, time_limit limit,
                               host::response_handler on_response);
    PEERKIT_DECL void on_response(std::uint64_t id, result<bytes> const& outcome);
    PEERKIT_DECL void check_link(node_id const& peer);
    /// Calls `done(succeeded)` after a ping through `route`, or a direct one.
    PEERKIT_DECL void ping(node_id const& peer, std::optional<detour> const& route, std::function<void(bool)> done);
    /// Pings through several participants at once, and takes the first that works.
    PEERKIT_DECL void find_detour(node_id const& peer);
    PEERKIT_DECL void settle(node_id const& peer, std::optional<detour> const& route);

    host& node_;
    std::function<peer_tokens()> live_peers_;
    std::map<std::uint64_t, attempt> in_flight_; ///< oldest first
    std::uint64_t last_id_ = 0;
    std::map<node_id, link_state> links_;
    time_point next_scan_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/detail/request_router.ipp>
#endif

#endif
