// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the simnet layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_SIMNET_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_SIMNET_HPP

#include <context/host.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/operations.hpp>

namespace examples {

extern sim::cluster cluster;

struct my_app {
    explicit my_app(net::node_base&);
};

} // namespace examples

#endif
