// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps a node's advertised addresses in step with the machine's network interfaces.
#ifndef PEERKIT_NODE_IO_ADDRESS_ADVERTISER_HPP
#define PEERKIT_NODE_IO_ADDRESS_ADVERTISER_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/detail/interface_monitor.hpp>
#include <peerkit/io/detail/peer_routes.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline std::vector<interface_address> advertisable(std::vector<interface_address> interfaces,
                                                                 advertise_rule const& may_advertise) {
    if (may_advertise) std::erase_if(interfaces, std::not_fn(std::cref(may_advertise)));
    return interfaces;
}

/// Reports this machine's addresses and subnets to the core, and selects the addresses that the node advertises.
/// Addresses set by the application are never overwritten, and a node never falls back from a real address to loopback.
///
/// Most link-local addresses lead nowhere, so one is advertised only once a link-local peer appears on its link.
class address_advertiser {
public:
    struct options {
        std::vector<typed_address> advertised{};
        std::optional<std::vector<interface_address>> interfaces{}; ///< at startup; none if not watched
        bool advertises_interfaces = false;                         ///< false if the application has set `advertised`
        ip_family family = ip_family::none;                         ///< to advertise; `none` means both
        std::shared_ptr<peer_routes> routes = std::make_shared<peer_routes>();
        advertise_rule may_advertise{};
    };

    address_advertiser(node_context& context, node_logger& logger, options settings)
        : context_{context}, logger_{logger}, options_{std::move(settings)}, selected_{options_.advertised},
          advertises_loopback_{options_.advertises_interfaces && only_loopback(options_.advertised)},
          reachable_{!context.logic().engine().subnets().empty()} {}

    void start() {
        if (!options_.interfaces) return;
        context_.spawn(watch_interfaces(context_.executor(), context_.stopping(), std::move(*options_.interfaces),
                                        [self = context_.share(*this)](auto const& all) { self->on_interfaces(all); }));
    }
    PEERKIT_DECL void on_interfaces(result<std::vector<interface_address>> const& interfaces);
    /// Rescans the interfaces, because peers see this node at an address that it does not advertise.
    void on_address_observed() {
        if (options_.advertises_interfaces) on_interfaces(list_interfaces());
    }
    /// Returns whether `refresh_addresses_for` must be called before sending a datagram to `peer`.
    [[nodiscard]] bool needs_refresh_for(ip_address const& peer) const noexcept {
        return advertises_loopback_ ? !peer.is_loopback() : peer.is_link_local() && has_new_link_problem(peer);
    }
    /// Call before talking to `peer`. Traffic with another machine proves that this one has an address by now, so a
    /// node that still advertises loopback rescans its interfaces. May grow the outbox. Returns true if the pending
    /// packet is obsolete, because the node no longer advertises loopback or has stopped.
    bool refresh_addresses_for(ip_address const& peer) {
        return (needs_refresh_for(peer) || (peer.is_link_local() && next_link_local(peer))) && refresh(peer);
    }

    [[nodiscard]] std::shared_ptr<peer_routes> const& routes() const noexcept { return options_.routes; }
    [[nodiscard]] std::vector<typed_address> const& advertised() const noexcept { return options_.advertised; }

private:
    [[nodiscard]] static bool only_loopback(std::vector<typed_address> const& addresses) noexcept {
        return std::ranges::all_of(addresses, [](typed_address const& own) { return own.address.is_loopback(); });
    }
    /// Selects the addresses to advertise. If not all fit, those that peers already use take priority.
    [[nodiscard]] PEERKIT_DECL std::vector<typed_address> select_addresses(
        std::vector<interface_address> interfaces) const;
    PEERKIT_DECL bool refresh(ip_address const& peer);
    /// Returns a link-local address that `peer` needs and `link_local_` lacks, or an empty address.
    [[nodiscard]] PEERKIT_DECL ip_address next_link_local(ip_address const& peer) const noexcept;
    /// Returns whether a link-local peer may be unreachable and no warning has been logged yet.
    [[nodiscard]] PEERKIT_DECL bool has_new_link_problem(ip_address const& peer) const noexcept;
    PEERKIT_DECL void warn_of_link_problem(ip_address const& peer);
    /// Advertises `selected_` plus `link_local_`, if that differs from the current list.
    PEERKIT_DECL void advertise();

    node_context& context_;
    node_logger& logger_;
    options options_;
    std::vector<typed_address> selected_; ///< by `select_addresses`
    std::vector<ip_address> link_local_;  ///< our addresses on links that have link-local peers, newest first
    bool warned_of_link_ = false;
    bool advertises_loopback_;
    bool reachable_; ///< the advertised addresses are reachable from other machines
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/address_advertiser.ipp>
#endif

#endif
