// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The interface through which the simulator replaces the network, the disk and the source of randomness.
#ifndef PEERKIT_IO_DETAIL_VIRTUAL_HOST_HPP
#define PEERKIT_IO_DETAIL_VIRTUAL_HOST_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/io/detail/virtual_time.hpp>

#include <asio/any_io_executor.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace data::detail {
class machine;
} // namespace data::detail
namespace gossip {
struct action;
} // namespace gossip
namespace store {
class map_directory;
} // namespace store

namespace net {
namespace detail {

class node_context;

/// What a simulated process has instead of an operating system. Code that would use the system checks for a
/// `virtual_host` first, so a real node pays one predictable branch.
class virtual_host {
public:
    /// Returns null for a real executor. The lookup takes a lock, so keep the result.
    [[nodiscard]] static virtual_host* of(asio::any_io_executor const& executor) {
        simulation_service const* const simulation = simulation_service::find(executor);
        return simulation != nullptr ? simulation->host : nullptr;
    }

    virtual ~virtual_host() = default;

    /// Connects the process's only node to the network. Returns false if it already has one.
    [[nodiscard]] virtual bool attach(std::shared_ptr<node_context> context) = 0;
    /// Sees each of the node's actions first. Returns true for network I/O, which the host has then performed.
    [[nodiscard]] virtual bool intercept(gossip::action const& action) = 0;
    /// Returns the outcome of a discovery effect and its delay, or nothing if the effect needs no I/O.
    [[nodiscard]] virtual std::optional<std::pair<discovery::outcome, duration>> perform(
        discovery::effect const& effect) = 0;

    [[nodiscard]] virtual std::unique_ptr<store::map_directory> open_directory(std::string const& path) = 0;
    /// Replaces a writer thread: calls `write` on the executor once the disk latency has elapsed.
    virtual void schedule_write(std::function<void()> write) = 0;

    [[nodiscard]] virtual std::uint64_t random() = 0;
    /// Has the simulator check the invariants of the state machine that serves `topic`. Null ends the checks.
    virtual void audit(std::string const& topic, std::weak_ptr<data::detail::machine> machine) = 0;
};

} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#endif
