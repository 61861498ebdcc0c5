// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the delay-based window.
#include <peerkit/gossip/connections/send_window.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::send_window;

namespace {

/// A sender that fills its window in every round trip.
struct saturated_path {
    std::size_t after_rounds(int count, duration rtt, std::size_t bytes_per_ms) {
        for (int i = 0; i < count; ++i) {
            send_window::sample const sent{now, window.size(), window.size()};
            now += std::max<duration>(rtt, 1ms * static_cast<duration::rep>(window.size() / bytes_per_ms));
            window.on_acked(sent, now);
        }
        return window.size();
    }

    send_window window{4'000, 16'000, 50ms};
    time_point now{};
};

} // namespace

TEST_CASE("a window grows to what the path delivers in the target time") {
    saturated_path path;
    CHECK(path.after_rounds(2, 100ms, 1'000) == 100'000);
    CHECK(path.after_rounds(10, 100ms, 1'000) == 250'000);
    CHECK(path.after_rounds(1, 100ms, 100) == 250'000); // it may have been a retransmission
    CHECK(path.after_rounds(1, 100ms, 100) == 25'000);
    CHECK(path.after_rounds(20, 100ms, 1'000'000) == send_window::max_size);
}

TEST_CASE("a window that is not used does not grow") {
    send_window window{4'000, 16'000, 50ms};
    window.on_acked({time_point{}, 1'000, window.size()}, time_point{} + 1ms);
    CHECK(window.size() == 16'000);
}

TEST_CASE("a window fills the path again a few round trips after the RTT has risen") {
    saturated_path path;
    path.after_rounds(20, 2ms, 6'000);
    CHECK(path.after_rounds(7, 250ms, 6'000) >= 250 * 6'000);
}
