// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Where peerkit's own tests extend a `world`; see tests/support/sim/world_extension.hpp.
#ifndef PEERKIT_SIM_DETAIL_WORLD_HOOKS_HPP
#define PEERKIT_SIM_DETAIL_WORLD_HOOKS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/trace.hpp>

#include <cstdint>
#include <functional>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

/// Defined by the tests. It gives their hooks access to the private members of the world.
template <typename Node>
class world_extension;

/// What a `world` reports about its nodes. The first argument of each hook is the node.
template <typename Node>
class world_hooks {
public:
    using input = std::function<void(Node&, time_point, gossip::outbox&)>;

    world_hooks() = default;
    world_hooks(world_hooks const&) = delete;
    world_hooks& operator=(world_hooks const&) = delete;
    virtual ~world_hooks() = default;

    virtual void before_start(node_index) {}
    virtual void on_end(node_index) {}
    /// Precedes each call into a node, which may overwrite the packet that it receives.
    virtual void before_call(node_index, input const&, byte_span /*packet*/) {}
    /// The node's actions have been carried out, and its timer is not set yet.
    virtual void after_call(node_index, std::uint64_t /*signature_checks*/) {}
    /// `to` is `nobody` for a stream frame, and for an address without a node.
    virtual void on_send(node_index, node_index /*to*/) {}
    /// These two surround the call that delivers a datagram, unless the audit is checking a damaged one.
    virtual void before_datagram(node_index, node_index /*from*/, ip_endpoint const& /*source*/, byte_view,
                                 bool /*is_damaged*/) {}
    virtual void after_datagram(node_index) {}
    virtual void on_handshake(node_index, gossip::stream_id, bool /*is_inbound*/) {}
    virtual void before_frame(node_index, gossip::stream_id, byte_view) {}
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
