// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of the resolver that uses c-ares.
#include <peerkit/discovery/io/cares_channel.ipp>
#include <peerkit/discovery/io/cares_resolver.ipp>
