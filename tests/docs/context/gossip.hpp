// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the gossip layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_GOSSIP_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_GOSSIP_HPP

#include <context/sans_io.hpp>
#include <peerkit/gossip/detail/output_digest.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/gossip/heartbeat.hpp>
#include <peerkit/gossip/lifeguard.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/gossip/persistent_swim.hpp>
#include <peerkit/gossip/plain_swim.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/node/node_logic.hpp>

#include <vector>

namespace examples {

extern node_id const db1, db2;
extern std::vector<gossip::member_view> const rows; // of a member table
extern gossip::flight_recorder const recorder;
extern any_function const write_file;

} // namespace examples

#endif
