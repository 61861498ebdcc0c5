// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Push-pull state exchange over TCP.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_PUSH_PULL_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_PUSH_PULL_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Push-pull state exchange: the initiator sends its records and entries, and the responder merges them and replies
/// with its merged state. Nodes use it to join, to merge two clusters, and to catch up when they are too far behind for
/// `digest_sync`. The state of each exchange lives in its connection's `stream_state`.
class push_pull
    : component<connection_table, departures, digest_sync, entries, events, policy_calls, transport, upcalls, updates> {
public:
    explicit push_pull(std::uint64_t hash_key) noexcept : budget_{hash_key} {}

    /// Pushes our state over a connection that we opened for an exchange.
    PEERKIT_DECL static void begin(context node, stream_state& s);
    /// Handles `exchange_begin`. Returns false on a protocol violation.
    [[nodiscard]] PEERKIT_DECL static bool on_begin(const_context node, wire::message const& m,
                                                    stream_state& s) noexcept;
    /// Handles `exchange_end`, and replies if we are the responder. Returns false on a protocol violation.
    [[nodiscard]] PEERKIT_DECL bool on_end(context node, stream_state& s);
    /// Reports the outcome of a completed exchange, and reschedules anti-entropy.
    PEERKIT_DECL static void finish(context node, stream_state const& s);
    /// Reports `join_failed` if the connection belonged to a join that the application requested.
    PEERKIT_DECL static void on_connection_lost(const_context node, stream_state const& s, error why);

    /// Counts a third member that an exchange has added or revived, for detecting cluster merges.
    void on_newcomer() noexcept { ++newcomers_; }
    [[nodiscard]] std::uint32_t newcomer_count() const noexcept { return newcomers_; }

    /// The progress of an exchange that we initiated.
    enum class stage : std::uint8_t { none, dialled, connected, reading };
    /// The stage of our most advanced exchange, optionally only among those with `where`.
    [[nodiscard]] PEERKIT_DECL static stage furthest_stage(const_context node,
                                                           std::optional<ip_endpoint> where = {}) noexcept;
    /// Whether an exchange is in progress on any established connection, whichever side initiated it.
    [[nodiscard]] PEERKIT_DECL static bool any_connected(const_context node) noexcept;
    /// Whether a new exchange with `where` would duplicate one in progress, which can take seconds in a large cluster:
    /// we are already connected there, or are reading any member's reply.
    [[nodiscard]] PEERKIT_DECL static bool is_redundant(const_context node, ip_endpoint const& where) noexcept;

private:
    /// Bounds the time for which verifying one frame blocks the receiver's event loop.
    static constexpr unsigned signatures_per_frame = 12;
    /// An exchange carries as many tombstones of each kind as there are live members, or this many in a small cluster.
    static constexpr std::size_t min_tombstones = 64;

    PEERKIT_DECL static void send_state(context node, stream_state& s, std::uint8_t flags);
    [[nodiscard]] PEERKIT_DECL static bool is_recent(const_context node, short_id key) noexcept;
    PEERKIT_DECL static void detect_merge(const_context node, stream_state const& s);

    exchange_budget budget_;
    std::uint32_t newcomers_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
