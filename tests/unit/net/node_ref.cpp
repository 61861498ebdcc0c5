// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Nodes and the objects attached to them can be moved and destroyed in any order.
#include <peerkit/net/node_ref.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/net/shared_map.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

using namespace net_test;
namespace net = peerkit::net;
using net::net_error;

namespace {

node started_node(asio::io_context& loop) {
    node_config config = quick("a");
    config.self.services = {{"job", 1}};
    node created = make(loop.get_executor(), std::move(config));
    REQUIRE(created.start());
    return created;
}

struct services {
    explicit services(node& host)
        : replicated{net::replicated_map::open(host, "r").value()},
          partitioned{net::partitioned_map::open(host, "p", {.allow_fewer = true}).value()},
          topics{net::pubsub::open(host).value()}, shared{host, "s"}, owners{host}, checks{host} {
        REQUIRE(checks.add("job", net::ttl_check{1h}));
    }

    void check_working(asio::io_context& loop, node const& host) {
        CHECK(replicated.set("k", "v"));
        CHECK(result_of(loop, partitioned.set("k", "v")));
        CHECK(result_of(loop, topics.publish("t", "v")));
        CHECK(shared.set("k", "v"));
        CHECK(owners.of("k") == std::vector{host.id()});
        CHECK(checks.report("job", peerkit::service_health::passing));
        CHECK(host.self().services.at(0).health == peerkit::service_health::passing);
    }

    net::replicated_map replicated;
    net::partitioned_map partitioned;
    net::pubsub topics;
    net::shared_map shared;
    net::key_owners owners;
    net::health_checks checks;
};

} // namespace

TEST_CASE("a node_ref follows its node through moves until the node is overwritten") {
    asio::io_context loop;
    node first = started_node(loop);
    net::node_ref const ref = first.ref();
    node second = std::move(first);
    CHECK(&*ref == &second);
    second.stop();
    CHECK(ref);
    second = started_node(loop);
    CHECK_FALSE(ref);
}

TEST_CASE("attached objects keep working after their node is moved") {
    asio::io_context loop;
    node first = started_node(loop);
    services attached{first};
    node const second = std::move(first);
    attached.check_working(loop, second);
}

TEST_CASE("attached objects fail cleanly after their node is destroyed") {
    asio::io_context loop;
    std::optional<node> host = started_node(loop);
    services attached{*host};
    REQUIRE(attached.shared.set("k", "v"));
    host.reset();
    run_ready(loop);
    CHECK(attached.replicated.set("k", "v").error() == net_error::stopped);
    CHECK(result_of(loop, attached.partitioned.get("k")).error() == net_error::stopped);
    CHECK(attached.topics.publish_now("t", "v").error() == net_error::stopped);
    CHECK(attached.shared.set("k", "w").error() == net_error::stopped);
    CHECK(attached.shared.get("k") == "v");
    CHECK(attached.owners.of("k").empty());
    CHECK_FALSE(attached.owners.has("k"));
    CHECK(result_of(loop, attached.owners.request("k", "t", "", 1s, asio::use_awaitable)).error() ==
          net_error::stopped);
    CHECK(attached.checks.add("job", net::ttl_check{}).error() == net_error::stopped);
}

TEST_CASE("move assignment closes the target and keeps the source working") {
    asio::io_context loop;
    node first = started_node(loop);
    node second = started_node(loop);
    std::vector<services> list;
    list.emplace_back(first);
    list.emplace_back(second);
    list.erase(list.begin());
    list.front().check_working(loop, second);
    CHECK_FALSE(first.get(first.id(), "s"));
    services{first}.check_working(loop, first); // the names are free again
}

TEST_CASE("move assignment between shared maps of one name keeps the node in the map") {
    asio::io_context loop;
    node host = started_node(loop);
    net::shared_map map{host, "s"};
    map = net::shared_map{host, "s"};
    CHECK(host.get(host.id(), "s"));
}

TEST_CASE("a node, its maps and their suspended watchers can be destroyed in any order") {
    std::array<std::size_t, 4> order{0, 1, 2, 3};
    for (bool more = true; more; more = std::ranges::next_permutation(order).found) {
        asio::io_context loop;
        net::gate proceed{loop.get_executor()};
        std::optional<node> host = started_node(loop);
        std::optional<services> attached{*host};
        int suspended = 0;
        auto const handler = [&](auto const&) -> asio::awaitable<void> {
            ++suspended;
            co_await proceed.wait();
            --suspended;
        };
        std::array watchers{attached->replicated.watch("", handler), attached->partitioned.watch("", handler).value(),
                            attached->topics.subscribe("", handler).value()};
        REQUIRE(eventually(loop, [&] { return !attached->topics.subscribers("t").empty(); }));
        attached->check_working(loop, *host);
        REQUIRE(eventually(loop, [&] { return suspended == 3; }));
        std::array<std::function<void()>, 4> const steps{[&] { host.reset(); }, [&] { attached.reset(); },
                                                         [&] { watchers = {}; }, [&] { proceed.open(); }};
        for (std::size_t const step : order) {
            steps.at(step)();
            run_ready(loop);
        }
        CHECK(eventually(loop, [&] { return suspended == 0; }));
    }
}
