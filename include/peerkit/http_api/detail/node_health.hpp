// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's health and readiness, as reported by GET /health and GET /ready.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_HEALTH_HPP
#define PEERKIT_HTTP_API_DETAIL_NODE_HEALTH_HPP

#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/node/discovery_report.hpp>
#include <peerkit/node/trouble.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The state of a map that is attached to the API.
struct map_health {
    std::string name{};
    bool is_partitioned = false;
    data::map_status status{};
};

/// How much of a `node_health` the client asked for.
enum class health_detail : std::uint8_t {
    verdict, ///< only `well` and `hindrances` count, as for `GET /live` and `GET /ready`
    summary, ///< all but the lists of members and candidates, whose size grows with the cluster
    full,    ///< everything
};

/// A snapshot of a node's health. `node_api::on_health` lets a program amend it before it is sent.
struct node_health {
    health_detail detail = health_detail::full;
    bool well = false;     ///< the node runs and is not leaving
    std::string network{}; ///< name of the network; empty: not reported
    bool open = false;     ///< the network has no key
    std::chrono::seconds uptime{};
    std::uint64_t refused = 0; ///< number of packets and messages that the node refused
    gossip::member_snapshot members{};
    time_point taken_at{};                    ///< on the node's clock
    std::vector<candidate_info> candidates{}; ///< only with `health_detail::full`
    memory_status memory{};
    std::vector<std::string> troubles{};   ///< messages for the current connectivity problems
    std::vector<std::string> hindrances{}; ///< those that will not clear by themselves; any makes the node unready
    std::vector<map_health> maps{};
    std::map<std::string, data::replication_status> replication{};  ///< of the partitioned maps, by name
    std::map<std::string, std::vector<std::string>> map_problems{}; ///< the `troubles` that concern each map
    std::map<std::string, data::map_overview> map_overviews{};      ///< by name
    /// Set only while no other member is alive: the reasons that `troubles` does not cover. See `findings_besides`.
    std::optional<std::vector<std::string>> alone{};
    unsigned load_factor = 1; ///< see `node_base::load_factor`
    /// Tells whether a member's time in its state is exact or a lower bound. If it is empty, none is marked as a bound.
    std::function<bool(gossip::member_view const&)> saw_state_change{};
};

/// Returns the report's findings, without the candidates that one of the `troubles` is about. The list is empty only if
/// the node has neither sources nor candidates, and so waits to be contacted.
/// @par Example
/// @code
/// for (auto const& finding : net::findings_besides(node.explain_discovery(), node.troubles())) log(finding.message());
/// @endcode
[[nodiscard]] PEERKIT_DECL std::vector<peerkit::node::discovery_finding> findings_besides(
    peerkit::node::discovery_report report, std::vector<peerkit::node::trouble> const& troubles);

/// Returns the health of a node. Call it on the node's executor.
/// @par Example
/// @code
/// net::node_health health = net::health_of(node);
/// health.network = "peerkit";
/// answer(health.well ? 200 : 503, net::to_json(health));
/// @endcode
[[nodiscard]] PEERKIT_DECL node_health health_of(node_base const& of, health_detail wanted = health_detail::full);

/// Returns the health as JSON, as `GET /health` does:
/// @code{.json}
/// {"status":"ok","id":"..","name":"a","incarnation":1,"network":"peerkit","open":false,"uptime_s":7,
///  "counts":{"alive":2,"suspect":0,"dead":0,"left":0},"impaired":0,"refused":0,"load_factor":1,
///  "members":[{"name":"a","id":"..","state":"alive","self":true,"endpoint":"127.0.0.1:9000",
///              "addresses":["127.0.0.1:9000"],"api_port":8000,..},..],
///  "memory":{"store":"file","recalled":3,"left_out":0,"saves":7},
///  "candidates":[{"name":"db2","sources":"static+dns","addresses":["192.0.2.7:9000"],"last":"answered"},..],
///  "maps":[{"name":"flags","kind":"replicated","keys":12,"bytes":1400,"holders":3,"lag":0,"ready":true},..],
///  "troubles":["192.0.2.8:9000 uses another network key",..]}
/// @endcode
/// Without maps, `maps` is left out. A node that is alone adds `alone`, a list of sentences.
[[nodiscard]] PEERKIT_DECL std::string to_json(node_health const& health);
/// Returns whether the node is ready as JSON, as `GET /ready` does: `{"ready":false,"reasons":[..]}`. It adds
/// `"syncing":true` if the node is only waiting for its maps.
[[nodiscard]] PEERKIT_DECL std::string readiness_json(node_health const& health);

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/node_health.ipp>
#endif

#endif
