// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Queries that every daemon answers, so that commands need no access to the APIs of other members.
#ifndef PEERKIT_NODE_STATUS_QUERIES_HPP
#define PEERKIT_NODE_STATUS_QUERIES_HPP

namespace node_program {

/// The response has the ids of the member's network keys in hexadecimal, separated by spaces, or "none".
inline constexpr char const* keys_query = "peerkit-node/keys";
/// The payload is a member's id. The response is the RTT to it in microseconds, or empty if it is unknown.
inline constexpr char const* round_trip_query = "peerkit-node/rtt";

} // namespace node_program

#endif
