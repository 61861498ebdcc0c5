// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One end of a byte stream.
#ifndef PEERKIT_DATA_STREAMS_STREAM_END_HPP
#define PEERKIT_DATA_STREAMS_STREAM_END_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/waiter.hpp>
#include <peerkit/data/stream.hpp>
#include <peerkit/data/streams/receive_buffer.hpp>
#include <peerkit/data/streams/stream_messages.hpp>
#include <peerkit/data/streams/stream_scheduler.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Identifies one end of a stream on this node.
struct stream_key {
    node_id peer{};
    std::uint64_t id = 0;

    friend auto operator<=>(stream_key const&, stream_key const&) = default;
};

/// Sends numbered chunks as bulk requests, with credit-based flow control. A chunk is resent only after its request has
/// failed. Requests outlive connections, so a stream survives a reconnect or a change of path.
///
/// Only the peer's explicit end, with every byte before it, is a clean end. The bytes that arrived in order before a
/// failure stay readable.
class stream_end final : public stream_scheduler::sender, public std::enable_shared_from_this<stream_end> {
public:
    stream_end(host& node, stream_key const& key, stream_options const& options,
               std::shared_ptr<stream_scheduler> scheduler)
        : node_{node}, key_{key}, options_{options}, incoming_{options.receive_window},
          scheduler_{std::move(scheduler)} {}

    /// @name The application's calls
    /// A buffer is used only while its waiter is pending. An empty buffer completes at once.
    /// @{
    /// Completes with 0 at the end of the stream.
    PEERKIT_DECL void read(byte_span into, waiter<std::size_t> caller);
    /// Completes once some of the bytes are queued.
    PEERKIT_DECL void write(byte_view from, waiter<std::size_t> caller);
    /// Ends the outgoing half, and completes once the peer's node has all of it.
    PEERKIT_DECL void finish(waiter<void> caller);
    /// Fails the pending and all later calls. The first reason sticks.
    PEERKIT_DECL void fail_with(error const& reason);
    /// Fails the pending calls at once, even if there is unread data.
    PEERKIT_DECL void close();
    /// @}

    /// @name The peer's messages
    /// @{
    PEERKIT_DECL void on_credit(std::uint64_t limit);
    [[nodiscard]] PEERKIT_DECL result<msg::stream_credit_response> on_chunk(msg::stream_chunk_request const& chunk);
    PEERKIT_DECL void on_reset(msg::reset_stream_request const& reset);
    /// @}

    /// Completes the calls that can be completed, sends what is due and renews the wake-up.
    PEERKIT_DECL void advance();
    PEERKIT_DECL void take_turn() override;
    /// That of all streams to this peer.
    [[nodiscard]] std::shared_ptr<stream_scheduler> const& scheduler() const noexcept { return scheduler_; }

    /// Sends a message to the other end.
    template <typename Request>
    void send(Request const& message, time_limit timeout, host::response_handler on_response) const {
        byte_sink payload = group::begin_request(Request::kind, key_.id ^ 1U);
        message.write(payload);
        node_.request(key_.peer, payload.take(), timeout, std::move(on_response));
    }
    /// Returns the credit in a response, or the reason for a refusal.
    [[nodiscard]] PEERKIT_DECL static result<std::uint64_t> parse_credit(result<bytes> const& outcome);

    [[nodiscard]] bool is_established() const noexcept { return last_heard_ != never; }
    [[nodiscard]] std::uint64_t received() const noexcept { return incoming_.received(); }
    [[nodiscard]] bool was_reset() const noexcept { return failure_ == data_error::stream_reset; }
    /// The offset after everything that was queued, including the end.
    [[nodiscard]] std::uint64_t written() const noexcept { return written_; }
    [[nodiscard]] bool is_sending_before(std::uint64_t offset) const noexcept {
        return !outgoing_.empty() && outgoing_.front().offset < offset;
    }
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr int keepalives_per_timeout = 6;

    enum class chunk_state : std::uint8_t { filling, in_flight, failed, acked };
    struct outgoing_chunk {
        std::uint64_t offset;
        bytes data{}; ///< empty for the end of the stream
        chunk_state state = chunk_state::filling;
    };

    [[nodiscard]] PEERKIT_DECL bool can_read() const;
    [[nodiscard]] PEERKIT_DECL bool can_write() const;
    PEERKIT_DECL void complete_read();
    PEERKIT_DECL void complete_write();
    PEERKIT_DECL void complete_calls();
    PEERKIT_DECL void resume();
    /// How many bytes the last chunk, or else a new one, can take now.
    [[nodiscard]] PEERKIT_DECL std::size_t write_space() const;
    [[nodiscard]] PEERKIT_DECL bool can_extend_last_chunk() const;
    [[nodiscard]] PEERKIT_DECL std::size_t enqueue(byte_view data);
    PEERKIT_DECL void add_chunk();
    /// Returns the first chunk that is ready to be sent, or null.
    [[nodiscard]] PEERKIT_DECL outgoing_chunk* next_chunk();
    PEERKIT_DECL void request_turn();
    PEERKIT_DECL void send_chunk(outgoing_chunk& chunk);
    [[nodiscard]] PEERKIT_DECL time_point next_keepalive() const noexcept;
    PEERKIT_DECL void send_keepalive();
    PEERKIT_DECL void on_chunk_response(std::uint64_t offset, result<bytes> const& outcome);
    /// Returns true for an acknowledgement. Otherwise backs off, or aborts if the peer has refused.
    [[nodiscard]] PEERKIT_DECL bool on_response(result<bytes> const& outcome);

    host& node_;
    stream_key key_;
    stream_options options_;
    std::optional<error> failure_;
    time_point last_heard_ = never; ///< `never` until the stream is established
    time_point retry_at_ = time_point::min();
    unsigned failures_ = 0;
    std::shared_ptr<host::continuation> resume_ = std::make_shared<host::continuation>([this] { resume(); });
    bool is_resuming_ = false;

    receive_buffer incoming_;
    std::uint64_t granted_ = incoming_.limit();
    bool is_keepalive_in_flight_ = false;
    byte_span read_buffer_;
    waiter<std::size_t> reader_;

    std::shared_ptr<stream_scheduler> scheduler_;
    std::shared_ptr<void> busy_mark_; ///< while there are outgoing chunks
    bool is_awaiting_turn_ = false;
    std::deque<outgoing_chunk> outgoing_; ///< from the first unacknowledged one
    std::uint64_t written_ = 0, send_limit_ = 0;
    time_point busy_since_{};
    bool is_finishing_ = false, is_delivered_ = false;
    byte_view write_buffer_;
    waiter<std::size_t> writer_;
    waiter<void> finisher_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/streams/stream_end.ipp>
#endif

#endif
