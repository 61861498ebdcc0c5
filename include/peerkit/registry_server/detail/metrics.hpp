// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The metrics of a registry for Prometheus.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_METRICS_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_METRICS_HPP

#include <peerkit/core/metrics_writer.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry_server/detail/counters.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Number of HTTP responses by route, which is an index of `api_routes`, and status.
using response_counts = std::map<std::pair<std::size_t, unsigned>, std::uint64_t>;

/// Returns all metrics of a registry in the text format of Prometheus.
template <typename Logic, typename Routes>
[[nodiscard]] std::string metrics_text(Logic const& logic, response_counts const& counts, Routes const& routes,
                                       moment const& at) {
    metrics_writer out{"peerkit_registry"};
    auto const number = [](bool truth) { return truth ? std::uint64_t{1} : std::uint64_t{0}; };
    auto const condition = logic.condition(at.now);
    std::uint64_t const online = logic.table().online(), offline = logic.table().size() - online;
    out.gauge("nodes", "Registered nodes, by status.");
    out.sample(online, {{"status", "online"}}).sample(offline, {{"status", "offline"}});
    out.gauge("version", "Version of the state.").sample(logic.state().version);
    out.gauge("queue_length", "Writes queued for the root.").sample(logic.queued());
    out.gauge("queue_limit", "Maximum number of writes queued for the root.");
    out.sample(logic.options().queue_size());
    out.gauge("stale", "1 while a replica cannot reach its root.").sample(number(condition.stale));
    out.gauge("behind_seconds", "Seconds since the root answered, while stale.");
    out.sample(static_cast<std::uint64_t>(condition.behind_s));
    out.gauge("self_preservation", "1 while most nodes are silent and none is set offline.");
    out.sample(number(condition.preserving));
    out.info("The role of this registry.", {{"role", to_string(condition.role)}});

    out.counter("events", "Events by kind.");
    logic.counters().for_each([&](std::string_view name, std::uint64_t count) { out.sample(count, {{"kind", name}}); });
    out.counter("refused", "Requests that were refused, by code.");
    for (auto const& row : detail::error_rows) {
        out.sample(logic.counters().refusals(row.value), {{"code", row.code}});
    }
    out.counter("responses", "HTTP responses, by route and status.");
    for (auto const& [key, count] : counts) {
        auto const [route, status] = key;
        std::string_view const path = route < routes.size() ? routes[route].path : std::string_view{"other"};
        out.sample(count, {{"route", path}, {"status", std::to_string(status)}});
    }
    return std::move(out).text();
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
