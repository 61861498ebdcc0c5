// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Real nodes that are given policy objects.
#include <peerkit/net/node.hpp>

#include <doctest/doctest.h>

#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/sim/replay.hpp>
#include <support/counting_policies.hpp>
#include <unit/net/nodes.hpp>

#include <asio/io_context.hpp>

#include <string>
#include <utility>
#include <vector>

using namespace peerkit;

namespace {

using composed_policies = tests::with_counting_policies<net::node::policies>;
using composed_node = net::basic_node<composed_policies>;

net::node_config at_site(std::string const& site, std::vector<ip_endpoint> seeds = {}) {
    net::node_config config = net_test::quick(site, std::move(seeds));
    config.self.labels = {{"site", site}};
    return config;
}

} // namespace

TEST_CASE("a node uses the policy objects that it is given, in any order") {
    asio::io_context loop;
    tests::policy_calls first_calls;
    tests::policy_calls second_calls;
    auto first = net::or_throw(
        composed_node::create(loop.get_executor(), at_site("a"), tests::same_site{"a", first_calls},
                              tests::counting_detector{first_calls}, tests::counting_anti_entropy{first_calls}));
    auto second = net::or_throw(
        composed_node::create(loop, at_site("a", {first.local()}), tests::counting_anti_entropy{second_calls},
                              tests::counting_detector{second_calls}, tests::same_site{"a", second_calls}));
    auto outsider = net::or_throw(net::node::create(loop, at_site("b", {first.local()})));
    REQUIRE(first.start());
    REQUIRE(second.start());
    REQUIRE(outsider.start());

    REQUIRE(net_test::eventually(
        loop, [&] { return first_calls.are_all_used() && second_calls.are_all_used() && first_calls.refusals > 0; }));
    CHECK(first.find(second.id()));
    CHECK_FALSE(first.find(outsider.id()));
    CHECK_FALSE(second.find(outsider.id()));
}

TEST_CASE("a node_thread takes policy objects in any order, with or without a set-up function") {
    using composed_thread = net::basic_node_thread<composed_node>;
    tests::policy_calls first_calls;
    tests::policy_calls second_calls;
    ip_endpoint seed;
    auto first = net::or_throw(
        composed_thread::start(at_site("a"), tests::counting_detector{first_calls}, tests::same_site{"a", first_calls},
                               tests::counting_anti_entropy{first_calls}, [&](composed_node& node) {
                                   CHECK_FALSE(node.running());
                                   seed = node.local();
                               }));
    auto second = net::or_throw(composed_thread::start(at_site("a", {seed}), tests::same_site{"a", second_calls},
                                                       tests::counting_anti_entropy{second_calls},
                                                       tests::counting_detector{second_calls}));
    REQUIRE(second.wait_joined(net_test::patience));
    CHECK(net_test::becomes_true([&] {
        return first.call([&](composed_node&) { return first_calls.are_all_used(); }) &&
               second.call([&](composed_node&) { return second_calls.are_all_used(); });
    }));
}

TEST_CASE("signing and sealing objects replace the configured identity and key") {
    asio::io_context loop;
    auto first = net_test::make(loop.get_executor(), net_test::quick("first"));
    net::node_config config = net_test::quick("second", {first.local()});
    config.key = net_test::test_key(2);
    auto identity = net::or_throw(crypto::ed25519_identity::generate());
    node_id const id = identity.id();
    auto second = net::or_throw(
        net::node::create(loop, std::move(config), crypto::xchacha_sealing{net_test::test_key()}, std::move(identity)));
    REQUIRE(first.start());
    REQUIRE(second.start());
    CHECK(net_test::eventually(loop, [&] { return first.find(id).has_value(); }));
}

TEST_CASE("a node that was given policy objects can be recorded and replayed") {
    asio::io_context loop;
    gossip::flight_recorder recorder{std::size_t{1} << 20U};
    tests::policy_calls calls;
    net::node_config config = at_site("a");
    config.recorder = &recorder;
    auto recorded =
        net::or_throw(composed_node::create(loop.get_executor(), std::move(config), tests::counting_detector{calls},
                                            tests::same_site{"a", calls}, tests::counting_anti_entropy{calls}));
    auto peer = net_test::make(loop.get_executor(), at_site("a", {recorded.local()}));
    REQUIRE(recorded.start());
    REQUIRE(peer.start());
    REQUIRE(net_test::eventually(loop, [&] { return calls.are_all_used(); }));
    recorded.stop();

    auto const bytes = recorder.dump();
    tests::policy_calls replayed;
    auto replay = net::or_throw(sim::replay<composed_policies>::with_policies(
        net::or_throw(sim::recording_view::parse(bytes)), tests::counting_anti_entropy{replayed},
        tests::counting_detector{replayed}));
    replay.run();
    CHECK_FALSE(replay.difference().has_value());
    CHECK(replayed.answered_probes == calls.answered_probes);
}
