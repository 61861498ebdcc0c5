// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/replaced_members.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_REPLACED_MEMBERS_IPP
#define PEERKIT_GOSSIP_DETAIL_REPLACED_MEMBERS_IPP

#include <peerkit/gossip/detail/replaced_members.hpp>

#include <tuple>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL replaced_members::counts replaced_members::census() const {
    using enum membership::member_state;
    std::size_t suspected = 0, failed = 0;
    membership::member_index const& index = cluster_.index();
    index.find(membership::term::any(), membership::fitness::suspected, membership::fitness::dead)
        .for_each([&](membership::slot at) {
            if (successor(member_view{index[at]})) ++(index[at].state == dead ? failed : suspected);
        });
    return {{{to_string(alive), cluster_.count(alive)},
             {to_string(suspect), cluster_.count(suspect) - suspected},
             {to_string(dead), cluster_.count(dead) - failed},
             {to_string(left), cluster_.count(left)},
             {"replaced", suspected + failed}}};
}

PEERKIT_DECL replaced_members::occupant_map const& replaced_members::occupants_named(std::string_view name) const {
    auto const [cached, is_new] = by_name_.try_emplace(name);
    occupant_map& occupants = cached->second;
    if (!is_new) return occupants;
    auto const rank = [](member_view const& member) {
        return std::tuple{member.state() == membership::member_state::alive, member.incarnation(), member.id()};
    };
    membership::member_index const& index = cluster_.index();
    index.find(membership::term::name(name)).for_each([&](membership::slot at) {
        member_view const member{index[at]};
        if (member.record().name() != name || is_behind_nat(member)) return;
        member_view& occupant = occupants.try_emplace(member.record().first_endpoint(), member).first->second;
        if (rank(member) > rank(occupant)) occupant = member;
    });
    return occupants;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
