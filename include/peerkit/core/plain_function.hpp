// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A `std::function` that refuses coroutines.
#ifndef PEERKIT_CORE_PLAIN_FUNCTION_HPP
#define PEERKIT_CORE_PLAIN_FUNCTION_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <functional>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

/// The type of the library's callbacks. It is a `std::function<void(Args...)>`, except that storing a coroutine in it
/// is a compile error: `std::function` would discard the awaitable without running it.
///
/// @par Example
/// @code
/// plain_function<int> const print = [](int number) { log(number); };
/// @endcode
template <typename... Args>
class plain_function : public std::function<void(Args...)> {
public:
    /// Creates an empty function.
    /// @{
    plain_function() noexcept = default;
    plain_function(std::nullptr_t) noexcept {} // NOLINT: converts like std::function
    /// @}
    /// Stores a function object.
    template <typename Function>
        requires(!std::is_same_v<Function, plain_function> && std::is_invocable_v<Function&, Args...>)
    plain_function(Function target) // NOLINT: converts like std::function
        : std::function<void(Args...)>(std::move(target)) {
        using returned = std::invoke_result_t<Function&, Args...>;
        static_assert(
            !requires { &returned::await_ready; } && !requires { typename returned::promise_type; },
            "peerkit: this handler type cannot hold a coroutine, because nothing would await it; keep the coroutine in "
            "an `auto` variable and pass it directly; see upgrade step \"Stored coroutine handlers\"");
    }
};

PEERKIT_END_NAMESPACE

#endif
