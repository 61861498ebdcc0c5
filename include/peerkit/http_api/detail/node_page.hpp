// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The page that shows a cluster in a browser.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_PAGE_HPP
#define PEERKIT_HTTP_API_DETAIL_NODE_PAGE_HPP

#include <peerkit/detail/config.hpp>

#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Returns the page as one HTML document. It needs no other files. It reads `health`, `services`, `members`, `probes`,
/// `history` and `events`, relative to its own address. `node_api` serves all of them; with a web server of your own,
/// forward these requests to the node's API. Without `services`, the page does not show why a service is critical or
/// since when. If the node does not answer for a few seconds, the page marks everything that it shows as out of date.
/// @par Example
/// @code
/// send("text/html; charset=utf-8", net::node_page());
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string node_page();

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/node_page.ipp>
#endif

#endif
