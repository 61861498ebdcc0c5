// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Write acknowledgements for a replicated map: requests them from peers, and gives them.
#ifndef PEERKIT_DATA_MAPS_REPLICA_WRITE_ACKS_HPP
#define PEERKIT_DATA_MAPS_REPLICA_WRITE_ACKS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica_messages.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Cumulative acknowledgements by long polling, with at most one request in flight per peer. A replica acknowledges a
/// sequence number only once its version vector covers it and, if it has a log, that state is durable.
class write_acks {
public:
    struct wait_options {
        std::size_t acks = 0;     ///< the number of peers to wait for
        std::size_t min_acks = 0; ///< with fewer live peers than `acks`, all of them suffice, down to this number
        time_point deadline = never;
        map_machine::completion done{};
        map_machine::interest is_wanted{};
    };

    /// @param request_sync called for a peer whose writes are overdue
    write_acks(group& participants, map_store& store, std::function<void(node_id const&)> request_sync)
        : group_{participants}, store_{store}, request_sync_{std::move(request_sync)} {}

    /// Waits until all local writes so far are durable here and acknowledged by enough peers.
    PEERKIT_DECL void wait(wait_options options);
    /// The local replica has replaced this writer, whose writes up to `sequence` still need acknowledgements.
    PEERKIT_DECL void on_writer_changed(msg::ack_writes_request const& previous);
    /// Lets no peer's acknowledgement count until `resume`, because some writes may have to be repeated.
    void suspend() noexcept { is_suspended_ = true; }
    /// Makes the waiting callers wait for all local writes so far.
    PEERKIT_DECL void resume();
    /// The number of local writes that no peer has acknowledged.
    [[nodiscard]] PEERKIT_DECL std::uint64_t unacknowledged() const;
    PEERKIT_DECL void handle(group::request const& incoming, msg::ack_writes_request request);
    /// Must be called on every tick, and after records have been merged or become durable.
    PEERKIT_DECL void poll();
    void stop() { waiters_.clear(); }

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr duration poll_interval = std::chrono::milliseconds{50};
    static constexpr duration max_hold_time = std::chrono::seconds{2};
    static constexpr std::size_t max_previous_writers = 16;

    struct waiter {
        wait_options options;
        std::uint64_t sequence, log_position;
        time_point started_at;
    };
    struct peer_state {
        std::uint64_t token = 0;
        std::uint64_t acked = 0;
        std::size_t previous_acked = 0;              ///< how many of `previous_writers_`
        time_point next_request = time_point::min(); ///< `never` while a request is in flight
    };
    /// A peer's request that cannot be acknowledged yet.
    struct pending_ack {
        gossip::request_id id;
        std::uint64_t writer, sequence;
        time_point received_at;
        std::optional<std::uint64_t> log_position{}; ///< set once `sequence` is covered
    };

    /// Updates `peers_`, and returns the live peers in the order in which to contact them.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> refresh_peers();
    PEERKIT_DECL void poll_waiters();
    PEERKIT_DECL void request_ack(node_id const& peer);
    PEERKIT_DECL void poll_pending_acks();
    [[nodiscard]] bool has_acked(peer_state const& peer, std::uint64_t sequence) const noexcept {
        return peer.previous_acked == previous_writers_.size() && peer.acked >= sequence;
    }
    PEERKIT_DECL void void_acks();
    [[nodiscard]] replica const& local() const noexcept { return *store_.find(0); }

    group& group_;
    map_store& store_;
    std::function<void(node_id const&)> request_sync_;
    std::deque<waiter> waiters_;
    std::map<node_id, peer_state> peers_;
    std::deque<msg::ack_writes_request> previous_writers_;
    std::uint64_t epoch_ = 0; ///< counts the calls to `void_acks`
    std::map<node_id, pending_ack> pending_acks_;
    bool is_suspended_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/write_acks.ipp>
#endif

#endif
