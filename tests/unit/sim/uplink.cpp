// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Throughput, queueing delay and fairness of simulated uplinks.
#include <peerkit/sim/uplink.hpp>

#include <doctest/doctest.h>

#include "sim/toy_node.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

/// Sends nothing by itself, and notes the size of what arrives.
struct sink : toy::node {
    using toy::node::node;
    void on_candidates(std::span<discovery::candidate const>, time_point, gossip::outbox&) {}
    void on_datagram(byte_span, ip_endpoint const&, time_point, gossip::outbox&) { ++datagrams; }
    void on_stream_frame(gossip::stream_id, byte_span frame, time_point, gossip::outbox&) {
        frames.push_back(frame.size());
    }

    std::size_t datagrams = 0;
    std::vector<std::size_t> frames;
};

/// Three machines that send one byte per microsecond and queue 100 ms. Machine 0 has stream N open to machine N.
struct bottleneck : sim::world<sink> {
    bottleneck() : sim::world<sink>{{.seed = 1}, [](sim::birth const& boot) { return std::make_unique<sink>(boot); }} {
        net().set_default({.latency_min = 10ms, .latency_max = 10ms});
        net().set_default_uplink({8'000'000, 100'000});
        spawn_many(3);
        connect(1, 1);
        connect(2, 2);
    }
    void connect(std::uint32_t stream, sim::node_index to) {
        call(0, [&](sink& self, time_point, gossip::outbox& out) { self.dial(stream, endpoint_of(to), out); });
        run_for(100ms);
    }
    /// The default size is 10,000 bytes on the wire.
    void write(std::uint32_t stream, int count, std::size_t size = 9716) {
        for (int i = 0; i < count; ++i)
            call(0,
                 [&](sink& self, time_point, gossip::outbox& out) { self.say(stream, std::string(size, 'x'), out); });
    }
    /// Each is 1,000 bytes on the wire.
    void send(sim::node_index from, sim::node_index to, int count) {
        call(from, [&](sink&, time_point, gossip::outbox& out) {
            for (int i = 0; i < count; ++i) {
                std::fill_n(out.room(972).begin(), 972, std::byte{});
                out.send_datagram(endpoint_of(to), 972);
            }
        });
    }
    [[nodiscard]] std::int64_t ms_until_frames(sim::node_index to, std::size_t count) {
        return run_until([&] { return node(to).frames.size() == count; }, 20s, 1ms).value() / 1ms;
    }
    [[nodiscard]] std::int64_t ms_until_datagrams(sim::node_index to, std::size_t count) {
        return run_until([&] { return node(to).datagrams == count; }, 20s, 1ms).value() / 1ms;
    }
};

} // namespace

TEST_CASE_FIXTURE(bottleneck, "a burst of datagrams fills the queue, and its tail is dropped") {
    send(0, 1, 60);
    send(0, 2, 60);
    CHECK(ms_until_datagrams(1, 60) == 70);
    CHECK(ms_until_datagrams(2, 40) == 40);
    run_for(1s);
    CHECK(node(2).datagrams == 40);
    CHECK(net().queue_drops(0) == 20);
    CHECK(statistics().lost == 20);
}

TEST_CASE_FIXTURE(bottleneck, "a machine's own uplink overrides the default and affects only what it sends") {
    net().set_uplink(0, {800'000, 0});
    net().set_uplink(1, {});
    send(0, 1, 2);
    CHECK(ms_until_datagrams(1, 1) == 20);
    CHECK(net().queue_drops(0) == 1);
    send(1, 0, 500);
    CHECK(ms_until_datagrams(0, 500) == 10);
    send(2, 0, 50);
    CHECK(ms_until_datagrams(0, 550) == 60);
}

TEST_CASE_FIXTURE(bottleneck, "streams share the whole bandwidth equally") {
    write(1, 300);
    write(2, 100);
    std::int64_t const shorter = ms_until_frames(2, 100);
    CHECK(shorter >= 1950);
    CHECK(shorter <= 2100);
    CHECK(shorter + ms_until_frames(1, 300) == 4010);
}

TEST_CASE_FIXTURE(bottleneck, "bulk streams delay other traffic by at most half the queue") {
    for (std::uint32_t stream = 10; stream < 30; ++stream) connect(stream, 1);
    for (std::uint32_t stream = 10; stream < 30; ++stream) write(stream, 20);
    std::int64_t slowest = 0;
    for (std::size_t i = 1; i <= 20; ++i) {
        send(0, 2, 1);
        slowest = std::max(slowest, ms_until_datagrams(2, i));
        write(2, 1, 100);
        CHECK(ms_until_frames(2, i) <= 62);
    }
    CHECK(slowest >= 40);
    CHECK(slowest <= 62);
}

TEST_CASE_FIXTURE(bottleneck, "a flood of datagrams slows a stream down without stopping it") {
    for (int i = 0; i < 1000; ++i) after(i * 10ms, [this] { send(0, 2, 20); });
    run_for(1s);
    write(1, 5);
    std::int64_t const took = ms_until_frames(1, 5);
    CHECK(took > 500);
    CHECK(took < 5000);
}

TEST_CASE_FIXTURE(bottleneck, "waiting frames arrive in order") {
    std::vector<std::size_t> sizes;
    auto const write_some = [&] {
        for (int i = 0; i < 20; ++i) write(1, 1, sizes.emplace_back(1 + uniform(rng(), std::uint64_t{60'000})));
    };
    write_some();
    SUBCASE("if the limit is lifted") { net().restore(); }
    SUBCASE("despite loss") { net().set_egress_loss(0, sim::percent(20)); }
    SUBCASE("if the receiver pauses") { pause_for(1, 300ms); }
    write_some();
    call(0, [](sink& self, time_point, gossip::outbox& out) { self.hang_up(1, out); });
    run_for(1min);
    CHECK(node(1).frames == sizes);
    CHECK(open_streams(1) == 0);
}

TEST_CASE_FIXTURE(bottleneck, "a broken stream gives up its share") {
    write(1, 500);
    crash(1);
    run_for(200ms);
    write(2, 100);
    CHECK(ms_until_frames(2, 100) == 1010);
}

TEST_CASE_FIXTURE(bottleneck, "the stream rate applies in addition to the uplink") {
    net().set_stream_rate(97'160);
    write(1, 10);
    CHECK(ms_until_frames(1, 10) == 1010);
}

TEST_CASE("link profiles have their documented latency and bandwidth") {
    using profile = sim::link_profile;
    for (auto const& [links, one_way_ms, megabyte_ms] : {std::tuple{profile::unlimited, 1, 0},
                                                         {profile::lan, 0, 8},
                                                         {profile::regional, 15, 40},
                                                         {profile::intercontinental, 50, 160},
                                                         {profile::home, 20, 800}}) {
        bottleneck world;
        world.net().set_profile(links);
        world.send(0, 1, 1);
        std::int64_t const latency_error = world.ms_until_datagrams(1, 1) - one_way_ms;
        world.write(1, 100);
        std::int64_t const transfer_error = world.ms_until_frames(1, 100) - one_way_ms - megabyte_ms;
        CHECK(std::max(latency_error, transfer_error) <= 3);
        CHECK(std::min(latency_error, transfer_error) >= -2);
    }
}
