// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs programs of the user for events of the node.
#ifndef PEERKIT_NODE_EVENT_HANDLERS_HPP
#define PEERKIT_NODE_EVENT_HANDLERS_HPP

#include "program_runner.hpp"

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/gossip/event.hpp>
#include <peerkit/io/detail/command.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <vector>

namespace node_program {

/// Runs each program once for each of its events, one process at a time. Events that come meanwhile wait; when too many
/// wait, the oldest are dropped.
class event_handlers {
public:
    /// Events that wait for one program.
    static constexpr std::size_t most_waiting = 256;

    event_handlers(asio::any_io_executor const& executor, event_settings const& settings, reporter const& log);

    /// After `log.event`, which learns the name of the member.
    void take(peerkit::gossip::event const& what);
    void take(message_text const& what);
    /// The node has ended: what still waits has this time left, and is killed then. Zero: now.
    void finish(std::chrono::milliseconds patience);

private:
    struct handler {
        event_program program;
        std::deque<peerkit::net::child_input> waiting{};
        std::size_t dropped = 0;
        bool busy = false;
    };

    [[nodiscard]] peerkit::net::child_input input_for(peerkit::gossip::event const& what) const;
    void add(std::shared_ptr<handler> const& one, peerkit::net::child_input input);
    [[nodiscard]] asio::awaitable<void> work(std::shared_ptr<handler> one);

    reporter const& log_;
    std::shared_ptr<program_runner> runner_;
    std::vector<std::shared_ptr<handler>> handlers_;
    asio::steady_timer ending_;
    std::size_t busy_ = 0; ///< handlers
};

} // namespace node_program

#endif
