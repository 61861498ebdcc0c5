// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Metrics of a node for Prometheus, and the list of members that Prometheus should read.
#ifndef PEERKIT_NET_NODE_METRICS_HPP
#define PEERKIT_NET_NODE_METRICS_HPP

#include <peerkit/core/metrics_writer.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_config.hpp>

#include <chrono>
#include <functional>
#include <span>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Calls `visit` for each sample of the metrics that `metrics_text` returns, so that they can feed an existing
/// registry. Call it on the node's executor.
/// @par Example
/// @code
/// net::visit_metrics(node, [](metric_sample const& m) { log(m.name, m.value); });
/// @endcode
PEERKIT_DECL void visit_metrics(node_base const& of, metric_visitor visit);

/// Returns all metrics of a node. docs/reference/metrics.md lists them. Call it on the node's executor.
/// @par Example
/// @code
/// send(content_type(metrics_format::prometheus), net::metrics_text(node));
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string metrics_text(node_base const& of,
                                                    metrics_format format = metrics_format::prometheus);
/// Returns the same, followed by the usual `process_` metrics of Prometheus, as `GET /metrics` of the API does.
/// @param started when this process started
/// @param add writes metrics of your own. Their names begin with `peerkit_node_`.
[[nodiscard]] PEERKIT_DECL std::string metrics_text(node_base const& of, metrics_format format,
                                                    std::chrono::system_clock::time_point started,
                                                    std::function<void(metrics_writer&)> const& add);
/// @cond
template <detail::NotPlainHandler<metrics_writer&> Handler>
std::string metrics_text(node_base const&, metrics_format, std::chrono::system_clock::time_point, Handler) {
    detail::reject_handler<Handler, metrics_writer&>();
}
/// @endcond

/// Returns the members that are alive or suspected and have an API port, as a JSON list of targets for
/// `http_sd_configs` of Prometheus. Each target has the name, id, version, roles and labels of its member.
[[nodiscard]] PEERKIT_DECL std::string scrape_targets(std::span<member_info const> members);

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/node_metrics.ipp>
#endif

#endif
