// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// This process's command line, for code that has no access to `argv`.
#ifndef PEERKIT_SYS_COMMAND_LINE_HPP
#define PEERKIT_SYS_COMMAND_LINE_HPP

#include <peerkit/detail/config.hpp>

#include <fstream>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// Returns the program and its arguments, or nothing on systems without Linux's /proc.
[[nodiscard]] inline std::vector<std::string> own_command_line() {
    std::vector<std::string> arguments;
    std::ifstream file{"/proc/self/cmdline"};
    for (std::string argument; std::getline(file, argument, '\0');) arguments.push_back(argument);
    return arguments;
}

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
