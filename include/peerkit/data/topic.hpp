// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Pub/sub messages, gaps, options and counters.
#ifndef PEERKIT_DATA_TOPIC_HPP
#define PEERKIT_DATA_TOPIC_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// Maximum payload of a published message, in bytes.
inline constexpr std::size_t most_message = 61'184;

/// A message delivered to a subscription. Its fields are valid only until the handler finishes.
struct topic_message {
    node_id const& from; ///< the publisher, which other members cannot impersonate
    std::string_view topic;
    byte_view payload;

    /// Returns the payload as text, without validating its encoding.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(payload); }
};

/// Reports that a subscription missed `count` consecutive messages from one publisher. It is delivered in their place.
struct topic_gap {
    node_id from{};
    std::uint64_t count = 0;
};

/// Queue limits and access control for pub/sub.
struct topic_options {
    /// Size of the publisher's queue per subscribed prefix, in bytes. At least 128 KiB.
    std::size_t queue_bytes = std::size_t{4} << 20U;
    /// Size of all queues together, in bytes. At least `queue_bytes`. Waiting `publish` calls may hold as much again.
    std::size_t total_bytes = std::size_t{64} << 20U;
    /// Opts out of backpressure from a live subscriber that has been unresponsive, or busy with one batch of up to
    /// 60 KiB, for this long. It can then lose messages that `publish` accepted. Up to 30 seconds in transit do not
    /// count. Must be positive; by default there is no limit.
    duration stall_timeout = duration::max();
    /// The members that may publish and subscribe. Empty allows all.
    std::vector<node_id> members{};
};

/// A node's statistics for one subscribed prefix. The counts restart when its subscriptions end.
struct prefix_stats {
    std::size_t subscribers = 0;  ///< live members, including this node
    std::uint64_t published = 0;  ///< matching messages from this node
    std::size_t queued_bytes = 0; ///< of this node's messages
    std::uint64_t received = 0;
    std::uint64_t lost = 0; ///< messages that this node missed
};

/// A node's statistics since it opened pub/sub.
struct topic_counters {
    std::uint64_t published = 0;       ///< messages published, even if nobody subscribed
    std::uint64_t received = 0;        ///< messages received, counted once per matching prefix
    std::uint64_t lost = 0;            ///< messages that this node missed
    std::uint64_t sent_bytes = 0;      ///< own messages sent to subscribers, including retransmissions
    std::uint64_t forwarded_bytes = 0; ///< other publishers' messages forwarded to subscribers
    std::size_t queued_bytes = 0;      ///< current size of all queues
};

} // namespace data
PEERKIT_END_NAMESPACE

#endif
