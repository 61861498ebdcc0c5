// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tells coroutine handlers from plain ones at compile time.
#ifndef PEERKIT_IO_DETAIL_COROUTINE_HANDLER_HPP
#define PEERKIT_IO_DETAIL_COROUTINE_HANDLER_HPP

#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>

#include <asio/awaitable.hpp>

#include <concepts>
#include <cstdlib>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

template <typename T>
struct awaited {};
template <typename T, typename Executor>
struct awaited<asio::awaitable<T, Executor>> {
    using type = T;
};

template <typename Handler, typename... Args>
concept ReturnsAwaitable = requires { typename awaited<std::invoke_result_t<Handler&, Args...>>::type; };

/// Selects the overload for what a `std::function<void(Args...)>` must not get: a coroutine, which it would discard
/// without running it, or a mistake that deserves a short message. Integers are left to it because of `NULL`.
template <typename Handler, typename... Args>
concept NotPlainHandler =
    ReturnsAwaitable<Handler, Args...> ||
    !(std::is_convertible_v<Handler, std::function<void(Args...)>> || std::is_integral_v<Handler>);

/// Fails to compile, with the reason. For parameters that take only plain functions.
template <typename Handler, typename... Args>
[[noreturn]] void reject_handler() {
    static_assert(
        !ReturnsAwaitable<Handler, Args...>,
        "peerkit: this callback cannot be a coroutine, because nothing would await it; pass a plain function");
    static_assert(ReturnsAwaitable<Handler, Args...>,
                  "peerkit: the handler has the wrong parameters; it must accept the types that follow it in the "
                  "template arguments of reject_handler");
    std::abort();
}

/// A type-erased coroutine. Copies share one function object. A result that is not `valid()` has nothing to await.
template <typename... Values>
using coroutine_handler = std::function<asio::awaitable<void>(Values const&...)>;

/// Erases the type of a coroutine, or of a plain handler that has to run in sequence with one.
template <typename... Values, typename Handler>
[[nodiscard]] coroutine_handler<Values...> to_coroutine_handler(Handler handler) {
    if constexpr (!NotPlainHandler<Handler, Values const&...>) {
        plain_function<Values const&...> plain = std::move(handler);
        if (!plain) return {};
        return to_coroutine_handler<Values...>([plain = std::move(plain)](Values const&... values) {
            plain(values...);
            return asio::awaitable<void>{};
        });
    } else if constexpr (!ReturnsAwaitable<Handler, Values const&...>) {
        reject_handler<Handler, Values const&...>();
    } else if constexpr (!std::same_as<std::invoke_result_t<Handler&, Values const&...>, asio::awaitable<void>>) {
        static_assert(sizeof(Handler) == 0, "peerkit: this coroutine handler must return asio::awaitable<void>");
        return {};
    } else {
        if constexpr (std::is_pointer_v<Handler> || requires { &Handler::operator bool; }) {
            if (!handler) return {};
        }
        return [shared = std::make_shared<Handler>(std::move(handler))](Values const&... values) {
            return (*shared)(values...);
        };
    }
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
