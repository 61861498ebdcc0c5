// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A burst of range queries does not block the event loop.
#include <peerkit/data/maps/replica/anti_entropy_server.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <string>

#include <support/lone_host.hpp>

using namespace peerkit::data::detail;

namespace {

/// Every query returns one value of 50 kB.
struct sync_source {
    sync_source() {
        std::string const value(50'000, 'v');
        REQUIRE(store.get_or_create(0).write(store.make_record({"k"}, value, {}), store.clock().now()));
    }
    void query(std::size_t count) {
        msg::sync_ranges_request const request{0, store.find(0)->writer(), {msg::range_query{}}};
        for (std::size_t i = 0; i < count; ++i) server.handle({}, request);
    }

    tests::lone_host host;
    group participants{host, {}};
    map_store store{host, {}, 1};
    anti_entropy_server server{participants, store};
};

} // namespace

TEST_CASE("a burst of range queries is answered over several ticks") {
    sync_source source;
    source.host.next_wake = peerkit::never;
    source.query(30);
    for (std::size_t answered = 3; answered < 30; answered += 3) {
        REQUIRE(source.host.answers.size() == answered);
        REQUIRE(source.host.next_wake == source.host.now());
        source.host.next_wake = peerkit::never;
        source.server.on_tick();
    }
    CHECK(std::ranges::count_if(source.host.answers, [](auto const& page) { return page.size() > 50'000; }) == 30);
    CHECK(source.host.next_wake == peerkit::never);
}

TEST_CASE("the queue of range queries is bounded") {
    sync_source source;
    source.query(300);
    CHECK(source.host.answers.size() == 300 - 256);
}

TEST_CASE("a queued range query is rejected if its partition has been released") {
    sync_source source;
    source.query(4);
    source.store.release(0);
    source.server.on_tick();
    CHECK(source.host.refusal() == peerkit::data::data_error::other_run);
}
