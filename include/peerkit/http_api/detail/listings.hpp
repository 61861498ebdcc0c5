// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lists map keys and entries over HTTP, one page at a time.
#ifndef PEERKIT_HTTP_API_DETAIL_LISTINGS_HPP
#define PEERKIT_HTTP_API_DETAIL_LISTINGS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/http_api/detail/attached_map.hpp>
#include <peerkit/net/node_ref.hpp>

#include <memory>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

struct map_listing {
    attached_map map;
    std::string prefix;
    data::list_options remaining;
    bool keys_only = false;
};

PEERKIT_DECL void send_listing(map_listing listing, http_responder to);
/// @param local_node points to an empty reference once the node must no longer be used
PEERKIT_DECL void send_entries(std::shared_ptr<node_ref const> local_node, std::vector<node_id> owners,
                               std::string prefix, http_responder to);

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/listings.ipp>
#endif

#endif
