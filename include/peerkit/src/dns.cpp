// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of the resolver that uses c-ares.
#include <peerkit/net/impl/discovery/cares_channel.ipp>
#include <peerkit/net/impl/discovery/cares_resolver.ipp>
