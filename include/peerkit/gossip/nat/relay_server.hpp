// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The relay: forwards datagrams and TCP frames between two members.
#ifndef PEERKIT_GOSSIP_NAT_RELAY_SERVER_HPP
#define PEERKIT_GOSSIP_NAT_RELAY_SERVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A relay in the style of TURN. It forwards what one member has sealed for another, so it can neither read nor modify
/// it, and it rate-limits each sender with token buckets.
///
/// A datagram goes only to an address that is proven for the receiver, and never through a second relay. The relay
/// never dials for this purpose: it splices two inbound connections, or *legs*, whose members asked for each other.
class relay_server : component<connection_table, path_selector, transport> {
public:
    explicit relay_server(relay_limits const& rate_limits) noexcept : limits_{rate_limits} {}

    /// Whether this node announces the relay capability.
    [[nodiscard]] bool is_enabled() const noexcept { return enabled_; }
    /// Disabling closes all legs.
    PEERKIT_DECL void set_enabled(context node, bool enabled);

    /// Forwards `packet`, whose parsed header is `header`, to the receiver named there.
    PEERKIT_DECL void forward_datagram(context node, short_id sender, wire::detail::relayed_frame const& header,
                                       byte_view packet);
    /// Turns an accepted connection into a leg towards `target`, or closes it. Either way it leaves `connection_table`.
    PEERKIT_DECL void splice(context node, stream_state const& connection, short_id target);
    /// Call these two for any connection that is not in `connection_table`.
    PEERKIT_DECL void on_frame(context node, stream_id id, byte_view frame);
    void on_closed(context node, stream_id id) { close(node, id, true); }
    /// Closes a member's legs and discards its rate limits.
    PEERKIT_DECL void forget(context node, short_id key);
    /// Closes the legs that were authenticated with a removed network key.
    void on_key_removed(context node, std::uint32_t key_id) {
        close_if(node, [&](relay_leg const& leg) { return leg.key_id == key_id; });
    }
    /// Returns the next deadline.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);

private:
    /// A separate allowance per sender, so that a member that exceeds its rate limit is not declared dead for it.
    static constexpr std::uint32_t probe_bytes_per_second = 32U << 10U;
    /// For all legs together. Well-behaved senders slow down long before this.
    static constexpr std::size_t max_queued_bytes = std::size_t{32} << 20U;
    static constexpr duration drain_interval = std::chrono::milliseconds{10};

    struct sender_buckets {
        token_bucket probes, datagrams, frames;
    };
    struct relay_leg {
        stream_id id{};
        stream_id peer{}; ///< the target's leg; zero until the target has connected
        short_id sender{};
        short_id target{};
        std::uint32_t key_id = 0; ///< the network key that authenticated the sender
        time_point deadline{};
        std::vector<std::byte> queue{}; ///< the sender's frames, each with a length prefix
        std::size_t forwarded = 0;      ///< bytes at the front of `queue` that are no longer needed
    };

    [[nodiscard]] PEERKIT_DECL sender_buckets& buckets_of(short_id key);
    [[nodiscard]] PEERKIT_DECL relay_leg* find(stream_id id) noexcept;
    /// Returns false if the sender's rate limit does not allow the frame yet.
    [[nodiscard]] PEERKIT_DECL bool try_forward(context node, relay_leg const& from, byte_view frame);
    /// Returns whether it forwarded the oldest queued frame.
    [[nodiscard]] PEERKIT_DECL bool forward_queued(context node, relay_leg& from);
    /// Closes a leg and its peer.
    PEERKIT_DECL void close(context node, stream_id id, bool already_closed = false);
    template <typename Predicate>
    void close_if(context node, Predicate matches) {
        while (relay_leg const* const leg = legs_.find_if(matches)) close(node, leg->id);
    }

    relay_limits limits_;
    bool enabled_ = false;
    std::unordered_map<short_id, sender_buckets> buckets_;
    membership::detail::plain_vector<relay_leg> legs_;
    std::size_t queued_bytes_ = 0;
    std::size_t last_served_ = 0; ///< round-robin position in `legs_`
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
