// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Pub/sub messages: subscription announcements, batches, and fetches between subscribers.
#ifndef PEERKIT_DATA_PUBSUB_PUBSUB_MESSAGES_HPP
#define PEERKIT_DATA_PUBSUB_PUBSUB_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// Some of a member's subscribed prefixes, as the `part` of a `participant_entry`.
struct subscription_announcement {
    std::vector<std::string_view> prefixes{};

    /// The bytes that one prefix adds. Its length always fits in a one-byte varint.
    [[nodiscard]] static constexpr std::size_t size_of(std::string_view prefix) noexcept { return 1 + prefix.size(); }
    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<subscription_announcement> parse(byte_view bytes);
};

/// A message boundary in one publisher's stream for one prefix. Streams need not start at zero.
struct stream_position {
    std::uint64_t sequence = 0; ///< in messages
    std::uint64_t offset = 0;   ///< in encoded bytes

    friend auto operator<=>(stream_position const&, stream_position const&) = default;
};

/// Appends one published message. `suffix` is its topic without the batch's prefix.
inline void write_message(byte_sink& out, std::string_view suffix, byte_view payload) {
    out.text(suffix);
    out.block(payload);
}

/// Calls `visit(suffix, payload)` for each message. Stops and returns false if `visit` does, or if one is truncated.
template <typename Visit>
[[nodiscard]] bool for_each_message(byte_view messages, Visit&& visit) {
    byte_reader in{messages};
    while (in.remaining() != 0) {
        std::string_view const suffix = read_text(in);
        byte_view const payload = read_block(in);
        if (!in || !visit(suffix, payload)) return false;
    }
    return true;
}

/// Returns what follows the first `count` messages, which must exist.
[[nodiscard]] PEERKIT_DECL byte_view skip_messages(byte_view messages, std::uint64_t count) noexcept;

/// The subscriber from which to fetch a batch's messages, and the hash that authenticates them.
struct batch_source {
    node_id member{};
    std::uint64_t token = 0;
    std::size_t size = 0;
    std::array<std::byte, 32> hash{};
};

/// Consecutive messages from a publisher to a subscriber. An empty batch probes the subscriber or reports a gap.
struct batch_request {
    static constexpr request_kind kind = request_kind::batch;

    std::uint64_t publisher_token = 0;
    std::string prefix{};
    std::uint64_t acked = 0; ///< the first sequence number for which the publisher has no acknowledgement
    stream_position begin{}; ///< beyond `acked` if messages were evicted
    std::uint64_t count = 0;
    bool should_cache = false; ///< other subscribers may fetch these messages from the receiver
    std::optional<batch_source> source{};
    byte_view messages{}; ///< empty if there is a `source`
    /// An earlier batch is still in flight. `acked` is then the end of that batch, which must be delivered first.
    bool is_pipelined = false;

    /// Whether `encoded` is exactly `count` messages whose suffixes form valid topics with `prefix`.
    [[nodiscard]] PEERKIT_DECL bool describes(byte_view encoded) const noexcept;
    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<batch_request> parse(byte_view bytes);
};

/// A cumulative acknowledgement.
struct batch_response {
    std::uint64_t next_sequence = 0;
    /// How many pipelined batches the subscriber accepts. A credit of 0 is omitted.
    std::uint64_t credit = 0;

    void write(byte_sink& out) const {
        out.varint(next_sequence);
        if (credit != 0) out.varint(credit);
    }
    [[nodiscard]] PEERKIT_DECL static std::optional<batch_response> parse(byte_view bytes) noexcept;
};

/// Requests a byte range of a publisher's stream from another subscriber's cache. The response is that range. It has
/// no framing, so it can be written in several pieces.
struct fetch_batch_request {
    static constexpr request_kind kind = request_kind::fetch_batch;

    node_id publisher{};
    std::string_view prefix{};
    std::uint64_t offset = 0;
    std::uint64_t size = 0;

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<fetch_batch_request> parse(byte_view bytes) noexcept;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/pubsub/pubsub_messages.ipp>
#endif

#endif
