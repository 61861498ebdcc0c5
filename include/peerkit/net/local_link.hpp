// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The interface with which a node finds other nodes on the local link, and is found there.
#ifndef PEERKIT_NET_LOCAL_LINK_HPP
#define PEERKIT_NET_LOCAL_LINK_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/io/cancellation.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <functional>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Finds services on the local link and publishes a node there. `mdns_on_link` makes one that uses multicast DNS. The
/// node calls all functions on its executor. All operations end when the node stops.
/// @par Example
/// @code
/// config.link = net::mdns_on_link();
/// @endcode
class local_link {
public:
    /// Only derived classes are made.
    local_link() = default;
    local_link(local_link const&) = delete;
    local_link& operator=(local_link const&) = delete;
    /// Ends all operations.
    virtual ~local_link() = default;

    /// Called once, before the other functions, with the address that the node listens on: none for all addresses, and
    /// 0.0.0.0 or :: for all of one family. The link should publish no others. Does nothing by default.
    virtual void restrict_to([[maybe_unused]] ip_address const& listening) {}
    /// Looks for services on the link.
    [[nodiscard]] virtual asio::awaitable<result<discovery::service_instances>> browse(
        std::shared_ptr<stop_state> stop, discovery::browse_services wanted) = 0;
    /// Publishes the node. Called when the node starts and when its description changes.
    [[nodiscard]] virtual result<void> publish(node_id const& id, description const& self) = 0;
};

/// The type of the function that makes the link of a node, such as `net::mdns_on_link()` returns.
using local_link_maker =
    std::function<std::shared_ptr<local_link>(asio::any_io_executor executor, std::shared_ptr<stop_state> stop)>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
