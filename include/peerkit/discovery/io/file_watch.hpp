// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notices that a file has changed.
#ifndef PEERKIT_DISCOVERY_IO_FILE_WATCH_HPP
#define PEERKIT_DISCOVERY_IO_FILE_WATCH_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/file_read.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <cerrno>
#include <chrono>
#include <concepts>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Carries out `discovery::watch_file` by asking for the file's state once a second, which sees changes on every file
/// system, also those made by another machine.
/// @par Errors `unavailable` (ECANCELED: stopped)
template <std::convertible_to<asio::any_io_executor> Executor>
[[nodiscard]] asio::awaitable<result<discovery::file_changed>> watch_file(
    Executor executor, std::shared_ptr<stop_state> stop, discovery::watch_file request,
    std::chrono::milliseconds period = std::chrono::seconds{1}) {
    while (stamp_of(request.path) == request.seen) {
        co_await pause_for(executor, stop, period);
        if (stop->stopped()) co_return fail(discovery::discovery_error::unavailable, ECANCELED, "file");
    }
    co_return discovery::file_changed{};
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
