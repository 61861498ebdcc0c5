// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The state machine of a replicated map.
#ifndef PEERKIT_DATA_MAPS_REPLICA_REPLICATED_MACHINE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_REPLICATED_MACHINE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/replica/doubtful_totals.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/data/maps/replica/repair_schedule.hpp>
#include <peerkit/data/maps/replica/write_acks.hpp>
#include <peerkit/data/pubsub/publisher.hpp>
#include <peerkit/data/pubsub/subscriber.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Implements `net::replicated_map`, an eventually consistent map with a full replica on every participant. Reads and
/// writes are local. Each write is pushed to the peers over a private pub/sub stream, and anti-entropy repairs whatever
/// the stream misses.
class replicated_machine final : public map_machine {
public:
    PEERKIT_DECL replicated_machine(host& node, map_options const& options);

    /// Called when the result of `get` or `count` may have changed. It must not re-enter the machine.
    std::function<void(std::string_view key, bool is_counter)> on_change;

    [[nodiscard]] PEERKIT_DECL result<void> set(std::string_view key, byte_view value, value_options const& options);
    [[nodiscard]] PEERKIT_DECL result<void> erase(std::string_view key);
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string_view counter, std::int64_t amount, duration time_to_live);
    [[nodiscard]] PEERKIT_DECL result<void> erase_counter(std::string_view counter);
    /// Returns false if the key has no value.
    [[nodiscard]] PEERKIT_DECL result<bool> expire(std::string_view key, duration time_to_live);

    /// The view is valid until the next input or write.
    [[nodiscard]] std::optional<std::string_view> get(std::string_view key) const {
        return presence_.read(&local_, {key});
    }
    [[nodiscard]] std::optional<duration> ttl(std::string_view key) const { return presence_.ttl(&local_, key); }
    [[nodiscard]] std::int64_t count(std::string_view counter) const {
        return static_cast<std::int64_t>(presence_.count(&local_, counter));
    }
    /// @see net::replicated_map::list
    [[nodiscard]] PEERKIT_DECL std::vector<std::pair<std::string, std::string>> list(
        std::string_view prefix, std::size_t max_keys, std::optional<std::string_view> after) const;

    /// The next counter with `prefix` and a nonzero count, in order of length and then name.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string> next_counter(std::string_view prefix,
                                                                       std::optional<std::string> const& after) const;
    /// Waits until `acks` peers have acknowledged all local writes so far.
    PEERKIT_DECL void confirm(std::size_t acks, duration timeout, completion done, interest is_wanted = {});
    PEERKIT_DECL void wait_until_ready(duration timeout, completion done);

    /// Reads the backup page that starts at `cursor`, once the replica is ready.
    PEERKIT_DECL void read_backup_page(std::string cursor, page_handler done) override;
    /// Writes the entries of a backup frame once the replica is ready, and waits as a flush does.
    PEERKIT_DECL void restore_frame(std::string frame, completion done) override;

    /// Counts the keys of a backup frame that the replica does not have.
    PEERKIT_DECL void count_missing(std::string const& frame, count_handler done) override;
    /// Reports a `stop_risk` until another replica has everything that this one has now.
    void start_drain() { repair_.drain(); }
    void cancel_drain() noexcept { repair_.cancel_drain(); }
    /// @see net::replicated_map::accept_loss
    [[nodiscard]] result<void> accept_loss() { return repair_.accept_loss(); }

    PEERKIT_DECL void begin() override;
    [[nodiscard]] PEERKIT_DECL map_status status() const override;
    [[nodiscard]] PEERKIT_DECL map_overview overview() const override;
    [[nodiscard]] PEERKIT_DECL std::vector<node::trouble> problems() const override;
    [[nodiscard]] PEERKIT_DECL std::function<std::size_t()> backlog(bool leaves) override;
    PEERKIT_DECL void on_request(node_id const& from, gossip::request_id id, byte_view payload) override;
    PEERKIT_DECL void on_event(gossip::event const& event) override;
    PEERKIT_DECL void on_tick() override;
    PEERKIT_DECL void on_stop() override;
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const override;

private:
    static constexpr duration max_tick_interval = std::chrono::seconds{2};
    /// A node that reaches its peers notices a revert within this time.
    static constexpr duration revert_detection_time = std::chrono::seconds{5};

    [[nodiscard]] bool has_writes_in_flight() const override {
        return acks_.unacknowledged() != 0 && publisher_.backlog()() != 0;
    }

    void on_durable() override { acks_.poll(); }

    [[nodiscard]] result<void> write(record const& proposal) { return write(proposal, store_.clock().now()); }
    [[nodiscard]] PEERKIT_DECL result<void> write(record const& proposal, std::uint64_t clock);
    /// After a snapshot revert, the writer id has been used for writes that this replica lacks. Continues under a new
    /// one, and repeats the writes that may have reused a sequence number. Call it before each write.
    PEERKIT_DECL void recover_from_revert();
    PEERKIT_DECL void repair_totals();
    [[nodiscard]] PEERKIT_DECL result<void> add_to_total(std::string_view counter, std::uint64_t amount,
                                                         duration time_to_live);
    PEERKIT_DECL void on_synced(bool has_succeeded);
    /// The slot in which this node keeps its total of a counter.
    [[nodiscard]] PEERKIT_DECL std::uint64_t slot_for(std::string_view counter, bool has_ttl) const;
    PEERKIT_DECL void on_batch(received_batch const& batch);
    PEERKIT_DECL void on_record_changed(record const* before, record const* after);
    PEERKIT_DECL void on_member_changed(node_id const& member);

    replica& local_;
    topic_counters counters_;
    publisher publisher_;
    subscriber subscriber_;
    repair_schedule repair_;
    write_acks acks_;
    doubtful_totals doubtful_totals_;
    byte_sink encoded_; ///< reused to avoid an allocation per write
    std::multimap<time_point, completion> ready_waiters_;
    /// The local writes up to this sequence number precede any undetected revert. `next_trusted_` is the successor.
    std::uint64_t trusted_ = 0, next_trusted_ = 0;
    time_point advance_trusted_at_ = time_point::min(), last_input_ = never;
    bool is_leaving_ = false, has_handed_off_ = false;
    bool has_stored_totals_ = false; ///< the files had every total that this node confirmed before its restart
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/replicated_machine.ipp>
#endif

#endif
