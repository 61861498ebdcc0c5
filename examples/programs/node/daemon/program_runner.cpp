// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Starts a program, and says what became of it.
#include "program_runner.hpp"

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
    auto ended = co_await net::run_command(executor_, stop_, std::move(command), std::move(input));
    if (ended && ended->status == 0) co_return std::move(ended->output);
    if (!ended && ended.error() == discovery::discovery_error::timed_out) {
        line += " timed out and was killed after " + std::to_string(timeout_.count()) + " s";
    } else if (!ended) {
        line += " failed: " + ended.error().message();
    } else {
        line += " exited with status " + std::to_string(ended->status);
        std::string_view const said = program_settings::trimmed(ended->diagnostics);
        if (!said.empty()) line += ": " + in_quotes(said, 1000);
    }
    log_.log(log_level::warning, line);
    co_return std::nullopt;
}

void set_variable(net::child_input& input, std::string name, std::string_view value) {
    input.environment.push_back(name.append("=").append(value));
}

} // namespace node_program
