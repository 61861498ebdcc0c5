// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a map's memory limit and expiry.
#include <peerkit/data/maps/replica/map_store.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <support/lone_host.hpp>
#include <support/memory_disk.hpp>

using namespace std::chrono_literals;
using namespace peerkit::data::detail;
using peerkit::data::data_error;

namespace {

struct small_map {
    explicit small_map(std::size_t max_bytes = 10'000) : store{host, {.max_bytes = max_bytes}, 1} {}

    peerkit::result<record> write(std::string_view key, std::optional<std::string_view> value,
                                  peerkit::duration ttl = {}) {
        return store.get_or_create(0).write(store.make_record({key}, value, {ttl}), store.clock().now());
    }

    tests::lone_host host;
    map_store store;
};

} // namespace

TEST_CASE("a full map rejects new keys but accepts deletions and smaller values") {
    small_map s;
    REQUIRE(s.write("a", std::string(4'900, 'v')));
    REQUIRE(s.write("b", std::string(4'900, 'v')));
    CHECK(s.write("c", "v").error() == data_error::map_full);
    CHECK(s.write("a", "v"));
    CHECK(s.write("b", std::nullopt));
}

TEST_CASE("tombstones are evicted to make room") {
    small_map s;
    for (int i = 0; i < 10'000; ++i) {
        REQUIRE(s.write(std::to_string(i), "v"));
        REQUIRE(s.write(std::to_string(i), std::nullopt));
    }
    CHECK(s.store.values() == 0);
}

TEST_CASE("an expired value is freed first, and its tombstone later") {
    small_map s;
    REQUIRE(s.write("k", std::string(5'000, 'v'), 1s));
    s.host.pass(2s);
    s.store.on_tick();
    CHECK(s.store.size() == 97);
    s.host.pass(1h);
    s.store.on_tick();
    CHECK(s.store.size() == 0);
}

TEST_CASE("no expired value is freed while the clocks disagree") {
    small_map s;
    REQUIRE(s.write("k", "v", 1h));
    auto const true_time = s.host.wall;
    SUBCASE("after they have agreed") { s.store.clock().add_sample(tests::numbered_id(1), true_time); }
    SUBCASE("from the start") {}
    s.host.wall += to_microseconds(8'760h);
    s.store.clock().add_sample(tests::numbered_id(1), true_time);
    s.store.on_tick();
    CHECK(s.store.values() == 1);
}

TEST_CASE("a failing disk eventually blocks writes, and loses none once it recovers") {
    small_map s{std::size_t{1} << 30U};
    tests::memory_disk disk;
    disk.load(s.store);
    disk.write_all(s.store);
    REQUIRE(s.write("erased", "v"));
    REQUIRE(s.store.next_write());
    s.store.on_written(peerkit::fail(data_error::disk_behind));
    std::string const value(60'000, 'v');
    std::size_t written = 0;
    while (s.write(std::to_string(written), value)) REQUIRE(++written < 2'000);
    CHECK(s.host.notices.size() == 1);
    CHECK(s.write("erased", std::nullopt));

    s.host.pass(1s);
    disk.write_all(s.store);
    small_map reloaded{std::size_t{1} << 30U};
    disk.load(reloaded.store);
    CHECK(reloaded.store.values() == written);
}

TEST_CASE("a wall clock jump does not shorten a tombstone's life") {
    small_map s;
    replica& local = s.store.get_or_create(0);
    REQUIRE(local.write(s.store.make_record({"k"}, std::nullopt, {}), s.host.wall));
    s.host.wall += to_microseconds(8'760h);
    s.host.pass(59min);
    s.store.on_tick();
    CHECK(local.find({"k"}));
    s.host.pass(2min);
    s.store.on_tick();
    CHECK_FALSE(local.find({"k"}));
}
