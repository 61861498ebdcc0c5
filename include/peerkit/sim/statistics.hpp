// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counts of what happened in a simulated cluster, in total and for each node.
#ifndef PEERKIT_SIM_STATISTICS_HPP
#define PEERKIT_SIM_STATISTICS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What one node did, over all its runs.
struct node_statistics {
    std::uint64_t calls = 0; ///< calls into the node
    std::uint64_t ticks = 0; ///< calls because of its timer
    std::uint64_t datagrams_sent = 0;
    std::uint64_t datagram_bytes_sent = 0;
    std::uint64_t datagrams_received = 0;
    std::uint64_t dials = 0; ///< streams that it began to open
    std::uint64_t frames_sent = 0;
    std::uint64_t frame_bytes_sent = 0; ///< including length prefixes
    std::uint64_t signature_checks = 0; ///< 0 if the node has no `counters()`
};

/// What happened in a simulated cluster. The counts of faults show whether a fault really had an effect.
///
/// @par Example
/// @code
/// auto const& counts = world.statistics();
/// log(counts.datagrams_sent, counts.lost, counts.count(gossip::event_kind::member_dead));
/// @endcode
struct world_statistics {
    std::uint64_t calls = 0;
    std::uint64_t ticks = 0;
    std::uint64_t datagrams_sent = 0;
    std::uint64_t datagram_bytes_sent = 0;
    std::uint64_t datagrams_delivered = 0;
    std::uint64_t lost = 0;
    std::uint64_t duplicated = 0;
    std::uint64_t reordered = 0;
    std::uint64_t corrupted = 0;
    std::uint64_t cut = 0;          ///< datagrams stopped by a partition or a cut
    std::uint64_t blocked = 0;      ///< datagrams of nodes whose datagrams are blocked
    std::uint64_t nobody_there = 0; ///< datagrams to nodes that were down, and to addresses without a node
    std::uint64_t buffer_full = 0;  ///< datagrams dropped because the socket buffer of a paused node was full
    std::uint64_t dials = 0;
    std::uint64_t frames_sent = 0;
    std::uint64_t frame_bytes_sent = 0;
    std::uint64_t crashes = 0;
    std::uint64_t restarts = 0;
    std::uint64_t pauses = 0;
    std::array<std::uint64_t, gossip::event_kind_count> events{}; ///< by `gossip::event_kind`

    /// Returns how many events of that kind all nodes reported.
    [[nodiscard]] std::uint64_t count(gossip::event_kind kind) const noexcept {
        return events[static_cast<std::size_t>(kind)];
    }
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
