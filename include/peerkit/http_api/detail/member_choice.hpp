// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that the parameters of a request to a node's API choose.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_CHOICE_HPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_CHOICE_HPP

#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/http/detail/http_syntax.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The members that a request chooses with the parameters `filter` (conditions for labels), `name`, `role`,
/// `capability`, `service` (lists of names), `id` (a prefix), `state` (a list of states), `passing`, `stable`,
/// `impaired`, `departed` (yes or no), `nearest` (a number) and `explain` (a node id).
struct member_choice {
    using visitor = std::function<void(gossip::member_view const&)>;

    gossip::member_query query;
    std::string id_prefix; ///< lower-case hexadecimal digits
    unsigned states = 0;   ///< one bit for each `member_state`; 0: any that `query` allows
    bool impaired = false;
    std::size_t nearest = 0; ///< 0: all of them
    node_id explain;

    /// `from.finish()` reports what is wrong.
    [[nodiscard]] PEERKIT_DECL static member_choice read(parameter_reader& from);

    /// Visits the chosen members, and reads as few others as the index allows.
    PEERKIT_DECL void for_each(gossip::member_snapshot const& among, visitor const& visit) const;
    /// Returns how many members in this state match the other filters.
    [[nodiscard]] PEERKIT_DECL std::size_t count(gossip::member_snapshot const& among,
                                                 membership::member_state state) const;

private:
    PEERKIT_DECL void read_states(std::string_view list, parameter_reader& from);
    /// `for_each` without `nearest`.
    PEERKIT_DECL void for_each_match(gossip::member_snapshot const& among, visitor const& visit) const;
    [[nodiscard]] bool has_state(membership::member_state state) const noexcept {
        return states == 0 || (states >> static_cast<unsigned>(state) & 1U) != 0;
    }
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/member_choice.ipp>
#endif

#endif
