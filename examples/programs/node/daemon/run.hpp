// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The command `run`.
#ifndef PEERKIT_NODE_RUN_HPP
#define PEERKIT_NODE_RUN_HPP

#include <node/common/settings.hpp>

namespace node_program {

/// Runs a node to its end; with --check, only makes it and prints the settings.
/// @param given what has read the settings @returns the exit code @throws refusal
int run(run_settings& settings, program_settings::reader const& given);

} // namespace node_program

#endif
