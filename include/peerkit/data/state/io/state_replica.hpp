// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One replica of a shared state: broadcasts its updates and schedules anti-entropy.
#ifndef PEERKIT_DATA_STATE_IO_STATE_REPLICA_HPP
#define PEERKIT_DATA_STATE_IO_STATE_REPLICA_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/shared_state.hpp>
#include <peerkit/data/state/io/state_exchange.hpp>
#include <peerkit/data/state/update_queue.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/streams.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The implementation of `shared_state`, on broadcasts, requests and streams.
///
/// A replica announces itself with a session entry, whose key is also its topic. The entry is only a hint for choosing
/// partners: it may arrive late, so a replica concludes that it is the first only after asking every member.
///
/// That a member has a broadcast does not show that a replica has merged it. So `flush` and `leave` wait until three
/// replicas, or all, have *confirmed* this one's batches: by acknowledging them as requests, or in an exchange.
///
/// Its coroutines own it, and end soon after `close`. Each checks `is_closed` after every wait.
class state_replica : public std::enable_shared_from_this<state_replica> {
public:
    static constexpr std::string_view topic_prefix = "peerkit/state/", stream_prefix = "peerkit/sync/";

    /// A `data::MergeableState` without its type.
    struct functions {
        std::function<std::string()> local_state;
        std::function<void(byte_view)> merge;
    };

    PEERKIT_DECL state_replica(node_base& node, std::string_view name, std::shared_ptr<data_link> const& link,
                               functions state, data::shared_state_options const& options);
    [[nodiscard]] PEERKIT_DECL result<void> open();
    PEERKIT_DECL void close();

    [[nodiscard]] PEERKIT_DECL result<void> publish(std::string_view key, byte_view update);
    [[nodiscard]] bool is_ready() const noexcept { return is_ready_; }
    [[nodiscard]] bool is_closed() const noexcept { return stop_->stopped(); }
    /// Returns when the replica is ready or closed, or after the timeout.
    [[nodiscard]] asio::awaitable<void> wait_until_ready(duration timeout) const {
        return pause_till(link_->executor(), ready_or_closed_, saturating_add(link_->now(), timeout));
    }

private:
    using pointer = std::shared_ptr<state_replica>;
    using signal = std::shared_ptr<stop_state>;

    /// Lets updates accumulate, and leaves half of `tunables::broadcasts_per_second` to the application.
    static constexpr std::chrono::milliseconds linger{20};
    /// The shortest time between two anti-entropy rounds.
    static constexpr std::chrono::seconds min_gap{1};
    /// The exchanges that other replicas may run with this one at a time. Each holds a copy of the state.
    static constexpr int responders = 2;

    static constexpr std::size_t quorum = 3;

    PEERKIT_DECL void start();
    PEERKIT_DECL void on_event(gossip::event const& event);
    PEERKIT_DECL void on_message(gossip::incoming const& message);
    [[nodiscard]] PEERKIT_DECL std::vector<peerkit::node::trouble> troubles() const;
    /// Calls the application. Turns an exception into a notice and `net_error::handler_failed`.
    [[nodiscard]] PEERKIT_DECL result<void> contain(std::function<void()> const& call);
    [[nodiscard]] PEERKIT_DECL std::optional<node_id> random_replica(bool must_be_ready);
    /// Waits until the time has come or `wake` is called with the same signal.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<void> pause(signal& until_woken, time_point deadline) const;
    static void wake(signal const& waiting) {
        signal { waiting } -> stop();
    }

    // Updates.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> send_updates(pointer self);
    PEERKIT_DECL void broadcast_batches();

    // Flushing.
    [[nodiscard]] PEERKIT_DECL backlog_count backlog(bool is_leaving);
    [[nodiscard]] PEERKIT_DECL std::size_t count_undelivered(std::uint64_t end, bool is_leaving) const;
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> deliver_awaited(pointer self);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<bool> deliver_to(node_id replica);
    /// The live replicas that have to confirm, starting with those that are furthest ahead.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> quorum_members() const;
    [[nodiscard]] PEERKIT_DECL std::uint64_t confirmed_by(node_id const& replica) const;
    PEERKIT_DECL void confirm(node_id const& replica, std::optional<std::uint64_t> session, std::uint64_t end);

    // Anti-entropy.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> run_rounds(pointer self);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> serve_rounds(pointer self);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<bool> sync_initially();
    /// Returns whether the partner was ready.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<bool>> exchange_with(node_id partner);
    [[nodiscard]] PEERKIT_DECL state_exchange::replica as_participant();
    PEERKIT_DECL void note_outcome(std::optional<error> const& failure);
    PEERKIT_DECL void expedite(std::optional<node_id> partner);

    node_ref node_;
    std::string name_, topic_;
    functions state_;
    data::shared_state_options options_;
    std::shared_ptr<data_link> link_; ///< of `streams_`
    streams streams_;
    std::optional<stream_listener> listener_;
    signal stop_ = std::make_shared<stop_state>(), ready_or_closed_ = std::make_shared<stop_state>();
    signal wakes_sender_ = std::make_shared<stop_state>(), wakes_rounds_ = std::make_shared<stop_state>();
    stop_state::hook closes_with_node_;
    event_listener events_;
    std::shared_ptr<void> backlog_;
    bool is_started_ = false, is_ready_ = false;

    data::detail::update_queue queue_;
    std::map<node_id, std::uint64_t> confirmed_; ///< each replica has the batches before this number
    std::uint64_t awaited_ = 0;                  ///< a flush needs the batches before this number
    std::weak_ptr<void> flushes_;                ///< alive while a flush waits
    bool is_broadcasting_ = false, is_delivering_ = false;
    time_point joined_at_ = time_point::min();

    time_point next_round_ = never;
    std::optional<node_id> next_partner_;
    std::size_t state_size_ = 0; ///< of the latest snapshot
    bool is_too_large_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/state/io/state_replica.ipp>
#endif

#endif
