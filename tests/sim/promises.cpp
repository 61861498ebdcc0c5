// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: what the manual promises about requests, broadcasts and maps holds under faults and overload.
#include "support.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include <support/promises.hpp>

#include "applications.hpp"
#include "random_entries.hpp"
#include "random_sharing.hpp"
#include "random_topics.hpp"
#include "random_traffic.hpp"

using namespace scenario;
using peerkit::gossip::gossip_error;
using tests::call_kind;
using tests::call_shape;
using tests::recorded_call;

namespace {

constexpr std::size_t large = 60'000;

struct busy_cluster : recorded_cluster {
    explicit busy_cluster(std::size_t count, default_nodes const& nodes = {}) : recorded_cluster{1, nodes} {
        spawn_many(count);
        run_until_ready(5min);
        run_for(10s);
    }

    /// Node 0 calls node 1.
    void calls(std::uint32_t per_second, duration lasts, call_shape const& shape) {
        apps.repeat(per_second, lasts, [this, shape] { apps.call(0, 1, shape); });
    }
    void broadcasts(std::uint32_t per_second, duration lasts) {
        apps.repeat(per_second, lasts, [this] { apps.broadcast(0, 10); });
    }
    /// Runs until everything has ended, and checks all promises.
    void finish() {
        run_for(3min);
        CHECK(tests::describe_broken_promises(apps.history()) == "");
        PEERKIT_CHECK_WORLD(*this);
    }

    template <typename Fits>
    [[nodiscard]] std::size_t count_calls(Fits fits) {
        return static_cast<std::size_t>(std::ranges::count_if(apps.history().calls, fits));
    }
    [[nodiscard]] std::size_t failures() {
        return count_calls([](recorded_call const& call) { return !call.succeeded(); });
    }
    /// What a node got of the broadcasts of node 0.
    [[nodiscard]] tests::received_broadcasts const& received_at(node_index node) {
        return apps.history().received[{{node, life(node)}, 0}];
    }
    [[nodiscard]] std::size_t broadcasts_at(node_index node) {
        return received_at(node).sequences.begin()->second.size();
    }
};

} // namespace

TEST_CASE("a member gets every broadcast after it, or the sender, was cut off for six seconds") {
    for (std::size_t const size : {2U, 3U, 10U}) {
        for (node_index const cut_off : {0U, 1U}) {
            CAPTURE(size);
            CAPTURE(cut_off);
            busy_cluster c{size};
            c.broadcasts(80, 9s);
            c.after(1s, [&] { peerkit::sim::isolate_for(c, cut_off, 6s); });
            c.run_for(9s);
            // When its only peer returns, the sender's backlog may briefly exceed the in-flight limit. Retry those.
            std::size_t const refused = c.apps.history().refused_broadcasts.size();
            CHECK(refused <= (size == 2 ? 8U : 0U));
            for (std::size_t i = 0; i < refused; ++i) c.apps.broadcast(0, 10);
            c.finish();
            CHECK(c.broadcasts_at(1) == 720);
        }
    }
}

