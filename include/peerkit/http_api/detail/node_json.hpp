// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Members, candidates, entries and explanations as JSON, in the form that the HTTP API of a node returns.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_JSON_HPP
#define PEERKIT_HTTP_API_DETAIL_NODE_JSON_HPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/explanation.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/net/entry_watch.hpp>
#include <peerkit/net/node_config.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The size of a typical member's JSON object, rounded up, for `json_writer::reserve`.
inline constexpr std::size_t typical_member_json_bytes = 600;

/// What the API knows about a member beyond its row.
struct member_remarks {
    std::string name{};                             ///< replaces the member's own, unless it is empty
    std::optional<gossip::member_view> successor{}; ///< the member that has replaced it
    bool at_least = false;                          ///< it may have been in its state for longer than this node knows
};

/// Writes a member of a `gossip::member_snapshot` as a JSON object:
/// `{"name":"a","id":"..","state":"alive","self":true,..}`.
/// @param now on the node's clock
[[gnu::flatten]] PEERKIT_DECL void write_json(json_writer& out, gossip::member_view const& member, time_point now,
                                              member_remarks const& remarks = {});
/// Writes a candidate as a JSON object.
PEERKIT_DECL void write_json(json_writer& out, candidate_info const& candidate);
/// Writes an entry as a JSON object. A value that is not UTF-8 also appears as `value_base64`.
PEERKIT_DECL void write_json(json_writer& out, entry_info const& e);

/// Returns an explanation as JSON. The field `text` is written for people.
[[nodiscard]] PEERKIT_DECL std::string to_json(gossip::explanation const& why);

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/node_json.ipp>
#endif

#endif
