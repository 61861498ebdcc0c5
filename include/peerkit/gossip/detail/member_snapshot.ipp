// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/member_snapshot.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_MEMBER_SNAPSHOT_IPP
#define PEERKIT_GOSSIP_DETAIL_MEMBER_SNAPSHOT_IPP

#include <peerkit/gossip/member_snapshot.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL membership::member_index const& member_snapshot::index() const noexcept {
    static membership::member_index const empty;
    return index_ ? *index_ : empty;
}

PEERKIT_DECL std::size_t member_snapshot::count(membership::member_state state) const noexcept {
    using enum membership::fitness;
    auto const between = [this](auto best, auto worst) {
        return index().find(membership::term::any(), best, worst).size();
    };
    if (state == membership::member_state::alive) return between(stable, impaired);
    if (state == membership::member_state::suspect) return between(suspected, suspected_and_impaired);
    return state == membership::member_state::dead ? between(dead, dead) : between(left, left);
}

PEERKIT_DECL std::optional<member_view> member_snapshot::find(node_id const& id) const& noexcept {
    auto const found = find(id.short_id());
    return found && found->id() == id ? found : std::nullopt;
}

PEERKIT_DECL std::optional<member_view> member_snapshot::find(short_id key) const& noexcept {
    return view_at(index().find(key));
}

PEERKIT_DECL std::vector<member_view> member_snapshot::members(member_query const& query) const& {
    std::vector<member_view> found;
    for_each(query, [&](member_view const& member) { found.push_back(member); });
    return found;
}

PEERKIT_DECL std::vector<node_id> member_snapshot::ids(member_query const& query) const {
    std::vector<node_id> found;
    for_each(query, [&](member_view const& member) { found.push_back(member.id()); });
    return found;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
