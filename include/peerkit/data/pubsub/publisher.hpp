// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sending half of pub/sub.
#ifndef PEERKIT_DATA_PUBSUB_PUBLISHER_HPP
#define PEERKIT_DATA_PUBSUB_PUBLISHER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/data/pubsub/topic_log.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Delivers messages with go-back-N and cumulative acknowledgements. Each subscribed prefix is a channel, with one log
/// and a cursor per subscriber. For every cursor, acked <= next <= sent <= the end of the log. Its pipeline and the
/// subscriber's credit limit the batches in flight; one that grants no credit gets one at a time.
///
/// To save uplink bandwidth, the subscribers of a large channel form a fan-out tree, ordered by id, in which slow and
/// distant ancestors are bypassed. A child receives only the hash of a large batch and fetches the messages from an
/// ancestor. The hash comes straight from the publisher, so the ancestor cannot alter them and no signature is needed.
class publisher {
public:
    /// How much of a stream's tail a parent caches for its descendants.
    static constexpr std::size_t cache_bytes = std::size_t{4} << 20U;

    publisher(group& members, topic_options const& options, topic_counters& counters)
        : group_{members}, queue_bytes_{options.queue_bytes}, total_bytes_{options.total_bytes},
          stall_timeout_{options.stall_timeout}, counters_{counters} {}

    /// Reconciles another member's cursors with its announced prefixes and its liveness. If only its prefixes have
    /// changed, this parses only the entries that differ.
    PEERKIT_DECL void on_member_changed(node_id const& member);
    /// Tracks this node's own subscriptions, for which the group reports no changes. `on_subscribed` is idempotent.
    /// @{
    PEERKIT_DECL void on_subscribed(std::string_view prefix);
    PEERKIT_DECL void on_unsubscribed(std::string_view prefix);
    /// @}
    PEERKIT_DECL void on_tick();
    /// Called whenever a batch request completes, since that may have freed queue space.
    std::function<void()> on_progress;

    /// How a message was published. A reliable one stays queued until every live, unstalled subscriber has it. A
    /// best-effort one may also be evicted by another best-effort message.
    enum class service : std::uint8_t { reliable, best_effort };

    /// Evicts old messages to fit `size` bytes. Returns false if they have to stay.
    [[nodiscard]] PEERKIT_DECL bool make_room(std::string_view topic, std::size_t size, service level);
    /// Appends the message to every matching channel. Evicts the oldest messages if `make_room` has not.
    PEERKIT_DECL void publish(std::string_view topic, byte_view payload, service level = service::best_effort);
    /// Whether any queue may still hold a reliable message.
    [[nodiscard]] bool holds_reliable() const noexcept { return holds_reliable_; }
    /// Logs which subscriber keeps a full queue from draining, at most once a minute.
    PEERKIT_DECL void report_full_queue(std::string_view topic);

    /// The live members that subscribe to a prefix of `topic`, sorted by id.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> subscribers(std::string_view topic) const;
    PEERKIT_DECL void add_stats(std::map<std::string, prefix_stats>& stats) const;
    /// Returns a function that counts how many of the messages published so far are still unacknowledged by each
    /// channel's slowest live subscriber.
    [[nodiscard]] PEERKIT_DECL std::function<std::size_t()> backlog() const;

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    /// A message's topic and two length fields. Eviction makes space for the payload only, so a queue can exceed its
    /// limit by this much.
    static constexpr std::size_t max_framing = limits::topic + 4;
    static constexpr std::size_t max_direct_subscribers = 16;
    static constexpr std::size_t fanout = 8;
    /// Half of the default `tunables::max_requests`, which leaves the rest to the application.
    static constexpr std::size_t max_in_flight = 128;
    /// Keeps unresponsive subscribers from occupying every slot.
    static constexpr std::size_t max_probes_in_flight = max_in_flight / 4;
    /// How long a responsive subscriber may wait for a batch before it counts as stalled after all.
    static constexpr duration max_transit_time = std::chrono::seconds{30};
    static constexpr duration rtt_sample_period = std::chrono::seconds{5};
    static constexpr duration initial_batch_time = std::chrono::milliseconds{50};
    static constexpr duration parent_wait_margin = std::chrono::milliseconds{10};
    static constexpr duration tree_bypass_time = std::chrono::seconds{5};
    static constexpr duration probe_timeout = std::chrono::seconds{2};
    static constexpr duration retention = std::chrono::seconds{60};
    static constexpr duration sweep_period = std::chrono::milliseconds{250};
    /// A channel is busy if it averages more than one delivery per `busy_interval`. It then lingers before sending,
    /// trading latency for larger batches.
    static constexpr duration busy_interval = std::chrono::microseconds{20};
    static constexpr std::uint64_t min_busy_deliveries = 16;
    static constexpr duration linger_time = std::chrono::milliseconds{1};

