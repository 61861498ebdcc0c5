// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that the parameters of a request to a node's API choose.
#ifndef PEERKIT_NET_DETAIL_MEMBER_CHOICE_HPP
#define PEERKIT_NET_DETAIL_MEMBER_CHOICE_HPP

#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/membership/member_state.hpp>
#include <peerkit/net/detail/api_router.hpp>
#include <peerkit/net/detail/http_syntax.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The members that a request chooses with the parameters `filter` (conditions for labels), `name`, `role`,
/// `capability`, `service` (lists of names), `state` (a list of states), `passing`, `departed` (yes or no), `nearest`
/// (a number) and `explain` (a node id).
struct member_choice {
    gossip::member_query query;
    std::size_t nearest = 0; ///< 0: all of them
    node_id explain;

    /// `from.finish()` reports what is wrong.
    [[nodiscard]] static member_choice read(parameter_reader& from) {
        member_choice made;
        made.query.labels = from.labels("filter");
        made.query.name = from.names("name", limits::name);
        made.query.role = from.names("role", limits::role);
        made.query.capability = from.names("capability", limits::capability);
        made.query.service = from.names("service", limits::service_name);
        made.query.passing = from.flag("passing");
        made.query.departed = from.flag("departed");
        if (auto const states = from.text("state")) choose_states(*states, from, made.query);
        made.nearest = static_cast<std::size_t>(from.number("nearest", 1).value_or(0));
        made.explain = from.id("explain").value_or(node_id{});
        return made;
    }

private:
    static void choose_states(std::string_view list, parameter_reader& from, gossip::member_query& query) {
        using enum membership::member_state;
        constexpr std::array all{alive, suspect, dead, left};
        unsigned chosen = 0;
        for (std::size_t begin = 0, end = 0; begin <= list.size(); begin = end + 1) {
            end = std::min(list.find(',', begin), list.size());
            std::string const word = http_syntax::lowered(http_syntax::trimmed(list.substr(begin, end - begin)));
            auto const found = std::find_if(all.begin(), all.end(), [&](auto one) { return to_string(one) == word; });
            if (found == all.end())
                return from.refuse("state", "write alive, suspect, dead or left, or several with commas");
            chosen |= 1U << static_cast<unsigned>(*found);
        }
        query.departed = true;
        query.where = [chosen](gossip::member_view const& m) {
            return (chosen >> static_cast<unsigned>(m.state()) & 1U) != 0;
        };
    }
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
