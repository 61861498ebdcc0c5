// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entry header for gossip policies: their concepts and checkers, and every built-in policy except wire/lz4.hpp.
#ifndef PEERKIT_POLICIES_HPP
#define PEERKIT_POLICIES_HPP

#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/announcement_handler.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/corroborated.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/heartbeat.hpp>
#include <peerkit/gossip/lifeguard.hpp>
#include <peerkit/gossip/peer_selection.hpp>
#include <peerkit/gossip/persistent_swim.hpp>
#include <peerkit/gossip/plain_swim.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/wire/compression.hpp>

#endif
