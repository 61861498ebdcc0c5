// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A publisher's retransmission queue for one prefix.
#ifndef PEERKIT_DATA_PUBSUB_TOPIC_LOG_HPP
#define PEERKIT_DATA_PUBSUB_TOPIC_LOG_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

using wire::detail::stream_position;

/// An append-only log of encoded messages, stored and evicted in contiguous chunks that each fit in one request. A
/// batch runs to the end of its chunk, so lagging subscribers converge on identical batches, which are hashed only
/// once.
class topic_log {
public:
    struct range {
        stream_position begin{};
        stream_position end{};
        byte_view messages{};
    };

    explicit topic_log(stream_position begin) noexcept : end_{begin} {}

    [[nodiscard]] bool empty() const noexcept { return chunks_.empty(); }
    [[nodiscard]] std::size_t size() const noexcept { return static_cast<std::size_t>(end_.offset - begin().offset); }
    [[nodiscard]] stream_position begin() const noexcept { return empty() ? end_ : chunks_.front().begin; }
    [[nodiscard]] stream_position end() const noexcept { return end_; }

    /// The oldest chunk's end, and the time of its last append. The log must not be empty.
    /// @{
    [[nodiscard]] stream_position oldest_end() const noexcept { return end_of(0); }
    [[nodiscard]] time_point oldest_time() const noexcept { return chunks_.front().last_append; }
    /// @}
    void drop_oldest() { chunks_.pop_front(); }

    PEERKIT_DECL void append(std::string_view suffix, byte_view payload, time_point now);
    /// Returns the batch that starts at `from`, or at the oldest retained message if that is later. Changing the log
    /// invalidates its view.
    [[nodiscard]] PEERKIT_DECL range batch_at(stream_position from) const;
    /// The position of a message, which must be retained or the next to be appended.
    [[nodiscard]] PEERKIT_DECL stream_position position_of(std::uint64_t sequence) const;
    /// Hashes a non-empty batch from `batch_at`, which the caller may have shortened.
    [[nodiscard]] PEERKIT_DECL digest hash_of(range const& batch, host const& node);

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    struct chunk {
        stream_position begin;
        byte_sink messages{};
        time_point last_append{};
        std::uint64_t hashed_begin = 0, hashed_end = 0; ///< the sequence numbers that the cached `hash` covers
        digest hash{};
    };

    [[nodiscard]] PEERKIT_DECL std::size_t index_of(stream_position position) const;
    [[nodiscard]] stream_position end_of(std::size_t index) const noexcept {
        return index + 1 == chunks_.size() ? end_ : chunks_[index + 1].begin;
    }

    std::deque<chunk> chunks_;
    stream_position end_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/pubsub/topic_log.ipp>
#endif

#endif
