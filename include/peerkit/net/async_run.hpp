// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Adapts a coroutine to any completion token.
#ifndef PEERKIT_NET_ASYNC_RUN_HPP
#define PEERKIT_NET_ASYNC_RUN_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/io/completion.hpp>
#include <peerkit/node/io/coroutine_operation.hpp>

#include <asio/any_io_executor.hpp>

#include <memory>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Runs the coroutine returned by `make()` on `executor`, and completes a token with its result. `make` returns an
/// `asio::awaitable<result<T>>`, and the token has the signature `void(result<T>)`. May be called on any thread.
///
/// `make` runs on the thread that starts the operation, which a lazy token defers, so it must own everything that the
/// coroutine uses. It must not throw. Cancelling the operation cancels the coroutine and yields `net_error::cancelled`.
/// An exception from the coroutine propagates out of `run()`.
///
/// `supported` lists the cancellation types to honour. Pass `terminal` if the operation may leave side effects.
/// @par Example
/// @code
/// auto const count = [&] { return node.measure({}, 1s); };
/// net::async_run(node.executor(), count, [](result<std::size_t> left) { log(left ? "measured" : "failed"); });
/// @endcode
template <typename Make, typename Token>
auto async_run(asio::any_io_executor const& executor, Make make, Token&& token,
               asio::cancellation_type supported = asio::cancellation_type::all) {
    using outcome = typename std::invoke_result_t<Make&>::value_type;
    auto begin = [executor, make = std::move(make)](std::shared_ptr<pending_operation> const& operation) mutable {
        detail::run_as_operation(executor, make(), operation);
    };
    return start_operation<outcome>(executor, std::move(begin), std::forward<Token>(token), supported);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
