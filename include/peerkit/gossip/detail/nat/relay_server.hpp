// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a relay does: passes datagrams and streams on between two members.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_RELAY_SERVER_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_RELAY_SERVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A relay passes on what one member has sealed for another, so it can neither read nor change it. It sends a datagram
/// only to an address at which the receiver has answered, and never to another relay. It dials no one: it joins two
/// streams whose members have both asked for each other.
class relay_server : component<connection_table, path_selector, transport> {
public:
    PEERKIT_DECL explicit relay_server(relay_limits const& chosen) noexcept;

    /// Whether this node announces that it relays.
    [[nodiscard]] bool is_enabled() const noexcept { return willing_; }
    /// Streams that were joined end when the node is not willing any more.
    PEERKIT_DECL void set_enabled(context node, bool willing);

    /// Sends the packet of a member on to the receiver that it names.
    PEERKIT_DECL void forward_datagram(context node, short_id sender, wire::detail::relayed_frame const& what,
                                       byte_view packet);

    /// The member of an accepted stream wants to be joined with another one. Takes the stream from the engine, or
    /// closes it.
    PEERKIT_DECL void splice(context node, stream_state const& s, short_id other);
    /// Inputs of streams that the engine does not have.
    /// @{
    PEERKIT_DECL void on_frame(context node, stream_id id, byte_view frame);
    PEERKIT_DECL void on_closed(context node, stream_id id);
    /// @}
    /// A member is not known any more.
    PEERKIT_DECL void forget(context node, short_id key);
    /// Closes the streams that were authenticated with a network key.
    void on_key_removed(context node, std::uint32_t key_id) {
        end_each(node, [&](leg const& relayed) { return relayed.key_id == key_id; });
    }

    /// Does what is due. Returns when to call it again.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);

private:
    /// Bytes per second and member for probes, which must pass when the other budget is used up.
    static constexpr std::uint32_t probe_bytes = 32U << 10U;
    /// Bytes that may wait for their budget on all streams. Members slow down long before.
    static constexpr std::size_t most_waiting = std::size_t{32} << 20U;
    static constexpr duration release_gap = std::chrono::milliseconds{10};

    struct budgets {
        token_bucket probes, datagrams, streams;
    };
    /// The stream of one member.
    struct leg {
        stream_id id{};
        stream_id other{}; ///< of the member beyond; zero until that has come
        short_id sender{};
        short_id beyond{};
        std::uint32_t key_id = 0; ///< the network key that authenticated the sender
        time_point deadline{};
        std::vector<std::byte> waiting{}; ///< frames of the sender, each with its length in front
        std::size_t released = 0;         ///< bytes at the front of `waiting` that were passed on
    };

    [[nodiscard]] PEERKIT_DECL budgets& budgets_of(short_id key);
    [[nodiscard]] PEERKIT_DECL leg* find(stream_id id) noexcept;
    /// Passes a frame on, if the budget of its sender allows that.
    [[nodiscard]] PEERKIT_DECL bool write(context node, leg const& from, byte_view frame);
    /// The same for the oldest frame that waits.
    [[nodiscard]] PEERKIT_DECL bool release(context node, leg& from);
    /// Closes a stream and the one that it is joined with.
    PEERKIT_DECL void end(context node, stream_id id, bool is_closed = false);
    template <typename Ends>
    void end_each(context node, Ends ends) {
        while (leg const* const found = legs_.find_if(ends)) end(node, found->id);
    }

    relay_limits limits_;
    bool willing_ = false;
    std::unordered_map<short_id, budgets> budgets_;
    membership::detail::plain_vector<leg> legs_;
    std::size_t waiting_ = 0; ///< bytes on all legs
    std::size_t turn_ = 0;    ///< the leg that gets the budget of its sender first
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
