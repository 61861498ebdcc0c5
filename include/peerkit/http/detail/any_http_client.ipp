// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http/any_http_client.hpp.
#ifndef PEERKIT_HTTP_DETAIL_ANY_HTTP_CLIENT_IPP
#define PEERKIT_HTTP_DETAIL_ANY_HTTP_CLIENT_IPP

#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/cancellation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL http_answer any_http_client::none() {
    co_return fail(discovery::discovery_error::unsupported, 0,
                   "no HTTP client; set config.http = net::http_client{executor}");
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
