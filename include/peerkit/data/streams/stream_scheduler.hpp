// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Shares the bandwidth to one member among the streams to it.
#ifndef PEERKIT_DATA_STREAMS_STREAM_SCHEDULER_HPP
#define PEERKIT_DATA_STREAMS_STREAM_SCHEDULER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/data/streams/stream_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Round-robin scheduling, one chunk per turn. The streams share a `pipeline`, so the data in flight follows the
/// capacity of the path however many there are.
class stream_scheduler {
public:
    class sender {
    public:
        /// Sends at most one chunk, and calls `enqueue` if there are more.
        virtual void take_turn() = 0;

    protected:
        ~sender() = default;
    };

    explicit stream_scheduler(host& node)
        : pipe_{std::make_shared<pipeline>(node, pipeline::options{.is_bulk = true, .min_window = 2 * min_chunk})} {}

    [[nodiscard]] pipeline& pipe() const noexcept { return *pipe_; }
    void enqueue(std::weak_ptr<sender> stream) { turns_.push_back(std::move(stream)); }
    /// Gives streams their turns while the pipeline has room.
    void run() {
        while (!turns_.empty() && pipe_->has_room()) {
            auto const next = turns_.front().lock();
            turns_.pop_front();
            if (next) next->take_turn();
        }
    }

    /// Counts a stream as busy for as long as the result exists.
    [[nodiscard]] std::shared_ptr<void> mark_busy() const noexcept { return busy_; }
    /// Small enough that busy streams get a turn per round trip, but large enough to fill the window with few slots.
    [[nodiscard]] std::size_t chunk_size() const {
        std::size_t const chunks = std::min({2 * (busy_count() + 1), max_chunks_per_window, pipe_->slot_share()});
        return std::clamp(pipe_->window() / chunks, min_chunk, wire::detail::stream_chunk_request::max_data);
    }
    /// How much a stream may queue: only what the next acknowledgements can release, so that completed writes reflect
    /// real progress.
    [[nodiscard]] std::size_t buffer_size() const {
        return pipe_->window() / std::max<std::size_t>(busy_count(), 1) + 2 * chunk_size();
    }

    /// Since when chunks have been failing and none has been acknowledged, or `never`.
    time_point stalled_since = never;
    /// When any of the streams last heard from the member.
    time_point last_heard = time_point::min();

private:
    /// Headers would take too much of a smaller one.
    static constexpr std::size_t min_chunk = std::size_t{8} << 10U;
    static constexpr std::size_t max_chunks_per_window = 32;

    [[nodiscard]] std::size_t busy_count() const noexcept { return static_cast<std::size_t>(busy_.use_count() - 1); }

    std::shared_ptr<pipeline> pipe_;
    std::deque<std::weak_ptr<sender>> turns_;
    std::shared_ptr<void> busy_ = std::make_shared<char>();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
