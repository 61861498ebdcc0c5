// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how owners serve reads and writes.
#include <peerkit/data/maps/partition/partition_server.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>

#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::partitioned_cluster;

TEST_CASE("a write succeeds only once a quorum has stored it") {
    partitioned_cluster c{5, {.copies = 3, .confirmations = 3}};
    REQUIRE(c.run(0, c.map(0).set("k", ""), 1s));
    CHECK(c.copies() == 3);
}

TEST_CASE("a write with fewer owners than the quorum needs allow_fewer") {
    partitioned_cluster strict{1};
    CHECK(strict.run(0, strict.map(0).set("0", "v"), 1min).error() == data_error::too_few_owners);
    partitioned_cluster lenient{1, {.allow_fewer = true}};
    CHECK(lenient.run(0, lenient.map(0).set("0", "v"), 1min));
}

TEST_CASE("a new primary serves keys during their handoff") {
    partitioned_cluster c{3};
    std::string const value(5'000, 'v');
    c.fill(0, 2'000, value);
    c.net().set_stream_rate(500'000);
    c.spawn();
    REQUIRE(c.eventually([&] { return c.map(3).status().keys != 0; }));
    CHECK(c.count_of(0, 50, value) == 50);
    CHECK(c.map(3).status().lag != 0);
}

TEST_CASE("erased and expired keys have no value") {
    partitioned_cluster c{3};
    c.fill(0, 100, "v", {.time_to_live = 5s});
    c.erase(1, 40);
    CHECK(c.count_of(2, 100, "v") == 60);
    c.run_for(5s);
    CHECK(c.count_of(2, 100, std::nullopt) == 100);
}

TEST_CASE("a write to a full map reports the limit") {
    partitioned_cluster c{2, {}, {.max_bytes = 1'000}};
    auto const done = c.run(0, c.map(0).set("0", std::string(1'000, 'v')), 1min);
    CHECK(done.error() == data_error::map_full);
    CHECK(done.error().position() == 1'000);
}

TEST_CASE("a write that was delayed in the network replaces nothing newer") {
    tests::lone_host host;
    peerkit::data::detail::partitioned_machine map{host, {}, {.allow_fewer = true}};
    map.on_tick();
    auto const send = [&](char const* key) {
        map.set(key, peerkit::byte_view{}, {}, 10s, [](auto const&) {});
        map.on_tick();
        host.pass(1ms); // a batch lingers while another is in flight
        map.on_tick();
        return host.requests.back().payload;
    };
    auto const is_accepted = [&](peerkit::data::detail::bytes const& request) {
        map.on_request(host.self, {}, request);
        constexpr std::size_t status_of_first_call = 3;
        return static_cast<data_error>(host.answers.back().at(status_of_first_call)) != data_error::write_is_late;
    };
    auto const overtaken = send("k"), queued = send("other"), ancient = send("third");
    host.wall += 2'000'000;
    REQUIRE(is_accepted(send("k")));
    CHECK_FALSE(is_accepted(overtaken));
    CHECK(is_accepted(queued));
    host.wall += 10'000'000;
    CHECK_FALSE(is_accepted(ancient));
}

TEST_CASE("writes that queue on a slow uplink are sent only once") {
    partitioned_cluster c{3, partitioned_cluster::first_is_client};
    c.net().set_stream_rate(100'000);
    c.bytes_received.clear();
    c.fill(0, 40, std::string(20'000, 'v'));
    CHECK(c.bytes_received[1] + c.bytes_received[2] < 2 * 40 * 22'000);
}

TEST_CASE("owners accept writes from a node with a wrong clock") {
    partitioned_cluster c{3};
    c.set_wall_clock_offset(0, 8'760h);
    c.fill(0, 200, "first");
    c.fill(1, 200, "second");
    CHECK(c.count_of(2, 200, "second") == 200);
}
