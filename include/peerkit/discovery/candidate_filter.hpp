// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Functions that remove this node and duplicates from a list of candidates.
#ifndef PEERKIT_DISCOVERY_CANDIDATE_FILTER_HPP
#define PEERKIT_DISCOVERY_CANDIDATE_FILTER_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// The id and addresses of a node, which `drop_self` removes from a list of candidates. Several nodes may run on one
/// host, so an address matches only together with the gossip port.
///
/// This is the optional `self` of a strategy, for programs that run one without a node. A node needs none: it
/// recognises itself by its id and its current addresses, whereas `self` also hides a peer that takes over an address.
///
/// @par Example
/// @code
/// discovery::own_identity self{.addresses = {ip_address::v4(10, 0, 0, 7)}, .port = 9000};
/// log(self.is_me(ip_endpoint{ip_address::v4(10, 0, 0, 7), 9000})); // true
/// log(self.is_me(ip_endpoint{ip_address::v4(10, 0, 0, 7), 9001})); // false
/// @endcode
struct own_identity {
    std::vector<ip_address> addresses{}; ///< of all interfaces that the node listens on, loopback included
    std::uint16_t port = 0;              ///< the gossip port; 0: not known, so that no address is taken for this node
    node_id id{};                        ///< zero: not known
    bool any_loopback = false;           ///< the node listens on all of 127.0.0.0/8

    /// Returns true if this address or id is listed here.
    /// @{
    [[nodiscard]] PEERKIT_DECL bool is_me(ip_endpoint const& there) const noexcept;
    [[nodiscard]] bool is_me(node_id const& who) const noexcept { return id && who == id; }
    /// @}
};

/// Returns true if the address can belong to one host: it is not unspecified, multicast or broadcast.
[[nodiscard]] constexpr bool is_unicast(ip_address const& address) noexcept {
    return address && !address.is_unspecified() && !address.is_multicast();
}

/// Returns true if the address can belong to another host: it is unicast, and neither loopback nor link-local.
[[nodiscard]] constexpr bool is_remote(ip_address const& address) noexcept {
    return is_unicast(address) && !address.is_loopback() && !address.is_link_local();
}

/// Removes this node: candidates with its id, and its addresses from all others.
/// @returns the number of candidates removed
PEERKIT_DECL std::size_t drop_self(std::vector<candidate>& found, own_identity const& me);

/// Merges candidates that have the same id or share an address. The first one keeps its place and gets the addresses,
/// labels and other facts that it lacks. Candidates with different ids are never merged.
/// @returns the number of candidates removed
PEERKIT_DECL std::size_t merge_duplicates(std::vector<candidate>& found);

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/candidate_filter.ipp>
#endif

#endif
