// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The routes that change the services of a running node.
#ifndef PEERKIT_NODE_SERVICE_ROUTES_HPP
#define PEERKIT_NODE_SERVICE_ROUTES_HPP

#include "service_checks.hpp"

#include <peerkit/net/node_api.hpp>
#include <peerkit/net/node_base.hpp>

namespace node_program {

/// Adds `/services/NAME` and `/maintenance/NAME`. The node and its checks have to stay until the API stops.
void add_service_routes(peerkit::net::node_api& to, peerkit::net::node_base& of, service_checks& checks);

} // namespace node_program

#endif
