// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated machine, and the application that is deployed on it.
#ifndef PEERKIT_SIMNET_DETAIL_MACHINE_HPP
#define PEERKIT_SIMNET_DETAIL_MACHINE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/simnet/app_options.hpp>
#include <peerkit/simnet/disk.hpp>

#include <asio/awaitable.hpp>

#include <functional>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

/// An application with its type erased. The functions take the object that `create` returned.
struct application {
    app_options options;
    std::function<std::shared_ptr<void>(net::node_base&, node_index)> create{};
    bool (*ready)(void*) = nullptr;                     ///< optional
    asio::awaitable<void> (*shutdown)(void*) = nullptr; ///< optional
};

/// What outlives a process.
struct machine {
    disk storage;
    duration wall_clock_offset{};
    std::shared_ptr<application const> deployed;
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
