// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs the calls of a coroutine handler one at a time, in order.
#ifndef PEERKIT_IO_DETAIL_HANDLER_QUEUE_HPP
#define PEERKIT_IO_DETAIL_HANDLER_QUEUE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A bounded FIFO queue of calls, drained by one coroutine that exists only while there is work. Destroying the queue
/// discards the waiting calls; the one in progress finishes. Use it on one executor.
class handler_queue : public std::enable_shared_from_this<handler_queue> {
public:
    /// Starts a handler. It lives until the handler has finished, so it can own the arguments.
    using call = std::function<asio::awaitable<void>()>;

    static constexpr std::size_t default_capacity = std::size_t{64} << 20U;
    /// The approximate memory use of a call, without its strings.
    static constexpr std::size_t overhead = 512;
    /// How long consecutive calls may keep the event loop from running.
    static constexpr std::chrono::milliseconds time_slice{20};

    struct options {
        std::function<void(asio::awaitable<void>)> spawn; ///< must not start the coroutine inline
        std::function<bool()> is_open;                    ///< no call starts once this returns false
        /// Returns the call that runs in place of dropped ones.
        std::function<call(std::size_t dropped)> on_overflow;
        std::function<void()> on_exception{};    ///< called in a catch block; if empty, the exception goes to `spawn`
        std::size_t capacity = default_capacity; ///< above this total cost, the oldest calls are dropped
    };

    explicit handler_queue(options settings) : options_{std::move(settings)} {}

    /// Appends a call. With a `key`, it instead replaces the waiting call that has the same key.
    /// @param cost 0 if the source has flow control of its own
    PEERKIT_DECL void push(call next, std::size_t cost, std::string key = {});

private:
    class backlog;

    /// Returns an empty call when the coroutine should end.
    [[nodiscard]] PEERKIT_DECL static call take(std::weak_ptr<handler_queue> const& queue, backlog& waiting);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> drain(std::weak_ptr<handler_queue> queue,
                                                                  std::shared_ptr<backlog> waiting,
                                                                  std::function<void()> on_exception);

    options options_;
    std::weak_ptr<backlog> backlog_; ///< owned by the coroutine, so that no call outlives the executor
};

/// Returns a call of `handler(make())`. The argument may refer to what `make` has captured.
template <typename Value, typename Make>
[[nodiscard]] handler_queue::call deferred_call(std::function<asio::awaitable<void>(Value const&)> handler, Make make) {
    return [handler = std::move(handler), make = std::move(make), argument = std::optional<Value>{}]() mutable {
        return handler(argument.emplace(make()));
    };
}

/// Returns a plain handler that queues copies of up to 1,024 values for a coroutine.
template <typename Value>
[[nodiscard]] std::function<void(Value const&)> queued_handler(
    std::function<asio::awaitable<void>(Value const&)> handler, handler_queue::options options) {
    if (!handler) return {};
    options.capacity = 1024;
    return [handler = std::move(handler), queue = std::make_shared<handler_queue>(std::move(options))](
               Value const& value) { queue->push([handler, value] { return handler(value); }, 1); };
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/handler_queue.ipp>
#endif

#endif
