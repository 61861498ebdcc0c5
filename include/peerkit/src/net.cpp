// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the HTTP server, multicast DNS, health checks and metrics.
#include <peerkit/net/impl/api/node_metrics.ipp>
#include <peerkit/net/impl/discovery/cares_options.ipp>
#include <peerkit/net/impl/discovery/mdns_local_link.ipp>
#include <peerkit/net/impl/discovery/mdns_sockets.ipp>
#include <peerkit/net/impl/http/http_server.ipp>
#include <peerkit/net/impl/registry/registry_journal.ipp>
#include <peerkit/net/impl/services/health_checks.ipp>
#include <peerkit/net/impl/services/service_check.ipp>
