// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// peerkit-node: a complete node, its keys, and commands for a running one. See --help.
#include "commands.hpp"

#include <process/main.hpp>

int main(int argc, char** argv) {
    return process::run_main([&] { return node_program::all_commands().run({argv + 1, argv + argc}); });
}
