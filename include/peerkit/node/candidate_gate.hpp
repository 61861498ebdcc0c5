// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides which addresses of candidates a node may contact.
#ifndef PEERKIT_NODE_CANDIDATE_GATE_HPP
#define PEERKIT_NODE_CANDIDATE_GATE_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/bounded_list.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/node/provenance_set.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Why a node does not keep an address, or a whole candidate.
enum class drop_reason : std::uint8_t {
    own_id,      ///< the candidate has the identity of this node
    own_address, ///< this node listens there
    unusable,    ///< unspecified, multicast or broadcast address, or port 0
    not_remote,  ///< a loopback or link-local address from a source on another machine
    ruled_out,   ///< the host's `dial_rule` does not allow the address
    no_room,     ///< the `candidate_book` is full
    evicted,     ///< another candidate has replaced this one
};
/// Number of values.
inline constexpr std::size_t drop_reason_count = static_cast<std::size_t>(drop_reason::evicted) + 1;

/// A function of the host that decides where a node may send packets. It returns true if the node may contact `there`,
/// which it knows from the source `from`. An empty function allows all addresses.
///
/// The node calls it once for each new address of a candidate or a member; those of members have the source
/// `provenance::gossip`. It must not throw, and must always decide the same for the same address. The node still
/// answers packets that arrive from other addresses.
///
/// @par Example
/// @code
/// config.may_dial = [](ip_endpoint const& there, discovery::provenance) {
///     return ip_prefix::parse("10.0.0.0/8")->contains(there.address);
/// };
/// @endcode
using dial_rule = std::function<bool(ip_endpoint const& there, discovery::provenance from)>;

/// Decides which addresses of candidates a node may contact. A candidate is this node if it has the node's id, or its
/// port and either its first advertised address or a loopback one. Names prove nothing. The machine's other addresses
/// may be forwarded elsewhere, as those of Kubernetes Services are, so the handshake decides about them. They are
/// dropped only from a candidate with an id, which merely has the same address, as on a Docker bridge.
///
/// The gate also refuses addresses that no node can have, and those that the host's `dial_rule` does not allow.
/// Loopback and link-local addresses are allowed only from sources on this machine, or if this node has such an address
/// itself; link-local ones also from multicast DNS.
///
/// @par Example
/// @code
/// node::candidate_gate gate{discovery::own_identity{}};
/// gate.advertised(id, about);
/// for (ip_endpoint const& where : found.addresses) {
///     if (!gate.why_not(found, where)) log(where.to_string());
/// }
/// @endcode
class candidate_gate {
public:
    /// Makes a gate that knows no addresses of this node yet.
    candidate_gate() = default;
    /// @param own  addresses of this machine
    /// @param rule the decision of the host; empty: everything is allowed
    PEERKIT_DECL explicit candidate_gate(discovery::own_identity own, dial_rule rule = {});

    /// Sets the identity and the description of this node. Call it again after each change.
    PEERKIT_DECL void advertised(node_id const& id, description const& self);

    /// Replaces the addresses of this machine.
    PEERKIT_DECL void moved(std::vector<ip_address> own);

    /// Returns true if `there` is known to lead to this node, without a handshake.
    [[nodiscard]] PEERKIT_DECL bool is_own(ip_endpoint const& there) const noexcept;
    /// Returns true if this node advertises `there` or listens on it.
    [[nodiscard]] PEERKIT_DECL bool is_local(ip_endpoint const& there) const noexcept;

    /// Returns why the node must not contact `there`, which is an address of `c`; nothing if it may.
    [[nodiscard]] PEERKIT_DECL std::optional<drop_reason> why_not(discovery::candidate const& c,
                                                                  ip_endpoint const& there) const;
    /// Does the same without asking the `dial_rule`.
    [[nodiscard]] PEERKIT_DECL std::optional<drop_reason> why_unusable(discovery::candidate const& c,
                                                                       ip_endpoint const& there) const noexcept;

private:
    [[nodiscard]] PEERKIT_DECL bool may_be_remote(ip_address const& address, discovery::provenance from) const noexcept;

    discovery::own_identity own_;
    dial_rule rule_;
    discovery::bounded_list<ip_endpoint, limits::addresses> places_;
    bool loopback_ = false;
    bool link_local_ = false;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/candidate_gate.ipp>
#endif

#endif
