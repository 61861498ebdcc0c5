// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a history against the pub/sub guarantees in docs/pubsub.md.
#ifndef PEERKIT_TESTS_SUPPORT_TOPIC_PROMISES_HPP
#define PEERKIT_TESTS_SUPPORT_TOPIC_PROMISES_HPP

#include <peerkit/data/error.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <support/promises.hpp>

namespace tests {

/// A call of `publish` or `publish_now`.
struct recorded_publish : call_outcome {
    std::uint32_t node = 0;
    std::optional<peerkit::duration> timeout{}; ///< none for `publish_now`
    bool fits_queue = true;                     ///< together with the publisher's other recent messages
    bool follows_publish = false;      ///< the publisher has called `publish`, which `publish_now` cannot evict
    std::size_t recipients = 0;        ///< matching subscriptions on running nodes
    std::size_t timely_deliveries = 0; ///< within `stable_periods::delivery_time`
};

/// What one subscription received from one run of a publisher.
struct topic_stream {
    struct arrival {
        std::size_t position = 0;      ///< among the publisher's messages with the prefix
        std::uint64_t lost_before = 0; ///< reported since the previous arrival
    };
    std::string name{};
    std::vector<arrival> arrivals{};
    std::uint64_t lost_after = 0;
    std::size_t published = 0;               ///< with the prefix
    std::optional<std::size_t> first_owed{}; ///< the publisher knew of the subscription from this position on
    bool has_foreign_message = false;        ///< one that was altered, was refused, or has another prefix
    bool both_running = false;
    std::vector<std::size_t> reliable{}; ///< the positions of the messages that `publish` accepted
    bool was_declared_dead = false;      ///< the publisher has considered the subscriber dead
};

struct topic_history {
    std::vector<topic_stream> streams;
    std::vector<recorded_publish> publishes;
    stable_periods stable;
};

namespace promises {

inline constexpr guarantee<topic_history, topic_stream> topics[]{
    {"a subscription gets only what was published with its prefix",
     [](auto const&, auto const& stream) { return !stream.has_foreign_message; }},
    {"published messages arrive at most once and in their order",
     [](auto const&, auto const& stream) {
         return std::ranges::adjacent_find(stream.arrivals, std::greater_equal{}, &topic_stream::arrival::position) ==
                stream.arrivals.end();
     }},
    {"a gap has exactly the messages that are missing",
     [](auto const&, auto const& stream) {
         auto const is_miscounted = [](auto const& before, auto const& next) {
             return next.position > before.position && next.position - before.position - 1 != next.lost_before;
         };
         return std::ranges::adjacent_find(stream.arrivals, is_miscounted) == stream.arrivals.end() &&
                (stream.arrivals.empty() || stream.arrivals.back().position + stream.lost_after < stream.published);
     }},
    {"while both run, each published message arrives or is reported as lost",
     [](auto const&, auto const& stream) {
         // Manual (docs/pubsub.md): "If the publisher crashes first, its queued messages are lost and no gap is
         // reported."
         if (!stream.both_running) return true;
         // Manual (docs/pubsub.md): "A subscription starts when the publisher learns of it through gossip, and
         // `subscribers(topic)` lists those it knows."
         std::size_t const first = stream.first_owed.value_or(stream.published);
         if (stream.arrivals.empty()) return first + stream.lost_after >= stream.published;
         return stream.arrivals.front().position <= first + stream.arrivals.front().lost_before &&
                stream.arrivals.back().position + 1 + stream.lost_after >= stream.published;
     }},
    {"a subscriber that stays alive gets every message that publish accepted",
     [](auto const&, auto const& stream) {
         // Manual (docs/pubsub.md): "`publish` does not wait for a subscriber that has been declared dead."
         if (!stream.both_running || stream.was_declared_dead) return true;
         return std::ranges::all_of(stream.reliable, [&](std::size_t position) {
             return position < stream.first_owed.value_or(stream.published) ||
                    std::ranges::binary_search(stream.arrivals, position, {}, &topic_stream::arrival::position);
         });
     }},
};

inline constexpr guarantee<topic_history, recorded_publish> publishes[]{
    {"a publish ends by its timeout",
     [](auto const&, auto const& call) { return has_one_result(call) && !ended_late(call); }},
    {"a publish fails only after waiting for a full queue",
     [](auto const&, auto const& call) {
         // Manual (docs/reference/delivery.md): "While `leave` is flushing, new sends, broadcasts and entry changes
         // fail with `not_running`."
         if (!call.error || (call.while_leaving && call.failed_with(gossip_error::not_running))) return true;
         // Manual (docs/pubsub.md): "Once the queue is full, `publish` waits for space, and fails with `queue_full`
         // after its timeout (five seconds by default)."
         // Manual (docs/pubsub.md): "It never evicts a message that `publish` accepted, and fails with `queue_full` if
         // it would have to."
         return call.failed_with(peerkit::data::data_error::queue_full) && !call.fits_queue &&
                (call.timeout ? call.waited >= *call.timeout : call.follows_publish);
     }},
    {"a stable cluster delivers every message that fits in the queue",
     [](auto const& all, auto const& call) {
         // Manual (docs/pubsub.md): "a burst that fits in the queue reaches every subscriber without a gap."
         return !call.fits_queue || !all.stable.cover(call.began, stable_periods::delivery_time) ||
                call.timely_deliveries >= call.recipients;
     }},
};

} // namespace promises

/// Returns the promises that do not hold, each once.
[[nodiscard]] inline std::vector<broken_promise> broken_promises(topic_history const& all) {
    auto const describe = [](recorded_publish const& call) {
        return "a publish at node " + std::to_string(call.node) + ", which reached " +
               std::to_string(call.timely_deliveries) + " of " + std::to_string(call.recipients) + " subscriptions, " +
               promises::describe_outcome(call);
    };
    std::vector<broken_promise> found;
    check_each(promises::topics, all, all.streams, std::mem_fn(&topic_stream::name), found);
    check_each(promises::publishes, all, all.publishes, describe, found);
    return found;
}

} // namespace tests

#endif
