// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs programs of the user that answer queries of other members.
#ifndef PEERKIT_NODE_QUERY_PROGRAMS_HPP
#define PEERKIT_NODE_QUERY_PROGRAMS_HPP

#include "program_runner.hpp"

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/node_base.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace node_program {

/// What a program writes is the answer. Queries without a program, and those that fail, are refused.
class query_programs {
public:
    /// Processes at a time. A query that comes while all run is refused.
    static constexpr std::size_t most_running = 8;

    query_programs(asio::any_io_executor const& executor, event_settings const& settings, reporter const& log)
        : log_{log}, programs_{settings.queries},
          runner_{std::make_shared<program_runner>(executor, settings.timeout, "--on-query", log)} {}

    /// Answers a request of another member, now or later. @param from its name
    void answer(peerkit::net::node_base& node, peerkit::gossip::incoming const& m, std::string const& from);
    /// Declines all further queries. Calls `on_finished` when the running programs have ended, which may be at once.
    void finish(std::function<void()> on_finished);
    /// Kills what runs.
    void stop() { runner_->stop(); }

private:
    [[nodiscard]] asio::awaitable<void> run(peerkit::net::node_base& node, peerkit::gossip::request_id to,
                                            std::vector<std::string> argv, peerkit::net::child_input input);

    reporter const& log_;
    std::vector<query_program> programs_;
    std::shared_ptr<program_runner> runner_;
    std::size_t running_ = 0;
    bool has_declined_ = false; ///< and logged that, since no program last ran
    bool is_finishing_ = false;
    std::function<void()> on_finished_;
};

} // namespace node_program

#endif
