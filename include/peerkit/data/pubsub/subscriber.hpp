// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The receiving half of pub/sub.
#ifndef PEERKIT_DATA_PUBSUB_SUBSCRIBER_HPP
#define PEERKIT_DATA_PUBSUB_SUBSCRIBER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/pubsub/publisher.hpp>
#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Consecutive messages from one publisher for one prefix, with duplicates removed.
struct received_batch {
    node_id from{};
    std::uint64_t publisher = 0; ///< the publisher's token
    std::string prefix{};
    std::uint64_t lost = 0; ///< size of the gap before these messages
    bytes messages{};       ///< already validated; decode with `msg::for_each_message`
};

/// Announces this node's prefixes, and uses sequence numbers to discard retransmissions and detect gaps.
///
/// At most one batch per publisher and prefix is with the application at a time. Its response is withheld until
/// `confirm`, which is what creates backpressure. Pipelined batches wait in order, and small ones are merged. Parents
/// in the publisher's fan-out tree also cache recent batches.
class subscriber {
public:
    /// The maximum number of gossiped entries that hold prefixes.
    static constexpr std::size_t max_parts = 32;

    subscriber(group& members, topic_counters& counters, std::function<void(received_batch)> deliver)
        : group_{members}, counters_{counters}, deliver_{std::move(deliver)} {}

    /// Subscribes to a valid prefix. Idempotent; fails with `too_many_subscriptions` if no entry has space.
    [[nodiscard]] PEERKIT_DECL result<void> add(std::string const& prefix);
    /// Returns false if there was no such subscription.
    [[nodiscard]] PEERKIT_DECL bool remove(std::string const& prefix);
    /// Acknowledges a delivered batch. Call it exactly once per batch.
    PEERKIT_DECL void confirm(received_batch const& batch);
    [[nodiscard]] std::map<std::string, prefix_stats> const& stats() const noexcept { return stats_; }

    PEERKIT_DECL void handle(group::request const& request, msg::batch_request batch);
    PEERKIT_DECL void handle(group::request const& request, msg::fetch_batch_request const& range);
    PEERKIT_DECL void on_tick();

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_cached_bytes = 8 * publisher::cache_bytes;
    /// Waiting batches of all publishers. Each occupies one of `tunables::max_served_requests`.
    static constexpr std::size_t max_waiting = 256;
    static constexpr duration fetch_timeout = std::chrono::seconds{1};
    static constexpr duration idle_timeout = std::chrono::seconds{10};
    /// How long an idle stream's sequence number is remembered for deduplication.
    static constexpr duration dedup_retention = std::chrono::hours{24};

    struct waiting_batch {
        gossip::request_id request;
        stream_position begin;
        std::uint64_t count;
        bool should_cache;
        bytes messages;
    };
    /// The receive state for one prefix and publisher.
    struct stream {
        std::uint64_t token = 0;
        std::uint64_t previous_token = 0; ///< identifies delayed batches from before the publisher reopened
        std::uint64_t next_sequence = 0;
        std::vector<gossip::request_id> unacked{};             ///< the requests whose messages are with the application
        std::multimap<std::uint64_t, waiting_batch> waiting{}; ///< by the end of the preceding batch
        time_point last_used{};
        std::deque<bytes> cache{};
        std::uint64_t cache_begin = 0, cache_end = 0; ///< the contiguous range of stream offsets in `cache`
    };
    using stream_key = std::pair<std::string, node_id>;

    PEERKIT_DECL void announce(std::size_t part);
    PEERKIT_DECL void fetch(node_id const& from, gossip::request_id id, msg::batch_request batch);
    PEERKIT_DECL void accept(node_id const& from, gossip::request_id id, msg::batch_request const& batch);
    /// Delivers the waiting batches that are next in sequence, as one.
    PEERKIT_DECL void deliver_next(stream_key const& key, stream& state);
    PEERKIT_DECL void acknowledge(stream& state);
    /// Makes the publisher retransmit from its last acknowledgement.
    PEERKIT_DECL void reject_waiting(stream& state);
    PEERKIT_DECL void add_to_cache(stream& state, std::uint64_t offset, byte_view messages);
    /// Evicts the oldest batches, keeping at least `min_bytes`.
    PEERKIT_DECL void trim_cache(stream& state, std::size_t min_bytes);

    group& group_;
    topic_counters& counters_;
    std::function<void(received_batch)> deliver_;
    /// A prefix never moves between entries: they are gossiped separately, so a publisher could see it in neither.
    std::map<std::string, std::size_t> part_of_;
    std::vector<std::set<std::string>> parts_;
    std::map<stream_key, stream> streams_;
    std::map<std::string, prefix_stats> stats_;
    std::size_t cached_bytes_ = 0, waiting_count_ = 0;
    time_point next_sweep_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/pubsub/subscriber.ipp>
#endif

#endif
