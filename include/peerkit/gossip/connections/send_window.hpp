// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A limit on the bytes in flight that adapts to the path.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_SEND_WINDOW_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_SEND_WINDOW_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A delay-based window. It follows what the path delivers in twice the minimum RTT plus a tolerance, and at most
/// triples per round trip. It therefore stays above the bandwidth-delay product, which leaves congestion control to
/// TCP, but bounds the time that bytes spend in queues.
///
/// If acknowledgements are just as late with half the bytes in flight, or late even with the minimum, then the path has
/// become longer or other flows fill its queue. Their delay becomes the new minimum RTT.
class send_window {
public:
    static constexpr std::size_t max_size = std::size_t{4} << 20U;

    /// The state in which some bytes were sent.
    struct sample {
        time_point sent_at{};
        std::size_t in_flight = 0; ///< including those bytes
        std::size_t window = 0;
    };

    constexpr send_window(std::size_t min_size, std::size_t initial_size, duration tolerance) noexcept
        : min_size_{min_size}, size_{initial_size}, tolerance_{tolerance} {}

    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    /// The longest delay that does not shrink the window.
    [[nodiscard]] duration target() const noexcept { return 2 * min_delay_ + tolerance_; }

    void on_acked(sample const& sent, time_point now) noexcept {
        duration const delay = now - sent.sent_at;
        min_delay_ = std::min(min_delay_, delay);
        if (delay > target()) {
            late_.add(sent.in_flight, delay, now);
            if (late_.is_independent_of_load() || std::min(sent.window, sent.in_flight) <= min_size_)
                min_delay_ = std::min(delay, max_rtt);
        }
        if (delay <= target()) {
            late_ = {};
            size_ = std::max(size_, std::min(scale(sent.in_flight, target(), delay), 3 * sent.in_flight));
        } else if (now - late_.since >= target()) { // as in CoDel, because a retransmission causes a brief delay
            size_ = std::max(std::min(size_, scale(sent.window, target(), delay)), min_size_);
        }
    }
    void reset() noexcept { size_ = min_size_; }

    /// The bytes that arrive in `wanted` if `bytes` arrive in `taken`, up to `max_size`.
    [[nodiscard]] static std::size_t scale(std::size_t bytes, duration wanted, duration taken) noexcept {
        constexpr std::chrono::microseconds unit{1}; // keeps the product within 64 bits
        auto const scaled =
            static_cast<duration::rep>(bytes) * (wanted / unit) / (std::max<duration>(taken, unit) / unit);
        return static_cast<std::size_t>(std::min(scaled, static_cast<duration::rep>(max_size)));
    }

private:
    /// A longer minimum is transmission time on a slow link, which a larger window would only multiply.
    static constexpr duration max_rtt = std::chrono::seconds{1};

    /// A run of consecutive late acknowledgements.
    struct late_run {
        void add(std::size_t in_flight, duration delay, time_point now) noexcept {
            since = std::min(since, now);
            max_in_flight = std::max(max_in_flight, in_flight);
            max_delay = std::max(max_delay, delay);
            if (in_flight > min_in_flight) return;
            min_in_flight = in_flight;
            delay_at_min = delay;
        }
        [[nodiscard]] bool is_independent_of_load() const noexcept {
            return min_in_flight <= max_in_flight / 2 && delay_at_min >= max_delay - max_delay / 8;
        }

        time_point since = never;
        std::size_t min_in_flight = max_size, max_in_flight = 0;
        duration delay_at_min{}, max_delay{};
    };

    std::size_t min_size_, size_;
    duration tolerance_;
    duration min_delay_ = max_rtt;
    late_run late_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
