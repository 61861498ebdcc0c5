// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Problems that keep a node from other nodes.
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

/// A reason why a node is not in contact with another one. `net::node::troubles` and `node_core::for_each_trouble`
/// report them. The former also reports the problems of maps, with a `data::data_error` in `why`, no `where`, and the
/// whole sentence in `nodes`; `lasting` then marks a map that is not ready.
///
/// @par Example
/// @code
/// logic.for_each_trouble(now, [](node::trouble const& t) {
///     log(t.message()); // "192.0.2.7:9000 uses another network key"
/// });
/// @endcode
struct trouble {
    ip_endpoint where{}; ///< port 0 if the port of the other node is not known
    error why;           ///< a `gossip::contact_error`, or the error of the connection
    /// The problem does not end by itself, and this node has not reached any other. Packets of unauthenticated senders
    /// never set this.
    bool lasting = false;
    std::uint32_t times = 0; ///< how often it has happened
    time_point reported{};   ///< when it was due for a log; zero: not yet
    std::string nodes{};     ///< the nodes at `where`, if there are two; the member, if there is no path to it

    /// Returns the address and the reason as one sentence.
    [[nodiscard]] PEERKIT_DECL std::string message() const;
};

/// Returns true for an error that stays until the user changes a setting, such as another network key.
[[nodiscard]] constexpr bool is_lasting(error const& why) noexcept {
    using enum gossip::contact_error;
    return why == closed_unanswered || why == other_network_key || why == other_network_name || why == other_is_open ||
           why == other_is_closed;
}

/// Returns true if one of the sources should report only members of this network: the user, DNS or a registry. Other
/// sources can report nodes of other networks as well, which is no error.
[[nodiscard]] constexpr bool names_members(provenance_set sources) noexcept {
    using enum discovery::provenance;
    return trust_of(sources) == trust::user || sources.contains(dns) || sources.contains(registry);
}

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/trouble.ipp>
#endif

#endif
