// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counters of everything that a node sends, receives and refuses.
#ifndef PEERKIT_GOSSIP_COUNTERS_HPP
#define PEERKIT_GOSSIP_COUNTERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// An RTT histogram with Prometheus-style buckets from 0.1 ms to 1 s. The counts are not cumulative.
///
/// @par Example
/// @code
/// gossip::round_trip_counts const& trips = node.counters().round_trips;
/// log(trips.counts[3]); // round trips between 0.5 and 1 ms
/// @endcode
struct round_trip_counts {
    /// The inclusive upper bounds of all buckets except the last.
    static constexpr std::array<duration, 12> bounds{
        std::chrono::microseconds{100}, std::chrono::microseconds{250},  std::chrono::microseconds{500},
        std::chrono::milliseconds{1},   std::chrono::microseconds{2500}, std::chrono::milliseconds{5},
        std::chrono::milliseconds{10},  std::chrono::milliseconds{25},   std::chrono::milliseconds{50},
        std::chrono::milliseconds{100}, std::chrono::milliseconds{250},  std::chrono::seconds{1}};

    /// `counts[i]` is the number of RTTs above `bounds[i - 1]` and up to `bounds[i]`. The last counts those above 1 s.
    std::array<std::uint64_t, bounds.size() + 1> counts{};
    duration sum{}; ///< of all round trips

    /// Records one sample.
    constexpr void add(duration rtt) noexcept {
        std::size_t i = 0;
        while (i < bounds.size() && rtt > bounds[i]) ++i;
        ++counts[i];
        sum += rtt;
    }
};

/// Totals since the node was created. Read them on the thread that runs the node, or take a copy there.
///
/// @par Example
/// @code
/// gossip::counters const& c = node.counters();
/// log("sent", c.datagrams_sent, "failed probes", c.probes_failed);
/// log("bad signatures", c.refused(gossip::gossip_error::bad_signature));
/// @endcode
struct counters {
    std::uint64_t datagrams_received = 0;
    std::uint64_t datagrams_accepted = 0; ///< decrypted and well formed
    std::uint64_t datagrams_sent = 0;
    std::uint64_t bytes_received = 0;  ///< in datagrams
    std::uint64_t bytes_sent = 0;      ///< in datagrams
    std::uint64_t frames_received = 0; ///< over TCP
    std::uint64_t frames_sent = 0;     ///< over TCP
    std::uint64_t stream_bytes_sent = 0;
    std::uint64_t packets_compressed = 0; ///< sent, over UDP and TCP
    std::uint64_t bytes_saved = 0;        ///< by compression
    std::uint64_t packets_expanded = 0;   ///< received compressed
    std::uint64_t probes = 0;             ///< probes that this node began
    std::uint64_t probes_failed = 0;      ///< probes without any answer
    std::uint64_t probes_by_helper = 0;   ///< answered only through a helper
    std::uint64_t probes_by_stream = 0;   ///< answered only over TCP
    std::uint64_t probes_unsure = 0;      ///< failed, but the fault was more likely here, so no member was accused
    std::uint64_t nacks_received = 0;     ///< reports of helpers that they got no answer either
    std::uint64_t accusations = 0;        ///< members about which this node asked witnesses before accusing them
    std::uint64_t accusations_let_go = 0; ///< of these, members that a witness reached
    std::uint64_t inquiries = 0;          ///< probes made for another member, or behind a silent one on the ring
    std::uint64_t looks = 0;              ///< last pings before a member is declared dead
    std::uint64_t signatures_checked = 0;
    std::uint64_t duplicates = 0;           ///< received records that this node had already
    std::uint64_t refutations = 0;          ///< accusations of this node that it refuted
    std::uint64_t exchanges = 0;            ///< completed full exchanges, begun by either side
    std::uint64_t comparisons = 0;          ///< comparisons of digests, begun by either side
    std::uint64_t records_repaired = 0;     ///< records sent because a comparison showed that they were missing
    std::uint64_t pauses = 0;               ///< times that this node was suspended
    std::uint64_t messages_skipped = 0;     ///< messages of unknown type
    std::uint64_t broadcasts_delivered = 0; ///< broadcasts of others, passed to the host
    std::uint64_t broadcasts_repeated = 0;  ///< received again
    std::uint64_t broadcasts_fetched = 0;   ///< requested because they were missed, or are large
    std::uint64_t broadcasts_dropped = 0;   ///< evicted before `tunables::message_keep` was over
    std::uint64_t messages_delivered = 0;   ///< messages and requests of others, passed to the host
    std::uint64_t requests_repeated = 0;    ///< requests of others, received again
    std::uint64_t entries_learnt = 0;       ///< changes of other members' entries
    std::uint64_t entries_repeated = 0;     ///< received entries that this node had already
    std::uint64_t entries_repaired = 0;     ///< entries sent because a comparison showed that they were missing
    std::uint64_t malformed = 0;            ///< frames and records that cannot be decrypted or decoded
    round_trip_counts round_trips{};        ///< of direct pings that were answered
    std::array<std::uint64_t, gossip_error_count> refusals{}; ///< one counter for each `gossip_error`; see `refused`
    std::uint64_t bytes_relayed = 0;      ///< passed on between other members, in datagrams and over TCP
    std::uint64_t streams_relayed = 0;    ///< pairs of TCP connections that this node has joined as a relay
    std::uint64_t late_timers = 0;        ///< timers that fired over a quarter of a probe period late
    std::uint64_t late_acks = 0;          ///< acks that arrived after their probe had failed
    std::uint64_t verdicts_withdrawn = 0; ///< suspicions and deaths that this node took back after being cut off
    std::uint64_t sessions_renewed = 0;   ///< new sessions after a snapshot revert, or a pause that could have been one

    /// Returns how often the node refused something for this reason.
    [[nodiscard]] std::uint64_t refused(gossip_error why) const noexcept {
        return refusals[static_cast<std::size_t>(why)];
    }
    /// Counts a refusal. Called by the engine.
    void refuse(gossip_error why) noexcept { ++refusals[static_cast<std::size_t>(why)]; }
};

/// What has happened to revocations since a node started.
struct revocation_counts {
    std::uint64_t accepted = 0; ///< a host with a store saves its state when this grows
    std::uint64_t dropped = 0;  ///< refused or evicted because the member table was full
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
