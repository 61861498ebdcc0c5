// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What discovery has found, and why it has not led to a member.
#ifndef PEERKIT_NODE_DISCOVERY_REPORT_HPP
#define PEERKIT_NODE_DISCOVERY_REPORT_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/attempt.hpp>
#include <peerkit/node/candidate_gate.hpp>
#include <peerkit/node/detail/known_candidate.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// What one discovery source returned when it last ran.
struct source_report {
    std::string name{}; ///< the strategy's name, such as "tailscale"
    discovery::attempt::outcome_kind state = discovery::attempt::outcome_kind::not_tried;
    std::size_t candidates = 0; ///< how many it returned, this node included
    std::optional<error> why{}; ///< if it failed
};

/// The outcome for one of a candidate's addresses.
struct candidate_report {
    std::string name{};   ///< from the source or from reverse DNS; may be empty
    std::string source{}; ///< the strategy that reported it, or its provenance, such as "stored"
    ip_endpoint address{};
    std::optional<drop_reason> dropped{};    ///< why the node does not contact it
    call_result last = call_result::untried; ///< a failure stays until the address answers
    std::optional<error> why{};              ///< if `last` is `refused`
};

/// One line of a `discovery_report`, about a source or about its candidates that had the same outcome.
struct discovery_finding {
    std::string text{};           ///< such as "10.0.0.2:9000 from static: connection refused"
    std::string advice{};         ///< the likely fix; empty if nothing is wrong
    std::optional<error> cause{}; ///< the source's error, or a `gossip::contact_error` for candidates
    std::uint16_t port = 0;       ///< the first candidate's port; 0 for a finding about a source
    std::string source{};         ///< the name of the source

    /// Returns the text and the advice as one line.
    [[nodiscard]] std::string message() const { return advice.empty() ? text : text + "; " + advice; }
};

/// What each discovery source returned, and why each candidate was dropped or has not responded.
///
/// @par Example
/// @code
/// auto const report = node.explain_discovery();
/// if (report.alone) {
///     for (auto const& finding : report.findings()) log(finding.message());
/// }
/// @endcode
struct discovery_report {
    bool alone = true;                          ///< no other member is alive
    std::uint16_t port = 0;                     ///< the gossip port of this node
    std::vector<source_report> sources{};       ///< in configured order; empty if there is none
    std::vector<candidate_report> candidates{}; ///< in no particular order
    std::vector<std::string> warnings{};        ///< up to 16 from the latest run, such as an unresolved name

    /// Summarises the sources and then the candidates, for a node that is alone. Candidates of one source with the same
    /// outcome share a finding, which names the first three.
    [[nodiscard]] PEERKIT_DECL std::vector<discovery_finding> findings() const;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/discovery_report.ipp>
#endif

#endif
