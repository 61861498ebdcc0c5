// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/member_choice.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_CHOICE_IPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_CHOICE_IPP

#include <peerkit/http_api/detail/member_choice.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

/// Visits the members of one fitness whose id may begin with `prefix`. The index sorts them by the first eight digits.
inline void for_each_near_id(membership::member_index const& index, membership::fitness level, std::string_view prefix,
                             member_choice::visitor const& visit) {
    prefix = prefix.substr(0, 8);
    auto const by_id = index.find(membership::term::any(), level, level);
    auto const digits_at = [&](std::size_t rank) {
        return to_string(index[by_id[rank]].record().short_id()).substr(0, prefix.size());
    };
    std::size_t first = 0;
    for (std::size_t last = by_id.size(); first < last;) {
        std::size_t const middle = first + ((last - first) / 2);
        if (digits_at(middle) < prefix)
            first = middle + 1;
        else
            last = middle;
    }
    for (; first < by_id.size() && digits_at(first) == prefix; ++first) visit(gossip::member_view{index[by_id[first]]});
}

} // namespace detail

PEERKIT_DECL member_choice member_choice::read(parameter_reader& from) {
    member_choice made;
    made.query.labels = from.labels("filter");
    made.query.name = from.names("name", limits::name);
    made.query.role = from.names("role", limits::role);
    made.query.capability = from.names("capability", limits::capability);
    made.query.service = from.names("service", limits::service_name);
    made.query.passing = from.flag("passing");
    made.query.stable = from.flag("stable");
    made.query.departed = from.flag("departed");
    if (auto const states = from.text("state")) made.read_states(*states, from);
    made.impaired = from.flag("impaired");
    if (auto const id = from.text("id")) {
        made.id_prefix = http_syntax::lowered(*id);
        if (id->empty() || id->size() > 2 * node_id::size ||
            made.id_prefix.find_first_not_of("0123456789abcdef") != std::string::npos)
            from.refuse("id", "expected a node id or its beginning: 1 to 64 hexadecimal digits");
    }
    made.nearest = static_cast<std::size_t>(from.number("nearest", 1).value_or(0));
    made.explain = from.id("explain").value_or(node_id{});
    return made;
}

PEERKIT_DECL void member_choice::read_states(std::string_view list, parameter_reader& from) {
    using enum membership::member_state;
    constexpr std::array all{alive, suspect, dead, left};
    for (std::size_t begin = 0, end = 0; begin <= list.size(); begin = end + 1) {
        end = std::min(list.find(',', begin), list.size());
        std::string const word = http_syntax::lowered(http_syntax::trimmed(list.substr(begin, end - begin)));
        auto const found = std::find_if(all.begin(), all.end(), [&](auto one) { return to_string(one) == word; });
        if (found == all.end())
            return from.refuse("state", "expected alive, suspect, dead or left, or a comma-separated list of them");
        states |= 1U << static_cast<unsigned>(*found);
    }
    query.departed = true;
}

PEERKIT_DECL void member_choice::for_each_match(gossip::member_snapshot const& among, visitor const& visit) const {
    using membership::fitness;
    using membership::member_state;
    auto const on_match = [&](gossip::member_view const& m) {
        if (!has_state(m.state()) || (impaired && m.impairment() == gossip::impairment::none)) return;
        if (id_prefix.empty() || m.id().to_string().starts_with(id_prefix)) visit(m);
    };
    if (!query.name.empty() || (id_prefix.empty() && has_state(member_state::alive) && !impaired))
        return among.for_each(query, on_match);
    auto const on_candidate = [&](gossip::member_view const& m) {
        if (query.matches(m)) on_match(m);
    };
    membership::member_index const& index = among.index();
    auto const read = [&](member_state state, fitness level) {
        if (!has_state(state)) return;
        if (!id_prefix.empty()) return detail::for_each_near_id(index, level, id_prefix, on_candidate);
        index.find(membership::term::any(), level, level).for_each([&](membership::slot at) {
            on_candidate(gossip::member_view{index[at]});
        });
    };
    read(member_state::alive, fitness::impaired);
    read(member_state::suspect, fitness::suspected_and_impaired);
    if (impaired) return;
    read(member_state::alive, fitness::stable);
    read(member_state::suspect, fitness::suspected);
    read(member_state::dead, fitness::dead);
    read(member_state::left, fitness::left);
}

PEERKIT_DECL void member_choice::for_each(gossip::member_snapshot const& among, visitor const& visit) const {
    if (nearest == 0) return for_each_match(among, visit);
    gossip::nearest_members ranking{nearest};
    std::vector<membership::snapshot_row const*> ranked;
    for_each_match(among, [&](gossip::member_view const& m) {
        if (m.is_self()) return;
        ranking.show(static_cast<membership::slot>(ranked.size()), m);
        ranked.push_back(m.snapshot_row());
    });
    ranking.for_each([&](membership::slot at) { visit(gossip::member_view{*ranked[at]}); });
}

PEERKIT_DECL std::size_t member_choice::count(gossip::member_snapshot const& among,
                                              membership::member_state state) const {
    member_choice in_state = *this;
    in_state.query.departed = true;
    in_state.states = 1U << static_cast<unsigned>(state);
    std::size_t matches = 0;
    in_state.for_each_match(among, [&](gossip::member_view const&) { ++matches; });
    return matches;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
