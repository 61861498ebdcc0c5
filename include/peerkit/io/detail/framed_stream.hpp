// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// TCP streams between nodes: they carry frames, are bounded both ways, and close without losing what was sent.
#ifndef PEERKIT_IO_DETAIL_FRAMED_STREAM_HPP
#define PEERKIT_IO_DETAIL_FRAMED_STREAM_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/io/traffic.hpp>
#include <peerkit/wire/stream.hpp>

#include <asio/awaitable.hpp>
#include <asio/buffer.hpp>
#include <asio/error.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/post.hpp>
#include <asio/redirect_error.hpp>
#include <asio/socket_base.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Bounds of one stream.
struct stream_bounds {
    std::size_t write_queue = limits::stream_total;      ///< bytes that may wait to be written
    std::size_t write_queues = limits::stream_total * 2; ///< the same on all streams that count together
    duration idle = std::chrono::seconds{15};            ///< the stream fails when no byte moves for this long
    duration linger = std::chrono::seconds{2}; ///< after `finish`, the other side has this long to take and close
    std::size_t introduction = 0;              ///< frames that are sent to unknown nodes, which are not waited for
};

/// One connection between two nodes. Everything happens on the executor of its socket.
///
/// Closing is graceful: what was queued is written, then the sending side is shut down, and what the other side still
/// sends is read and dropped until it closes, because closing a socket with unread data would destroy data on its way.
/// Where nothing was sent but an introduction there is none worth waiting for, and the other side is as a rule unknown.
///
/// @code{.unparsed}
/// auto stream = std::make_shared<framed_stream>(std::move(socket), stop, counted, stream_bounds{});
/// auto const why = co_await stream->run([&](byte_span frame) { handle(frame); });
/// @endcode
/// @tparam Socket a stream socket of Asio
template <typename Socket>
class basic_framed_stream : public std::enable_shared_from_this<basic_framed_stream<Socket>> {
public:
    using frame_handler = std::function<void(byte_span)>;

    /// `counted` must stay as long as `stop` does.
    basic_framed_stream(Socket socket, std::shared_ptr<stop_state> stop, std::shared_ptr<traffic> counted,
                        stream_bounds bounds)
        : socket_{std::move(socket)}, stop_{std::move(stop)}, counted_{std::move(counted)}, bounds_{bounds} {
        asio::error_code ignored;
        close_on_exec(socket_.native_handle());
        socket_.set_option(asio::ip::tcp::no_delay{true}, ignored); // where it is TCP
        socket_.non_blocking(true, ignored);
    }

    ~basic_framed_stream() { counted_->stream_bytes_waiting -= queue_.size() + sending_.size() - written_; }

    /// Queues bytes for writing, frame prefix included. After `finish` or `abort` they are dropped.
    /// @returns false when the queue is full, or those of all streams together; the stream is then aborted, and `run`
    /// says `write_queue_full`
    /// @param more the caller sends another frame right away: writing begins only then
    bool send(byte_view bytes, bool more = false) {
        if (finishing_ || !socket_.is_open()) return true;
        ++frames_;
        std::uint64_t const here = queue_.size() + bytes.size(), total = counted_->stream_bytes_waiting + bytes.size();
        if (here > bounds_.write_queue || total > bounds_.write_queues) {
            using peerkit::detail::bytes_over;
            failure_ = here > bounds_.write_queue
                           ? error{net_error::write_queue_full, bytes_over(bounds_.write_queue, here), "stream"}
                           : error{net_error::write_queue_full, bytes_over(bounds_.write_queues, total), "all streams"};
            abort();
            return false;
        }
        // Writing at once saves a copy and a turn of the event loop. After an error, the queued write fails as well.
        if (!writing_ && queue_.empty() && (!more || bytes.size() > limits::stream_frame / 4) &&
            socket_.non_blocking()) {
            asio::error_code ignored;
            std::size_t const count = socket_.write_some(asio::buffer(bytes.data(), bytes.size()), ignored);
            counted_->stream_bytes_sent += count;
            bytes = bytes.subspan(count);
            if (bytes.empty()) return true;
        }
        queue_.insert(queue_.end(), bytes.begin(), bytes.end());
        counted_->stream_bytes_waiting += bytes.size();
        if (!writing_ && !more) write();
        return true;
    }

    /// Closes after everything queued has been written. No more frames are handed over.
    void finish() {
        if (finishing_) return;
        finishing_ = true;
        if (frames_ <= bounds_.introduction) {
            abort();
        } else if (writing_) {
            if (watch_ != nullptr)
                watch_->extend(bounds_.idle); // for the last time: a slow reader cannot hold us for ever
        } else {
            shut_down_sending();
        }
    }

    /// Closes at once.
    void abort() noexcept { detail::close_quietly(socket_); }

