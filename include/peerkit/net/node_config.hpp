// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The configuration of a node, and copies of what it knows about members and candidates.
#ifndef PEERKIT_NET_NODE_CONFIG_HPP
#define PEERKIT_NET_NODE_CONFIG_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/impairment.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/datagram_transport.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/io/listen_options.hpp>
#include <peerkit/net/local_link.hpp>
#include <peerkit/node/candidate_gate.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/provenance_set.hpp>
#include <peerkit/store/any_store.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace gossip {
class flight_recorder;
} // namespace gossip

namespace net {

/// The type of `node_config::may_advertise`.
using advertise_rule = std::function<bool(interface_address const&)>;

/// The configuration of a node. The defaults suit a member on a local network. Set at least `key`, and `discovery`
/// unless other nodes contact this one. It can be moved, not copied, because it has secret keys.
///
/// @par Example
/// @code
/// net::node_config config;
/// config.key = crypto::network_key::parse(key_text).value();
/// config.self.name = "db1";
/// config.self.roles = {"database"};
/// config.listen.port = 9000;
/// config.discovery = discovery::static_list::create("db2, db3");
/// config.identity_file = "/var/lib/db/node.key"; // the same node after a restart
/// @endcode
struct node_config {
    /// Name of the network. Nodes with different network names ignore each other.
    std::string network = "peerkit";
    /// The network key, a secret that all members share. Required by `net::node`, refused by `net::open_node`.
    std::optional<crypto::network_key> key{};
    /// A second key that this node decrypts with, while the network changes its key.
    std::optional<crypto::network_key> other_key{};
    /// A file with the network key, or two, in place of `key` and `other_key`. The node reads it again when it changes,
    /// and writes it when a key operator changes the keys. A pipe is read once. Empty: no file.
    std::string key_file{};
    /// The members that may change the network keys of this node with `net::change_network_key`.
    std::vector<node_id> key_operators{};

    /// The identity (key pair) of this node. Without one the node uses the `identity_file`.
    std::optional<crypto::ed25519_identity> identity{};
    /// The file with the identity, which is made if it is missing. Without a file the node makes a new identity for
    /// each run, so other members see a new node after each restart.
    std::string identity_file{};

    /// What the node announces: name (empty: that of this machine), addresses, roles, labels, services. The gossip port
    /// is set to the port that the node listens on. Without addresses the node announces those of
    /// `net::advertised_addresses`; set them if other nodes reach this one at an address that this machine does not
    /// know.
    description self{};
    /// Returns whether the node may announce an address of this machine; empty: any. Has no effect if `self` has
    /// addresses or `listen` names one. If it allows none, `create` fails with `net_error::no_address`.
    advertise_rule may_advertise{};
    /// Announce other addresses when network interfaces change, unless `self` has addresses. Has no effect if `listen`
    /// names one address.
    bool follow_interfaces = true;
    /// Also announce the address at which several other members see this node. For nodes behind address translation
    /// (NAT) that keeps port numbers.
    bool advertise_observed = false;
    /// What happens if two nodes have the same name. Set the same value on all nodes.
    gossip::name_policy names = gossip::name_policy::allow;

    /// Which nodes may be members. By default all that have the network key.
    gossip::access_lists access{};
    /// Files with one node id on each line, read again when they change. The ids in `allow_file` replace the allowed
    /// nodes of `access`; those in `deny_file` are banned in addition. Empty: no file.
    std::string allow_file{}, deny_file{};

