// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of the HTTP client, with https if PEERKIT_HTTPS is defined.
#include <peerkit/http/detail/http_client.ipp>
#include <peerkit/http/detail/tls_stream.ipp>
