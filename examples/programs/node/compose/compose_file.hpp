// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The Compose file of a network, and the settings file of each of its nodes, as text.
#ifndef PEERKIT_NODE_COMPOSE_FILE_HPP
#define PEERKIT_NODE_COMPOSE_FILE_HPP

#include "network_file.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace node_program {

/// `test`: nothing outlives the run, and containers that end stay ended.
enum class compose_mode : std::uint8_t { production, test };

/// Top-level key that tells a Compose file of this program from one of the user.
inline constexpr std::string_view compose_marker = "x-peerkit";

/// Name of the Compose project, and of the folder with its files: "lab-test".
std::string project_name(network_file const& network, compose_mode mode);

/// The Compose file. It is JSON, which is YAML as well.
/// @param user runs the nodes: "1000:1000"
std::string compose_file(network_file const& network, compose_mode mode, std::string_view user);

/// What `peerkit-node --config` reads, in the folder of the node.
std::string settings_file(network_file const& network, network_node const& node, compose_mode mode);

/// Whether the nodes need an `api.token`. They do on a tailnet, where every machine can reach the containers' ports.
bool has_api_token(network_file const& network);

} // namespace node_program

#endif
