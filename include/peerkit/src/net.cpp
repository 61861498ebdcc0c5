// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the HTTP server and health checks.
#include <peerkit/http/detail/http_server.ipp>
#include <peerkit/registry_server/io/registry_journal.ipp>
#include <peerkit/services/io/health_checks.ipp>
#include <peerkit/services/io/service_check.ipp>
