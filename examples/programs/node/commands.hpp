// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The commands of peerkit-node.
#ifndef PEERKIT_NODE_COMMANDS_HPP
#define PEERKIT_NODE_COMMANDS_HPP

#include <settings/command_line.hpp>

namespace node_program {

/// All commands, each with its settings and the function that carries it out.
program_settings::command_line all_commands();

} // namespace node_program

#endif
