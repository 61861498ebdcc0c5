// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/explanation.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_EXPLANATION_IPP
#define PEERKIT_GOSSIP_DETAIL_EXPLANATION_IPP

#include <peerkit/gossip/explanation.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

namespace detail {

PEERKIT_DECL std::string short_duration(duration span) {
    using namespace std::chrono;
    auto const tenths = [](std::int64_t value, char const* unit) {
        std::string text = std::to_string(value / 10);
        if (value < 1000) text.append(".").append(std::to_string(value % 10));
        return text.append(" ").append(unit);
    };
    if (span < duration::zero()) span = duration::zero();
    if (span < milliseconds{1}) return std::to_string(duration_cast<microseconds>(span).count()) + " us";
    if (span < seconds{1}) return tenths(span / microseconds{100}, "ms");
    if (span < minutes{2}) return tenths(span / milliseconds{100}, "s");
    if (span < hours{2}) return std::to_string(duration_cast<minutes>(span).count()) + " min";
    if (span < hours{48}) return std::to_string(duration_cast<hours>(span).count()) + " h";
    return std::to_string(duration_cast<hours>(span).count() / 24) + " d";
}

PEERKIT_DECL std::string text_of(explanation::witness const& who) {
    return who.name.empty() ? to_string(who.id) : who.name + " (" + to_string(who.id) + ")";
}

PEERKIT_DECL std::string path_line(explanation const& e) {
    member_path const& path = e.path;
    bool const has_failed = path.kind == path_kind::none && !e.ways.empty();
    if (e.state > membership::member_state::suspect || !(path.hidden || has_failed || path.kind == path_kind::relayed))
        return {};
    std::string text = path.hidden ? "  behind NAT or a firewall; " : "  its addresses do not answer; ";
    if (e.is_self)
        text += path.needs_relay ? "it has no relay" : "it has a relay";
    else if (path.kind == path_kind::relayed)
        text += "reached through the relay " + text_of(e.relay);
    else if (path.kind == path_kind::direct)
        text += "reached directly at " + path.where.to_string();
    else
        text += has_failed ? "this node has no path to it" : "no path has been tried yet";
    if (path.needs_relay || (has_failed && !path.hidden))
        text += ". Enable relaying on a member that all others can reach";
    if (has_failed && !path.hidden) text += ", or check the routes and firewalls";
    return text + '\n';
}

} // namespace detail

PEERKIT_DECL std::string to_text(explanation const& e) {
    using detail::short_duration;
    // Without a change of state to go by, this node knows only when it learnt of the member.
    bool const has_refuted = std::ranges::count(e.changes, event_kind::member_refuted, &explanation::change::kind) != 0;
    bool const is_exact = e.is_self || (e.state == membership::member_state::alive ? has_refuted : e.reported);
    std::string const age = (is_exact ? "" : "at least ") + short_duration(e.in_state);
    std::string text = e.name + " (" + to_string(e.id.short_id()) + ") ";
    if (e.revoked)
        text += "was revoked " + age + " ago, so no member admits this identity again";
    else if (e.forced_out)
        text += "was forced to leave; it has been gone for " + age;
    else if (e.state == membership::member_state::left)
        text += "left " + age + " ago";
    else
        text += "has been " + std::string{membership::to_string(e.state)} + " for " + age;
    if (!e.revoked) text += ", incarnation " + std::to_string(e.incarnation);
    if (e.impairment != impairment::none) text.append(", impaired (").append(to_string(e.impairment)).append(")");
    if (e.is_self) text += ", this node itself";
    if (!e.reported && !e.is_self) text += ", known only from other members";
    text += '\n';
    if (!e.accusers.empty()) {
        text +=
            "  accused by " + std::to_string(e.accusers.size()) + " of " + std::to_string(e.confirmations + 1U) + ": ";
        for (std::size_t i = 0; i < e.accusers.size(); ++i)
            text.append(i == 0 ? "" : ", ").append(detail::text_of(e.accusers[i]));
        if (e.left_to_refute) text += "; " + short_duration(*e.left_to_refute) + " left to refute";
        text += '\n';
    }
    if (e.probed_now) text += "  a probe is in flight\n";
    if (!e.is_self) {
        text += e.last_heard ? "  last heard " + short_duration(*e.last_heard) + " ago" : "  never heard from directly";
        if (e.round_trip) {
            text += "; round trip " + short_duration(e.round_trip->smoothed) + ", jitter " +
                    short_duration(e.round_trip->variation);
        }
        text += '\n';
    }
    std::string const path = detail::path_line(e);
    text += path;
    for (std::size_t i = 0; i < e.ways.size(); ++i) {
        text.append(i != 0         ? "; then "
                    : path.empty() ? "  reached at "
                                   : "  its addresses: ")
            .append(e.ways[i].where.to_string());
        if (e.ways[i].proven) text += " (verified)";
    }
    if (!e.ways.empty()) text += '\n';
    for (std::size_t i = 0; i < e.ruled_out.size(); ++i)
        text.append(i == 0 ? "  not contacted at " : ", ").append(e.ruled_out[i].to_string());
    if (!e.ruled_out.empty()) text += ": blocked by this node's dial rule\n";
    if (e.ways.empty() && !e.ruled_out.empty()) text += "  this node cannot reach it; others may\n";
    for (explanation::change const& one : e.changes) {
        text += "  " + short_duration(one.ago) + " ago: " + std::string{to_string(one.kind)};
        if (one.why != cause::none) text += ", " + std::string{to_string(one.why)};
        if (static_cast<std::uint64_t>(one.by.id) != 0) text += ", by " + detail::text_of(one.by);
        if (one.why == cause::withdrawn) text += " (this node had been cut off)";
        text += '\n';
    }
    return text;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