TEST_CASE("a member that was cut off for too long learns how many broadcasts it has lost") {
    busy_cluster c{3};
    c.broadcasts(100, 105s);
    c.after(1s, [&] { peerkit::sim::isolate_for(c, 1, 65s); });
    c.finish();
    CHECK(c.received_at(1).reported_lost > 2'000);
    CHECK(c.broadcasts_at(1) + c.received_at(1).reported_lost == c.apps.history().broadcasts.size());
}

TEST_CASE("a member that was cut off learns of lost broadcasts although it gets none before or after them") {
    busy_cluster c{100};
    peerkit::sim::isolate_for(c, 1, 2min);
    c.broadcasts(1, 3s);
    c.run_for(4min);
    CHECK(c.received_at(1).reported_lost == 3);
    c.finish();
}

TEST_CASE("a member that has restarted reports no broadcast from before its start as lost") {
    busy_cluster c{3};
    c.broadcasts(1, 3s);
    c.run_for(2min);
    REQUIRE(c.crash(1));
    REQUIRE(c.restart(1));
    c.finish();
    CHECK(c.received_at(1).reported_lost == 0);
}

TEST_CASE("a request is handled once although its receiver bans the sender for a moment") {
    busy_cluster c{2};
    c.apps.call(0, 1, {.timeout = 30s, .work = 50ms});
    c.run_for(10ms);
    REQUIRE(c[1].ban(c.id_of(0)));
    c.run_for(300ms);
    REQUIRE(c[1].unban(c.id_of(0)));
    c.finish();
    CHECK(c.apps.history().calls.front().failed_with(gossip_error::request_answer_lost));
}

TEST_CASE("no request that a busy member has handled is reported as refused, however late its copies arrive") {
    default_nodes nodes;
    nodes.tunables.max_served_requests = 8;
    busy_cluster c{2, nodes};
    c.net().set_default({.reorder = percent(30), .reorder_delay = 900ms});
    c.calls(100, 20s, {.work = 100ms});
    c.after(30s, [&] { c.net().restore(); });
    c.finish();
    CHECK(c.count_calls([](auto const& call) { return call.failed_with(gossip_error::request_busy); }) > 10);
}

TEST_CASE("the sender of a reliable message learns that a slow handler has failed") {
    busy_cluster c{2};
    for (node_index const to : {0U, 1U})
        c.apps.call(0, to, {.kind = call_kind::reliable_message, .work = 3s, .end = tests::handler_end::fails});
    c.finish();
    CHECK(c.count_calls([](auto const& call) { return call.failed_with(gossip_error::request_failed); }) == 2);
}

TEST_CASE("small requests do not wait behind one that is stuck") {
    busy_cluster c{2};
    std::size_t stuck = 1;
    SUBCASE("for a connection that cannot be made") {
        c.net().refuse_streams(1);
        c.apps.call(0, 1, {.size = 2'000, .timeout = 30s});
    }
    SUBCASE("on a connection that carries nothing any more") {
        c.apps.call(0, 1, {.size = 2'000});
        c.run_for(1s);
        c.silence_streams(1);
        c.net().refuse_streams(1);
        c.apps.call(0, 1, {.size = 2'000, .timeout = 30s});
    }
    SUBCASE("in a slow handler of a large request") {
        c.apps.call(0, 1, {.size = 2'000, .timeout = 30s, .work = 20s});
        stuck = 0;
    }
    SUBCASE("in a slow handler of a reliable message") {
        c.apps.call(0, 1, {.kind = call_kind::reliable_message, .timeout = 30s, .work = 20s});
        stuck = 0;
    }
    c.calls(1'000, 10s, {.timeout = 1s});
    c.finish();
    CHECK(c.failures() == stuck);
}

TEST_CASE("a link that gets 2.5 times what it can carry goes on carrying requests, and recovers within two seconds") {
    constexpr std::uint64_t rate = 2'500'000; // 20 Mbit/s
    call_shape shape{.timeout = 1s};
    SUBCASE("large requests") { shape.size = large; }
    SUBCASE("large answers") { shape.answer_size = large; }
    busy_cluster c{2};
    c.net().set_stream_rate(rate);
    duration const end = c.elapsed() + 10s;
    c.calls(100, 10s, shape);
    c.at(end, [&] { c.calls(2, 20s, shape); });
    c.finish();
    auto const answered = c.count_calls([&](auto const& call) { return call.succeeded() && call.ended <= end; });
    CHECK(answered * large >= rate * 8);
    CHECK(c.count_calls([&](auto const& call) { return !call.succeeded() && call.ended > end + 2s; }) == 0);
}

TEST_CASE("large requests succeed over a link on which each takes five seconds") {
    busy_cluster c{2};
    c.net().set_stream_rate(large / 5);
    for (int i = 0; i < 3; ++i) c.apps.call(0, 1, {.size = large, .answer_size = large, .timeout = 60s});
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("large requests succeed within three seconds after their connection has stopped carrying anything") {
    call_shape shape{.timeout = 10s};
    SUBCASE("large requests") { shape.size = large; }
    SUBCASE("large answers") { shape.answer_size = large; }
    busy_cluster c{2};
    c.calls(10, 15s, shape);
    c.after(2s, [&] { c.silence_streams(1); });
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.count_calls([](auto const& call) { return call.ended - call.began > 3s; }) == 0);
}

TEST_CASE("large requests reach the next run of a member whose machine was switched off") {
    busy_cluster c{3};
    c.apps.call(0, 1, {.size = large});
    c.run_for(1s);
    c.silence_streams(1);
    c.power_off(1);
    REQUIRE(c.restart(1));
    c.run_for(2s);
    c.apps.call(0, 1, {.size = large, .timeout = 1s});
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("a small request returns to datagrams if no connection can be made") {
    busy_cluster c{2};
    c.net().refuse_streams(1);
    peerkit::sim::cut_for(c, 0, 1, 1s);
    c.apps.call(0, 1, {});
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("small answers arrive beside large ones where datagrams are blocked") {
    busy_cluster c{2};
    c.net().block_datagrams(1);
    c.net().set_stream_rate(2'500'000);
    c.calls(30, 10s, {.answer_size = large});
    c.calls(50, 10s, {.size = 1'000});
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("a request whose handler is at work gets its answer although datagrams stop arriving") {
    busy_cluster c{3};
    c.calls(20, 4s, {.timeout = 3s, .work = 400ms});
    c.calls(200, 4s, {.timeout = 3s});
    c.after(2s, [&] { peerkit::sim::block_for(c, 0, 8s); });
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("large answers that wait for a connection do not keep small requests from being handled") {
    busy_cluster c{2};
    for (node_index const at : {0U, 1U}) c.net().refuse_streams(at);
    c.calls(20, 8s, {.answer_size = large, .timeout = 3s});
    c.calls(100, 8s, {.timeout = 3s});
    c.finish();
    CHECK(c.count_calls([](auto const& call) { return call.shape.answer_size != large && !call.succeeded(); }) == 0);
}

TEST_CASE("after a pause a member begins no request whose time is over, and answers the others") {
    call_shape shape{.timeout = 1s};
    SUBCASE("in datagrams") { shape.size = 100; }
    SUBCASE("on a connection") { shape.size = 2'000; }
    busy_cluster c{2};
    duration const resumes = c.elapsed() + 2'800ms;
    c.calls(20, 5s, shape);
    c.after(1s, [&] { c.pause_for(1, 1'800ms); });
    c.finish();
    CHECK(c.count_calls([](auto const& call) { return call.handler_ended > call.began + 1'050ms; }) == 0);
    CHECK(c.count_calls([&](auto const& call) { return !call.succeeded() && call.began > resumes - 400ms; }) == 0);
}

TEST_CASE("all promises hold with the seeds that have found a fault") {
    // A seed fixes the fault plan, but the trace that exposed each bug also depended on the workload.
    // 94: broadcasts from before a node's start, with a wrong age. 210: thousands of datagrams overtake a handshake.
    // 373: a ban withdraws an accusation.
    for (std::uint64_t const seed : {94U, 210U, 373U}) {
        CAPTURE(seed);
        CHECK(sweep::run_with_traffic(sweep::plan_for_traffic(seed)).what == "");
    }
    // 2759: a message that waited for a proof of the address counted as overtaken, and was sent twice.
    // 63472: a node had reached itself at the address of the seed, and never called it again after it had moved.
    // 1139: a ban drops a member that was never reported. 200062: broadcasts go to the old row of a banned member.
    for (std::uint64_t const seed : {2759U, 63472U, 1139U, 200062U}) {
        CAPTURE(seed);
        CHECK(sweep::run_with_traffic(sweep::plan_for_traffic(seed)).what == "");
    }
    // The entries of an earlier run, whose clock was ahead, evicted those of the present one.
    CHECK(sweep::run_with_entries(sweep::plan_for_traffic(3201279)).what == "");
    // 346: the entries of two runs of a member are too many together. 1014: an erasure gets room late.
    // 1900: a member has higher versions of an earlier run. 101441: a member evicts an entry that it has confirmed.
    // 104058: members refuse the broadcasts of a node whose clock is behind its earlier run.
    for (std::uint64_t const seed : {346U, 1014U, 1900U, 101441U, 104058U}) {
        CAPTURE(seed);
        CHECK(sweep::run_with_sharing(sweep::plan_for_traffic(seed)).what == "");
    }
}

TEST_CASE("all promises hold under random faults and random traffic") {
    for (std::uint64_t seed = 1; seed <= (full() ? 200U : 6U); ++seed) {
        INFO("tests/sim/run --traffic --seeds " << seed);
        CHECK(sweep::run_with_traffic(sweep::plan_for_traffic(seed)).what == "");
    }
}

TEST_CASE("all promises about shared maps and flushes hold under random faults") {
    for (std::uint64_t seed = 1; seed <= (full() ? 200U : 4U); ++seed) {
        INFO("tests/sim/run --sharing --seeds " << seed);
        CHECK(sweep::run_with_sharing(sweep::plan_for_traffic(seed)).what == "");
    }
}

TEST_CASE("all promises about entries hold under random faults") {
    for (std::uint64_t seed = 1; seed <= (full() ? 200U : 12U); ++seed) {
        INFO("tests/sim/run --entries --seeds " << seed);
        CHECK(sweep::run_with_entries(sweep::plan_for_traffic(seed)).what == "");
    }
}

TEST_CASE("requests and pub/sub keep their guarantees through random operations") {
    for (std::uint64_t seed = 1; seed <= (full() ? 60U : 3U); ++seed) {
        CAPTURE(seed);
        CHECK(sweep::run_operations_with_traffic(seed) == "");
        CHECK(sweep::run_operations_with_topics(seed) == "");
    }
}
