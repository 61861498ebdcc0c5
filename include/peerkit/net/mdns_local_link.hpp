// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Multicast DNS for a node: it finds other nodes on the local link, and is found there.
#ifndef PEERKIT_NET_MDNS_LOCAL_LINK_HPP
#define PEERKIT_NET_MDNS_LOCAL_LINK_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/mdns.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/local_link.hpp>
#include <peerkit/net/mdns.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// What a node does on the local link.
struct mdns_presence {
    /// Publish the node. All machines on the link can then read its id, addresses and gossip port.
    bool publish = true;
    std::string service{discovery::mdns_default_service}; ///< the type of service that the node is published as
    std::string network{}; ///< published, so that nodes of other networks do not contact this one; empty: not published
    mdns_link_options link{}; ///< ports and interfaces
    /// What else to publish, unencrypted: "name", "version", "api" (the API port), or the keys of labels.
    std::vector<std::string> share{};
};

/// Returns a value for `node_config::link`. With it the discovery strategy `discovery::mdns` works, and other nodes
/// that use this strategy find the node. If `node_config::listen` has an address, only its interface is used.
/// @par Example
/// @code
/// config.link = net::mdns_on_link();
/// config.discovery = discovery::mdns::create();
/// @endcode
[[nodiscard]] PEERKIT_DECL local_link_maker mdns_on_link(mdns_presence how = {});

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/io/mdns_local_link.ipp>
#endif

#endif
