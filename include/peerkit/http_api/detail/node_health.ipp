// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/node_health.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_HEALTH_IPP
#define PEERKIT_HTTP_API_DETAIL_NODE_HEALTH_IPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/gossip/detail/replaced_members.hpp>
#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/http_api/detail/node_json.hpp>

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

inline void write_texts(json_writer& out, std::string_view name, std::vector<std::string> const& texts) {
    out.key(name).open('[');
    for (std::string const& text : texts) out.value(text);
    out.close(']');
}

[[nodiscard]] inline std::size_t count_impaired(gossip::member_snapshot const& members) noexcept {
    auto const count = [&](membership::fitness level) {
        return members.index().find(membership::term::any(), level, level).size();
    };
    return count(membership::fitness::impaired) + count(membership::fitness::suspected_and_impaired);
}

inline void write_lists(json_writer& out, node_health const& health) {
    out.reserve(health.members.size() * typical_member_json_bytes);
    out.key("members").open('[');
    gossip::detail::replaced_members const replaced{health.members};
    health.members.for_each({.departed = true}, [&](gossip::member_view const& member) {
        bool const at_least = health.saw_state_change && !health.saw_state_change(member);
        write_json(out, member, health.taken_at, {.successor = replaced.successor(member), .at_least = at_least});
    });
    out.close(']').key("candidates").open('[');
    for (candidate_info const& candidate : health.candidates) write_json(out, candidate);
    out.close(']');
}

inline void write_ids(json_writer& out, std::string_view name, std::vector<node_id> const& ids) {
    out.key(name).open('[');
    for (node_id const& id : ids) out.hex(id.bytes);
    out.close(']');
}

inline void write_replication(json_writer& out, data::replication_status const& now) {
    out.key("replication")
        .open('{')
        .field("replicas", now.replicas)
        .field("successors", now.successors)
        .field("synced", now.is_synced);
    out.field("draining", now.is_draining).field("incoming", now.incoming).field("outgoing", now.outgoing);
    out.field("sole_copies", now.sole_copies).field("unavailable", now.unavailable);
    out.field("under_replicated", now.under_replicated).field("lost", now.lost);
    write_ids(out, "absent", now.absent);
    out.close('}');
}

inline void write_overview(json_writer& out, data::map_overview const& now) {
    if (!now.stop_risk.empty()) out.field("stop_risk", now.stop_risk);
    out.field("max_bytes", now.max_bytes);
    write_ids(out, "nodes", now.nodes);
    write_ids(out, "absent", now.absent);
}

inline void write_maps(json_writer& out, node_health const& health) {
    out.key("maps").open('[');
    for (auto const& [name, is_partitioned, now] : health.maps) {
        out.open('{').field("name", name).field("kind", is_partitioned ? "partitioned" : "replicated");
        out.field("keys", now.keys).field("bytes", now.bytes).field("holders", now.holders).field("lag", now.lag);
        out.field("ready", now.is_ready).field("evictions", now.evictions).field("draining", now.is_draining);
        if (now.disk) out.field("trouble", now.disk->message());
        if (health.map_problems.contains(name)) write_texts(out, "problems", health.map_problems.at(name));
        if (health.map_overviews.contains(name)) write_overview(out, health.map_overviews.at(name));
        if (health.replication.contains(name)) write_replication(out, health.replication.at(name));
        out.close('}');
    }
    out.close(']');
}

} // namespace detail

PEERKIT_DECL std::vector<peerkit::node::discovery_finding> findings_besides(
    peerkit::node::discovery_report report, std::vector<peerkit::node::trouble> const& troubles) {
    if (report.sources.empty() && report.candidates.empty()) return {};
    std::erase_if(report.candidates, [&](peerkit::node::candidate_report const& candidate) {
        return !candidate.dropped &&
               std::ranges::count(troubles, candidate.address, &peerkit::node::trouble::where) != 0;
    });
    return report.findings();
}

PEERKIT_DECL node_health health_of(node_base const& of, health_detail wanted) {
    bool const is_full = wanted == health_detail::full;
    node_health made;
    made.detail = wanted;
    made.well = of.check_accepting().has_value();
    gossip::counters const& counted = of.counters();
    made.refused = std::accumulate(counted.refusals.begin(), counted.refusals.end(), counted.malformed);
    made.members = of.current_snapshot(is_full ? gossip::snapshot_scope::links : gossip::snapshot_scope::members);
    made.taken_at = of.now();
    if (is_full) made.candidates = of.candidates();
    made.memory = of.memory();
    made.load_factor = of.load_factor();
    std::vector<peerkit::node::trouble> const troubles = of.troubles();
    for (peerkit::node::trouble const& one : troubles) {
        made.troubles.push_back(one.message());
        if (one.lasting) made.hindrances.push_back(one.message());
    }
    if (wanted == health_detail::verdict || !made.well || of.alive_count() > 1) return made;
    made.alone.emplace();
    for (peerkit::node::discovery_finding const& finding : findings_besides(of.explain_discovery(), troubles))
        made.alone->push_back(finding.message());
    return made;
}

PEERKIT_DECL std::string to_json(node_health const& h) {
    json_writer out;
    out.open('{').field("status", h.well ? "ok" : "leaving");
    if (auto const self = h.members.self())
        out.key("id")
            .hex(self->id().bytes)
            .field("name", self->record().name())
            .field("incarnation", self->incarnation());
    if (!h.network.empty()) out.field("network", h.network);
    out.field("open", h.open).field("uptime_s", h.uptime.count()).key("counts").open('{');
    for (auto const& [state, count] : gossip::detail::replaced_members{h.members}.census()) out.field(state, count);
    out.close('}').field("impaired", detail::count_impaired(h.members));
    out.field("refused", h.refused).field("load_factor", h.load_factor);
    out.key("memory").open('{').field("store", h.memory.store).field("recalled", h.memory.recalled);
    out.field("left_out", h.memory.left_out).field("saves", h.memory.saves);
    if (h.memory.trouble) out.field("trouble", h.memory.trouble->message());
    out.close('}');
    if (h.detail == health_detail::full) detail::write_lists(out, h);
    if (!h.maps.empty()) detail::write_maps(out, h);
    if (!h.map_overviews.empty()) {
        out.field("safe_to_stop",
                  std::ranges::all_of(h.map_overviews, [](auto const& map) { return map.second.stop_risk.empty(); }));
    }
    if (h.alone) detail::write_texts(out, "alone", *h.alone);
    detail::write_texts(out, "troubles", h.troubles);
    return std::move(out.close('}')).text();
}

PEERKIT_DECL std::string readiness_json(node_health const& h) {
    json_writer out;
    out.open('{').field("ready", h.hindrances.empty());
    detail::write_texts(out, "reasons", h.hindrances);
    auto const is_about_map = [&](std::string const& reason) {
        return std::ranges::any_of(h.map_problems,
                                   [&](auto const& map) { return std::ranges::count(map.second, reason) != 0; });
    };
    if (!h.hindrances.empty() && std::ranges::all_of(h.hindrances, is_about_map)) out.field("syncing", true);
    return std::move(out.close('}')).text();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
