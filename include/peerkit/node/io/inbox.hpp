// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The queue that carries a node's events, notices and messages to the application's threads.
#ifndef PEERKIT_NODE_IO_INBOX_HPP
#define PEERKIT_NODE_IO_INBOX_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/io/bounded_queue.hpp>
#include <peerkit/node/io/event_queue.hpp>
#include <peerkit/sys/descriptor.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A handler that one thread can replace while others call it.
template <typename Handler>
class replaceable_handler {
public:
    void set(Handler handler) {
        auto replaced = handler ? std::make_shared<Handler const>(std::move(handler)) : nullptr;
        std::lock_guard const locked{mutex_};
        handler_.swap(replaced);
    }
    [[nodiscard]] std::shared_ptr<Handler const> get() const {
        std::lock_guard const locked{mutex_};
        return handler_;
    }

private:
    mutable std::mutex mutex_;
    std::shared_ptr<Handler const> handler_;
};

/// A bounded multi-consumer queue from the node's thread to the threads that call `poll`. Handlers run without the lock
/// held. On overflow it drops the oldest events and notices but rejects new messages, and reports each loss. Thread
/// safe.
class inbox : public std::enable_shared_from_this<inbox> {
public:
    /// The limit for notices, and that for messages.
    static constexpr std::size_t capacity = 1024;

    /// Like an Asio strand: its calls run in order and on one thread at a time, however many threads poll.
    class strand {
        friend inbox;
        [[nodiscard]] bool is_free() const noexcept {
            return owner_ == std::thread::id{} || owner_ == std::this_thread::get_id();
        }
        std::thread::id owner_; ///< guarded by the inbox's mutex
    };

    PEERKIT_DECL inbox();
    inbox(inbox const&) = delete;
    inbox& operator=(inbox const&) = delete;
    PEERKIT_DECL ~inbox();

    /// Readable while there is work to poll. Invalid if the process had run out of descriptors.
    [[nodiscard]] sys::descriptor descriptor() const noexcept { return ready_flag_.get(); }

    /// Call it before the first event.
    PEERKIT_DECL void set_event_capacity(event_capacity limits);
    PEERKIT_DECL void push(gossip::event const& event);
    PEERKIT_DECL void push(discovery::notice const& notice);
    /// Sets the handler that `poll` calls for notices. Without one they stay queued, and do not count as work.
    PEERKIT_DECL void on_notice(discovery::notice_handler handler);
    /// Wakes one blocking `poll`: a current one, or else the next.
    PEERKIT_DECL void interrupt();
    PEERKIT_DECL void push(std::function<void()> call, std::shared_ptr<strand> order = nullptr);
    /// Waits until no other thread is in one of the strand's calls.
    PEERKIT_DECL void wait_until_free(strand const& order);
    /// Wraps `handler` in one for the node, which queues each message for `poll`.
    /// @param node the node's executor, to which responses are posted
    [[nodiscard]] PEERKIT_DECL message_handler defer_to_poll(asio::any_io_executor node, message_handler handler);

    /// Runs the queued work, passing events to `on_event`. Returns the number of calls made.
    /// @param timeout how long to block if nothing is queued; capped at 24 hours
    PEERKIT_DECL std::size_t poll(duration timeout, std::function<void(gossip::event const&)> const& on_event);
    PEERKIT_DECL void clear();

    /// The calling thread begins or ends its wait for the node to leave, during which it cannot poll or respond.
    PEERKIT_DECL void set_leaving(bool is_leaving);
    /// Returns the requests whose handlers are waiting for the node to leave.
    [[nodiscard]] PEERKIT_DECL std::vector<gossip::request_id> blocked_requests();
    /// Returns true if a thread that is not waiting for the node to leave is polling, or did so a moment ago.
    [[nodiscard]] PEERKIT_DECL bool is_polled();
    /// Removes the queued requests and reliable messages, except those from `spared`, and returns their ids.
    [[nodiscard]] PEERKIT_DECL std::vector<gossip::request_id> take_requests(std::optional<node_id> const& spared);

private:
    /// A program that has not polled for this long is assumed to have stopped doing so.
    static constexpr duration max_poll_gap = std::chrono::milliseconds{250};

    struct queued_call {
        std::function<void()> call;
        std::shared_ptr<strand> order;
        gossip::request_id request{}; ///< zero unless a sender is waiting for the call
        node_id from{};
    };
    /// A call of `poll` in progress. It lives on its thread's stack.
    struct poller {
        std::thread::id thread = std::this_thread::get_id();
        gossip::request_id request{}; ///< the one that it is handling
        bool is_leaving = false;
    };

    PEERKIT_DECL void enqueue(queued_call call);

    [[nodiscard]] bool has_event() const noexcept {
        return (dropped_messages_ != 0 || !events_.empty()) && event_order_.is_free();
    }
    [[nodiscard]] bool has_notice() const noexcept { return on_notice_ && !notices_.empty() && event_order_.is_free(); }
    [[nodiscard]] PEERKIT_DECL std::deque<queued_call>::iterator next_call();
    /// Makes one call with the mutex released, holding `order` if it is not null.
    template <typename Call>
    void run(std::unique_lock<std::mutex>& locked, strand* order, Call const& call);

    class host_proxy;

    /// Returns false if the queue is full, and counts the message as dropped unless its sender will get an error.
    [[nodiscard]] PEERKIT_DECL bool try_admit(gossip::delivery const& delivery);
    [[nodiscard]] PEERKIT_DECL std::optional<gossip::event> next_event();
    /// Returns the number of calls that `poll` would make.
    [[nodiscard]] PEERKIT_DECL std::size_t size() const noexcept;
    [[nodiscard]] bool empty() const noexcept { return size() == 0; }
    PEERKIT_DECL void signal_ready();
    PEERKIT_DECL void clear_ready() noexcept;

    std::mutex mutex_;
    std::condition_variable work_arrived_, strand_released_;
    strand event_order_; ///< also for notices
    event_queue events_;
    std::deque<queued_call> calls_;
    std::uint32_t dropped_messages_ = 0; ///< since the last `lagged` event
    bounded_queue<discovery::notice> notices_{capacity, lagged_notice};
    std::shared_ptr<discovery::notice_handler const> on_notice_;
    std::size_t interrupts_ = 0;
    std::vector<poller*> pollers_;
    time_point polled_until_ = time_point::min(); ///< `max_poll_gap` after the last `poll` returned
    sys::flag ready_flag_;
    bool is_ready_ = false; ///< the descriptor is readable
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/inbox.ipp>
#endif

#endif
