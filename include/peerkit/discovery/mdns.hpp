// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for nodes on the local network (multicast DNS), and the text that such a node publishes.
#ifndef PEERKIT_DISCOVERY_MDNS_HPP
#define PEERKIT_DISCOVERY_MDNS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/mdns/mdns_protocol.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// What a node publishes about itself in its TXT record. Anyone on the local network can read it.
struct mdns_facts {
    node_id id{};
    std::uint16_t gossip_port = 0; ///< 0: not published
    std::uint16_t api_port = 0;    ///< 0: none
    std::string name{};
    std::string version{};
    /// A hash of the network's name or key, so that nodes of other networks can ignore this one. May be empty.
    std::string network{};
    std::vector<label> labels{};
};

/// Size of a TXT record in bytes that fits into each publication, even with the longest names.
inline constexpr std::size_t mdns_text_limit = 800;

/// Returns the strings of the TXT record: "v=1", then the facts that are set, then as many labels as fit into
/// `mdns_text_limit`.
///
/// @par Example
/// @code
/// auto text = discovery::mdns_text({.gossip_port = 9000, .name = "db1"}); // "v=1", "gossip=9000", "name=db1"
/// @endcode
[[nodiscard]] PEERKIT_DECL std::vector<std::string> mdns_text(mdns_facts const& from);

/// Options of `mdns`.
struct mdns_options {
    std::string service{mdns_default_service}; ///< the service that the nodes publish
    /// Longest time to wait for answers. A node that starts needs up to one second before it answers.
    duration listen = std::chrono::seconds{2};
    std::size_t max_instances = 1024; ///< the others are ignored
    std::string network{};            ///< ignores nodes that publish another `mdns_facts::network`; empty: accepts all
    own_identity self{};              ///< this node, which is left out
};

/// Finds the nodes that publish themselves on the local network by multicast DNS (RFC 6762, 6763). No server is needed.
///
/// A node's link-local addresses are listed after its other ones. A candidate has its node's name and labels only if
/// that node lists them in `net::mdns_presence::share`.
///
/// @par Example
/// @code
/// config.discovery = discovery::mdns::create({.self = me});
/// @endcode
class mdns {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_option` with the name of the option: "service", "listen" or "instances".
    [[nodiscard]] PEERKIT_DECL static result<mdns> create(mdns_options options = {});

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "mdns"; }
    void append_sources(std::vector<std::string>& out) const {
        out.push_back("mdns " + options_.service + ' ' + options_.network);
    }

    [[nodiscard]] PEERKIT_DECL step begin(time_point);

    [[nodiscard]] PEERKIT_DECL step resume(ticket, outcome got, time_point);
    /// @}

private:
    PEERKIT_DECL explicit mdns(mdns_options options);

    /// Labels may hold any octets; what people read has no control characters.
    [[nodiscard]] PEERKIT_DECL static std::string printable(std::string_view from);
    /// The value of the first string with this key (RFC 6763, 6.4); empty if there is none.
    [[nodiscard]] PEERKIT_DECL static std::string_view value_of(service_instance const& one,
                                                                std::string_view key) noexcept;
    [[nodiscard]] PEERKIT_DECL candidate make_candidate(service_instance const& one) const;

    mdns_options options_;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/mdns.ipp>
#endif

#endif
