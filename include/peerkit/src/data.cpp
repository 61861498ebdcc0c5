// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the state machines of topics and maps, and their files.
#include <peerkit/data/impl/comparison.ipp>
#include <peerkit/data/impl/confirmations.ipp>
#include <peerkit/data/impl/group.ipp>
#include <peerkit/data/impl/handover.ipp>
#include <peerkit/data/impl/holdings.ipp>
#include <peerkit/data/impl/key_index.ipp>
#include <peerkit/data/impl/map_clock.ipp>
#include <peerkit/data/impl/map_file.ipp>
#include <peerkit/data/impl/map_loader.ipp>
#include <peerkit/data/impl/map_log.ipp>
#include <peerkit/data/impl/partition_client.ipp>
#include <peerkit/data/impl/partition_server.ipp>
#include <peerkit/data/impl/partitioned_machine.ipp>
#include <peerkit/data/impl/placement.ipp>
#include <peerkit/data/impl/publisher.ipp>
#include <peerkit/data/impl/record.ipp>
#include <peerkit/data/impl/record_tree.ipp>
#include <peerkit/data/impl/repair_schedule.ipp>
#include <peerkit/data/impl/replica.ipp>
#include <peerkit/data/impl/replicated_machine.ipp>
#include <peerkit/data/impl/seen_writes.ipp>
#include <peerkit/data/impl/subscriber.ipp>
#include <peerkit/data/impl/topic_batch.ipp>
#include <peerkit/data/impl/topic_log.ipp>
#include <peerkit/data/impl/topic_machine.ipp>
#include <peerkit/store/impl/map_files.ipp>
