// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/member_lists.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_LISTS_IPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_LISTS_IPP

#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/http_api/detail/member_lists.hpp>
#include <peerkit/http_api/detail/node_json.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/node/detail/scrape_target_writer.hpp>
#include <peerkit/services/detail/usable_service.hpp>

#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// `net::is_usable` for a member of a snapshot.
[[nodiscard]] inline bool is_usable_instance(gossip::member_view const& member, wire::service_view const& offered) {
    return peerkit::node::detail::is_usable(member.state(), offered.health, [&] {
        return !member.snapshot_row()->entries().empty() && member.entry(health_reason_key(offered.name));
    });
}

/// Once a list turns out to be long, reserves room for the whole cluster, so that it is not copied as it grows.
inline void reserve_if_long(json_writer& out, gossip::member_snapshot const& cluster) {
    constexpr std::size_t long_list = std::size_t{64} << 10U;
    if (out.size() > long_list) out.reserve(cluster.index().end() * typical_member_json_bytes);
}

PEERKIT_DECL std::string member_lists::former_name(short_id revoked) const {
    std::string known = events_.name_of(revoked);
    if (known == to_string(revoked)) known.clear();
    return known;
}

PEERKIT_DECL void member_lists::write_member(json_writer& out, gossip::member_view const& member) const {
    reserve_if_long(out, cluster_);
    bool const is_revoked = member.incarnation() == limits::last_incarnation;
    write_json(out, member, now_,
               {.name = is_revoked ? former_name(member.short_id()) : std::string{},
                .successor = replaced_.successor(member),
                .at_least = !events_.saw_state_change(member)});
}

PEERKIT_DECL std::string member_lists::members(member_choice const& choice) const {
    json_writer out;
    out.open('{').key("members").open('[');
    choice.for_each(cluster_, [&](gossip::member_view const& member) { write_member(out, member); });
    out.close(']');
    if (!choice.query.departed) {
        out.key("not_shown").open('{');
        for (auto const hidden : {membership::member_state::dead, membership::member_state::left})
            out.field(to_string(hidden), choice.count(cluster_, hidden));
        out.close('}');
    }
    return std::move(out.close('}')).text();
}

PEERKIT_DECL std::optional<std::string> member_lists::explanation(node_id const& id) const {
    auto why = node_.explain(id);
    if (!why) return std::nullopt;
    if (std::string name = why->revoked ? former_name(id.short_id()) : ""; !name.empty()) why->name = std::move(name);
    return to_json(*why);
}

PEERKIT_DECL std::string member_lists::reason_for(gossip::member_view const& member,
                                                  wire::service_view const& offered) const {
    if (member.state() == membership::member_state::dead) return "its member is dead";
    if (member.state() == membership::member_state::left) return "its member has left";
    if (offered.health == service_health::passing || member.snapshot_row()->entries().empty()) return {};
    return health_reason(node_, member.id(), {.name = std::string{offered.name}, .health = offered.health});
}

PEERKIT_DECL void member_lists::write_service(json_writer& out, gossip::member_view const& member,
                                              wire::service_view const& offered, std::string_view reason,
                                              bool usable) const {
    bool const is_gone = !member.reachable();
    time_point const since = is_gone ? member.since() : events_.health_since(member, offered.name);
    out.open('{').field("name", offered.name).field("member", member.record().name()).key("id").hex(member.id().bytes);
    out.field("state", to_string(member.state())).field("address", member.endpoint().address);
    out.field("port", offered.port).field("health", to_string(is_gone ? service_health::critical : offered.health));
    if (!reason.empty()) out.field("reason", reason);
    out.field("since_s", std::chrono::duration_cast<std::chrono::seconds>(now_ - since).count());
    if (!(is_gone ? events_.saw_state_change(member) : events_.saw_health_change(member, offered.name)))
        out.field("at_least", true);
    out.field("usable", usable).field("info", offered.info).close('}');
}

