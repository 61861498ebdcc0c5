// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of the HTTP client, with https if PEERKIT_HTTPS is defined.
#include <peerkit/net/impl/http/http_client.ipp>
