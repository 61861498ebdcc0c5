// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/node_page.hpp. The sources of the page are in the folder page/.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_PAGE_IPP
#define PEERKIT_HTTP_API_DETAIL_NODE_PAGE_IPP

#include <peerkit/http_api/detail/node_page.hpp>
#include <peerkit/http_api/detail/page_text.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL std::string node_page() {
    std::string whole;
    for (std::string_view const piece : detail::page_pieces) whole += piece;
    return whole;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
