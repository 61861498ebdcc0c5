// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Limits the calls that a partitioned map has in flight to one owner.
#ifndef PEERKIT_DATA_MAPS_PARTITION_CALL_WINDOW_HPP
#define PEERKIT_DATA_MAPS_PARTITION_CALL_WINDOW_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/send_window.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A delay-based window that shares a bottleneck in proportion to the backlog, as in backpressure scheduling.
///
/// The calls of all clients, and the replication that they cause, wait in the same queues. A `send_window` reacts to
/// delay alone, so it would leave some windows wide open and starve the others. Here, delay only sets the bounds: the
/// window holds at least what is answered within the target delay, and at most what is answered `max_extra_delay`
/// later. In between, it is a fraction of the lane's calls, the same for all lanes of a client. Callers therefore wait
/// about equally long, and under overload mostly before their call is sent, when it costs no bandwidth if it expires.
class call_window {
public:
    static constexpr std::size_t initial_size = std::size_t{48} << 10U;

    /// The state in which a call was sent.
    struct sample {
        time_point sent_at{};
        std::size_t in_flight = 0; ///< in bytes, including this call
    };

    /// Whether another call may join `in_flight` bytes. All sizes include the expected results.
    [[nodiscard]] bool has_room(std::size_t in_flight, std::size_t call_size) const noexcept {
        // Small calls add little to a queue, and must not go one at a time when other traffic fills it.
        return in_flight < std::max(size_, call_size <= limits::datagram_payload ? initial_size : 1);
    }

    /// @param backlog the bytes that are waiting for this window
    /// @param mean_delay of recent responses in all of the client's lanes
    void on_response(sample const& sent, time_point now, std::size_t backlog, duration mean_delay) noexcept {
        duration const delay = now - sent.sent_at;
        update_min_delay(delay, now);
        std::size_t const max_size = 3 * sent.in_flight;
        if (delay <= target() && size_ >= max_size) return;
        auto const answered_within = [&](duration time) {
            return gossip::detail::send_window::scale(sent.in_flight, time, delay);
        };
        std::size_t const share = std::clamp(fraction_to_send(backlog + sent.in_flight, mean_delay),
                                             answered_within(target()), answered_within(target() + max_extra_delay));
        size_ = std::max(std::min(share, max_size), delay <= target() ? size_ : 0);
    }

private:
    /// Any higher, and an owner that is one hop closer than the others would never be held to its share.
    static constexpr duration min_target = std::chrono::milliseconds{20};
    /// On a short path, this keeps writes within `partition_server::arrival_tolerance`, so that none is sent twice.
    static constexpr duration max_extra_delay = std::chrono::milliseconds{400};
    /// A longer minimum is transmission time on a slow link, which a larger window would only multiply.
    static constexpr duration max_rtt = std::chrono::seconds{1};
    static constexpr duration steady_time = std::chrono::seconds{3};

    /// Consecutive responses that were late by about the same amount.
    struct steady_run {
        time_point since = never;
        duration min_delay = duration::max(), max_delay{};
    };

    /// While responses are quick, no call is near its timeout and the delay may be a disk's, so most calls are sent.
    /// The fraction falls to 1/21 at the upper bound, where 20 round trips of waiting are most of the default timeout.
    [[nodiscard]] static std::size_t fraction_to_send(std::size_t demand, duration mean_delay) noexcept {
        constexpr std::uint64_t max_round_trips = 20, limit = max_extra_delay / std::chrono::milliseconds{1};
        std::uint64_t const delay =
            std::min(static_cast<std::uint64_t>(mean_delay / std::chrono::milliseconds{1}), limit);
        return static_cast<std::size_t>(demand * limit * limit / (limit * limit + max_round_trips * delay * delay));
    }
    [[nodiscard]] duration target() const noexcept { return std::max(min_target, min_delay_ + min_delay_ / 2); }
    /// Competing calls make the delay fluctuate. If it stays high and steady, the path has become longer instead.
    void update_min_delay(duration delay, time_point now) noexcept {
        min_delay_ = std::min(min_delay_, delay);
        run_ = {std::min(run_.since, now), std::min(run_.min_delay, delay), std::max(run_.max_delay, delay)};
        if (delay <= target() || run_.max_delay > run_.min_delay + run_.min_delay / 4)
            run_ = {};
        else if (now - run_.since >= steady_time)
            min_delay_ = std::min(run_.min_delay, max_rtt);
    }

    std::size_t size_ = initial_size;
    duration min_delay_ = max_rtt;
    steady_run run_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
