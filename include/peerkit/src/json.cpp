// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the JSON readers of the registry server and the file store.
#include <peerkit/registry_server/detail/request_reader.ipp>
#include <peerkit/registry_server/detail/root_exchange.ipp>
#include <peerkit/store/detail/snapshot.ipp>
