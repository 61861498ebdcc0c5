// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A limit on the bytes in flight that adapts to the path.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGING_SEND_WINDOW_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGING_SEND_WINDOW_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A delay-based window. It doubles per round trip while it is the bottleneck, and halves once acknowledgements take
/// longer than twice the minimum RTT plus a tolerance. It therefore stays above the bandwidth-delay product, which
/// leaves congestion control to TCP, but bounds the time that bytes spend in queues.
class send_window {
public:
    static constexpr std::size_t max_size = std::size_t{4} << 20U;

    constexpr send_window(std::size_t min_size, duration tolerance) noexcept
        : min_size_{min_size}, size_{min_size}, tolerance_{tolerance} {}

    [[nodiscard]] std::size_t size() const noexcept { return size_; }

    /// @param was_full the window limited the sender while these bytes were in flight
    void on_acked(std::size_t bytes, duration delay, bool was_full) noexcept {
        min_delay_ = std::min(min_delay_, delay);
        if (delay > 2 * std::min(min_delay_, max_rtt) + tolerance_)
            size_ -= std::min(bytes / 2, size_ - min_size_);
        else if (was_full)
            size_ = std::min(size_ + bytes, max_size);
    }
    void reset() noexcept { size_ = min_size_; }

private:
    /// A longer minimum is transmission time on a slow link, which a larger window would only multiply.
    static constexpr duration max_rtt = std::chrono::seconds{1};

    std::size_t min_size_, size_;
    duration tolerance_;
    duration min_delay_ = duration::max();
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
