// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the classes that run topics and maps on a node.
#include <peerkit/net/impl/services/data_link.ipp>
#include <peerkit/net/impl/services/map_backup.ipp>
#include <peerkit/net/impl/services/partitioned_map.ipp>
#include <peerkit/net/impl/services/pubsub.ipp>
#include <peerkit/net/impl/services/replicated_map.ipp>
#include <peerkit/net/impl/services/streams.ipp>
