// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The policy that chooses the members with which a node gossips.
#ifndef PEERKIT_GOSSIP_PEER_SELECTION_HPP
#define PEERKIT_GOSSIP_PEER_SELECTION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/record.hpp>

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Optional: `p.group(record)` puts members with the same result, such as those of one zone, into a group. A node
/// piggybacks updates only on packets to its own group, and the ring that every update follows enters each group once.
template <typename T>
concept HasPeerGroups = requires(T const& policy, wire::record_view const& record) {
    { policy.group(record) } noexcept -> std::same_as<std::uint64_t>;
};

/// Requirements on the policy that selects random targets for membership updates, entries, broadcasts and anti-entropy.
///
/// `p.weight(self, peer)` returns the relative probability, from 0 to 255, that the node with the record `self` picks
/// `peer`. The engine caches it until either record changes. If every live member has weight 0, it picks uniformly.
///
/// A policy cannot hide a failure or cut a member off: it has no say in probes, helpers and witnesses, and every node
/// also forwards updates and broadcasts to its successor on a ring.
///
/// @par Example
/// @code
/// struct spare_sensors { // battery-powered members get as little gossip as possible
///     std::uint8_t weight(wire::record_view const&, wire::record_view const& peer) const noexcept {
///         return peer.label_value("power") == "battery" ? 0 : 1;
///     }
/// };
/// static_assert(gossip::check_peer_selection<spare_sensors>());
/// @endcode
template <typename T>
concept PeerSelection = requires(T const& policy, wire::record_view const& record) {
    { policy.weight(record, record) } noexcept -> std::same_as<std::uint8_t>;
};

/// Returns true if `T` is a `PeerSelection`. Otherwise the program does not compile, and the compiler's message names
/// what is missing.
template <typename T>
consteval bool check_peer_selection() {
    static_assert(PeerSelection<T>,
                  "peerkit: a peer selection policy needs `std::uint8_t weight(wire::record_view "
                  "const& self, wire::record_view const& peer) const noexcept`; see docs/policies.md");
    static_assert(
        HasPeerGroups<T> || !requires { &T::group; },
        "peerkit: a peer selection policy's optional `group` must be `std::uint64_t "
        "group(wire::record_view const&) const noexcept`; see docs/policies.md");
    return true;
}

/// The default peer selection: every live member is equally likely.
///
/// @par Example
/// @code
/// static_assert(std::same_as<net::node::policies::peer_selection, gossip::uniform_peers>);
/// @endcode
struct uniform_peers {
    /// See `PeerSelection`.
    [[nodiscard]] static constexpr std::uint8_t weight(wire::record_view const& /*self*/,
                                                       wire::record_view const& /*peer*/) noexcept {
        return 1;
    }
};

/// Keeps most gossip within a zone, to save cross-zone traffic. It needs no bridge nodes, only a zone label on each
/// member; those without one form a zone of their own. The remaining zones converge as usual when one fails.
///
/// @par Example
/// @code
/// using policies = net::node::policies::with_peer_selection<gossip::prefer_own_zone>;
/// config.self.labels.push_back({"zone", "eu-west-1a"});
/// @endcode
struct prefer_own_zone {
    std::string label = "zone";        ///< the key of the label that names a member's zone
    std::uint8_t own_zone_weight = 16; ///< a member of another zone has weight 1

    /// See `PeerSelection` and `HasPeerGroups`.
    /// @{
    [[nodiscard]] std::uint8_t weight(wire::record_view const& self, wire::record_view const& peer) const noexcept {
        return zone_of(self) == zone_of(peer) ? own_zone_weight : std::uint8_t{1};
    }
    [[nodiscard]] std::uint64_t group(wire::record_view const& record) const noexcept {
        word_hash hash{0};
        hash.part(as_bytes(zone_of(record)));
        return hash.value();
    }
    /// @}

private:
    [[nodiscard]] std::string_view zone_of(wire::record_view const& record) const noexcept {
        return record.label_value(label).value_or("");
    }
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
