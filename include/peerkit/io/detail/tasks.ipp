// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/detail/tasks.hpp.
#ifndef PEERKIT_IO_DETAIL_TASKS_IPP
#define PEERKIT_IO_DETAIL_TASKS_IPP

#include <peerkit/io/detail/tasks.hpp>

#include <asio/co_spawn.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void post_erased(asio::any_io_executor const& executor, task&& function) {
    asio::post(executor, std::move(function));
}

PEERKIT_DECL void dispatch_erased(asio::any_io_executor const& executor, task&& function) {
    asio::dispatch(executor, std::move(function));
}

PEERKIT_DECL void spawn_task(asio::any_io_executor const& executor, asio::awaitable<void> work,
                             spawn_handler::function_type on_end, asio::cancellation_slot slot) {
    asio::co_spawn(executor, std::move(work), spawn_handler{std::move(on_end), slot});
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
