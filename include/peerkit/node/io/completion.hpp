// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Connects asynchronous operations of a node to Asio's completion tokens and per-operation cancellation.
#ifndef PEERKIT_NODE_IO_COMPLETION_HPP
#define PEERKIT_NODE_IO_COMPLETION_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/node/io/stored_handler.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/associated_cancellation_slot.hpp>
#include <asio/associated_executor.hpp>
#include <asio/async_result.hpp>
#include <asio/bind_executor.hpp>
#include <asio/cancellation_type.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>

#include <atomic>
#include <concepts>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The type-erased outcome of an operation.
struct completion {
    result<std::vector<std::byte>> answer{}; ///< the error or the response; empty after a success without one
    std::shared_ptr<void> value{};           ///< the value of a `result<T>` for any other `T`
};

/// The node's side of an asynchronous operation, with the handler's type erased. It completes at most once, whichever
/// of `finish` and `cancel` comes first. Use it on the node's executor.
class pending_operation {
public:
    pending_operation() = default;
    pending_operation(pending_operation const&) = delete;
    pending_operation& operator=(pending_operation const&) = delete;
    virtual ~pending_operation() = default;

    /// Posts the completion handler to its executor. Later calls do nothing.
    PEERKIT_DECL void finish(completion outcome);
    /// Like `finish`, but invokes the handler inline if it runs on the node's executor. Use it only where the handler
    /// may safely re-enter the node.
    PEERKIT_DECL void finish_now(completion outcome);
    [[nodiscard]] bool finished() const noexcept { return finished_; }
    /// Whether the operation has neither finished nor been asked to cancel. Check it before consuming anything on the
    /// caller's behalf, because `cancel` follows the caller's signal only in a later handler.
    [[nodiscard]] bool is_wanted() const noexcept { return !finished_ && !is_cancelling_; }

    /// Sets the function that abandons the work if the operation is cancelled before it finishes.
    PEERKIT_DECL void on_cancel(std::function<void()> abandon);
    /// Finishes the operation with `net_error::cancelled`.
    PEERKIT_DECL void cancel();
    /// Announces a `cancel`. May be called on any thread.
    void expect_cancel() noexcept { is_cancelling_ = true; }

    std::size_t reserved_slots = 0; ///< request slots that a nested request must leave free
    bool is_bulk = false;           ///< see `gossip::engine_core::bulk_request`

private:
    virtual void complete(completion outcome) = 0;
    virtual void complete_now(completion outcome) { complete(std::move(outcome)); }

    std::function<void()> abandon_;
    bool finished_ = false;
    std::atomic<bool> is_cancelling_ = false;
};

namespace detail {

/// A cancellation slot handler. It hops to the node's executor and cancels the operation if that still exists.
struct cancel_operation {
    PEERKIT_DECL void operator()(asio::cancellation_type requested) const;

    asio::any_io_executor executor;
    std::weak_ptr<pending_operation> operation;
    asio::cancellation_type supported;
};

/// Compares executors, but ignores whether they track outstanding work, as those of composed operations do.
[[nodiscard]] PEERKIT_DECL bool is_same_executor(asio::any_io_executor const& left, asio::any_io_executor const& right);

/// The inverse of `outcome_of`.
template <typename T>
[[nodiscard]] completion to_completion(result<T> outcome) {
    if (!outcome) return {fail(outcome.error())};
    if constexpr (std::is_void_v<T>)
        return {};
    else if constexpr (std::same_as<T, std::vector<std::byte>>)
        return {std::move(outcome)};
    else
        return {.value = std::make_shared<T>(std::move(*outcome))};
}

/// Converts a `completion` to the argument of a handler with the signature `void(Outcome)`.
template <typename Outcome>
[[nodiscard]] Outcome outcome_of(completion&& outcome) {
    if constexpr (std::same_as<Outcome, completion>)
        return std::move(outcome);
    else if constexpr (std::derived_from<Outcome, result<void>>)
        return Outcome{outcome.answer ? result<void>{} : fail(outcome.answer.error())};
    else if constexpr (std::same_as<Outcome, result<std::vector<std::byte>>>)
        return std::move(outcome.answer);
    else if (!outcome.answer)
        return fail(outcome.answer.error());
    else
        return std::move(*static_cast<typename Outcome::value_type*>(outcome.value.get()));
}

/// An operation that owns the caller's completion handler, which runs on an `Executor`.
template <typename Outcome, typename Handler, typename Executor>
class handled_operation final : public pending_operation {
public:
    /// Creates an operation whose handler runs on `target`, and connects it to the handler's cancellation slot.
    [[nodiscard]] static std::shared_ptr<pending_operation> create(Handler handler, Executor const& target,
                                                                   asio::any_io_executor const& executor,
                                                                   asio::cancellation_type supported) {
        auto slot = asio::get_associated_cancellation_slot(handler);
        std::shared_ptr<pending_operation> operation =
            std::make_shared<handled_operation>(std::move(handler), target, executor);
        if (slot.is_connected()) slot.assign(cancel_operation{executor, operation, supported});
        return operation;
    }
    handled_operation(Handler&& handler, Executor const& target, asio::any_io_executor executor)
        : executor_{std::move(executor)}, handler_{std::move(handler)} {
        if constexpr (may_be_local) {
            if (target == executor_) return;
        }
        work_guard_.emplace(target);
    }

private:
    static constexpr bool may_be_local = std::same_as<Executor, asio::any_io_executor>;

    struct invocation {
        using allocator_type = asio::associated_allocator_t<Handler>;
        [[nodiscard]] allocator_type get_allocator() const noexcept { return asio::get_associated_allocator(handler); }

