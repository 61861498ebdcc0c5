// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entry header for a node's HTTP API: the dashboard, JSON routes, health probes and Prometheus metrics.
#ifndef PEERKIT_HTTP_API_HPP
#define PEERKIT_HTTP_API_HPP

#include <peerkit/http_api/detail/event_writer.hpp>
#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/http_api/detail/node_json.hpp>
#include <peerkit/http_api/node_api.hpp>
#include <peerkit/net/node_metrics.hpp>

#endif
