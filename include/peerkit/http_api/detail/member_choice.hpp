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
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/http/detail/http_syntax.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The members that a request chooses with the parameters `filter` (conditions for labels), `name`, `role`,
/// `capability`, `service` (lists of names), `state` (a list of states), `passing`, `stable`, `departed` (yes or no),
/// `nearest` (a number) and `explain` (a node id).
struct member_choice {
    gossip::member_query query;
    std::size_t nearest = 0; ///< 0: all of them
    node_id explain;

    /// `from.finish()` reports what is wrong.
    [[nodiscard]] PEERKIT_DECL static member_choice read(parameter_reader& from);

private:
    PEERKIT_DECL static void choose_states(std::string_view list, parameter_reader& from, gossip::member_query& query);
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/member_choice.ipp>
#endif

#endif
