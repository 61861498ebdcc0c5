// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of convergence through anti-entropy, and of its traffic.
#include <peerkit/data/maps/replica/anti_entropy_client.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>

using namespace std::chrono_literals;
using peerkit::data::detail::record;
using tests::replicated_cluster;

namespace {

/// Stores a record on node 0 without pushing it, so only anti-entropy can spread it.
void inject(replicated_cluster& c, record const& version) { REQUIRE(c.replica(0).merge_in_order(version)); }

} // namespace

TEST_CASE("a new replica receives each record once") {
    replicated_cluster c{3};
    c.fill(0, 10'000);
    REQUIRE(c.agree());
    c.spawn();
    REQUIRE(c.agree());
    CHECK(c.bytes_received.at(3) < 10'000 * 132);
}

TEST_CASE("repairing one key in ten thousand takes under 2 kB") {
    replicated_cluster c{2};
    c.fill(0, 10'000);
    REQUIRE(c.agree());
    c.run_for(1s); // anti-entropy can overtake the pushes, which may still be in flight
    c.bytes_received.clear();
    inject(c, {{"one more"}, "v", 1, 9, 1});
    REQUIRE(c.agree());
    CHECK(c.bytes_received.at(0) + c.bytes_received.at(1) < 2'000);
}

TEST_CASE("version vectors with ten thousand writers converge") {
    replicated_cluster c{2};
    for (std::uint64_t writer = 1; writer <= 10'000; ++writer)
        inject(c, {{"k"}, "v", writer, peerkit::word_hash::mixed(writer), 1});
    CHECK(c.agree());
}

TEST_CASE("deleted keys stay deleted after a network partition that outlasts their tombstones") {
    replicated_cluster c{3, {.keep_erasures = 10s}};
    c.fill(0, 1'000);
    REQUIRE(c.agree());
    c.net().partition({{2}});
    for (int i = 1; i < 1'000; ++i) REQUIRE(c.map(0).erase("key" + std::to_string(i)));
    REQUIRE(c.map(2).set("while away", "v"));
    c.run_for(3min);
    REQUIRE(c.replica(0).records().summary().count == 1);
    c.net().heal();
    CHECK(c.all_have({{"key0", std::string(100, 'v')}, {"while away", "v"}}));
}

TEST_CASE("a full replica causes no data loss on its peers") {
    std::vector<peerkit::error> notices;
    replicated_cluster c{2,
                         [](tests::node_index i) { return peerkit::data::map_options{i == 0 ? 1'000'000U : 10'000U}; }};
    c[1].on_notice([&](peerkit::discovery::notice const& notice) { notices.push_back(notice.what); });
    for (int i = 0; i < 1'000; ++i) REQUIRE(c.map(0).set(std::to_string(i), ""));
    c.run_for(1min);
    CHECK(c.map(0).status().keys == 1'000);
    CHECK(c.map(1).status().lag > 800);
    CHECK(notices.at(0) == peerkit::data::data_error::map_full);
}

TEST_CASE("garbage responses do not change a stored value") {
    tests::lone_host host;
    peerkit::data::detail::replicated_machine map{host, {}};
    map.begin();
    REQUIRE(map.set("k", peerkit::as_bytes("v"), {}));
    map.on_event(host.add_member(tests::numbered_id(1), 7, {}));
    for (int i = 0; i < 2'000; ++i) {
        host.pass(3s);
        map.on_tick();
        for (auto const& request : std::exchange(host.requests, {})) {
            tests::lone_host::bytes garbage(static_cast<std::size_t>(1 + host.dice() % 80));
            for (std::size_t offset = 1; offset < garbage.size(); ++offset)
                garbage[offset] = static_cast<std::byte>(host.dice() % 3);
            request.then(garbage);
        }
    }
    CHECK(map.get("k") == "v");
}
