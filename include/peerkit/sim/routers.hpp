// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Routers in a simulated cluster: they translate addresses, and let in only answers.
#ifndef PEERKIT_SIM_ROUTERS_HPP
#define PEERKIT_SIM_ROUTERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/trace.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The number of a router: 0 for the first, then 1, 2, ...
using router_index = std::uint32_t;
/// Stands for the open network, in which all machines reach each other.
inline constexpr router_index no_router = ~router_index{0};

/// How a router chooses the outer port for what a machine sends.
enum class port_choice : std::uint8_t {
    kept,        ///< the same for all destinations, and that of the machine if it is free, as Linux does
    random,      ///< another one for each destination, as the routers of many mobile networks do
    untranslated ///< none: the router is only a firewall, as is usual with IPv6
};

/// How a simulated router behaves. It lets a datagram in only from an address and port to which the machine has sent
/// one lately. It lets no connection in, and nothing that was sent to its own outer address from the inside.
///
/// @par Example
/// @code
/// sim::router_index const provider = world.add_router({.ports = sim::port_choice::random});
/// world.put_behind(3, world.add_router({.behind = provider}));
/// @endcode
struct router_options {
    port_choice ports = port_choice::kept;
    duration mapping_lasts = std::chrono::seconds{30}; ///< after the latest datagram that went out
    router_index behind = no_router;                   ///< an earlier router, if there are two in a row

    [[nodiscard]] friend bool operator==(router_options const&, router_options const&) noexcept = default;
};

/// The routers of a `world`, and which machine is behind which. Tests use the functions of `world`.
///
/// @par Example
/// @code
/// log(sim::routers::address_of(0).to_string()); // "198.18.0.0"
/// @endcode
class routers {
public:
    /// Where a datagram comes out.
    struct arrival {
        ip_endpoint where{};  ///< its destination after all translations; empty if a router has dropped it
        ip_endpoint source{}; ///< as its receiver sees it
    };

    /// Creates a network without routers. `seed` decides the random ports.
    explicit routers(std::uint64_t seed) noexcept : dice_{seed} {}

    /// Returns the outer address of a router. It is in 198.18.0.0/16.
    [[nodiscard]] static constexpr ip_address address_of(router_index router) noexcept {
        return ip_address::v4(198, 18, static_cast<std::uint8_t>(router >> 8U), static_cast<std::uint8_t>(router));
    }
    /// Returns the router with that outer address; `no_router` if there is none.
    [[nodiscard]] router_index at(ip_address const& address) const noexcept {
        if (routers_.empty() || address.family() != ip_family::v4) return no_router;
        router_index const found = load_big<std::uint16_t>(address.bytes().data() + 2);
        return found < routers_.size() && address_of(found) == address ? found : no_router;
    }
    /// Returns true if there are no routers.
    [[nodiscard]] bool empty() const noexcept { return routers_.empty(); }
    /// Returns the router directly in front of a machine; `no_router` if there is none.
    [[nodiscard]] router_index in_front_of(node_index machine) const noexcept {
        return machine < in_front_.size() ? in_front_[machine] : no_router;
    }

    /// Adds a router. One that is to be behind a router that does not exist is in the open network.
    router_index add(router_options options) {
        if (options.behind >= routers_.size()) options.behind = no_router;
        routers_.push_back({options});
        return static_cast<router_index>(routers_.size() - 1);
    }
    /// Puts a machine behind a router, or with `no_router` into the open network.
    void put(node_index machine, router_index router) {
        if (in_front_.size() <= machine) in_front_.resize(std::size_t{machine} + 1, no_router);
        in_front_[machine] = router < routers_.size() ? router : no_router;
    }
    /// Makes the routers in front of a machine forget all mappings.
    void forget_mappings(node_index machine) {
        for (router_index r = in_front_of(machine); r != no_router; r = routers_[r].options.behind) {
            routers_[r].outgoing.clear();
            routers_[r].incoming.clear();
        }
    }