    listen_options listen{};             ///< address and port to listen on, for UDP and TCP
    discovery::any_strategy discovery{}; ///< how this node finds others; without one it waits until others contact it
    /// Declares that no other node has this node's maps yet, so it may create them if its seeds are silent. Otherwise a
    /// node with seeds and without map files serves no map until it has joined another node. Set it only for the first
    /// start of a cluster whose first node has to work alone.
    bool new_cluster = false;
    /// A transport for datagrams in place of a UDP socket. TCP connections still use `listen`, and must reach this node
    /// at the address and port from which it sends datagrams. See `net::DatagramTransport`.
    any_datagram_transport datagrams{};
    any_resolver resolver{};    ///< looks up names; empty: the system's resolver
    any_http_client http{};     ///< makes HTTP requests for registries, such as `net::http_client`; empty: they fail
    local_link_maker link{};    ///< multicast DNS, `net::mdns_on_link()`; empty: none
    node::dial_rule may_dial{}; ///< returns whether this node may send to an address; empty: to all
    gossip::tunables tunables = gossip::lan(); ///< periods and limits of the protocol
    node::discovery_schedule schedule{};       ///< how often `discovery` runs

    /// Keeps the incarnation, the name, the port and the known peers of this node over a restart, so that it finds its
    /// network again even if discovery fails. For example a `store::file_store` or `store::sqlite_store`. The peers
    /// are used only with the same identity and discovery settings. Also keeps revocations. Empty: nothing is kept.
    store::any_store store{};
    std::size_t remembered_peers = 1024; ///< peers to store besides revocations, 300 to 1,400 bytes each

    std::size_t send_queue = 512; ///< datagrams that may wait while the socket is full, 1.3 KiB each
    /// Records the run of this node, so that the simulator can replay it (docs/internals/simulator.md). Must outlive
    /// the node. Call its `dump()` on the node's executor, or after the node has ended. Null: nothing is recorded.
    gossip::flight_recorder* recorder = nullptr;

    /// Lets `request` and `send_reliably` wait, within their timeout, while `tunables::max_requests` are under way.
    /// Otherwise they fail immediately with `too_many_requests`. Requests to groups and to owners of keys always wait.
    bool wait_for_room = false;
    /// The memory for sends that wait. Each counts with its payload and 512 bytes; further ones fail immediately.
    std::size_t max_waiting_bytes = std::size_t{256} << 20U;

    /// Makes this node a relay: it passes sealed messages between members that cannot reach each other. Set it on one
    /// or more nodes that all others reach. It adds `gossip::relay_capability` to `self`.
    bool relay = false;
    gossip::relay_limits relay_limits{}; ///< what this node does for others at most, if it is a relay
};

/// A copy of what a node knows about one member. It stays valid without the node.
struct member_info {
    node_id id;
    std::string name; ///< not unique, unless `node_config::names` says so
    membership::member_state state{};
    std::uint64_t incarnation = 0;       ///< the version of its announcement, raised by the member itself
    ip_endpoint endpoint;                ///< where this node sends packets to it
    description about;                   ///< all that the member announces
    duration in_state{};                 ///< time since this node saw the state change
    bool is_self = false;                ///< this member is the node itself
    std::optional<duration> round_trip;  ///< of this node's pings, smoothed; none before the first answer
    std::optional<duration> heard_since; ///< time since the last packet from it, to two seconds; none: no packet yet
    gossip::member_path path{};          ///< how this node reaches it: directly, through a relay, or not at all
    gossip::impairment impairment{};     ///< why a live member is unreliable, if it says so
};

/// The state of a node's store.
struct memory_status {
    std::string store = "none";   ///< the kind of store, such as "file"
    std::size_t recalled = 0;     ///< peers of earlier runs that the store had at the start
    std::uint32_t left_out = 0;   ///< stored peers that were damaged or not valid
    std::uint64_t saves = 0;      ///< successful saves in this run
    std::optional<error> trouble; ///< the error of the latest load or save; none if it succeeded
};

/// A copy of what a node knows about one candidate: an address where it looks for another node.
struct candidate_info {
    std::string name; ///< the name from discovery or reverse DNS; without one the first address
    node_id id;       ///< the node expected there; zero if it is not known
    std::vector<ip_endpoint> addresses;
    node::provenance_set sources;                        ///< what found it, such as DNS or a registry
    node::call_result last = node::call_result::untried; ///< the outcome of the latest attempt to contact it
    std::optional<error> why;                            ///< the error, if `last` is `refused`
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
