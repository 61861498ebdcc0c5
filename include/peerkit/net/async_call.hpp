// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Adapts a callback-based function to any completion token.
#ifndef PEERKIT_NET_ASYNC_CALL_HPP
#define PEERKIT_NET_ASYNC_CALL_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/node/io/completion.hpp>

#include <asio/any_io_executor.hpp>

#include <functional>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

class data_link;

/// Shared by the copies of a `completer`.
struct completer_state {
    explicit completer_state(std::shared_ptr<pending_operation> operation) noexcept : caller{std::move(operation)} {}
    completer_state(completer_state const&) = delete;
    completer_state& operator=(completer_state const&) = delete;
    ~completer_state() { caller->finish({fail(caller->is_wanted() ? net_error::stopped : net_error::cancelled)}); }

    std::shared_ptr<pending_operation> caller;
};

} // namespace detail

/// Completes an `async_call` operation. Copies refer to the same operation, which fails with `net_error::stopped` if
/// the last one is destroyed before any was called. Use it on the operation's executor.
template <typename T>
class completer {
public:
    /// Used by `async_call`.
    explicit completer(std::shared_ptr<pending_operation> caller)
        : state_{std::make_shared<detail::completer_state>(std::move(caller))} {}

    /// Posts the completion handler, which never runs inside this call. Later calls do nothing.
    void operator()(result<T> outcome) const { state_->caller->finish(detail::to_completion(std::move(outcome))); }
    /// Returns a predicate that turns false once the operation has completed or been cancelled. It is valid only while
    /// a copy of this object exists.
    [[nodiscard]] std::function<bool()> interest() const {
        return [operation = state_->caller.get()] { return !operation->finished(); };
    }

private:
    friend class detail::data_link;

    std::shared_ptr<detail::completer_state> state_;
};

/// Calls `begin(completer<T>)` on `executor`, and completes a token with the signature `void(result<T>)` when the
/// completer is called. May be called on any thread. It needs no coroutine, so it is cheaper than `async_run`.
///
/// A lazy token defers the start, so `begin` must own everything it uses.
///
/// `supported` lists the cancellation types to honour. Pass `terminal` if the operation may leave side effects.
/// @par Example
/// @code
/// auto const count = [&](net::completer<std::size_t> const& done) { done(node.alive_count()); };
/// net::async_call<std::size_t>(node.executor(), count, [](result<std::size_t> alive) { log(alive.value_or(0)); });
/// @endcode
template <typename T, typename Begin, typename Token>
auto async_call(asio::any_io_executor const& executor, Begin begin, Token&& token,
                asio::cancellation_type supported = asio::cancellation_type::all) {
    auto start = [executor, begin = std::move(begin)](std::shared_ptr<pending_operation> caller) mutable {
        detail::dispatch_task(executor, [begin = std::move(begin), caller = std::move(caller)]() mutable {
            if (!caller->finished()) begin(completer<T>{std::move(caller)});
        });
    };
    return start_operation<result<T>>(executor, std::move(start), std::forward<Token>(token), supported);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
