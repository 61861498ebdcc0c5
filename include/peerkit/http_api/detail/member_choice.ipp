// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/member_choice.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_CHOICE_IPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_CHOICE_IPP

#include <peerkit/http_api/detail/member_choice.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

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
    if (auto const states = from.text("state")) choose_states(*states, from, made.query);
    made.nearest = static_cast<std::size_t>(from.number("nearest", 1).value_or(0));
    made.explain = from.id("explain").value_or(node_id{});
    return made;
}

PEERKIT_DECL void member_choice::choose_states(std::string_view list, parameter_reader& from,
                                               gossip::member_query& query) {
    using enum membership::member_state;
    constexpr std::array all{alive, suspect, dead, left};
    unsigned chosen = 0;
    for (std::size_t begin = 0, end = 0; begin <= list.size(); begin = end + 1) {
        end = std::min(list.find(',', begin), list.size());
        std::string const word = http_syntax::lowered(http_syntax::trimmed(list.substr(begin, end - begin)));
        auto const found = std::find_if(all.begin(), all.end(), [&](auto one) { return to_string(one) == word; });
        if (found == all.end())
            return from.refuse("state", "expected alive, suspect, dead or left, or a comma-separated list of them");
        chosen |= 1U << static_cast<unsigned>(*found);
    }
    query.departed = true;
    query.where = [chosen](gossip::member_view const& m) {
        return (chosen >> static_cast<unsigned>(m.state()) & 1U) != 0;
    };
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
