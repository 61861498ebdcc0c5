// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// `peerkit-node compose`: the files of a whole network of containers, made from one that describes it.
#ifndef PEERKIT_NODE_COMPOSE_HPP
#define PEERKIT_NODE_COMPOSE_HPP

#include "compose_file.hpp"

#include <settings/reader.hpp>

#include <string>

namespace node_program {

struct compose_settings {
    std::string file;
    compose_mode mode = compose_mode::production;
    std::string folder; ///< empty: named after the network and the mode
};

/// Writes a Compose file, and for each node a folder with settings and keys. Keys that are there stay.
/// With --strict, the generated nodes are strict too.
/// @returns the exit code. @throws refusal, with everything that is wrong with the network file
int make_network(compose_settings const& settings, program_settings::reader const& given);

} // namespace node_program

#endif
