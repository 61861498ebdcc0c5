// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Cancellation of operations: a stop signal that several operations share, timeouts, and waiting.
#ifndef PEERKIT_IO_CANCELLATION_HPP
#define PEERKIT_IO_CANCELLATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/node_timer.hpp>

#include <asio/any_io_executor.hpp>
// `net/node.hpp` includes this header before all others that use coroutines, so the error comes from here.
#if !defined(ASIO_HAS_CO_AWAIT) || (!defined(ASIO_HAS_STD_COROUTINE) && !__has_include(<experimental/coroutine>))
#    error "peerkit: Asio's coroutines are off; with clang and Asio before 1.24, define ASIO_HAS_CO_AWAIT and \
ASIO_HAS_STD_COROUTINE for the whole program, as peerkit's CMake targets do"
#    include <define ASIO_HAS_CO_AWAIT and ASIO_HAS_STD_COROUTINE> // a missing file: no further errors follow
#endif
#include <asio/awaitable.hpp>
#include <asio/basic_waitable_timer.hpp>
#include <asio/cancellation_state.hpp>
#include <asio/error_code.hpp>
#include <asio/redirect_error.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/wait_traits.hpp>

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A stop signal that several operations share. An operation that takes a `std::shared_ptr<stop_state>` ends soon after
/// `stop` is called.
///
/// In an operation of your own, make a `hook` that ends it: one that closes a socket or cancels a timer. Not thread
/// safe: call all functions on one executor.
/// @par Example
/// @code
/// auto const stop = std::make_shared<net::stop_state>();
/// asio::steady_timer timer{executor, 1h};
/// net::stop_state::hook const cancels{stop, [&] { timer.cancel(); }};
/// stop->stop(); // cancels the timer
/// @endcode
class stop_state {
public:
    /// Calls a function when its `stop_state` is stopped. Destroy it when the operation has ended.
    class hook {
    public:
        /// Sets the function `end`, which is called at most once. `of` must not be stopped yet.
        hook(std::shared_ptr<stop_state> of, std::function<void()> end)
            : of_{std::move(of)}, end_{std::move(end)}, next_{of_->first_}, link_{&of_->first_} {
            if (next_ != nullptr) next_->link_ = &next_;
            of_->first_ = this;
        }
        hook(hook const&) = delete;
        hook& operator=(hook const&) = delete;
        /// Removes the function. It is not called any more.
        ~hook() { unlink(); }

    private:
        friend class stop_state;

        void unlink() noexcept {
            if (link_ == nullptr) return;
            *link_ = next_;
            if (next_ != nullptr) next_->link_ = link_;
            link_ = nullptr;
        }

        std::shared_ptr<stop_state> of_;
        std::function<void()> end_;
        hook* next_;
        hook** link_; ///< what points to this one; null once called
    };

    /// Returns true after `stop` was called.
    [[nodiscard]] bool stopped() const noexcept { return stopped_; }

    /// Calls the functions of all hooks, the newest first. Later calls do nothing.
    void stop() {
        stopped_ = true;
        while (first_ != nullptr) {
            hook* const one = first_;
            one->unlink();
            auto const end = std::move(one->end_); // the call may destroy the hook
            end();
        }
    }

private:
    hook* first_ = nullptr;
    bool stopped_ = false;
};

/// Returns `call()`. If it throws, calls `stop->stop()` and throws the exception again.
template <typename Call>
decltype(auto) stop_on_exception(std::shared_ptr<stop_state> const stop, Call&& call) {
    try {
        return std::forward<Call>(call)();
    } catch (...) {
        stop->stop();
        throw;
    }
}

/// A steady timer for a type of executor.
template <typename Executor>
using timer_of =
    asio::basic_waitable_timer<std::chrono::steady_clock, asio::wait_traits<std::chrono::steady_clock>, Executor>;

/// Ends an operation after a timeout or when a `stop_state` is stopped, and remembers which of the two happened. Use it
/// in the coroutine that waits for the operation.
/// @par Example
/// @code
/// asio::ip::tcp::socket socket{executor};
/// asio::error_code failed;
/// net::watchdog guard{executor, stop, 5s, [&] { socket.close(failed); }};
/// co_await socket.async_connect(server, asio::redirect_error(asio::use_awaitable, failed));
/// if (guard.timed_out()) log("the server did not answer within 5 seconds");
/// @endcode
template <typename Executor>
class basic_watchdog {
public:
    /// Starts the timeout. After `limit`, or when `stop` is stopped, `end` is called, at most once.
    basic_watchdog(Executor const& executor, std::shared_ptr<stop_state> stop, duration limit,
                   std::function<void()> end)
        : shared_{std::make_shared<shared>(std::move(end))}, timer_{executor},
          hook_{std::move(stop), [s = shared_.get()] { s->fire(s->stopped); }} {
        extend(limit);
    }
    basic_watchdog(basic_watchdog const&) = delete;
    basic_watchdog& operator=(basic_watchdog const&) = delete;
    /// Ends the timeout. The function is not called any more.
    ~basic_watchdog() { shared_->end = nullptr; }

