// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/coroutine_operation.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_COROUTINE_OPERATION_IPP
#define PEERKIT_NET_IMPL_NODE_COROUTINE_OPERATION_IPP

#include <peerkit/net/detail/node/coroutine_operation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void spawn_for(asio::any_io_executor const& executor, asio::awaitable<void> work,
                            std::shared_ptr<pending_operation> caller) {
    post_task(executor, [executor, work = std::move(work), caller = std::move(caller)]() mutable {
        if (caller->finished()) return; // cancelled before it began
        auto const signal = std::make_shared<asio::cancellation_signal>();
        caller->on_cancel([signal] { signal->emit(asio::cancellation_type::terminal); });
        auto ends = [signal, caller](std::exception_ptr const& thrown) {
            if (!thrown || caller->finished()) return; // Asio ends a cancelled coroutine with an exception
            caller->finish({fail(net_error::stopped)});
            std::rethrow_exception(thrown);
        };
        spawn_task(executor, std::move(work), std::move(ends), signal->slot());
    });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