    /// Takes a datagram of the machine `from` through all routers on its way.
    /// @param machine_at returns the machine that has an endpoint, or `nobody`
    template <typename Find>
    [[nodiscard]] arrival pass(node_index from, arrival way, time_point now, Find&& machine_at) {
        router_index here = in_front_of(from);
        auto const network_of = [&](ip_endpoint const& where) {
            router_index const owner = at(where.address);
            return owner != no_router ? routers_[owner].options.behind : in_front_of(machine_at(where));
        };
        for (; here != no_router && !sees(here, network_of(way.where)); here = routers_[here].options.behind) {
            if (at(way.where.address) == here) return {};
            way.source = let_out(here, way, now);
        }
        for (;;) {
            router_index const network = network_of(way.where), owner = at(way.where.address);
            if (!sees(here, network) || (network == here && owner == no_router))
                return network == here ? way : arrival{};
            router_index next = network == here ? owner : network;
            while (routers_[next].options.behind != here) next = routers_[next].options.behind;
            way.where = let_in(next, way, now);
            if (!way.where) return {};
            here = next;
        }
    }
    /// Returns the address from which the machine `to` sees a connection of the machine `from` come, whose own address
    /// is `source`. Returns none if a router lets no connection in.
    [[nodiscard]] ip_address connect(node_index from, ip_address source, node_index to) const noexcept {
        for (router_index r = in_front_of(from); r != in_front_of(to); r = routers_[r].options.behind) {
            if (r == no_router) return {};
            if (routers_[r].options.ports != port_choice::untranslated) source = address_of(r);
        }
        return source;
    }

private:
    using flow = std::pair<ip_endpoint, ip_endpoint>; ///< an endpoint on this side, and the remote one
    struct mapping {
        ip_endpoint other{}; ///< the outer endpoint for an inner one, and the other way round
        time_point until{};
    };
    struct one_router {
        router_options options;
        std::map<flow, mapping> outgoing{}, incoming{};
        std::map<ip_endpoint, std::uint16_t> ports{}; ///< of inner endpoints, with `port_choice::kept`
    };

    /// Whether the addresses of a network mean something behind the router `here`: at most firewalls are between them.
    [[nodiscard]] bool sees(router_index here, router_index network) const noexcept {
        for (; network != here; network = routers_[network].options.behind) {
            if (network == no_router || routers_[network].options.ports != port_choice::untranslated) return false;
        }
        return true;
    }

    [[nodiscard]] ip_endpoint let_out(router_index index, arrival const& way, time_point now) {
        one_router& r = routers_[index];
        mapping& out = r.outgoing[{way.source, way.where}];
        if (out.until <= now) {
            flow const ended{out.other, way.where};
            if (auto const old = r.incoming.find(ended); old != r.incoming.end() && old->second.until <= now)
                r.incoming.erase(old);
            out.other = outer_endpoint(index, way);
        }
        out.until = now + r.options.mapping_lasts;
        r.incoming[{out.other, way.where}] = {way.source, out.until};
        return out.other;
    }

    [[nodiscard]] ip_endpoint outer_endpoint(router_index index, arrival const& way) {
        one_router& r = routers_[index];
        if (r.options.ports == port_choice::untranslated) return way.source;
        ip_endpoint made{address_of(index), way.source.port};
        auto const draw = [&] { return static_cast<std::uint16_t>(1024 + uniform(dice_, std::uint64_t{64'000})); };
        if (r.options.ports == port_choice::random) {
            do made.port = draw();
            while (r.incoming.contains({made, way.where}));
            return made;
        }
        auto const is_taken = [&](auto const& one) { return one.second == made.port; };
        if (auto const kept = r.ports.find(way.source); kept != r.ports.end()) return {made.address, kept->second};
        while (std::any_of(r.ports.begin(), r.ports.end(), is_taken)) made.port = draw();
        r.ports[way.source] = made.port;
        return made;
    }

    [[nodiscard]] ip_endpoint let_in(router_index index, arrival const& way, time_point now) const {
        auto const found = routers_[index].incoming.find({way.where, way.source});
        return found != routers_[index].incoming.end() && now < found->second.until ? found->second.other
                                                                                    : ip_endpoint{};
    }

    std::vector<one_router> routers_;
    std::vector<router_index> in_front_; ///< by machine
    seeded_rng dice_;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
