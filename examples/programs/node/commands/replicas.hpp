// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that manage the replicas of partitioned maps.
#ifndef PEERKIT_NODE_REPLICAS_HPP
#define PEERKIT_NODE_REPLICAS_HPP

#include "api_client.hpp"
#include "data.hpp"

namespace node_program {

struct drain_request {
    api_target api{};
    bool cancels = false;
};

/// Prints its progress, and returns once the node has nothing left to hand off.
int drain(drain_request const& request);
int forget_replica(member_choice const& which);
int accept_loss(data_request const& what);

} // namespace node_program

#endif