    struct channel;
    struct cursor {
        channel* chan;
        node_id member;
        std::uint64_t token;
        stream_position acked;
        stream_position next;
        stream_position sent; ///< the furthest position sent, even if that request failed
        std::shared_ptr<pipeline> pipe;
        std::size_t announcements = 0; ///< a prefix that was removed and added again can be in two entries for a while
        bool is_alive = true;
        bool is_queued = false;
        std::uint64_t epoch = 0;   ///< advances when a failure rewinds `next`, which disowns the batches in flight
        std::size_t in_flight = 0; ///< batches of this epoch
        std::uint64_t credit = 0;
        unsigned failures = 0;                       ///< consecutive; while nonzero, it gets only probes
        time_point last_ack{};                       ///< when `acked` advanced, or it began to lag
        time_point last_progress{};                  ///< the same, or when it was last seen waiting for us
        time_point retry_at = time_point::min();     ///< ends the backoff, or the wait for a parent
        time_point direct_until = time_point::min(); ///< bypasses the tree after a failed fetch
        bool waits_for_parent = false;
        std::array<duration, 2> rtt_samples{}; ///< the latest pings
        time_point next_rtt_sample = time_point::min();
        std::optional<stream_position> cached_from{}; ///< where its cache starts, if it is a parent
    };
    /// Only the channel owns a cursor. Queued sends and responses hold weak references, as it may be removed first.
    using cursor_pointer = std::shared_ptr<cursor>;
    struct channel {
        std::string prefix;
        topic_log log;
        std::uint64_t first_sequence = log.end().sequence;
        stream_position reliable_end{};        ///< the end of the latest reliable message
        std::vector<cursor_pointer> cursors{}; ///< sorted by id, and laid out as a heap: see `first_child_of`
        std::uint64_t new_messages = 0;        ///< published since `last_flush`
        time_point last_flush{};               ///< when new messages were last scheduled for sending
        time_point next_flush{};
        bool is_busy = false;
        bool has_deferred_sends = false; ///< due at `next_flush`
    };
    struct sent_batch {
        stream_position end;
        std::uint64_t epoch;
        bool is_probe;
    };

    template <typename Self, typename Visit>
    static void for_each_channel(Self& self, std::string_view topic, Visit visit) {
        for (auto const& [length, count] : self.prefix_lengths_) {
            if (length > topic.size()) break;
            auto const found = self.channels_.find(topic.substr(0, length));
            if (found != self.channels_.end()) visit(found->second);
        }
    }
    /// A batch that fits in a datagram is not worth the extra round trip.
    [[nodiscard]] static bool uses_tree(channel const& chan, topic_log::range const& batch) noexcept {
        return chan.cursors.size() > max_direct_subscribers && batch.messages.size() > limits::datagram_payload;
    }
    /// The first `fanout` cursors are the publisher's own children, and have no parent.
    [[nodiscard]] static constexpr std::size_t first_child_of(std::size_t index) noexcept {
        return (index + 1) * fanout;
    }
    [[nodiscard]] static constexpr std::size_t parent_of(std::size_t index) noexcept { return index / fanout - 1; }
    [[nodiscard]] PEERKIT_DECL static std::size_t index_of(channel const& chan, node_id const& member);
    /// Creates the cursor if necessary.
    PEERKIT_DECL cursor& update_cursor(std::string_view prefix, node_id const& member,
                                       group::participant const& participant);
    /// Counts one announcement less, and removes the cursor with the last.
    PEERKIT_DECL void release_cursor(std::string_view prefix, node_id const& member);

