// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the node layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_NODE_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_NODE_HPP

#include <context/sans_io.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/node/detail/own_announcement.hpp>
#include <peerkit/node/key_rotation.hpp>
#include <peerkit/node/node_logic.hpp>

#include <concepts>
#include <vector>

namespace examples {

extern discovery::candidate const found;
extern peerkit::node::known_candidate const candidate;
extern peerkit::node::node_options const options;
extern crypto::network_key const old_key, new_key;
extern std::vector<peerkit::node::key_rotation::member> const members;

} // namespace examples

#endif
