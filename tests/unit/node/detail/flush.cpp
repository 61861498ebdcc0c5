// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of waiting for other members to confirm a node's entries and broadcasts.
#include <peerkit/node/detail/flush.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include <support/cluster.hpp>

using namespace peerkit;
using namespace std::chrono_literals;
using flush_state = node::detail::flush::state;

namespace {

/// Node 0 flushes.
struct flushing_cluster : tests::cluster {
    explicit flushing_cluster(std::size_t count) : cluster{count} {
        join_all();
        REQUIRE(run_until([this] { return all_see_all(); }, 1min));
        run_for(5s);
        delivers = [this](std::size_t to, gossip::delivery const& delivery, byte_view payload) {
            if (delivery.kind == gossip::delivery_kind::broadcast) ++broadcasts;
            if (delivery.kind == gossip::delivery_kind::request) ++requests;
            if (to != 0 || !flush) return;
            result<std::vector<std::byte>> outcome = std::vector<std::byte>{payload.begin(), payload.end()};
            if (delivery.why) outcome = fail(*delivery.why);
            flush->on_response(delivery.from, outcome, now());
        };
    }

    void put(std::size_t count, std::size_t size) {
        for (std::size_t i = 0; i < count; ++i)
            REQUIRE((*this)[0].put("key" + std::to_string(i), std::vector<std::byte>(size), now()));
    }
    flush_state flush_for(duration time) {
        flush.emplace((*this)[0], now());
        return resume_for(time);
    }
    flush_state resume_for(duration time) {
        for (time_point const end = now() + time; now() < end && flush->status() == flush_state::waiting;) {
            call(0, [this](auto& engine, time_point at, gossip::outbox& out) {
                for (auto const& sent : flush->step(engine, at))
                    REQUIRE(engine.request(sent.to, wire::flush_topic, sent.payload, 2s, at, out));
            });
            if (flush->status() == flush_state::waiting) run_for(5ms);
        }
        return flush->status();
    }
    /// Counts the other nodes that hold exactly `count` of node 0's entries.
    [[nodiscard]] std::size_t nodes_with_entries(std::size_t count) {
        std::size_t nodes = 0;
        for (std::size_t i = 1; i < size(); ++i) {
            std::size_t held = 0;
            (*this)[i].for_each_entry((*this)[0].id(), [&](auto const&) { ++held; });
            nodes += held == count ? 1U : 0U;
        }
        return nodes;
    }

    std::optional<peerkit::node::detail::flush> flush;
    std::size_t broadcasts = 0, requests = 0; ///< delivered to applications
};

} // namespace

TEST_CASE("a flush of a node without entries and broadcasts asks no member") {
    flushing_cluster c{2};
    CHECK(node::detail::flush{c[0], c.now()}.status() == flush_state::confirmed);
}

TEST_CASE("a flush delivers a full set of entries to three members faster than gossip does") {
    flushing_cluster c{8};
    c.put(65, limits::entry_value);
    CHECK(c.flush_for(100ms) == flush_state::confirmed);
    CHECK(c.nodes_with_entries(65) >= 3);
    CHECK(c.requests == 0);
}

TEST_CASE("a flush covers erasures") {
    flushing_cluster c{2};
    c.put(200, 100);
    REQUIRE(c.flush_for(5s) == flush_state::confirmed);
    for (int i = 0; i < 50; ++i) REQUIRE(c[0].erase("key" + std::to_string(i), c.now()));
    CHECK(c.flush_for(5s) == flush_state::confirmed);
    CHECK(c.nodes_with_entries(150) == 1);
}

TEST_CASE("a flush waits for a member that rate-limits entry updates") {
    flushing_cluster c{2};
    for (std::size_t size = 1; size <= 2; ++size) {
        c.put(200, size);
        REQUIRE(c.flush_for(30s) == flush_state::confirmed);
    }
    c[1].for_each_entry(c[0].id(), [](wire::entry_view const& e) { CHECK(e.value().size() == 2); });
}

TEST_CASE("a flush completes even if an entry is replaced meanwhile") {
    flushing_cluster c{2};
    c.put(1, 1);
    c.flush.emplace(c[0], c.now());
    c.put(1, 2);
    c.run_for(1s); // the member never gets the first version
    CHECK(c.resume_for(1s) == flush_state::confirmed);
}

TEST_CASE("a flush delivers entries to a member that accepts no TCP connections") {
    flushing_cluster c{2};
    c.blocks_stream = [](std::size_t, std::size_t) { return true; };
    c.put(200, 100);
    CHECK(c.flush_for(5s) == flush_state::confirmed);
    CHECK(c.nodes_with_entries(200) == 1);
}

TEST_CASE("a flush completes once the members have every broadcast") {
    flushing_cluster c{3};
    for (std::size_t i = 0; i < 100; ++i)
        REQUIRE(c[0].broadcast("news", std::vector<std::byte>(i < 5 ? 20'000 : 500), c.now()));
    CHECK(c.flush_for(20s) == flush_state::confirmed);
    CHECK(c.broadcasts == 200);
}

TEST_CASE("a flush does not wait for broadcasts sent before a member restarted") {
    flushing_cluster c{2};
    c.crash(1);
    c.blocks_stream = [](std::size_t, std::size_t) { return true; }; // so the large broadcast never arrives
    REQUIRE(c[0].broadcast("news", std::vector<std::byte>(20'000), c.now()));
    c.run_for(100ms);
    c.start(1, 100);
    c.join(1, 0);
    CHECK(c.flush_for(5s) == flush_state::confirmed);
}

TEST_CASE("unresponsive members delay a flush but do not make it fail") {
    flushing_cluster c{8};
    for (std::size_t i = 1; i <= 4; ++i) c.crash(i);
    c.put(10, 10);
    CHECK(c.flush_for(10s) == flush_state::confirmed);
    CHECK(c.nodes_with_entries(10) == 3);
}

TEST_CASE("an isolated node reports how many entries and broadcasts are unconfirmed") {
    flushing_cluster c{3};
    c.drops = c.blocks_stream = [](std::size_t from, std::size_t to) { return from == 0 || to == 0; };
    c.put(7, 10);
    REQUIRE(c[0].broadcast("news", {}, c.now()));
    CHECK(c.flush_for(2min) == flush_state::alone);
    CHECK(c.flush->entries_left() == 7);
    CHECK(c.flush->broadcasts_left() == 1);
}

TEST_CASE("a member that does not support flush is asked once, and confirms nothing") {
    flushing_cluster c{2};
    c.put(1, 10);
    node::detail::flush pending{c[0], c.now()};
    auto const sent = pending.step(c[0], c.now());
    REQUIRE(sent.size() == 1);
    SUBCASE("without a handler") {
        pending.on_response(sent[0].to, fail(gossip::gossip_error::request_refused), c.now());
    }
    SUBCASE("with a handler for all topics") { pending.on_response(sent[0].to, sent[0].payload, c.now()); }
    CHECK(pending.step(c[0], c.now() + 1s).empty());
    CHECK(pending.status() == flush_state::alone);
}
