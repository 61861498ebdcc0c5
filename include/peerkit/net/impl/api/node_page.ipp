// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/node_page.hpp. The sources of the page are in the folder page/.
#ifndef PEERKIT_NET_IMPL_API_NODE_PAGE_IPP
#define PEERKIT_NET_IMPL_API_NODE_PAGE_IPP

#include <peerkit/net/impl/api/page_text.hpp>
#include <peerkit/net/node_page.hpp>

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
