// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Problems to tell the operator about.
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

/// A problem, as reported by `net::node::troubles` and `node_core::for_each_trouble`.
///
/// A connectivity problem names the other node in `where`. Any other problem, such as that of a map, a faulty access
/// list or a dropped revocation, is described in `text`.
///
/// @par Example
/// @code
/// logic.for_each_trouble(now, [](node::trouble const& t) {
///     log(t.message()); // "192.0.2.7:9000 uses another network key"
/// });
/// @endcode
struct trouble {
    error why;           ///< a `gossip::contact_error`, the connection's error, or a map's `data::data_error`
    std::string text{};  ///< a sentence that says what is wrong and what to do; empty for a connectivity problem
    ip_endpoint where{}; ///< the other node; its port is 0 if unknown
    /// True if the problem makes this node unready: a misconfiguration has left it alone, another node is using its
    /// identity, or a map is not ready. Unauthenticated packets never set this.
    bool lasting = false;
    std::uint32_t times = 0; ///< number of occurrences
    time_point reported{};   ///< when it was last due to be logged; zero if never
    std::string nodes{};     ///< the two nodes that share `where`, or the member that has no path

    /// Returns true if the problem concerns the connection to another node.
    [[nodiscard]] bool has_peer() const noexcept { return text.empty(); }
    /// Returns the problem as one sentence: `text`, or else the address and the reason.
    [[nodiscard]] std::string message() const {
        if (!has_peer()) return text;
        std::string line = where.port != 0 ? where.to_string() : "a node at " + where.address.to_string();
        if (why.domain() == domain_of<gossip::contact_error>::get().name)
            line.append(" ").append(why.sentence());
        else if (why.system_code())
            line.append(" cannot be reached: ").append(why.system_code().message());
        else
            line.append(": ").append(why.message());
        return nodes.empty() ? line : line.append(": ").append(nodes);
    }
};

/// Returns true for an error that persists until the configuration changes, such as a different network key.
[[nodiscard]] constexpr bool is_lasting(error const& why) noexcept {
    using enum gossip::contact_error;
    return why == closed_unanswered || why == other_network_key || why == other_network_name || why == other_is_open ||
           why == other_is_closed || why == older_release || why == table_full || why == speaks_http ||
           why == other_protocol;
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
