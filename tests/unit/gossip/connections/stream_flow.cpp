// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of flow control and stall detection on a TCP connection.
#include <peerkit/gossip/connections/stream_flow.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstdint>
#include <numeric>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::lane;
using gossip::detail::stream_flow;

namespace {

using indices = std::vector<std::uint16_t>;
constexpr std::size_t large = 60'000;

struct connection {
    stream_flow flow;
    time_point now = time_point{} + 100s;
    std::uint64_t written = 0;
    indices scheduled;

    connection() { flow.begin(2s); }

    /// Returns the indices of the items that are written. Those that are left to the scheduler are in `scheduled`.
    indices write(std::vector<stream_flow::item> const& items) {
        indices queue(items.size()), chosen;
        std::iota(queue.begin(), queue.end(), std::uint16_t{0});
        scheduled.clear();
        for (auto const in_lane : flow.choose(queue, chosen, now, [&](std::uint16_t index) { return items[index]; })) {
            if (in_lane) scheduled.push_back(*in_lane);
        }
        CHECK(queue.size() + chosen.size() + scheduled.size() == items.size());
        for (std::uint16_t const index : chosen) {
            flow.on_written(items[index].size, now);
            written += items[index].size;
        }
        return chosen;
    }
    std::size_t write_all_that_fit() {
        std::size_t total = 0;
        do {
            flow.on_resumed();
            std::size_t const burst = write(std::vector<stream_flow::item>(200, {large})).size();
            if (flow.paced()) CHECK(burst <= stream_flow::max_burst / large + 1);
            total += burst;
        } while (flow.resume_at() != never);
        return total;
    }
    void report_after(duration wait) { flow.on_report(written, now += wait); }
};

} // namespace

TEST_CASE("everything is written at once to a peer that sends no progress reports") {
    connection c;
    c.flow = {};
    CHECK(c.write_all_that_fit() == 200);
    CHECK(c.flow.report_due() == never);
    c.flow.on_read(10);
    CHECK_FALSE(c.flow.owes_report());
}

TEST_CASE("a new connection writes no more than TCP's initial window before the first report") {
    connection c;
    while (c.flow.has_room()) c.flow.on_written(stream_flow::min_frame, c.now);
    CHECK(c.flow.in_flight() <= 14'600);
    CHECK(c.flow.in_flight() > 14'600 - stream_flow::min_frame);
}

TEST_CASE("the window grows to its maximum while reports are prompt, and shrinks with queueing delay") {
    connection c;
    CHECK(c.write_all_that_fit() == 1);
    CHECK(c.write_all_that_fit() == 0);
    auto const after_rounds_of = [&](duration delay) {
        std::size_t count = 0;
        for (int i = 0; i < 10; ++i) {
            c.report_after(delay);
            count = c.write_all_that_fit();
        }
        return count;
    };
    CHECK(after_rounds_of(100ms) == gossip::detail::send_window::max_size / large + 1);
    for (std::uint64_t total = c.flow.acked() + large; total <= c.written; total += large)
        c.flow.on_report(total, c.now += 100ms); // far slower than before
    CHECK(c.write_all_that_fit() < gossip::detail::send_window::max_size / large / 4);
}

TEST_CASE("small items overtake queued large ones") {
    connection c;
    CHECK(c.write({{large}, {large}, {large}, {100}, {2'000}}) == indices{0, 3, 4});
}

TEST_CASE("each lane gets one item into the scheduler while the window is full") {
    connection c;
    stream_flow::item const bulk{2'000, never, lane::bulk_requests};
    CHECK(c.write({{large}, bulk, bulk, {large}, {large}}) == indices{0});
    CHECK(c.scheduled == indices{3, 1});
}

TEST_CASE("frames start small, and then take about 100 ms at the measured rate") {
    connection c;
    c.flow.allow_fragments();
    CHECK(c.write({{large}}).empty());
    CHECK(c.flow.frame_size() == stream_flow::min_frame);
    auto const frame_size_after = [&](duration delay) {
        c.flow.on_written(30'000, c.now);
        c.written += 30'000;
        c.report_after(delay);
        return c.flow.frame_size();
    };
    CHECK(frame_size_after(200ms) == 15'000);
    CHECK(frame_size_after(10s) == stream_flow::min_frame);
}

TEST_CASE("a large item that would miss its deadline is written only to an idle connection") {
    connection c;
    c.write({{large}});
    c.report_after(100ms);
    time_point const soon = c.now + 150ms;
    SUBCASE("another item can be written") { CHECK(c.write({{large, soon}, {large, c.now + 1s}}) == indices{1}); }
    SUBCASE("no other item can be written") { CHECK(c.write({{large, soon}, {large, soon}}) == indices{1}); }
}

TEST_CASE("a report is expected while bytes are in flight, with a longer timeout on a slow link") {
    connection c;
    c.write({{large}, {100}});
    CHECK(c.flow.report_due() == c.now + 2s);
    c.flow.wait_until(c.now + 10s);
    CHECK(c.flow.overdue());
    c.flow.on_report(large, c.now += 3s);
    CHECK_FALSE(c.flow.overdue());
    CHECK(c.flow.report_due() == c.now + 12s);
    c.report_after(3s);
    CHECK(c.flow.report_due() == never);
}

TEST_CASE("stale and impossible progress reports are ignored") {
    connection c;
    c.write({{large}});
    time_point const due = c.flow.report_due();
    for (std::uint64_t const total : {std::uint64_t{0}, c.written + 1}) c.flow.on_report(total, c.now + 1s);
    CHECK(c.flow.in_flight() == large);
    CHECK(c.flow.report_due() == due);
}

TEST_CASE("received bytes are reported once, and a report is not itself reported") {
    std::array<std::byte, 64> room{};
    wire::packet_writer packet{room};
    REQUIRE(packet.progress(7));
    connection c;
    c.flow.on_read(gossip::detail::bytes_to_report(packet.written()));
    CHECK_FALSE(c.flow.owes_report());
    REQUIRE(packet.nack(1));
    c.flow.on_read(gossip::detail::bytes_to_report(packet.written()));
    REQUIRE(c.flow.owes_report());
    CHECK(c.flow.report() == wire::message_head + 8);
    CHECK_FALSE(c.flow.owes_report());
}
