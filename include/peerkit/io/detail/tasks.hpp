// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Asio's post, dispatch and co_spawn, compiled once instead of once per lambda.
#ifndef PEERKIT_IO_DETAIL_TASKS_HPP
#define PEERKIT_IO_DETAIL_TASKS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/inline_function.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/dispatch.hpp>
#include <asio/post.hpp>

#include <cstddef>
#include <exception>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Large enough for a request or a map call with its arguments, and small enough for Asio's recycling allocator.
using task = inline_function<void(), 184>;

/// A type-erased completion handler with a cancellation slot, but without an executor or allocator of its own.
template <typename Argument, std::size_t Capacity>
struct erased_handler {
    using function_type = inline_function<void(Argument), Capacity>;
    using cancellation_slot_type = asio::cancellation_slot;

    [[nodiscard]] cancellation_slot_type get_cancellation_slot() const noexcept { return slot; }
    void operator()(Argument argument) { function(std::move(argument)); }

    function_type function;
    asio::cancellation_slot slot;
};
/// Small, because the coroutine frame of `co_spawn` holds three copies and is recycled only up to 1,020 bytes.
using spawn_handler = erased_handler<std::exception_ptr, 32>;

PEERKIT_DECL void post_erased(asio::any_io_executor const& executor, task&& function);
PEERKIT_DECL void dispatch_erased(asio::any_io_executor const& executor, task&& function);

/// `asio::post` and `asio::dispatch` for a function without associated characteristics. One that is too large for a
/// `task` goes to Asio as it is, so that erasure never costs an allocation.
/// @{
template <typename Function>
void post_task(asio::any_io_executor const& executor, Function function) {
    if constexpr (task::fits<Function>)
        post_erased(executor, std::move(function));
    else
        asio::post(executor, std::move(function));
}
template <typename Function>
void dispatch_task(asio::any_io_executor const& executor, Function function) {
    if constexpr (task::fits<Function>)
        dispatch_erased(executor, std::move(function));
    else
        asio::dispatch(executor, std::move(function));
}
/// @}

/// `asio::co_spawn`. A signal on `slot` cancels the coroutine.
PEERKIT_DECL void spawn_task(asio::any_io_executor const& executor, asio::awaitable<void> work,
                             spawn_handler::function_type on_end, asio::cancellation_slot slot = {});

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/tasks.ipp>
#endif

#endif