    /// Discounts a pause of this process, so that subscribers do not appear to have stalled during it.
    PEERKIT_DECL void discount_pause(time_point now);
    [[nodiscard]] PEERKIT_DECL bool can_evict(channel const& chan, time_point now, service level) const;
    PEERKIT_DECL void evict_oldest(channel& chan);
    [[nodiscard]] PEERKIT_DECL channel& largest_channel();
    /// Frees chunks that every subscriber has acknowledged, or that are past `retention` and may be evicted.
    PEERKIT_DECL void trim(channel& chan, time_point now);

    /// Schedules a send for each lagging subscriber. Returns true if a live one lags.
    PEERKIT_DECL bool flush(channel& chan, time_point now);
    PEERKIT_DECL void enqueue(cursor_pointer const& sub);
    PEERKIT_DECL void send_queued();
    PEERKIT_DECL void defer_send(channel& chan, time_point until);
    /// Pings the subscribers whose acknowledgement is late. One that is idle is only waiting for the network.
    PEERKIT_DECL void check_progress(channel const& chan, time_point now);
    /// Sends an empty batch outside the pipeline, which the subscriber rejects while its handler is running.
    PEERKIT_DECL void ping(cursor_pointer const& sub, time_point now);
    PEERKIT_DECL void on_idle(cursor& sub, time_point now);
    /// How long a child waits for a parent's acknowledgement.
    [[nodiscard]] PEERKIT_DECL static duration parent_timeout(cursor const& child);
    /// Sends the subscriber its next batch or a probe, unless it is backing off or waiting for a parent.
    PEERKIT_DECL void send_next(cursor_pointer const& sub);
    /// Returns the nearest ancestor that should have the batch cached, and trims `batch` to what it has. Returns null
    /// to send directly, or to wait if it sets `waits_for_parent`.
    [[nodiscard]] PEERKIT_DECL cursor const* choose_source(cursor& sub, topic_log::range& batch, time_point now);
    PEERKIT_DECL void send(cursor_pointer const& sub, topic_log::range const& batch, cursor const* source);
    PEERKIT_DECL void on_response(cursor_pointer const& sub, sent_batch const& sent, result<byte_view> const& outcome);
    [[nodiscard]] PEERKIT_DECL std::string_view check_channel(channel const& chan) const;

    group& group_;
    std::size_t queue_bytes_, total_bytes_;
    duration stall_timeout_;
    topic_counters& counters_;
    std::map<std::string, channel, std::less<>> channels_;
    std::map<std::size_t, std::size_t> prefix_lengths_; ///< number of channels per prefix length
    std::map<node_id, group::participant> reconciled_;  ///< the other members, as their cursors reflect them
    std::set<std::string> active_;                      ///< channels with queued messages or lagging live subscribers
    std::deque<std::weak_ptr<cursor>> send_queue_;      ///< cursors waiting for a request slot
    std::size_t in_flight_ = 0, probes_in_flight_ = 0, pings_in_flight_ = 0;
    stream_position high_water_{}; ///< new channels start here, so a recreated one never reuses sequence numbers
    time_point last_awake_ = never, next_sweep_ = time_point::min(), next_warning_ = time_point::min();
    time_point next_full_warning_ = time_point::min();
    bool holds_reliable_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/pubsub/publisher.ipp>
#endif

#endif
