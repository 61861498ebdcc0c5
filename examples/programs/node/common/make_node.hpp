// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes nodes from settings: for `run`, and for commands that join the network.
#ifndef PEERKIT_NODE_MAKE_NODE_HPP
#define PEERKIT_NODE_MAKE_NODE_HPP

#include "settings.hpp"

#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_config.hpp>

#include <asio/any_io_executor.hpp>

#include <string>

namespace node_program {

/// How to reach the network, and who may be a member. Moves keys and identity out of the settings. @throws refusal
peerkit::net::node_config make_config(asio::any_io_executor const& executor, run_settings& settings);
/// A node that compresses large packets, if this program was built with LZ4. @param open whether the network has no key
peerkit::result<peerkit::net::node_base> make_node(asio::any_io_executor const& executor,
                                                   peerkit::net::node_config config, bool open);
/// A node that joins for one command and has its name. @throws refusal
peerkit::net::node_base make_visitor(asio::any_io_executor const& executor, run_settings& settings, std::string name);

} // namespace node_program

#endif
