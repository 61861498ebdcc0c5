// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The state machine of one participant in a partitioned map.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PARTITIONED_MACHINE_HPP
#define PEERKIT_DATA_MAPS_PARTITION_PARTITIONED_MACHINE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/partition/call_batcher.hpp>
#include <peerkit/data/maps/partition/completeness.hpp>
#include <peerkit/data/maps/partition/counter_totals.hpp>
#include <peerkit/data/maps/partition/handoff.hpp>
#include <peerkit/data/maps/partition/handoff_source.hpp>
#include <peerkit/data/maps/partition/list_client.hpp>
#include <peerkit/data/maps/partition/partition_client.hpp>
#include <peerkit/data/maps/partition/partition_server.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/partition/replication_monitor.hpp>
#include <peerkit/data/maps/partition/roster.hpp>
#include <peerkit/data/maps/partition/watch_client.hpp>
#include <peerkit/data/maps/partition/watch_server.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Implements `net::partitioned_map` by routing inputs to the placement, the handoff, and the clients and servers
/// of keys, listings and watches. They all use the same view, which changes only in `refresh_placement`.
///
/// A completion handler may be called before the function that takes it returns.
class partitioned_machine final : public map_machine {
public:
    using value_handler = partition_client::value_handler;

    PEERKIT_DECL partitioned_machine(host& node, map_options const& options, partition_options const& partitioning);

    PEERKIT_DECL void get(std::string_view key, duration timeout, value_handler done, interest is_wanted = {});
    /// Sets the key, or erases it if `value` is nullopt. On success, `done` receives nothing of interest.
    PEERKIT_DECL void set(std::string_view key, std::optional<byte_view> value, value_options const& options,
                          duration timeout, value_handler done, interest is_wanted = {});
    /// On success, `done` receives nullopt.
    PEERKIT_DECL void add(std::string_view counter, std::int64_t amount, duration ttl, duration timeout,
                          value_handler done, interest is_wanted = {});
    PEERKIT_DECL void count(std::string_view counter, duration timeout, std::function<void(result<std::int64_t>)> done,
                            interest is_wanted = {});
    PEERKIT_DECL void erase_counter(std::string_view counter, duration timeout, completion done);
    PEERKIT_DECL void ttl(std::string_view key, duration timeout,
                          std::function<void(result<std::optional<duration>>)> done, interest is_wanted = {});
    /// `done` receives false if the key has no value.
    PEERKIT_DECL void expire(std::string_view key, duration time_to_live, duration timeout,
                             std::function<void(result<bool>)> done, interest is_wanted = {});
    PEERKIT_DECL void list(list_client::range keys, duration timeout, list_client::handler done,
                           interest is_wanted = {});
    [[nodiscard]] watch_client& watchers() noexcept { return watch_client_; }
    PEERKIT_DECL void read_backup_page(std::string cursor, page_handler done) override;
    PEERKIT_DECL void restore_frame(std::string frame, completion done) override;
    PEERKIT_DECL void count_missing(std::string const& frame, count_handler done) override;
    /// Sets this node's weight to 0, so that the others take over its partitions.
    PEERKIT_DECL void start_drain();
    /// Restores the configured weight, and fails the pending `hand_over` calls.
    PEERKIT_DECL void cancel_drain();
    /// Drains this node, and waits until the new owners have acknowledged all its partitions.
    PEERKIT_DECL void hand_over(duration timeout, completion done);
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> owners(std::string_view key);
    /// @see net::partitioned_map::prepare_restart
    [[nodiscard]] PEERKIT_DECL result<void> prepare_restart();
    /// Makes every live storage node forget an absent one. Nullopt forgets all, and accepts the loss of their data.
    PEERKIT_DECL void forget(std::optional<node_id> const& node, duration timeout, completion done);
    [[nodiscard]] PEERKIT_DECL replication_status replication() const;

    PEERKIT_DECL void begin() override;
    [[nodiscard]] PEERKIT_DECL map_status status() const override;
    [[nodiscard]] PEERKIT_DECL map_overview overview() const override;
    [[nodiscard]] PEERKIT_DECL std::vector<node::trouble> problems() const override;
    [[nodiscard]] PEERKIT_DECL std::function<std::size_t()> backlog(bool is_leaving) override;
    PEERKIT_DECL void on_request(node_id const& from, gossip::request_id id, byte_view payload) override;
    PEERKIT_DECL void on_event(gossip::event const& event) override;
    PEERKIT_DECL void on_tick() override;
    PEERKIT_DECL void on_stop() override;
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const override;
    PEERKIT_DECL void handle(group::request const& request, msg::forget_replica_request const& message);

private:
    static constexpr duration tick_interval = std::chrono::milliseconds{250};
    static constexpr duration handoff_ack_delay = std::chrono::milliseconds{10};
    /// A longer gap between inputs means that the process was paused, so others may have written without it. A false
    /// alarm costs a handoff round, hence four ticks. `tunables::pause_gap` measures timer lateness instead, and is not
    /// used here because raising it would admit stale reads.
    static constexpr duration pause_threshold = std::chrono::seconds{1};
    /// The minimum time without partitions after a disk error, which limits how fast a nearly full disk can flap.
    static constexpr duration disk_hold_time = std::chrono::seconds{10};

    /// How long after a member appears its entry may still be on the way.
    static constexpr duration entry_delay = std::chrono::seconds{1};

    PEERKIT_DECL void on_durable() override;
    void on_disk_error() override { follow_disk_state(); }
    /// Applies pending membership changes and detects pauses. Call it before using the placement.
    PEERKIT_DECL void refresh_placement();
    /// Returns true if this node turns out to have been reverted to a snapshot, or may have been.
    [[nodiscard]] PEERKIT_DECL bool recover_from_revert(duration idle);
    /// Announces this node for the first time.
    PEERKIT_DECL void join();
    /// Copies the history and the recent loss into `announcement_`. Returns true if that changed it.
    PEERKIT_DECL bool update_announcement();
    /// Publishes `announcement_` at once, and applies it locally.
    PEERKIT_DECL void announce();
    /// Gives up this node's partitions while its disk fails, provided that the others can form a write quorum.
    PEERKIT_DECL void follow_disk_state();

    msg::placement_entry announcement_;
    std::uint32_t weight_; ///< as configured
    roster roster_;
    placement placement_{group_, roster_};
    completeness completeness_{group_, store_, roster_, placement_};
    handoff handoff_{group_, store_, placement_, completeness_};
    handoff_source source_{group_, store_, roster_, placement_, completeness_, handoff_};
    replication_monitor monitor_{group_, problems_, roster_, placement_, handoff_};
    call_batcher batcher_{group_};
    partition_server server_;
    partition_client client_;
    counter_totals totals_;
    list_client list_client_{group_, placement_};
    watch_server watch_server_{group_, store_, presence_, placement_, handoff_};
    watch_client watch_client_;
    bool has_announced_ = false, members_changed_ = false, was_refuted_ = false, is_draining_ = false;
    bool is_leaving_ = false; ///< the node no longer accepts entries
    std::uint64_t incarnation_ = 0;
    time_point last_input_ = never, stepped_down_until_ = time_point::min();
    time_point entries_complete_at_ = time_point::min();
    std::uint64_t reported_acks_ = 0;
    std::multimap<time_point, completion> handoff_waiters_; ///< by deadline
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/partitioned_machine.ipp>
#endif

#endif
