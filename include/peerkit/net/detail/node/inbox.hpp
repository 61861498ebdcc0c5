// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The queue in which messages and events of a node wait for the thread of the application.
#ifndef PEERKIT_NET_DETAIL_NODE_INBOX_HPP
#define PEERKIT_NET_DETAIL_NODE_INBOX_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/event_queue.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/sys/descriptor.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/post.hpp>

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

/// Events, notices and messages of a node that wait until the program takes them. Thread safe.
class inbox : public std::enable_shared_from_this<inbox> {
public:
    /// The capacity for events, for notices and for messages.
    static constexpr std::size_t most = 1024;

    /// Keeps its calls in order and on one thread at a time, however many threads are in `take`.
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

    /// Readable while something waits; not valid if the system has no descriptor left.
    [[nodiscard]] sys::descriptor descriptor() const noexcept { return waiting_.get(); }

    PEERKIT_DECL void push(gossip::event const& e);
    PEERKIT_DECL void push(discovery::notice const& notice);
    /// Sets the function that `take` calls for notices. Without one they stay queued, and do not count as work.
    PEERKIT_DECL void on_notice(discovery::notice_handler handler);
    /// Ends one wait in `take`, now or later.
    PEERKIT_DECL void interrupt();
    PEERKIT_DECL void push(std::function<void()> call, std::shared_ptr<strand> order = nullptr);
    /// Waits until no other thread is in one of the strand's calls.
    PEERKIT_DECL void wait_until_free(strand const& order);
    /// Returns a handler for the node that has `handler` called by `take`.
    /// @param node the executor of the node, on which the answers are sent
    [[nodiscard]] PEERKIT_DECL message_handler relay(asio::any_io_executor node, message_handler handler);

    /// Calls what waits, and `tell` for each event. Returns how many there were.
    /// @param patience how long to wait for the first one
    PEERKIT_DECL std::size_t take(duration patience, std::function<void(gossip::event const&)> const& tell);
    /// Drops everything.
    PEERKIT_DECL void clear();

private:
    struct queued_call {
        std::function<void()> call;
        std::shared_ptr<strand> order;
    };

    [[nodiscard]] bool has_event() const noexcept {
        return (dropped_ != 0 || !events_.empty()) && event_order_.is_free();
    }
    [[nodiscard]] bool has_notice() const noexcept { return on_notice_ && !notices_.empty() && event_order_.is_free(); }
    [[nodiscard]] PEERKIT_DECL std::deque<queued_call>::iterator next_call();
    template <typename Call>
    void run(std::unique_lock<std::mutex>& locked, strand* order, Call const& call);

    class distant_host;

    /// False if there is no room. A message whose sender does not learn that is counted.
    [[nodiscard]] PEERKIT_DECL bool admits(gossip::delivery const& what);
    [[nodiscard]] PEERKIT_DECL std::optional<gossip::event> next_event();
    [[nodiscard]] PEERKIT_DECL discovery::notice next_notice();
    /// The number of calls that `take` would make.
    [[nodiscard]] PEERKIT_DECL std::size_t size() const noexcept;
    [[nodiscard]] bool empty() const noexcept { return size() == 0; }
    PEERKIT_DECL void wake();
    PEERKIT_DECL void rest() noexcept;

    std::mutex mutex_;
    std::condition_variable arrived_, released_;
    strand event_order_; ///< also for notices
    gossip::event_queue events_{most};
    std::deque<queued_call> calls_;
    std::uint32_t dropped_ = 0; ///< messages, since the last event that said so
    std::deque<discovery::notice> notices_;
    std::size_t dropped_notices_ = 0;
    std::shared_ptr<discovery::notice_handler const> on_notice_;
    std::size_t interrupts_ = 0;
    sys::flag waiting_;
    bool awake_ = false; ///< the descriptor is readable
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/inbox.ipp>
#endif

#endif
