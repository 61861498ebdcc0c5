// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Maps keep working when two live participants cannot reach each other.
#include <peerkit/data/detail/request_router.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>

using namespace std::chrono_literals;
using tests::node_index;

TEST_CASE("calls and rebalancing go around a broken link, and return to it once it is mended") {
    tests::partitioned_cluster c{4};
    c.fill(0, 200, "old");
    c.net().cut(0, 1);
    c.fill(0, 200, "new");
    c.spawn();
    CHECK(c.copies_at_rest() == 400);
    CHECK(c.all([&](node_index i) { return c.count_of(i, 200, "new") == 200 && c.list(i, "").value().size() == 200; }));

    c.net().heal();
    c.run_for(1min);
    for (node_index const i : {2U, 3U, 4U}) c.net().set_ingress_loss(i, 1'000'000);
    std::size_t key = 0;
    while (c.index_of(c.map(0).owners(std::to_string(key))[0]) != 1) ++key;
    CHECK(c.run(0, c.map(0).get(std::to_string(key)), 100ms));
}

TEST_CASE("a replicated map confirms writes across a broken link") {
    tests::replicated_cluster c{3};
    c.net().cut(0, 1);
    c.fill(0, 10);
    CHECK(c.confirm(0, 2));
}

TEST_CASE("calls fail over from a primary that stalls, but keeps refuting its suspicions") {
    tests::partitioned_cluster c{4, {.copies = 3, .confirmations = 2}};
    c.fill(0, 100, "v");
    c.pause(3);
    for (int i = 1; i < 20; ++i) {
        c.after(i * 4500ms, [&] { c.resume(3); });
        c.after(i * 4500ms + 20ms, [&] { c.pause(3); });
    }
    for (int i = 0; i < 5; ++i) {
        c.fill(1, 100, "v");
        CHECK(c.count_of(2, 100, "v") == 100);
        c.run_for(3s);
    }
}

TEST_CASE("a request to a suspect fails before its timeout, but not while it could still undo its retry") {
    using peerkit::data::detail::request_router;
    peerkit::node_id const healthy = tests::numbered_id(1), suspect = tests::numbered_id(2);
    tests::lone_host host;
    request_router router{host, [&] { return request_router::peer_tokens{{healthy, 1}}; }};
    std::vector<peerkit::node_id> ended;
    for (peerkit::node_id const& peer : {healthy, suspect})
        router.send(peer, {}, 1min, [&, peer](auto const&) { ended.push_back(peer); });
    host.pass(1500ms);
    router.on_tick();
    CHECK(ended.empty());
    host.pass(500ms);
    router.on_tick();
    CHECK(ended == std::vector{suspect});
}
