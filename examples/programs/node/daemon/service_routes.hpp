// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The routes that change the services and labels of a running node.
#ifndef PEERKIT_NODE_SERVICE_ROUTES_HPP
#define PEERKIT_NODE_SERVICE_ROUTES_HPP

#include "own_services.hpp"

#include <peerkit/http_api/node_api.hpp>
#include <peerkit/net/node_base.hpp>

namespace node_program {

/// Adds `/services/NAME`, `/maintenance/NAME` and `/checks/NAME`, and replaces `/labels/KEY`. The node and its services
/// have to stay until the API stops.
void add_service_routes(peerkit::net::node_api& to, peerkit::net::node_base const& of, own_services& services);

} // namespace node_program

#endif
