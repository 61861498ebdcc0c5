// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// For programs written for release 0.1a: what was in this header is in detail/ now.
#ifndef PEERKIT_NET_HTTP_GET_HPP
#define PEERKIT_NET_HTTP_GET_HPP

#include <peerkit/net/detail/http/http_exchange.hpp>

#endif
