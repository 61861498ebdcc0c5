// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A timer that runs in real time on a real executor, and in virtual time in the simulator.
#ifndef PEERKIT_IO_NODE_TIMER_HPP
#define PEERKIT_IO_NODE_TIMER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/inline_function.hpp>
#include <peerkit/io/detail/virtual_time.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/associated_allocator.hpp>
#include <asio/associated_cancellation_slot.hpp>
#include <asio/associated_executor.hpp>
#include <asio/async_result.hpp>
#include <asio/error_code.hpp>
#include <asio/steady_timer.hpp>
#include <asio/system_executor.hpp>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A replacement for `asio::steady_timer` that follows virtual time when its executor belongs to a `sim::cluster`. Its
/// time points are those of `node_base::now`. Waits support every cancellation type. Not thread safe.
///
/// @par Example
/// @code
/// net::node_timer timer{node.executor(), 30s};
/// co_await timer.async_wait(asio::use_awaitable);
/// @endcode
class node_timer {
public:
    /// The type of the timer's executor.
    using executor_type = asio::any_io_executor;

    /// Creates a timer that expires at `expiry`.
    explicit node_timer(executor_type executor, time_point expiry = never)
        : executor_{std::move(executor)}, clock_{detail::executor_clock::of(executor_)},
          virtual_{clock_.make_virtual_timer()} {
        if (!virtual_) real_.emplace(executor_);
        expires_at(expiry);
    }
    /// Creates a timer that expires after `delay`.
    node_timer(executor_type executor, duration delay) : node_timer{std::move(executor)} { expires_after(delay); }

    /// Sets the expiry time and cancels pending waits. Returns how many were cancelled.
    /// @{
    std::size_t expires_at(time_point expiry) {
        using steady = std::chrono::steady_clock;
        expiry_ = expiry;
        if (!real_) return cancel();
        return real_->expires_at(
            steady::time_point{std::chrono::duration_cast<steady::duration>(expiry.time_since_epoch())});
    }
    std::size_t expires_after(duration delay) { return expires_at(saturating_add(now(), delay)); }
    /// @}
    /// Completes pending waits with `asio::error::operation_aborted`, as the destructor does. Returns their number.
    std::size_t cancel() { return real_ ? real_->cancel() : virtual_->cancel(); }

    /// Waits until the timer expires. The completion signature is `void(asio::error_code)`.
    template <typename Token>
    auto async_wait(Token&& token) { // NOLINT(*-missing-std-forward): `async_initiate` forwards it
        return asio::async_initiate<Token, void(asio::error_code)>(initiation{this}, token);
    }

    /// Returns the expiry time.
    [[nodiscard]] time_point expiry() const noexcept { return expiry_; }
    /// Returns the current time on the timer's clock.
    [[nodiscard]] time_point now() const noexcept { return clock_.now(); }
    /// Returns the timer's executor.
    [[nodiscard]] executor_type const& get_executor() const noexcept { return executor_; }

private:
    using erased_wait = detail::inline_function<void(asio::error_code), 40>;

    /// Asio returns the fallback type that it is given for each characteristic that a handler lacks.
    struct no_slot : asio::cancellation_slot {};
    template <typename Handler>
    static constexpr bool can_erase =
        erased_wait::fits<Handler> && std::same_as<asio::associated_executor_t<Handler>, asio::system_executor> &&
        std::same_as<asio::associated_executor_t<Handler, executor_type>, executor_type> &&
        std::same_as<asio::associated_allocator_t<Handler>, std::allocator<void>> &&
        std::same_as<asio::associated_cancellation_slot_t<Handler, no_slot>, no_slot>;

    /// A simulated process has one thread, so the handler's own executor would make no difference.
    template <typename Handler>
    struct virtual_wait final : detail::wait_handler {
        explicit virtual_wait(Handler from) : handler{std::move(from)} {}
        void complete(asio::error_code outcome) override { std::move(handler)(outcome); }

        Handler handler;
    };

    struct initiation {
        using executor_type = asio::any_io_executor;
        [[nodiscard]] executor_type const& get_executor() const noexcept { return timer->executor_; }

        template <typename Handler>
        void operator()(Handler&& handler) const {
            if constexpr (can_erase<std::decay_t<Handler>>)
                timer->wait_erased(std::forward<Handler>(handler));
            else
                timer->wait(std::forward<Handler>(handler));
        }

        node_timer* timer;
    };

    template <typename Handler>
    void wait(Handler&& handler) {
        if (real_) return real_->async_wait(std::forward<Handler>(handler));
        asio::cancellation_slot const slot = asio::get_associated_cancellation_slot(handler);
        // `make_unique` would instantiate a `unique_ptr` for each type of handler.
        std::unique_ptr<detail::wait_handler> erased{
            new virtual_wait<std::decay_t<Handler>>{std::forward<Handler>(handler)}};
        virtual_->wait(expiry_, std::move(erased), slot);
    }
    PEERKIT_DECL void wait_erased(erased_wait&& handler);

    executor_type executor_;
    detail::executor_clock clock_;
    std::unique_ptr<detail::virtual_timer> virtual_; ///< exactly one of this and `real_` is set
    std::optional<asio::steady_timer> real_;
    time_point expiry_ = never;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/node_timer.ipp>
#endif

#endif
