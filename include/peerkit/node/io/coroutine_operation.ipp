// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Spawns an operation's coroutine and forwards cancellation to it.
#ifndef PEERKIT_NODE_IO_COROUTINE_OPERATION_IPP
#define PEERKIT_NODE_IO_COROUTINE_OPERATION_IPP

#include <peerkit/node/io/coroutine_operation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void spawn_for(asio::any_io_executor const& executor, asio::awaitable<void> work,
                            std::shared_ptr<pending_operation> operation) {
    post_task(executor, [executor, work = std::move(work), operation = std::move(operation)]() mutable {
        if (operation->finished()) return; // cancelled before it started
        auto const signal = std::make_shared<asio::cancellation_signal>();
        operation->on_cancel([signal] { signal->emit(asio::cancellation_type::terminal); });
        auto on_exit = [signal, operation](std::exception_ptr const& thrown) {
            if (!thrown || operation->finished()) return; // Asio ends a cancelled coroutine with an exception
            operation->finish({fail(net_error::stopped)});
            std::rethrow_exception(thrown);
        };
        spawn_task(executor, std::move(work), std::move(on_exit), signal->slot());
    });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
