// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Flow control and backoff for topics, sync, handoff, partitioned calls and streams.
#ifndef PEERKIT_DATA_DETAIL_PIPELINE_HPP
#define PEERKIT_DATA_DETAIL_PIPELINE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/send_window.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Backoff limits: for work that a caller is waiting for, and for work that may keep failing for minutes.
/// @{
inline constexpr duration max_foreground_backoff = std::chrono::milliseconds{160};
inline constexpr duration max_background_backoff = std::chrono::milliseconds{1'280};
/// @}

/// Exponential backoff that reaches `limit` after five doublings.
[[nodiscard]] constexpr duration retry_backoff(unsigned earlier_retries,
                                               duration limit = max_foreground_backoff) noexcept {
    return limit / (32U >> std::min(earlier_retries, 5U));
}

/// Decides how many requests one flow may have in flight to a peer. All flows to that peer share its connection, but
/// each has its own `send_window`, so that a slow handler blocks no other flow, as with the streams of HTTP/2.
///
/// A request is charged its own size plus that of the largest recent response. An idle pipeline always has room.
/// Requests can overtake each other, so a flow that needs ordering numbers them.
class pipeline : public std::enable_shared_from_this<pipeline> {
public:
    /// Less than a full request, so that a very slow link carries one at a time.
    static constexpr std::size_t initial_window = std::size_t{48} << 10U;

    struct options {
        bool is_bulk = false; ///< no caller is waiting for an individual request
        std::size_t expected_response = 0;
        std::size_t min_window = initial_window;
    };

    /// Must be owned by a `shared_ptr`.
    pipeline(host& node, options const& config) noexcept
        : node_{node}, window_{config.min_window, std::max(config.min_window, initial_window), tolerated_delay},
          is_bulk_{config.is_bulk}, expected_response_{config.expected_response} {}

    [[nodiscard]] std::size_t in_flight() const noexcept { return in_flight_; }
    [[nodiscard]] std::size_t window() const noexcept { return window_.size(); }
    /// How many more small requests may be sent now.
    [[nodiscard]] PEERKIT_DECL std::size_t free_slots() const;
    [[nodiscard]] bool has_room() const { return free_slots() != 0; }
    /// How many requests this flow could have in flight if its window allowed them.
    [[nodiscard]] std::size_t slot_share() const {
        return std::max((node_.spare_requests(is_bulk_) + in_flight_) / 2, guaranteed_slots);
    }
    /// When a request that is not full may be sent. Spreading those over the RTT keeps them from using up the slots.
    [[nodiscard]] time_point next_partial() const noexcept {
        if (in_flight_ == 0) return time_point::min();
        return last_sent_ +
               std::max(delay_ / partials_per_round_trip, was_last_large_ ? linger_after_large : duration{});
    }
    /// The smoothed time until a response, or zero before the first.
    [[nodiscard]] duration delay() const noexcept { return delay_; }
    [[nodiscard]] time_limit timeout() const noexcept { return {std::max(min_timeout, 4 * delay_), is_bulk_}; }

    /// Counts a request of `size` bytes as in flight until the returned response handler is called.
    template <typename Handler>
    [[nodiscard]] auto track(std::size_t size, Handler on_response) {
        return [self = shared_from_this(), sent = on_sent(size),
                on_response = std::move(on_response)](auto const& outcome) mutable {
            self->on_ended(sent, outcome ? result<std::size_t>{outcome->size()} : fail(outcome.error()));
            on_response(outcome);
        };
    }

private:
    /// More than the connection's own window tolerates, so that the connection never runs dry.
    static constexpr duration tolerated_delay = std::chrono::milliseconds{200};
    static constexpr duration min_timeout = std::chrono::seconds{10};
    static constexpr std::size_t guaranteed_slots = 2;
    static constexpr int partials_per_round_trip = 48;
    /// A large request is usually followed by more data, so its remainder is not worth a system call of its own.
    static constexpr std::size_t large_request = std::size_t{32} << 10U;
    static constexpr duration linger_after_large = std::chrono::milliseconds{1};

    struct sent_request {
        std::size_t size;
        std::size_t in_flight;                      ///< requests, including this one
        gossip::detail::send_window::sample sample; ///< without the responses, whose size is not known yet
    };

    [[nodiscard]] std::size_t charged() const noexcept { return request_bytes_ + in_flight_ * expected_response_; }
    [[nodiscard]] PEERKIT_DECL sent_request on_sent(std::size_t size);
    PEERKIT_DECL void on_ended(sent_request const& sent, result<std::size_t> const& response_size);

    host& node_;
    gossip::detail::send_window window_;
    bool is_bulk_;
    std::size_t expected_response_;
    std::size_t in_flight_ = 0, request_bytes_ = 0;
    duration delay_{};
    time_point last_sent_{};
    bool was_last_large_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/detail/pipeline.ipp>
#endif

#endif
