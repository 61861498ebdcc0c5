// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the classes that run topics and maps on a node.
#include <peerkit/data/io/data_link.ipp>
#include <peerkit/data/maps/io/map_backup.ipp>
#include <peerkit/data/maps/io/partitioned_map.ipp>
#include <peerkit/data/maps/io/replicated_map.ipp>
#include <peerkit/data/pubsub/io/pubsub.ipp>
#include <peerkit/data/state/io/shared_state.ipp>
#include <peerkit/data/state/io/state_exchange.ipp>
#include <peerkit/data/state/io/state_replica.ipp>
#include <peerkit/data/streams/io/streams.ipp>
