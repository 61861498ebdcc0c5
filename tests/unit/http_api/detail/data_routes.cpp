// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the metrics of maps. tests/integration/node_data.py tests the routes.
#include <peerkit/http_api/detail/data_routes.hpp>

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>

#include "unit/net/nodes.hpp"

using namespace net_test;

TEST_CASE("the metrics have the keys of each map by its name") {
    three_nodes s;
    auto map = peerkit::net::replicated_map::open(s.a, "sessions").value();
    REQUIRE(map.set("k", "v"));
    peerkit::net::api_router router;
    peerkit::net::detail::data_routes routes{router, 1};
    routes.attach("sessions", {std::make_shared<peerkit::net::replicated_map>(std::move(map))}, false);
    peerkit::metrics_writer out{"node"};
    routes.write_metrics(out);
    CHECK(std::move(out).text().find("node_map_keys{map=\"sessions\"} 1\n") != std::string::npos);
}