    /// Starts the timeout again, with a new limit.
    void extend(duration limit) {
        until_ = saturating_add(timer_.now(), limit);
        // Streams call this for each read and write. A timer that fires early costs less than setting it each time.
        if (until_ < armed_) arm();
    }

    /// Returns true if the timeout has ended the operation.
    [[nodiscard]] bool timed_out() const noexcept { return shared_->timed_out; }
    /// Returns true if the `stop_state` has ended the operation.
    [[nodiscard]] bool stopped() const noexcept { return shared_->stopped; }
    /// Returns true if either has ended the operation.
    [[nodiscard]] bool fired() const noexcept { return timed_out() || stopped(); }

private:
    void arm() {
        armed_ = until_;
        timer_.expires_at(until_);
        timer_.async_wait([this, s = shared_, set_for = armed_](asio::error_code ec) {
            if (ec || !s->end) return; // without `end`, this object may be gone
            if (until_ > set_for) return arm();
            s->fire(s->timed_out);
        });
    }

    struct shared {
        explicit shared(std::function<void()> call) : end{std::move(call)} {}
        void fire(bool& which) {
            if (!end) return;
            which = true;
            auto const call = std::exchange(end, nullptr);
            call();
        }
        std::function<void()> end; ///< empty once called or no longer wanted
        bool timed_out = false;
        bool stopped = false;
    };

    std::shared_ptr<shared> shared_;
    node_timer timer_;
    time_point until_ = never;
    time_point armed_ = never; ///< when the timer fires
    stop_state::hook hook_;
};
/// A watchdog for any executor.
using watchdog = basic_watchdog<asio::any_io_executor>;

/// A gate at which coroutines wait until it is opened. All functions are called on one executor.
/// @par Example
/// @code
/// net::gate ready{executor};
/// node.on_event([&](gossip::event const& e) {
///     if (e.kind == gossip::event_kind::joined) ready.open();
/// });
/// co_await ready.wait();
/// @endcode
template <typename Executor>
class basic_gate {
public:
    /// Makes a closed gate.
    explicit basic_gate(Executor const& executor) : timer_{executor} {}

    /// Opens the gate for good, and resumes the coroutines that wait.
    void open() {
        open_ = true;
        timer_.cancel();
    }
    /// Returns true after `open`.
    [[nodiscard]] bool is_open() const noexcept { return open_; }

    /// Waits until the gate is open. The gate must outlive the wait.
    [[nodiscard]] asio::awaitable<void> wait() {
        while (!open_) {
            asio::error_code ignored;
            co_await timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        }
    }

private:
    node_timer timer_;
    bool open_ = false;
};
/// A gate for any executor.
using gate = basic_gate<asio::any_io_executor>;

namespace detail {

/// The completion handler of a coroutine that lets an exception leave `run()`.
struct rethrow_in_run {
    std::shared_ptr<stop_state> stop{}; ///< is stopped first; may be null

    void operator()(std::exception_ptr const& thrown) const {
        if (!thrown) return;
        if (stop) stop->stop();
        std::rethrow_exception(thrown);
    }
};

/// For a coroutine that has had side effects: discards a request for partial or total cancellation, which it cannot
/// honour. Returns whether there was one, and none for terminal cancellation.
inline bool ignore_weak_cancellation(asio::cancellation_state state) noexcept {
    bool const requested = state.cancelled() != asio::cancellation_type::none;
    state.clear(asio::cancellation_type::partial | asio::cancellation_type::total);
    return requested && state.cancelled() == asio::cancellation_type::none;
}

/// Waits until a point in time, or until one of two signals is stopped.
template <typename Executor>
[[nodiscard]] asio::awaitable<void> pause_until_either(Executor executor, std::shared_ptr<stop_state> stop,
                                                       std::shared_ptr<stop_state> other,
                                                       std::chrono::steady_clock::time_point until) {
    if (stop->stopped() || other->stopped()) co_return;
    node_timer timer{executor, time_point{until.time_since_epoch()}};
    auto const wake = [&timer] { timer.cancel(); };
    stop_state::hook const at_stop{stop, wake};
    stop_state::hook const at_other{other, wake};
    asio::error_code ignored;
    co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
}

template <typename Executor>
[[nodiscard]] asio::awaitable<void> pause_till(Executor executor, std::shared_ptr<stop_state> const& stop,
                                               time_point until) {
    return pause_until_either(std::move(executor), stop, stop,
                              std::chrono::steady_clock::time_point{until.time_since_epoch()});
}

} // namespace detail

/// Waits until a point in time, or until `stop` is stopped.
template <typename Executor>
[[nodiscard]] asio::awaitable<void> pause_until(Executor executor, std::shared_ptr<stop_state> stop,
                                                std::chrono::steady_clock::time_point until) {
    return detail::pause_until_either(std::move(executor), stop, stop, until);
}
/// Waits for a duration, or until `stop` is stopped.
template <typename Executor>
[[nodiscard]] asio::awaitable<void> pause_for(Executor executor, std::shared_ptr<stop_state> stop,
                                              std::chrono::milliseconds time) {
    std::chrono::steady_clock::time_point const now{detail::executor_clock::of(executor).now().time_since_epoch()};
    return pause_until(std::move(executor), std::move(stop), now + time);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
