// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps the addresses that a node announces up to date when the machine's interfaces change.
#ifndef PEERKIT_NET_DETAIL_NODE_ADDRESS_ADVERTISER_HPP
#define PEERKIT_NET_DETAIL_NODE_ADDRESS_ADVERTISER_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/net/detail/io/interface_monitor.hpp>
#include <peerkit/net/detail/io/peer_routes.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/detail/node/node_logger.hpp>
#include <peerkit/net/interfaces.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Tells the logic the addresses and subnets of this machine, and chooses those that the node announces.
///
/// Most link-local addresses lead nowhere, so one is announced only once a link-local peer is heard on that link.
class address_advertiser {
public:
    struct options {
        std::vector<typed_address> advertised{};
        std::optional<std::vector<interface_address>> interfaces{}; ///< at the start; none: they are not followed
        bool advertises_interfaces = false;                         ///< false: the application has set `advertised`
        ip_family family = ip_family::none;                         ///< of the addresses to announce; `none`: both
        std::shared_ptr<peer_routes> routes = std::make_shared<peer_routes>();
    };

    address_advertiser(node_context& context, node_logger& notices, options from)
        : context_{context}, notices_{notices}, options_{std::move(from)}, chosen_{options_.advertised},
          announces_loopback_{options_.advertises_interfaces && only_loopback(options_.advertised)},
          reachable_{!context.logic().engine().subnets().empty()} {}

    void begin() {
        if (!options_.interfaces) return;
        context_.spawn(watch_interfaces(context_.executor(), context_.stopping(), std::move(*options_.interfaces),
                                        [self = context_.share(*this)](auto const& now) { self->on_interfaces(now); }));
    }
    PEERKIT_DECL void on_interfaces(result<std::vector<interface_address>> const& now);
    /// Other members see this node at an address that it does not announce.
    void on_address_observed() {
        if (options_.advertises_interfaces) on_interfaces(list_interfaces());
    }
    /// Returns whether `refresh_addresses_for` must be called before a datagram is sent to `other`.
    [[nodiscard]] bool needs_refresh_for(ip_address const& other) const noexcept {
        return announces_loopback_ ? !other.is_loopback() : other.is_link_local() && has_new_link_problem(other);
    }
    /// Call this before the node talks to `other`. If that is another machine, this one has an address by now, and a
    /// node that announces loopback looks for it. This may grow the outbox. Returns true if what the node was about to
    /// send is obsolete, because it no longer announces loopback or has stopped.
    bool refresh_addresses_for(ip_address const& other) {
        return (needs_refresh_for(other) || (other.is_link_local() && next_link_local(other))) && refresh(other);
    }

    /// Whether the machine had no address but loopback when the node last looked.
    [[nodiscard]] bool announces_loopback() const noexcept { return announces_loopback_; }
    [[nodiscard]] std::shared_ptr<peer_routes> const& routes() const noexcept { return options_.routes; }
    [[nodiscard]] std::vector<typed_address> const& advertised() const noexcept { return options_.advertised; }

private:
    [[nodiscard]] static bool only_loopback(std::vector<typed_address> const& all) noexcept {
        return std::all_of(all.begin(), all.end(), [](typed_address const& one) { return one.address.is_loopback(); });
    }
    /// If there are more addresses than fit, those that members use come first.
    [[nodiscard]] PEERKIT_DECL std::vector<typed_address> choose(std::vector<interface_address> from) const;
    PEERKIT_DECL bool refresh(ip_address const& other);
    /// Returns a link-local address that `peer` needs and that is not yet in `link_local_`, if there is one.
    [[nodiscard]] PEERKIT_DECL ip_address next_link_local(ip_address const& peer) const noexcept;
    /// Returns whether a link-local peer may be out of reach, and the application has not been warned yet.
    [[nodiscard]] PEERKIT_DECL bool has_new_link_problem(ip_address const& peer) const noexcept;
    PEERKIT_DECL void warn_of_link_problem(ip_address const& peer);
    /// Announces `chosen_` and `link_local_`, if that changes anything.
    PEERKIT_DECL void announce();

    node_context& context_;
    node_logger& notices_;
    options options_;
    std::vector<typed_address> chosen_;  ///< by `choose`
    std::vector<ip_address> link_local_; ///< own addresses on the links of link-local peers, newest first
    bool warned_of_link_ = false;
    bool announces_loopback_;
    bool reachable_; ///< other machines reach the addresses that the node announces
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/address_advertiser.ipp>
#endif

#endif
