// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Starts a program, and says what became of it.
#include "program_runner.hpp"

#include <peerkit/core/limits.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>

#include <settings/text.hpp>

#include <string_view>
#include <utility>

extern char** environ; // NOLINT: POSIX has no header for it

namespace node_program {

using namespace peerkit;

program_runner::program_runner(asio::any_io_executor executor, std::chrono::seconds timeout, std::string flag,
                               reporter const& log)
    : executor_{std::move(executor)}, timeout_{timeout}, flag_{std::move(flag)}, log_{log} {
    for (char** one = environ; *one != nullptr; ++one) {
        if (!std::string_view{*one}.starts_with("PEERKIT_")) environment_.emplace_back(*one);
    }
}

asio::awaitable<std::optional<std::string>> program_runner::run(std::vector<std::string> argv, net::child_input input) {
    std::string line = flag_ + ": " + argv.front();
    discovery::run_command command;
    command.argv = std::move(argv);
    command.timeout = timeout_;
    input.environment.insert(input.environment.end(), environment_.begin(), environment_.end());
    command.max_bytes = limits::payload + 1;
    net::output_handling handling{.truncates = true, .discards_until = add_background_run()};
    auto ended = co_await net::run_command(executor_, stop_, std::move(command), std::move(input), std::move(handling));
    if (ended && ended->status == 0) co_return std::move(ended->output);
    if (!ended && ended.error() == discovery::discovery_error::timed_out) {
        line += " timed out and was killed after " + std::to_string(timeout_.count()) + " s";
    } else if (!ended && stopped()) {
        line += " was killed, because the node has stopped";
    } else if (!ended) {
        line += " failed: " + discovery::detail::cause_of(ended.error());
    } else {
        line += " exited with status " + std::to_string(ended->status);
        std::string_view const said = program_settings::trimmed(ended->diagnostics);
        if (!said.empty()) line += ": " + in_quotes(said, 1000);
    }
    log_.log(log_level::warning, line);
    co_return std::nullopt;
}

std::shared_ptr<net::stop_state> program_runner::add_background_run() {
    std::erase_if(background_runs_, [](auto const& run) { return run.expired(); });
    if (background_runs_.size() == max_background_runs) {
        background_runs_.front().lock()->stop();
        background_runs_.erase(background_runs_.begin());
    }
    auto run = std::make_shared<net::stop_state>();
    background_runs_.push_back(run);
    return run;
}

void program_runner::stop() {
    stop_->stop();
    for (auto const& weak : std::exchange(background_runs_, {})) {
        if (auto const run = weak.lock()) run->stop();
    }
}

void set_variable(net::child_input& input, std::string name, std::string_view value) {
    input.environment.push_back(name.append("=").append(value));
}

} // namespace node_program
