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

/// A `local_link` that uses multicast DNS (RFC 6762 and 6763). Programs call `mdns_on_link`.
/// @par Example
/// @code
/// auto const link = std::make_shared<net::mdns_local_link>(executor, stop, net::mdns_presence{.publish = false});
/// discovery::browse_services wanted{.service = "_peerkit._udp"};
/// auto found = co_await link->browse(stop, std::move(wanted));
/// @endcode
class mdns_local_link final : public local_link {
public:
    /// Makes a link. Sockets are opened when it is used.
    PEERKIT_DECL mdns_local_link(asio::any_io_executor executor, std::shared_ptr<stop_state> stop, mdns_presence how);

    /// Restricts the link to the node's listen address, as `mdns_link::restrict_to` does.
    void restrict_to(ip_address const& listening) override {
        if (link_) link_->restrict_to(listening);
    }
    /// Looks for services on the link, as `mdns_link::browse` does.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<discovery::service_instances>> browse(
        std::shared_ptr<stop_state> stop, discovery::browse_services wanted) override;
    /// Publishes the node, unless `mdns_presence::publish` is false.
    [[nodiscard]] PEERKIT_DECL result<void> publish(node_id const& id, description const& self) override;

private:
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<discovery::service_instances>> no_rng();

    mdns_presence how_;
    std::shared_ptr<mdns_link> link_;
    std::optional<mdns_link::publication_id> published_;
    std::uint16_t port_ = 0;        ///< as published
    std::vector<std::string> text_; ///< as published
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
