// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The inputs to a DNS response: the members, and the querying client.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_MEMBER_HPP
#define PEERKIT_SERVICES_DETAIL_DNS_MEMBER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>

#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A member, as the DNS zone sees it.
struct dns_member {
    node_id id{};
    membership::member_state state{};
    ip_address address{};                 ///< where this node reaches it
    std::optional<duration> round_trip{}; ///< zero for the node itself
    description about{};                  ///< services in the critical state are omitted from responses
    bool is_impaired = false;
};

/// The source and destination of a DNS query. Either may be unknown.
struct dns_client {
    ip_address from{};   ///< the client's address
    ip_address called{}; ///< the local address that received the query
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
