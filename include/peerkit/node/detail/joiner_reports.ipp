// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the joiner tells strategies and operators about its candidates.
#ifndef PEERKIT_NODE_DETAIL_JOINER_REPORTS_IPP
#define PEERKIT_NODE_DETAIL_JOINER_REPORTS_IPP

#include <peerkit/node/detail/joiner.hpp>

#include <algorithm>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

PEERKIT_DECL bool joiner::is_self(ip_endpoint const& where) const noexcept {
    auto const has_reached_self = [&](known_place const& known) {
        return known.where == where && known.why == gossip::contact_error::is_this_node;
    };
    auto const was_tried = [&](known_candidate const& candidate) {
        return std::ranges::any_of(candidate.places, has_reached_self);
    };
    return gate_.is_own(where) || (gate_.is_local(where) && candidates_.any_at(where, was_tried));
}

PEERKIT_DECL discovery::candidate_status joiner::status_of(gossip::engine_core const& engine,
                                                           discovery::candidate const& seed) const noexcept {
    using enum discovery::candidate_status;
    auto const expected = seed.id ? engine.find(seed.id) : std::nullopt;
    if (expected && !expected->is_self() && expected->reachable()) return member;
    auto status = dropped;
    for (ip_endpoint const& where : seed.addresses) {
        if (gate_.why_unusable(seed, where) || is_self(where)) continue;
        // A member behind NAT answers at an address that it does not announce. One that has stopped answering there may
        // have lost the address. The latest round counts as unanswered while it is in flight.
        auto const has_answered = [&](known_candidate const& candidate) {
            return candidate.unanswered <= 2 && candidate.proven_place != known_candidate::no_place &&
                   candidate.places[candidate.proven_place].where == where && member_of(engine, candidate);
        };
        if (is_announced(engine, where) || candidates_.any_at(where, has_answered)) return member;
        status = unconfirmed;
    }
    return status;
}

PEERKIT_DECL discovery_report joiner::explain(gossip::engine_core const& engine, time_point now) const {
    discovery_report report{.alone = engine.alive_count() < 2, .port = engine.self().gossip_port};
    candidates_.for_each([&](known_candidate const& candidate) {
        std::string const source =
            candidate.strategy.empty() ? candidate.sources.to_string() : std::string{candidate.strategy.view()};
        for (known_place const& known : candidate.places) {
            candidate_report row{.name = candidate.name, .source = source, .address = known.where};
            row.last = known.last;
            row.why = known.why && is_closed_by_peer(*known.why) ? gossip::contact_error::closed_unanswered : known.why;
            auto const* const hint = engine.other_networks().find(known.where, now);
            if (is_self(known.where)) {
                row.dropped = drop_reason::own_address;
            } else if (is_announced(engine, known.where)) {
                row.last = call_result::answered;
            } else if (is_refused(engine, candidate) || hint != nullptr) {
                row.last = call_result::refused;
                row.why = hint != nullptr ? *hint->why : error{gossip::gossip_error::not_admitted};
            }
            report.candidates.push_back(std::move(row));
        }
    });
    for (dropped_address const& address : candidates_.last_dropped()) {
        if (candidates_.find(address.where) != nullptr) continue; // still a candidate, and reported above
        report.candidates.push_back({.name = std::string{address.name.view()},
                                     .source = std::string{address.strategy.view()},
                                     .address = address.where,
                                     .dropped = address.why});
    }
    return report;
}

PEERKIT_DECL std::vector<trouble> joiner::troubles(gossip::engine_core const& engine, time_point now) const {
    std::vector<trouble> found;
    using gossip::contact_error;
    using note = gossip::contact_notes::note;
    gossip::contact_notes const& foreign = engine.other_networks();
    auto const& conflict = engine.rival();
    bool const alone = engine.alive_count() < 2;
    if (conflict.proven()) {
        note const* const failure = failures_.find(conflict.where(), now);
        found.push_back({.why = contact_error::identity_in_use,
                         .where = conflict.where(),
                         .lasting = true,
                         .times = 1,
                         .reported = failure != nullptr ? failure->reported : time_point{}});
    }
    failures_.for_each(now, [&](note const& failure) {
        if (conflict.proven() && failure.where == conflict.where()) return;
        if (*failure.why == contact_error::unreachable_address && engine.has_relay_at(failure.where)) return;
        trouble problem{
            .why = *failure.why, .where = failure.where, .times = failure.times, .reported = failure.reported};
        if (problem.why == contact_error::identity_in_use) {
            // A duplicate that cannot be challenged counts as present for as long as it keeps announcing itself.
            bool const is_stale = failure.last <= conflict.gone() || now - failure.last >= std::chrono::minutes{1};
            if (conflict.proven() || is_stale) return;
            problem.lasting = failure.times > 1;
        } else if (problem.why != contact_error::unreachable_address) {
            problem.lasting = alone && is_lasting(problem.why);
            // The peer's own packets may explain why it hung up. Address conflicts are reported separately below.
            note const* const hint = foreign.find(failure.where, now);
            if (hint != nullptr && *hint->why != contact_error::double_address && is_closed_by_peer(problem.why))
                problem.why = *hint->why;
        }
        found.push_back(std::move(problem));
    });
    engine.for_each_cut_off([&](gossip::member_view const& member, time_point since) {
        found.push_back({.why = contact_error::no_relay,
                         .where = member.record().first_endpoint(),
                         .times = 1,
                         .reported = since,
                         .nodes = std::string{member.record().name()}});
    });
    engine.broken_links().for_each(now, [&](note const& link) {
        if (link.times < gossip::detail::prober::broken_link_probes) return;
        engine.for_each_member([&](gossip::member_view const& member) {
            if (!member.reachable() || member.record().first_endpoint() != link.where) return;
            found.push_back({.why = *link.why,
                             .where = link.where,
                             .times = link.times,
                             .reported = link.reported,
                             .nodes = std::string{member.record().name()}});
        });
    });
    auto const add_limit = [&](gossip::detail::limit_log const& log, gossip::gossip_error why, std::string text) {
        if (log.is_recent(now))
            found.push_back({.why = why, .text = std::move(text), .times = log.times, .reported = log.reported});
    };
    if (engine.count(membership::member_state::dead) == 0) { // a dead member makes way for a live one
        add_limit(engine.table_overflows(), gossip::gossip_error::table_full,
                  "the member table is full, with " + std::to_string(engine.numbers().max_members) +
                      " members, so live nodes are left out: raise max_members (--expect-members) on every node");
    }
    add_limit(engine.entry_overflows(), gossip::gossip_error::entries_full,
              "the entries of other members exceed " + std::to_string(engine.numbers().max_entry_bytes) +
                  " bytes, so some are missing here: raise max_entry_bytes (--entry-memory), or publish less");
    foreign.for_each(now, [&](note const& sender) {
        bool const is_shared = *sender.why == contact_error::double_address;
        if (!is_shared && failures_.find(sender.where, now) != nullptr) return; // reported above
        found.push_back({.why = *sender.why,
                         .where = sender.where,
                         .times = sender.times,
                         .reported = sender.reported,
                         .nodes = is_shared ? engine.nodes_at(sender.where) : std::string{}});
    });
    return found;
}

PEERKIT_DECL int joiner::check_invariants() const noexcept {
    if (int const code = candidates_.check_invariants(); code != 0) return code;
    bool const within = reverse_lookups_.waiting() <= host_name_queue::most_waiting &&
                        reverse_lookups_.under_way() <= host_name_queue::most_under_way;
    return within ? 0 : 51;
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
