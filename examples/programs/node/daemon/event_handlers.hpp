// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs programs of the user for events of the node.
#ifndef PEERKIT_NODE_EVENT_HANDLERS_HPP
#define PEERKIT_NODE_EVENT_HANDLERS_HPP

#include "program_runner.hpp"

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/gossip/event.hpp>
#include <peerkit/io/detail/command.hpp>
#include <peerkit/node/io/event_queue.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace node_program {

/// Runs each program once for each of its events, one process at a time. Events that come meanwhile wait in a
/// `two_lane_queue`. If that drops some, the program's next run has their number in PEERKIT_DROPPED, and is for a
/// `lagged` event if the program takes those.
class event_handlers {
public:
    /// Messages, and events other than membership changes, that wait for one program.
    static constexpr std::size_t most_waiting = 256;

    event_handlers(asio::any_io_executor const& executor, run_settings const& settings, reporter const& log);

    /// After `log.event`, which learns the name of the member.
    void take(peerkit::gossip::event const& what);
    void take(message_text const& what);
    /// The node has ended. Waiting events, membership changes first, are still started for as long as one run may
    /// take, and each run keeps its whole timeout. Calls `on_finished` when the last has ended, which may be at once.
    void finish(std::function<void()> on_finished);
    /// A sentence for each program that has lost events and has not caught up yet.
    [[nodiscard]] std::vector<std::string> troubles() const;
    /// Kills what runs, and drops what waits.
    void stop() { runner_->stop(); }

private:
    using clock = std::chrono::steady_clock;
    struct queued_event {
        peerkit::net::child_input input;
        bool is_membership = false;
    };
    struct handler {
        event_program program;
        peerkit::net::detail::two_lane_queue<queued_event> waiting;
        bool busy = false;
        std::size_t reported_drops = 0; ///< since its queue was last empty

        [[nodiscard]] bool takes(peerkit::gossip::event_kind kind) const;
    };

    [[nodiscard]] peerkit::net::child_input input_for(peerkit::gossip::event const& what) const;
    void add(std::shared_ptr<handler> const& one, peerkit::net::child_input input, bool is_membership);
    [[nodiscard]] peerkit::net::child_input next_input(handler& one) const;
    [[nodiscard]] asio::awaitable<void> work(std::shared_ptr<handler> one);

    reporter const& log_;
    std::chrono::seconds timeout_;
    std::shared_ptr<program_runner> runner_;
    std::vector<std::shared_ptr<handler>> handlers_;
    clock::time_point last_start_ = clock::time_point::max(); ///< no run starts after it
    std::function<void()> on_finished_;
    std::size_t busy_ = 0; ///< handlers
};

} // namespace node_program

#endif
