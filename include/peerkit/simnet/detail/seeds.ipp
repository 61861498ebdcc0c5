// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of simnet/seeds.hpp.
#ifndef PEERKIT_SIMNET_DETAIL_SEEDS_IPP
#define PEERKIT_SIMNET_DETAIL_SEEDS_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/simnet/seeds.hpp>
#include <peerkit/sys/command_line.hpp>
#include <peerkit/sys/host.hpp>

#include <charconv>
#include <numeric>
#include <stdexcept>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

namespace detail {

[[nodiscard]] inline std::string shell_quoted(std::string const& word) {
    constexpr std::string_view safe = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:,";
    if (!word.empty() && word.find_first_not_of(safe) == std::string::npos) return word;
    std::string quoted = "'";
    for (char const c : word) quoted += c == '\'' ? std::string_view{R"('\'')"} : std::string_view{&c, 1};
    return quoted + '\'';
}

} // namespace detail

PEERKIT_DECL std::vector<std::uint64_t> seeds(std::size_t count) {
    if (std::string const text = sys::environment_variable("PEERKIT_SEED").value_or(""); !text.empty()) {
        std::uint64_t seed = 0;
        auto const [end, problem] = std::from_chars(text.data(), text.data() + text.size(), seed);
        if (problem != std::errc{} || end != text.data() + text.size())
            throw std::invalid_argument{"PEERKIT_SEED is " + in_quotes(text) +
                                        "; expected a decimal number such as 42"};
        return {seed};
    }
    std::vector<std::uint64_t> all(count);
    std::iota(all.begin(), all.end(), std::uint64_t{1});
    return all;
}

PEERKIT_DECL std::string replay_command(std::uint64_t seed) {
    std::string command = "PEERKIT_SEED=" + std::to_string(seed);
    std::vector<std::string> const arguments = sys::own_command_line();
    for (std::string const& argument : arguments) command.append(" ").append(detail::shell_quoted(argument));
    return arguments.empty() ? command + " <test program>" : command;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
