// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Puts the machines of a `world` behind NAT routers and firewalls.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_NAT_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_NAT_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/detail/world_hooks.hpp>
#include <peerkit/sim/world.hpp>
#include <support/sim/routers.hpp>
#include <support/sim/world_extension.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The routers of one world; see `nat_of`.
template <SimulatedNode Node>
class nat final : public detail::world_extension<Node>, private detail::routing {
public:
    explicit nat(world<Node>& extended) : detail::world_extension<Node>{extended}, routers_{extended.seed()} {}

    /// Adds a router that translates addresses, and returns its number. See `router_options`.
    router_index add_router(router_options const& options = {}) {
        this->set_routing(*this);
        return routers_.add(options);
    }
    /// Puts the machine of node `i` behind a router, or with `no_router` back into the open network. The node need not
    /// exist yet. It keeps its first address, at which only machines behind the same router reach it. Its open streams
    /// break.
    void put_behind(node_index i, router_index router) {
        if (i < this->owner().size()) this->streams().moved(i);
        routers_.put(i, router);
        this->world_audit().disturb();
    }
    /// Returns true if the machine of node `i` is behind a router.
    [[nodiscard]] bool hidden(node_index i) const noexcept { return routers_.in_front_of(i) != no_router; }
    /// Restarts the routers in front of node `i`: they forget all mappings, and the open streams of the node carry
    /// nothing any more.
    void restart_routers(node_index i) {
        if (!hidden(i)) return;
        routers_.forget_mappings(i);
        this->owner().silence_streams(i);
        this->world_audit().disturb();
    }

private:
    /// Whether a packet for that address has to pass routers. Further interfaces have none.
    [[nodiscard]] bool is_routed(ip_endpoint const& where) const {
        node_index const holder = this->residents().index_at(where);
        return has_address(where.address) || (holder != nobody && this->owner().endpoint_of(holder) == where);
    }

    [[nodiscard]] bool has_address(ip_address const& address) const override {
        return routers_.at(address) != no_router;
    }
    [[nodiscard]] simulated_route route_datagram(node_index from, ip_endpoint const& where) override {
        population<Node> const& machines = this->residents();
        if (!is_routed(where)) return machines.route(from, where);
        auto const machine_at = [&machines](ip_endpoint const& there) { return machines.index_at(there); };
        routers::arrival const passed =
            routers_.pass(from, {where, this->owner().endpoint_of(from)}, this->now(), machine_at);
        return passed.where ? simulated_route{machines.route(from, passed.where).to, passed.source} : simulated_route{};
    }
    [[nodiscard]] node_index route_stream(node_index from, ip_endpoint const& where) const override {
        node_index const to = this->residents().route(from, where).to;
        if (to == nobody || !is_routed(where)) return to;
        return routers_.connect(from, this->owner().endpoint_of(from).address, to) ? to : nobody;
    }
    [[nodiscard]] ip_address stream_source(node_index from, node_index to) const override {
        ip_address const own = this->owner().endpoint_of(from).address;
        ip_address const outer = routers_.connect(from, own, to);
        return outer ? outer : own;
    }

    routers routers_;
};

/// Returns the routers of a world. It has none at first.
template <SimulatedNode Node>
[[nodiscard]] nat<Node>& nat_of(world<Node>& extended) {
    return detail::world_extension<Node>::template attach<nat<Node>>(extended);
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
