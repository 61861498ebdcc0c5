// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of the registry server.
#include <peerkit/registry_server/io/registry_server.ipp>
