// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What subscribers of topics get, and the options and counters of publishers.
#ifndef PEERKIT_DATA_TOPIC_HPP
#define PEERKIT_DATA_TOPIC_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// The greatest size of a published message.
inline constexpr std::size_t most_message = 61'184;

/// A message for a subscriber. The views are valid during the call of the handler.
struct topic_message {
    node_id const& from; ///< the publisher; no other member can send in its name
    std::string_view topic;
    byte_view payload;

    /// Returns the payload as text, without checking it.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(payload); }
};

/// Messages of one publisher that a subscription will never get. It is reported in their place in the order.
struct topic_gap {
    node_id from{};
    std::uint64_t count = 0;
};

/// How much a publisher keeps for its subscribers, and who may take part.
struct topic_options {
    /// What waits for the subscribers of one prefix. At least 128 KiB.
    std::size_t queue_bytes = std::size_t{4} << 20U;
    /// What waits for all of them together. At least `queue_bytes`.
    std::size_t total_bytes = std::size_t{64} << 20U;
    /// A subscriber that has taken nothing for so long does not hold up the publisher any more.
    duration stall_timeout = std::chrono::seconds{2};
    /// The members that may publish and subscribe. If it is empty, all may.
    std::vector<node_id> members{};
};

/// What the topics of a node have done since they were opened.
struct topic_counters {
    std::uint64_t published = 0;       ///< messages, also those without a subscriber
    std::uint64_t received = 0;        ///< messages, once for each prefix that they came for
    std::uint64_t lost = 0;            ///< messages in gaps
    std::uint64_t sent_bytes = 0;      ///< of this node's own messages, for all subscribers together
    std::uint64_t forwarded_bytes = 0; ///< of other publishers' messages, which this node has passed on
    std::size_t queued_bytes = 0;      ///< that wait for subscribers now
};

} // namespace data
PEERKIT_END_NAMESPACE

#endif
