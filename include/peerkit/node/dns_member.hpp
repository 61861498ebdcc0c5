// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What DNS answers are made of: members, and the client that asks.
#ifndef PEERKIT_NODE_DNS_MEMBER_HPP
#define PEERKIT_NODE_DNS_MEMBER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/member_state.hpp>

#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A member, as far as DNS shows it.
struct dns_member {
    node_id id{};
    membership::member_state state{};
    ip_address address{};                 ///< where this node reaches it
    std::optional<duration> round_trip{}; ///< zero for the node itself
    description about{};                  ///< its critical services are left out of answers
};

/// The two ends of a DNS question. Either may be unknown.
struct dns_client {
    ip_address from{};   ///< the address of the client
    ip_address called{}; ///< the address of this machine that the client has asked
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
