// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The bandwidth and queue of a simulated machine's link to the network.
#ifndef PEERKIT_SIM_UPLINK_HPP
#define PEERKIT_SIM_UPLINK_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The bottleneck for everything that one machine sends: a drop-tail FIFO queue that drains at a fixed rate.
///
/// A datagram that does not fit into the queue is dropped. Streams wait instead: they share the bandwidth equally and
/// fill at most half of the queue, which stands in for TCP's congestion control. IPv4, UDP and TCP headers count. Slow
/// start, acknowledgements, the bandwidth used by retransmissions and the receiver's downlink are not modelled.
///
/// @par Example
/// @code
/// world.net().set_uplink(0, {.bits_per_second = 10'000'000, .queue_bytes = 125'000}); // queues up to 100 ms
/// @endcode
struct uplink {
    std::uint64_t bits_per_second = 0;   ///< 0 is unlimited
    std::uint32_t queue_bytes = 250'000; ///< an idle link accepts a datagram of any size

    [[nodiscard]] friend bool operator==(uplink const&, uplink const&) noexcept = default;
};

/// Typical networks, for `network::set_profile`.
enum class link_profile : std::uint8_t {
    unlimited,        ///< the default: 0.4 to 4 ms RTT and no bandwidth limit
    lan,              ///< 0.5 ms RTT, 1 Gbit/s, a queue of 10 ms
    regional,         ///< 30 ms RTT, 200 Mbit/s, a queue of 30 ms
    intercontinental, ///< 100 ms RTT, 50 Mbit/s, a queue of 100 ms
    home,             ///< 40 ms RTT, a 10 Mbit/s uplink, a queue of 200 ms
};

namespace detail {

/// The state of an `uplink`. A FIFO queue with a fixed rate is fully described by the time at which it will be empty.
class uplink_queue {
public:
    /// Returns the size of a stream frame with its length prefix and the headers of its TCP segments.
    [[nodiscard]] static constexpr std::uint32_t frame_on_wire(std::uint32_t size) noexcept {
        return size + 4 + ((size + 3) / segment + 1) * 40;
    }

    /// Appends bytes, and returns when the last of them leaves.
    time_point append(uplink const& link, std::uint64_t bytes, time_point now) noexcept {
        if (link.bits_per_second == 0) return now;
        empty_at_ = saturating_add(std::max(empty_at_, now), time_for(link, bytes));
        return empty_at_;
    }
    /// Returns when a datagram leaves, or `never` if it is dropped.
    [[nodiscard]] time_point offer_datagram(uplink const& link, std::uint64_t size, time_point now) noexcept {
        if (fits(link, size + 28, now)) return append(link, size + 28, now);
        ++drops_;
        return never;
    }
    /// Returns how many bytes all streams together may append now. One segment is always allowed, so that a flood of
    /// datagrams slows streams down without stopping them.
    [[nodiscard]] std::uint32_t stream_window(uplink const& link, time_point now) const noexcept {
        std::uint32_t window = link.queue_bytes / 2;
        while (window > segment && !fits(link, window, now)) window /= 2;
        return std::max(window, segment);
    }
    [[nodiscard]] std::uint64_t drops() const noexcept { return drops_; }

private:
    static constexpr std::uint32_t segment = 1460;

    [[nodiscard]] static duration time_for(uplink const& link, std::uint64_t bytes) noexcept {
        constexpr std::uint64_t max_bytes = 1U << 30U; // keeps the product within 63 bits
        return duration{static_cast<duration::rep>(std::min(bytes, max_bytes) * 8'000'000'000 / link.bits_per_second)};
    }
    [[nodiscard]] bool fits(uplink const& link, std::uint64_t bytes, time_point now) const noexcept {
        return link.bits_per_second == 0 || empty_at_ <= now ||
               empty_at_ - now <= time_for(link, link.queue_bytes) - time_for(link, bytes);
    }

    time_point empty_at_{};
    std::uint64_t drops_ = 0;
};

} // namespace detail
} // namespace sim
PEERKIT_END_NAMESPACE

#endif