        void operator()() {
            // The slot holds a copy of the node's executor, which must not outlive the operation.
            if (auto slot = asio::get_associated_cancellation_slot(handler); slot.is_connected()) slot.clear();
            std::move(handler)(outcome_of<Outcome>(std::move(outcome)));
        }

        Handler handler;
        completion outcome;
    };

    /// Posts the handler, so that it runs neither within the initiating function nor within the node.
    void complete(completion outcome) override {
        invocation call{handler_.take(), std::move(outcome)};
        if constexpr (may_be_local) {
            if (!work_guard_) return post_task(executor_, std::move(call)); // `any_io_executor` ignores allocators
        }
        // NOLINTNEXTLINE(bugprone-unchecked-optional-access): set unless the handler is local
        asio::post(executor_, asio::bind_executor(work_guard_->get_executor(), std::move(call)));
        work_guard_.reset();
    }
    void complete_now(completion outcome) override {
        if (!is_local()) return complete(std::move(outcome));
        work_guard_.reset();
        invocation{handler_.take(), std::move(outcome)}();
    }
    [[nodiscard]] bool is_local() const {
        if constexpr (std::convertible_to<Executor, asio::any_io_executor>)
            return !work_guard_ || is_same_executor(work_guard_->get_executor(), executor_);
        else
            return false;
    }

    asio::any_io_executor executor_; ///< of the node
    stored_handler<Handler> handler_;
    /// Keeps the handler's executor running if it is not the node's, which runs as long as the node does.
    std::optional<asio::executor_work_guard<Executor>> work_guard_;
};

using erased_completion = erased_handler<completion, 64>;

/// Erasing the handler's type loses none of its associated characteristics. True of callbacks and Asio's coroutines,
/// which thus share one instantiation of `handled_operation`.
template <typename Handler>
concept Erasable = erased_completion::function_type::fits<Handler> &&
                   std::same_as<asio::associated_executor_t<Handler, asio::any_io_executor>, asio::any_io_executor> &&
                   std::same_as<asio::associated_allocator_t<Handler>, std::allocator<void>> &&
                   std::same_as<asio::associated_cancellation_slot_t<Handler>, asio::cancellation_slot>;

/// `handled_operation::create` for all erased handlers.
[[nodiscard]] PEERKIT_DECL std::shared_ptr<pending_operation> create_erased_operation(
    erased_completion&& handler, asio::any_io_executor const& target, asio::any_io_executor const& executor,
    asio::cancellation_type supported);

template <typename Outcome, typename Handler>
[[nodiscard]] std::shared_ptr<pending_operation> create_operation(Handler handler,
                                                                  asio::any_io_executor const& executor,
                                                                  asio::cancellation_type supported) {
    using executor_type = asio::associated_executor_t<Handler, asio::any_io_executor>;
    executor_type const target = asio::get_associated_executor(handler, executor);
    if constexpr (Erasable<Handler>) {
        asio::cancellation_slot const slot = asio::get_associated_cancellation_slot(handler);
        auto convert = [typed = std::move(handler)](completion&& outcome) mutable {
            std::move(typed)(outcome_of<Outcome>(std::move(outcome)));
        };
        return create_erased_operation({std::move(convert), slot}, target, executor, supported);
    } else {
        return handled_operation<Outcome, Handler, executor_type>::create(std::move(handler), target, executor,
                                                                          supported);
    }
}

/// The initiation function object for `asio::async_initiate`.
template <typename Outcome, typename Begin>
struct initiation {
    using executor_type = asio::any_io_executor;
    [[nodiscard]] executor_type get_executor() const noexcept { return executor; }

    template <typename Handler>
    void operator()(Handler&& handler) {
        begin(create_operation<Outcome>(std::forward<Handler>(handler), executor, supported));
    }

    asio::any_io_executor executor; ///< of the node
    Begin begin;
    asio::cancellation_type supported;
};

/// The token has no `async_result` specialisation, so Asio treats it as a plain callback.
template <typename Token, typename Outcome>
concept CallbackToken = std::same_as<typename asio::async_result<Token, void(Outcome)>::completion_handler_type, Token>;
template <typename Token, typename Outcome>
concept UncallableToken = CallbackToken<Token, Outcome> && !std::invocable<Token, Outcome>;
template <typename Token, typename Outcome>
concept CoroutineToken = CallbackToken<Token, Outcome> && ReturnsAwaitable<Token, Outcome>;

} // namespace detail

/// Initiates an operation with the completion signature `void(Outcome)`, where `Outcome` is a `result`. Returns
/// whatever the token dictates, such as an `asio::awaitable`.
///
/// The operation starts with a call to `begin(std::shared_ptr<pending_operation>)`, which a lazy token defers. `begin`
/// must therefore own everything it uses. It must not throw, and may run on any thread. The handler is never invoked
/// from within this function.
/// @param supported the cancellation types that end the operation; only `terminal` if it may leave side effects
template <typename Outcome, typename Begin, typename Token>
auto start_operation(asio::any_io_executor executor, Begin begin, Token&& token,
                     asio::cancellation_type supported = asio::cancellation_type::all) {
    constexpr bool uncallable = detail::UncallableToken<std::decay_t<Token>, Outcome>;
    static_assert(!uncallable, "peerkit: the last argument is not a completion token or a callback that takes the "
                               "result; a timeout needs a unit, such as 2s");
    static_assert(!detail::CoroutineToken<std::decay_t<Token>, Outcome>,
                  "peerkit: a completion handler cannot be a coroutine; co_await the call instead");
    if constexpr (uncallable)
        return asio::awaitable<Outcome>{}; // avoids follow-up errors
    else
        return asio::async_initiate<Token, void(Outcome)>(
            detail::initiation<Outcome, Begin>{std::move(executor), std::move(begin), supported}, token);
}

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/completion.ipp>
#endif

#endif
