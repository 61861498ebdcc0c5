// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Epidemic broadcast: eager push to a few members, and lazy push to repair the misses.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCASTS_HPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCASTS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/messaging/broadcast_tallies.hpp>
#include <peerkit/gossip/messaging/message_store.hpp>
#include <peerkit/gossip/messaging/message_windows.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/broadcast_timestamp.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Epidemic broadcast of signed application messages, identified by origin, session and sequence number.
///
/// - **Eager push** (broadcasts.ipp). `send` signs a broadcast and stores it. `push_round` transmits it to this node's
///   successor (`peer_selector`) and then to random members. There, `on_broadcast` verifies, delivers and stores it,
///   and so pushes it on.
/// - **Lazy push** (broadcast_recovery.ipp). Members retain broadcasts for `tunables::message_keep`, and `offer_round`
///   lists their ids to a random member. Its `on_offer` fetches what it lacks: a few over UDP, more over TCP. A failed
///   fetch is retried at the next member that offers, or at the origin. Large broadcasts spread only this way.
///
/// Invariant: the application gets each broadcast at most once, and none from before this node started. A gap in an
/// origin's sequence that outlasts the retention time is reported as `broadcasts_lost`.
class broadcasts : component<connection_table, dial_backs, path_selector, peer_selector, policy_calls,
                             signature_checker, transport, updates> {
public:
    /// This node's broadcasts in flight span fewer sequence numbers than this, which is a documented limit.
    static constexpr std::uint64_t max_sequence_span = 256;

    PEERKIT_DECL broadcasts(tunables const& config, short_id self);
    void on_start(time_point now) noexcept { started_ = now; }

    /// Signs a broadcast and queues it for the next tick. Returns its sequence number, counted from 1.
    /// @par Errors those of `engine_core::broadcast`
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> send(context node, std::string_view topic, byte_view payload);

    PEERKIT_DECL void on_broadcast(context node, byte_view body, origin const& from, packet_notes& said, reply& answer);
    PEERKIT_DECL void on_offer(context node, byte_view body, origin const& from, reply& answer);
    PEERKIT_DECL void on_tally(context node, byte_view body, origin const& from);
    /// Sends the requested broadcasts that are still stored: on `conn`, or in a few datagrams if that is null.
    PEERKIT_DECL void on_fetch(context node, byte_view body, origin const& from, stream_state* conn);

    /// Sends the fetch that `conn` was dialled for. Returns false if the connection is no longer needed.
    [[nodiscard]] PEERKIT_DECL bool on_stream_opened(context node, stream_state& conn);
    /// The member dialled back: sends the fetch that was waiting for a connection.
    PEERKIT_DECL void on_connection(context node, stream_state& conn);
    /// `next`, a dial to another of the member's addresses, replaces `failed`.
    PEERKIT_DECL void on_redial(stream_id failed, stream_id next) noexcept;
    /// A fetch's connection closed. Whatever it did not deliver may now be fetched elsewhere.
    PEERKIT_DECL void on_stream_ended(short_id partner, time_point now) noexcept;

    /// Whether this node should have received the broadcast, and cannot confirm that it has.
    [[nodiscard]] bool lacks(short_id sender, std::uint64_t session, std::uint64_t sequence,
                             time_point sent) const noexcept {
        // Nothing is remembered about a stale session.
        return sent >= started_ && (windows_.fresh(sender, session, sequence) || windows_.stale(sender, session));
    }
    [[nodiscard]] message_store const& store() const noexcept { return store_; }
    [[nodiscard]] broadcast_tallies& tallies() noexcept { return tallies_; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept {
        return std::min({next_send_, next_report_, next_offer_, tallies_.next()});
    }
    PEERKIT_DECL void tick(context node);

    /// Whether any broadcast is still below its transmit limit.
    [[nodiscard]] bool pending(const_context node) const noexcept { return store_.pending(transmit_limit(node)); }
    /// Writes as many pending broadcasts as fit, least transmitted first. A large one is written as an offer.
    PEERKIT_DECL void fill(context node, slot to, wire::packet_writer& packet);
    /// Writes the ids of stored broadcasts and returns their count. The next offer starts with those that did not fit.
    PEERKIT_DECL std::size_t write_offer(const_context node, wire::packet_writer& packet);

    [[nodiscard]] std::uint64_t last_sent() const noexcept { return sequence_; }
    [[nodiscard]] std::uint64_t highest_of(short_id key, std::uint64_t session) const noexcept {
        return windows_.highest(key, session);
    }

    /// Stops forwarding and fetching the broadcasts of a member that is no longer admitted.
    PEERKIT_DECL void forget(short_id key) noexcept;
    /// Keeps a process pause from ageing the broadcasts that no other member has yet.
    void postpone(duration pause) noexcept { store_.postpone(pause); }
    /// 0, or the code of `message_windows` (61, 62) or `message_store` (63 to 65).
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using timestamp = wire::detail::broadcast_timestamp;

    static constexpr unsigned max_round_packets = 24;
    /// Broadcasts per UDP fetch, beyond which TCP is used. Also the limit on large broadcasts per TCP fetch.
    static constexpr std::size_t max_fetch_batch = 3;
    static constexpr std::size_t max_fetch_jobs = 4;
    static constexpr std::size_t max_missing = 256;
    static constexpr unsigned max_fetch_frames = 8; ///< per response; a member that lacks more asks again

    struct broadcast_id {
        short_id origin{};
        std::uint64_t session = 0;
        std::uint64_t sequence = 0;

        friend constexpr bool operator==(broadcast_id const&, broadcast_id const&) = default;
    };
    /// Known to exist, but not received yet.
    struct missing_broadcast : broadcast_id {
        time_point until{};   ///< when the fetch in flight times out
        short_id asked{};     ///< the target of that fetch
        time_point expires{}; ///< by then no member retains the broadcast
    };
    /// One member's claim that a broadcast predates this node's start.
    struct age_report : broadcast_id {
        short_id reporter{};
    };
    /// A fetch that is waiting for a TCP connection.
    struct fetch_job {
        stream_id stream{}; ///< the outgoing dial, or zero
        short_id from{};
        time_point until{};            ///< the deadline for the member to dial back
        bool awaits_dial_back = false; ///< the member accepts no connections, so it was not dialled
        std::array<wire::broadcast_range, 8> ranges{};
        std::size_t count = 0;
    };

    // broadcasts.ipp
    [[nodiscard]] PEERKIT_DECL bool can_accept_own(const_context node, std::size_t size, bool is_large) const noexcept;
    PEERKIT_DECL void retain(context node, wire::broadcast_view const& broadcast, std::optional<timestamp> const& stamp,
                             time_point sent);
    [[nodiscard]] PEERKIT_DECL static unsigned transmit_limit(const_context node) noexcept;
    PEERKIT_DECL void push_round(context node);
    [[nodiscard]] PEERKIT_DECL static slot random_target(context node, std::array<slot, 4>& recent);
    [[nodiscard]] PEERKIT_DECL bool is_stored(wire::broadcast_view const& broadcast) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool write_broadcast(const_context node, slot to, message_store::entry const& entry,
                                                    wire::packet_writer& packet) const;
    [[nodiscard]] PEERKIT_DECL timestamp sign_timestamp(context node, wire::broadcast_view const& broadcast) const;
    [[nodiscard]] PEERKIT_DECL bool is_proven_fresh(context node, wire::broadcast_view const& broadcast,
                                                    std::optional<timestamp> const& stamp, short_id forwarder) const;
    PEERKIT_DECL void refetch_from_origin(context node, wire::broadcast_view const& broadcast, origin const& from);
    [[nodiscard]] PEERKIT_DECL bool is_age_corroborated(const_context node, wire::broadcast_view const& broadcast,
                                                        short_id reporter) noexcept;

    // broadcast_recovery.ipp
    PEERKIT_DECL void offer_round(context node);
    [[nodiscard]] PEERKIT_DECL static std::size_t ranges_that_fit(wire::packet_writer const& packet) noexcept;
    [[nodiscard]] PEERKIT_DECL duration offer_delay(const_context node, std::size_t offered) const noexcept;
    PEERKIT_DECL void track_missing(const_context node, wire::broadcast_range const& range, short_id asked,
                                    time_point until);
    [[nodiscard]] PEERKIT_DECL bool fetch_from_origins(context node);
    [[nodiscard]] PEERKIT_DECL bool fetch_over_tcp(context node, slot from,
                                                   std::span<wire::broadcast_range const> wanted);
    PEERKIT_DECL static void send_fetch(context node, stream_state& conn,
                                        std::span<wire::broadcast_range const> wanted);
    [[nodiscard]] PEERKIT_DECL static ip_endpoint reply_address(const_context node, slot to,
                                                                origin const& from) noexcept;
    PEERKIT_DECL void schedule_loss_report(const_context node) noexcept;
    PEERKIT_DECL void report_losses(context node);

    message_windows windows_; ///< duplicate detection, gaps and a rate limit, per origin
    message_store store_;     ///< retained broadcasts and their transmit counts
    token_bucket send_limit_;
    shared_bucket verify_limit_;
    shared_bucket fetch_limit_{200, 200};
    time_point started_{};
    std::uint64_t sequence_ = 0; ///< of this node's latest broadcast
    std::vector<std::byte> sign_buffer_;

    time_point next_send_ = never;
    time_point next_report_ = never;
    time_point next_offer_ = never;
    broadcast_tallies tallies_;
    wire::broadcast_range offer_cursor_{}; ///< the last range of the latest offer

    membership::detail::plain_vector<fetch_job> fetch_jobs_;
    membership::detail::plain_vector<missing_broadcast> missing_; ///< overwritten in rotation once full
    std::size_t missing_cursor_ = 0;
    std::array<age_report, 32> age_reports_{};
    std::size_t age_report_cursor_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
