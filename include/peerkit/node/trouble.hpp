// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Connectivity problems between this node and others.
#ifndef PEERKIT_NODE_TROUBLE_HPP
#define PEERKIT_NODE_TROUBLE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/node/provenance_set.hpp>

#include <cstdint>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A connectivity problem, as reported by `net::node::troubles` and `node_core::for_each_trouble`.
///
/// `net::node::troubles` also reports problems with maps. These have a `data::data_error` in `why`, no `where`, and the
/// whole message in `nodes`; `lasting` then marks a map that is not ready. Faulty access lists and dropped revocations
/// likewise have no `where`.
///
/// @par Example
/// @code
/// logic.for_each_trouble(now, [](node::trouble const& t) {
///     log(t.message()); // "192.0.2.7:9000 uses another network key"
/// });
/// @endcode
struct trouble {
    ip_endpoint where{}; ///< the other node; its port is 0 if unknown
    error why;           ///< a `gossip::contact_error`, or the connection's error
    /// True if the problem will not clear by itself: either a misconfiguration has left this node alone, or another
    /// node is using its identity. Unauthenticated packets never set this.
    bool lasting = false;
    std::uint32_t times = 0; ///< number of occurrences
    time_point reported{};   ///< when it was last due to be logged; zero if never
    std::string nodes{};     ///< the two nodes that share `where`, or the member that has no path

    /// Returns true if the problem concerns the connection to another node.
    [[nodiscard]] bool has_peer() const noexcept {
        return why.domain() != "data" && (where != ip_endpoint{} || nodes.empty() ||
                                          why.domain() == domain_of<gossip::contact_error>::get().name);
    }
    /// Returns the address and the reason as one sentence.
    [[nodiscard]] std::string message() const {
        if (!has_peer()) return nodes;
        std::string text = where.port != 0 ? where.to_string() : "a node at " + where.address.to_string();
        if (why.domain() == domain_of<gossip::contact_error>::get().name)
            text.append(" ").append(why.sentence());
        else if (why.system_code())
            text.append(" cannot be reached: ").append(why.system_code().message());
        else
            text.append(": ").append(why.message());
        return nodes.empty() ? text : text.append(": ").append(nodes);
    }
};

/// Returns true for an error that persists until the configuration changes, such as a different network key.
[[nodiscard]] constexpr bool is_lasting(error const& why) noexcept {
    using enum gossip::contact_error;
    return why == closed_unanswered || why == other_network_key || why == other_network_name || why == other_is_open ||
           why == other_is_closed || why == older_release;
}

/// Returns true if any of the sources is expected to list only this network's members: the user, DNS or a registry.
/// Other sources, such as a tailnet, may legitimately list unrelated nodes.
[[nodiscard]] constexpr bool names_members(provenance_set sources) noexcept {
    using enum discovery::provenance;
    return trust_of(sources) == trust::user || sources.contains(dns) || sources.contains(registry);
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
