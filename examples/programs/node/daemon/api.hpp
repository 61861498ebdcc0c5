// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The API of the node, as its settings say.
#ifndef PEERKIT_NODE_API_HPP
#define PEERKIT_NODE_API_HPP

#include <node/common/settings.hpp>

#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/http_api/node_api.hpp>
#include <peerkit/net/node_base.hpp>

#include <asio/any_io_executor.hpp>

#include <string>
#include <vector>

namespace node_program {

/// Takes the port of the API. Only the default port falls back to the next free one. @throws refusal
peerkit::net::node_api open_api(asio::any_io_executor const& executor, run_settings const& settings);

/// Takes the port of --metrics-port. @throws refusal
peerkit::net::node_api open_metrics(asio::any_io_executor const& executor, run_settings const& settings);

/// Whether the API listens only on loopback, while other members reach this node at another address.
bool hides_api(run_settings const& settings, peerkit::description const& self);

/// Which clients these settings lock out of the API, for --check. They are safe, so these are not warnings.
std::vector<std::string> api_notes(run_settings const& settings);

/// Answers the queries of status_queries.hpp. `node` must not move afterwards.
void answer_status_queries(peerkit::net::node_base& node);

/// Says in terms of this program's flags what keeps the node from others.
void complete(peerkit::net::node_health& health, peerkit::net::node_base const& node, run_settings const& settings);

} // namespace node_program

#endif
