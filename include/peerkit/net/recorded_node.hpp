// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node that records its inputs, so that a run can be replayed in the simulator.
#ifndef PEERKIT_NET_RECORDED_NODE_HPP
#define PEERKIT_NET_RECORDED_NODE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/net/impl/node.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/node/recorded_logic.hpp>

#include <asio/any_io_executor.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The type of a node that records its inputs. It is the same as that of other nodes.
template <typename Node>
using recorded = Node;

/// Makes a node that records its inputs. It does the same as `Node::create` with `node_config::recorder`.
/// @param recorder keeps the inputs; must outlive the node. Null: nothing is recorded.
/// @par Example
/// @code
/// gossip::flight_recorder recorder{std::size_t{64} << 20U}; // keeps the latest 64 MiB
/// auto node = net::create_recorded<net::node>(loop.get_executor(), std::move(config), &recorder);
/// // start the node, run the loop, stop the node; then:
/// save("node.rec", recorder.dump());
/// @endcode
/// @par Errors
/// those of `basic_node::create`
template <typename Node>
[[nodiscard]] result<recorded<Node>> create_recorded(asio::any_io_executor executor, node_config config,
                                                     gossip::flight_recorder* recorder) {
    config.recorder = recorder;
    return Node::create(std::move(executor), std::move(config));
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