    [[nodiscard]] bool finishing() const noexcept { return finishing_; }

    /// Reads until the stream ends; to be called once. `on_frame` gets every frame without its length and may overwrite
    /// it; it may call `finish` or `abort`.
    /// @returns why the stream ended: nothing when the other side closed between frames, when `finish` was called, or
    /// at the stop; else `connection_closed`, `connection_failed`, `connection_idle`, `write_queue_full`, or
    /// `wire_error::bad_length`
    [[nodiscard]] asio::awaitable<std::optional<error>> run(frame_handler on_frame) {
        auto const self = this->shared_from_this();
        if (stop_->stopped()) {
            abort();
            co_return std::nullopt;
        }
        watchdog watch{socket_.get_executor(), stop_, bounds_.idle, [this] { abort(); }};
        detail::at_exit const watches{[&] { watch_ = nullptr; }};
        watch_ = &watch;

        asio::error_code ec;
        while (!ec) {
            std::size_t const got = co_await socket_.async_read_some(asio::buffer(block_.data(), block_.size()),
                                                                     asio::redirect_error(asio::use_awaitable, ec));
            counted_->stream_bytes_received += got;
            if (got == 0 || finishing_) continue;
            watch.extend(bounds_.idle);
            splitter_.feed_in_place(byte_span{block_}.first(got));
            std::optional<std::chrono::steady_clock::time_point> turn_ends;
            while (!finishing_ && socket_.is_open()) {
                auto const frame = splitter_.next();
                if (!frame) {
                    failure_ = frame.error();
                    abort();
                    break;
                }
                if (frame->empty()) break;
                auto const now = std::chrono::steady_clock::now();
                if (turn_ends && now >= *turn_ends) {
                    co_await asio::post(socket_.get_executor(), asio::use_awaitable);
                    if (finishing_ || !socket_.is_open()) break;
                    turn_ends = std::chrono::steady_clock::now() + turn;
                }
                if (!turn_ends) turn_ends = now + turn;
                on_frame(*frame);
            }
            if (got == block_.size() && got < max_block && frames_ > bounds_.introduction) block_.resize(2 * got);
        }
        abort();
        if (watch.stopped() || (finishing_ && !failure_)) co_return std::nullopt;
        if (failure_) co_return failure_;
        if (watch.timed_out()) {
            co_return error{net_error::connection_idle, detail::in_milliseconds(bounds_.idle), "stream"};
        }
        if (ec != asio::error::eof) co_return error{net_error::connection_failed, system_code(ec), "stream"};
        if (!splitter_.at_boundary()) co_return error{net_error::connection_closed, 0, "frame"};
        co_return std::nullopt;
    }

private:
    /// After frames have been handled for so long, everything else on the executor has its turn.
    static constexpr std::chrono::microseconds turn{100};
    static constexpr std::size_t max_block = std::size_t{256} << 10U;

    void write() {
        writing_ = true;
        if (written_ == sending_.size()) {
            sending_.clear();
            written_ = 0;
            std::swap(sending_, queue_);
        }
        socket_.async_write_some(
            asio::buffer(sending_.data() + written_, sending_.size() - written_),
            [self = this->shared_from_this()](asio::error_code ec, std::size_t count) { self->on_written(ec, count); });
    }
    void on_written(asio::error_code const& ec, std::size_t count) {
        writing_ = false;
        written_ += count;
        counted_->stream_bytes_sent += count;
        counted_->stream_bytes_waiting -= count;
        if (ec) return; // the reading side sees the broken connection and says so
        if (written_ < sending_.size() || !queue_.empty()) {
            if (watch_ != nullptr && !finishing_) watch_->extend(bounds_.idle);
            write();
        } else if (finishing_) {
            shut_down_sending();
        }
    }
    void shut_down_sending() {
        asio::error_code ignored;
        socket_.shutdown(asio::socket_base::shutdown_send, ignored);
        if (watch_ != nullptr) watch_->extend(bounds_.linger);
    }

    Socket socket_;
    std::shared_ptr<stop_state> stop_;
    std::shared_ptr<traffic> counted_;
    stream_bounds bounds_;
    watchdog* watch_ = nullptr;
    std::optional<error> failure_;
    wire::frame_splitter splitter_;
    std::vector<std::byte> queue_;   ///< not yet being written
    std::vector<std::byte> sending_; ///< being written, from `written_`
    std::size_t written_ = 0;
    std::size_t frames_ = 0; ///< given to `send`
    bool writing_ = false;
    bool finishing_ = false;
    std::vector<std::byte> block_ = std::vector<std::byte>(std::size_t{16} << 10U); ///< grows while reads fill it
};

using framed_stream = basic_framed_stream<asio::ip::tcp::socket>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
