// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/discovery_report.hpp.
#ifndef PEERKIT_NODE_DETAIL_DISCOVERY_REPORT_IPP
#define PEERKIT_NODE_DETAIL_DISCOVERY_REPORT_IPP

#include <peerkit/discovery/error.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/node/discovery_report.hpp>

#include <algorithm>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node {

namespace detail {

/// How many candidates a finding names.
inline constexpr std::size_t max_named = 3;

[[nodiscard]] inline std::string advice_for_empty_source(std::string_view source) {
    if (source == "file") return "add a peer to the peers file";
    if (source == "static" || source == "environment") return "add a peer to its list";
    return "start another node where it looks, or check its options";
}

/// Returns the message of an error, without the domain and number that a system error makes redundant.
[[nodiscard]] inline std::string reason_for(error const& why) {
    return why.system_code() ? std::string{why.sentence()} + ": " + why.system_code().message() : why.message();
}

[[nodiscard]] inline discovery_finding describe(source_report const& source) {
    using enum discovery::attempt::outcome_kind;
    discovery_finding finding{.text = source.name, .cause = source.why, .source = source.name};
    switch (source.state) {
    case not_tried: finding.text += " has not been tried yet"; break;
    case running: finding.text += " is still searching"; break;
    case found:
        finding.text += " returned " + std::to_string(source.candidates);
        finding.text += source.candidates == 1 ? " candidate" : " candidates";
        break;
    case empty:
        finding.text += " returned no candidates";
        finding.advice = advice_for_empty_source(source.name);
        break;
    case failed:
        finding.text += " failed: " + (source.why ? discovery::detail::cause_of(*source.why) : "unknown error");
        break;
    }
    return finding;
}

/// Returns what happened to a dropped address, as a finding whose text lacks its subject.
[[nodiscard]] inline discovery_finding outcome_of(drop_reason why) {
    switch (why) {
    case drop_reason::own_id:
    case drop_reason::own_address: return {.text = "this node itself", .cause = gossip::contact_error::is_this_node};
    case drop_reason::unusable: return {"dropped: not a unicast address with a port", "correct the entry"};
    case drop_reason::not_remote:
        return {"dropped: a loopback or link-local address from a remote source",
                "publish a routable address, or put this one in a static list"};
    case drop_reason::ruled_out: return {"dropped by the dial rule", "allow the address in may_dial"};
    case drop_reason::no_room:
    case drop_reason::evicted: break;
    }
    return {"dropped: too many candidates", "narrow the search, or raise max_candidates"};
}

/// Returns what to check if nothing at `port` responds.
[[nodiscard]] inline std::string advice_for_port(std::uint16_t port, std::uint16_t own_port) {
    std::string advice = "check that a node listens there on port " + std::to_string(port);
    if (port != own_port) advice += " (this node uses " + std::to_string(own_port) + ")";
    return advice;
}

/// Returns what happened to an address, as a finding whose text lacks its subject.
[[nodiscard]] inline discovery_finding outcome_of(candidate_report const& candidate, std::uint16_t own_port) {
    using enum gossip::contact_error;
    if (candidate.dropped) return outcome_of(*candidate.dropped);
    if (candidate.last == call_result::untried) return {"not contacted yet"};
    if (candidate.last == call_result::answered)
        return {"answered, but did not join", "check the access lists and announcement handlers of both nodes"};

    error const why = candidate.why.value_or(timed_out);
    std::string const check_port = advice_for_port(candidate.address.port, own_port);
    if (why == is_this_node) return outcome_of(drop_reason::own_address);
    if (why == timed_out)
        return {"no answer", check_port + " with the same network key, and that firewalls pass UDP and TCP", why};
    if (why == refused) return {"connection refused", check_port, why};
    if (why == gossip::gossip_error::not_admitted)
        return {"not admitted by this node", "check this node's access lists and announcement handler", why};
    // The node has answered, so the network is not to blame.
    if (why == gossip::gossip_error::refused_by_handler)
        return {reason_for(why), "check this node's announcement handler against what that node announces", why};
    if (why.domain() == domain_of<gossip::gossip_error>::get().name) return {.text = reason_for(why), .cause = why};
    if (why.domain() != domain_of<gossip::contact_error>::get().name)
        return {reason_for(why), check_port + ", and that this machine has a route to it", not_connected};

    discovery_finding finding{.text = std::string{why.sentence()}, .cause = why};
    if (why == other_network_key || why == other_is_open || why == other_is_closed)
        finding.advice = "give both nodes the same network key";
    if (why == other_network_name) finding.advice = "give both nodes the same network name";
    if (why == closed_unanswered) finding.advice = "compare the network keys first";
    if (why == closed_unasked) finding.advice = check_port;
    if (why == identity_in_use) finding.advice = "delete the copied identity file of one node and restart it";
    return finding;
}

/// Returns "db1 (10.0.0.1:9000), 10.0.0.2:9000 and 7 more".
[[nodiscard]] inline std::string name_some(std::vector<candidate_report const*> const& candidates) {
    std::string text;
    for (std::size_t i = 0; i < std::min(candidates.size(), max_named); ++i) {
        std::string const address = candidates[i]->address.to_string();
        std::string const& name = candidates[i]->name;
        bool const has_name = !name.empty() && name != address && name != candidates[i]->address.address.to_string();
        text.append(i == 0 ? "" : ", ").append(has_name ? name + " (" + address + ")" : address);
    }
    if (candidates.size() > max_named) text += " and " + std::to_string(candidates.size() - max_named) + " more";
    return text;
}

} // namespace detail

PEERKIT_DECL std::vector<discovery_finding> discovery_report::findings() const {
    std::vector<discovery_finding> all;
    if (sources.empty()) all.push_back({"no discovery source is configured, so this node waits to be contacted"});
    for (source_report const& source : sources) all.push_back(detail::describe(source));

    std::vector<candidate_report const*> sorted;
    for (candidate_report const& candidate : candidates) sorted.push_back(&candidate);
    std::sort(sorted.begin(), sorted.end(), [](auto const* a, auto const* b) { return a->address < b->address; });

    std::size_t const first_group = all.size();
    std::vector<std::vector<candidate_report const*>> groups;
    for (candidate_report const* candidate : sorted) {
        discovery_finding outcome = detail::outcome_of(*candidate, port);
        outcome.source = candidate->source;
        outcome.port = candidate->address.port;
        auto const is_alike = [&](discovery_finding const& other) {
            return other.source == outcome.source && other.text == outcome.text && other.advice == outcome.advice;
        };
        std::size_t i = first_group;
        while (i < all.size() && !is_alike(all[i])) ++i;
        if (i == all.size()) {
            all.push_back(std::move(outcome));
            groups.emplace_back();
        }
        auto& group = groups[i - first_group];
        if (group.empty() || group.back()->address != candidate->address) group.push_back(candidate);
    }
    for (std::size_t i = first_group; i < all.size(); ++i) {
        std::string const from = all[i].source.empty() ? "" : " from " + all[i].source;
        auto const& group = groups[i - first_group];
        all[i].text = detail::name_some(group) + from + ": " + all[i].text;
        bool const is_silent =
            all[i].cause == gossip::contact_error::timed_out || all[i].cause == gossip::contact_error::refused;
        if (all[i].source == "tailscale" && is_silent && group.size() > detail::max_named)
            all[i].advice += "; to skip machines that run no node, set filter.required_tag";
    }
    return all;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