PEERKIT_DECL std::string member_lists::services(member_choice choice, bool only_problems) const {
    bool const only_usable = std::exchange(choice.query.passing, false);
    bool const with_left = std::exchange(choice.query.departed, true);
    json_writer out;
    out.open('{').key("services").open('[');
    choice.for_each(cluster_, [&](gossip::member_view const& member) {
        if ((member.state() == membership::member_state::left && !with_left) || replaced_.successor(member)) return;
        for (wire::service_view const& offered : member.record().services()) {
            if (!choice.query.service.empty() && !in_name_list(choice.query.service, offered.name)) continue;
            bool const usable = is_usable_instance(member, offered);
            if (usable ? only_problems && offered.health != service_health::warning : only_usable) continue;
            reserve_if_long(out, cluster_);
            write_service(out, member, offered, reason_for(member, offered), usable);
        }
    });
    return std::move(out.close(']').close('}')).text();
}

PEERKIT_DECL std::string member_lists::scrape_targets(ip_endpoint const& own_target) const {
    scrape_target_writer out{cluster_.size()};
    cluster_.for_each({}, [&](gossip::member_view const& member) {
        wire::record_view const record = member.record();
        if (record.api_port() == 0 && !member.is_self()) return;
        out.add(record.api_port() == 0 ? own_target : ip_endpoint{member.endpoint().address, record.api_port()},
                record.id(), record.name(), record.version(), record.roles(), record.labels());
    });
    return std::move(out).text();
}

PEERKIT_DECL void member_lists::add_newly_replaced(gossip::member_snapshot const& earlier,
                                                   std::set<std::string_view> const& names,
                                                   std::vector<gossip::member_view>& changed) const {
    gossip::detail::replaced_members const replaced_earlier{earlier};
    auto const id_of = [](std::optional<gossip::member_view> const& member) {
        return member ? member->id() : node_id{};
    };
    membership::member_index const& index = cluster_.index();
    for (std::string_view const name : names) {
        index.find(membership::term::name(name), membership::fitness::suspected, membership::fitness::dead)
            .for_each([&](membership::slot at) {
                gossip::member_view const member{index[at]};
                membership::snapshot_row const* const before = earlier.index().row(at);
                if (member.record().name() != name || before == nullptr || *before != index[at]) return;
                if (id_of(replaced_.successor(member)) !=
                    id_of(replaced_earlier.successor(gossip::member_view{*before})))
                    changed.push_back(member);
            });
    }
}

PEERKIT_DECL std::string member_lists::changes(change_cursors& cursors, std::string_view since) const {
    change_cursors::position const* const seen = cursors.find(since);
    json_writer out;
    out.open('{').field("complete", seen == nullptr).key("removed").open('[');
    std::vector<gossip::member_view> changed;
    std::set<std::string_view> names; // of the members whose change may decide who replaces whom
    auto const on_change = [&](auto const& before, auto const& after) {
        if (!before || !after || before->state() != after->state() || before->incarnation() != after->incarnation()) {
            if (before) names.insert(before->record().name());
            if (after) names.insert(after->record().name());
        }
        if (after) return changed.push_back(*after);
        out.hex(before->id().bytes);
    };
    if (seen != nullptr) {
        cluster_.for_each_change(seen->members, on_change);
        add_newly_replaced(seen->members, names, changed);
    } else {
        changed = cluster_.members({.departed = true});
    }
    out.close(']').key("members").open('[');
    for (gossip::member_view const& member : changed) write_member(out, member);
    out.close(']').key("services").open('[');
    for (gossip::member_view const& member : changed) {
        if (member.state() == membership::member_state::left || replaced_.successor(member)) continue;
        for (wire::service_view const& offered : member.record().services())
            write_service(out, member, offered, reason_for(member, offered), is_usable_instance(member, offered));
    }
    out.close(']');

    json_writer list;
    list.open('[');
    for (candidate_info const& candidate : node_.candidates()) write_json(list, candidate);
    std::string const candidates = std::move(list.close(']')).text();
    std::size_t const hash = std::hash<std::string>{}(candidates);
    if (seen == nullptr || seen->candidates_hash != hash) out.key("candidates").raw(candidates);
    return std::move(out.field("cursor", cursors.issue({cluster_, hash}, now_)).close('}')).text();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
