// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs programs of the user.
#ifndef PEERKIT_NODE_PROGRAM_RUNNER_HPP
#define PEERKIT_NODE_PROGRAM_RUNNER_HPP

#include <node/common/report.hpp>

#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/command.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace node_program {

/// Gives them the environment of this process without the settings of the node, because the network key may be among
/// those. Logs why a program has failed.
class program_runner {
public:
    /// @param flag that names the programs, for the log
    program_runner(asio::any_io_executor executor, std::chrono::seconds timeout, std::string flag, reporter const& log);

    /// What the program wrote, cut off after more than any response can hold; none if it failed, ran for too long, or
    /// was stopped. The runner must outlive it.
    [[nodiscard]] asio::awaitable<std::optional<std::string>> run(std::vector<std::string> argv,
                                                                  peerkit::net::child_input input);
    /// Kills what still runs, and closes the pipes that background jobs hold.
    void stop();
    [[nodiscard]] bool stopped() const noexcept { return stop_->stopped(); }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }

private:
    /// Runs whose background jobs may still print. Each costs two descriptors, so the oldest makes way.
    static constexpr std::size_t max_background_runs = 64;

    [[nodiscard]] std::shared_ptr<peerkit::net::stop_state> add_background_run();

    asio::any_io_executor executor_;
    std::chrono::seconds timeout_;
    std::string flag_;
    reporter const& log_;
    std::vector<std::string> environment_;
    std::vector<std::weak_ptr<peerkit::net::stop_state>> background_runs_;
    std::shared_ptr<peerkit::net::stop_state> stop_ = std::make_shared<peerkit::net::stop_state>();
};

/// Adds a variable.
void set_variable(peerkit::net::child_input& input, std::string name, std::string_view value);

} // namespace node_program

#endif
