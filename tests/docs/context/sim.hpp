// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the sim layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_SIM_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_SIM_HPP

#include <context/basics.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/sim/default_world.hpp>
#include <peerkit/sim/recording.hpp>
#include <peerkit/sim/recording_text.hpp>

namespace examples {

extern sim::default_nodes nodes;
extern sim::default_world world;
using my_node = sim::default_node;

extern result<sim::recording_view> const recording;
extern sim::recorded_birth const birth;
extern sim::recorded_input const input;
extern byte_span const frame;
extern node_id const member;

} // namespace examples

#endif
