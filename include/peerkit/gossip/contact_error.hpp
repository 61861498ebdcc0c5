// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Connectivity problems between nodes, such as a mismatched network key.
#ifndef PEERKIT_GOSSIP_CONTACT_ERROR_HPP
#define PEERKIT_GOSSIP_CONTACT_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Why this node cannot communicate with another. Each message begins with a verb, so that it can follow the other
/// node's address: "192.0.2.7:9000 uses another network key".
///
/// @par Example
/// @code
/// node.on_event([](gossip::event const& e) {
///     if (e.what == gossip::contact_error::identity_in_use) log("delete the copied identity file");
/// });
/// @endcode
enum class contact_error : std::uint16_t {
    other_network_key = 1, ///< The other node uses a different network key.
    other_network_name,    ///< The other node uses the same network key but a different network name.
    other_is_open,         ///< The other node has no network key, but this one does.
    other_is_closed,       ///< The other node has a network key, but this one does not.
    closed_unanswered,     ///< The other side read the first frame and closed the connection. Its key or name
                           ///< differs, it does not admit this node, or it is not a peerkit node.
    refused,               ///< The connection was refused.
    timed_out,             ///< The other node did not respond in time.
    not_connected,         ///< The connection failed for another reason.
    identity_in_use,       ///< The other node is using this node's identity.
    unreachable_address,   ///< The node announces an address at which other members cannot reach it.
    closed_unasked,        ///< The other side closed the connection before this node sent anything. It is a proxy
                           ///< with no backend, or not a peerkit node.
    is_this_node,          ///< The address or id is this node's own.
    older_version,         ///< The other node speaks only protocol version 1, which this one does not.
    newer_version,         ///< The other node speaks only later protocol versions; `position()` is the lowest.
    datagrams_blocked,     ///< A member answers over TCP, but not over UDP.
    no_datagrams,          ///< This node receives nothing over UDP. Other members answer it over TCP.
    double_address,        ///< Two machines have this address.
    no_relay,              ///< A live member is behind NAT or a firewall, has no relay, and cannot be reached.
    older_release,         ///< The other node runs a release before 0.4, which cannot share a cluster with this one.
    table_full,            ///< The other node's member table has no room for this node.
    no_direct_path,        ///< A live member answers only through other members.
    speaks_http,           ///< The other side answered with HTTP, so the port is not a gossip port.
    other_protocol,        ///< The other side answered with something else that is not a peerkit frame.
};

} // namespace gossip

template <>
struct domain_of<gossip::contact_error> {
    using enum gossip::contact_error;
    using enum error_detail;
    static constexpr detail::error_row<gossip::contact_error, error_detail::unspecified> rows[]{
        {{}, "unknown contact error"},
        {other_network_key, "uses another network key"},
        {other_network_name, "uses another network name"},
        {other_is_open, "has no network key, but this node has one"},
        {other_is_closed, "has a network key, but this node has none"},
        {closed_unanswered, "closes the connection without an answer: it uses another network key or name, does not "
                            "admit this node, or is not a peerkit node"},
        {refused, "refuses the connection"},
        {timed_out, "does not answer"},
        {not_connected, "cannot be reached"},
        {identity_in_use, "uses the identity of this node"},
        {unreachable_address, "is announced but does not answer other members"},
        {closed_unasked, "closes the connection at once: no peerkit node is running there yet"},
        {is_this_node, "is this node itself"},
        {older_version, "speaks version 1 of the protocol, but this node speaks version 2: upgrade that node"},
        {newer_version, "requires an upgrade of this node, which does not support its protocol version", version},
        {datagrams_blocked, "answers over TCP, but not over UDP"},
        {no_datagrams, "is this node's address, which other members reach over TCP but not over UDP"},
        {double_address, "is the address of two machines"},
        {no_relay, "is behind NAT or a firewall and has no relay, so this node cannot reach it"},
        {older_release, "runs a release before 0.4: upgrade every node to 0.4 before any to this release; "
                        "see upgrade step \"Older nodes\""},
        {table_full, "has no room for another member: raise max_members (--expect-members) on every node"},
        {no_direct_path, "answers only through other members, so requests to it fail; check the routes and firewalls "
                         "between this node and that member"},
        {speaks_http, "speaks HTTP, so it is not a peerkit gossip port: use the node's gossip port, not its API port"},
        {other_protocol, "answers in another protocol, so it is not a peerkit gossip port: correct the port"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("contact");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
