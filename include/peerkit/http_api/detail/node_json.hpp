// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Members, candidates, entries and explanations as JSON, in the form that the HTTP API of a node returns.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_JSON_HPP
#define PEERKIT_HTTP_API_DETAIL_NODE_JSON_HPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/explanation.hpp>
#include <peerkit/net/entry_watch.hpp>
#include <peerkit/net/node_config.hpp>

#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Writes a member as a JSON object: `{"name":"a","id":"..","state":"alive","self":true,..}`.
PEERKIT_DECL void write_json(json_writer& out, member_info const& member);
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
