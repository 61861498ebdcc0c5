// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The standard input and the environment of a program that a node runs.
#ifndef PEERKIT_IO_DETAIL_CHILD_INPUT_HPP
#define PEERKIT_IO_DETAIL_CHILD_INPUT_HPP

#include <peerkit/detail/config.hpp>

#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// What a program gets from `run_command` in addition to its arguments.
struct child_input {
    std::string text{};                     ///< for its standard input, of any size; the program need not read it
    std::vector<std::string> environment{}; ///< all variables, as "NAME=value"; empty: those of this process
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
