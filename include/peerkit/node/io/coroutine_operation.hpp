// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Adapts a node's coroutines to arbitrary completion tokens.
#ifndef PEERKIT_NODE_IO_COROUTINE_OPERATION_HPP
#define PEERKIT_NODE_IO_COROUTINE_OPERATION_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/node/io/completion.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/cancellation_signal.hpp>

#include <exception>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

template <typename T>
asio::awaitable<void> finish_with(asio::awaitable<result<T>> work, std::shared_ptr<pending_operation> operation) {
    result<T> outcome = co_await std::move(work);
    operation->finish(to_completion(std::move(outcome)));
}

/// Spawns `work` on the node's executor, and cancels it if the operation is cancelled. Its exceptions propagate out of
/// `run()`.
PEERKIT_DECL void spawn_for(asio::any_io_executor const& executor, asio::awaitable<void> work,
                            std::shared_ptr<pending_operation> operation);

/// Runs an unstarted coroutine on `executor`, and completes `operation`, whose signature is `void(result<T>)`, with its
/// result. May be called on any thread.
template <typename T>
void run_as_operation(asio::any_io_executor const& executor, asio::awaitable<result<T>> work,
                      std::shared_ptr<pending_operation> const& operation) {
    spawn_for(executor, finish_with(std::move(work), operation), operation);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/coroutine_operation.ipp>
#endif

#endif
