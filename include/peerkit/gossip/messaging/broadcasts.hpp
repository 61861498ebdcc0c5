// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Epidemic broadcast: eager push to a few members, and lazy push to repair the misses.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCASTS_HPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCASTS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/messaging/broadcast_pacer.hpp>
#include <peerkit/gossip/messaging/broadcast_tallies.hpp>
#include <peerkit/gossip/messaging/message_store.hpp>
#include <peerkit/gossip/messaging/message_windows.hpp>
#include <peerkit/gossip/messaging/unbatched_members.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/broadcast_batch.hpp>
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
/// - **Batching** (broadcast_sending.ipp). `send` adds a broadcast to the open batch, which is signed and stored when
///   it is full or at the next tick. Under load, `broadcast_pacer` first keeps batches open longer and then refuses
///   senders. A broadcast is signed singly if it is too large for a batch, or if a member cannot read batches.
/// - **Eager push** (broadcasts.ipp). `push_round` transmits what is stored to this node's successor (`peer_selector`)
///   and then to random members. There, `on_broadcast` verifies, delivers and stores it, and so pushes it on.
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

    /// Queues a broadcast for the next tick. Returns its sequence number, counted from 1.
    /// @par Errors those of `engine_core::broadcast`
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> send(context node, std::string_view topic, byte_view payload);
    /// Signs and stores the open batch, unless there is none or the store has no room yet.
    PEERKIT_DECL void sign_batch(context node);
    /// Call for each record of another member that the table stores.
    PEERKIT_DECL void on_record(const_context node, slot at, bool is_new_session);

    /// Handles a `broadcast` or `batch` message.
    PEERKIT_DECL void on_broadcast(context node, wire::message const& message, origin const& from, packet_notes& said,
                                   reply& answer);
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
    /// See `engine_core::for_each_own_broadcast`.
    template <typename F>
    void for_each_own(F& f) const {
        auto const list = [&](std::uint64_t session, std::uint64_t first, std::uint64_t count, time_point sent) {
            for (std::uint64_t sequence = first; sequence < first + count; ++sequence) {
                if (sequence_ - sequence < max_flushed) f(session, sequence, sent);
            }
        };
        store_.for_each_own([&](message_store::entry const& e) { list(e.session, e.sequence, e.count, e.since); });
        list(batch_.session(), batch_.first(), batch_.count(), batch_began_);
    }
    [[nodiscard]] broadcast_tallies& tallies() noexcept { return tallies_; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept {
        return std::min({next_signature_, next_send_, next_report_, next_offer_, tallies_.next()});
    }
    PEERKIT_DECL void tick(context node);

    /// Whether any broadcast is still below its transmit limit.
    [[nodiscard]] bool pending(const_context node) const noexcept { return store_.pending(transmit_limit(node)); }
    /// Writes as many pending broadcasts as fit, least transmitted first. A large one is written as an offer.
    /// Returns the number of entries that count as transmitted.
    PEERKIT_DECL std::size_t fill(context node, slot to, wire::packet_writer& packet);
    /// Writes the ids of the stored broadcasts that `to`, which may be `no_slot`, can fetch here. Returns how many
    /// entries of the store that covers. The next offer starts with those that did not fit.
    PEERKIT_DECL std::size_t write_offer(const_context node, slot to, wire::packet_writer& packet);

    [[nodiscard]] std::uint64_t last_sent() const noexcept { return sequence_; }
    [[nodiscard]] std::uint64_t highest_of(short_id key, std::uint64_t session) const noexcept {
        return windows_.highest(key, session);
    }

    /// Stops forwarding and fetching the broadcasts of a member that is no longer admitted.
    PEERKIT_DECL void forget(short_id key) noexcept;
    /// Keeps a process pause from ageing the broadcasts that no other member has yet.
    void postpone(duration pause) noexcept {
        store_.postpone(pause);
        batch_began_ = saturating_add(batch_began_, pause);
    }
    /// 0, or the code of `message_windows` (61, 62) or `message_store` (63 to 65).
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using batch_layout = wire::detail::batch_layout;
    using signed_broadcasts = wire::detail::signed_broadcasts;
    using timestamp = wire::detail::broadcast_timestamp;

    static constexpr unsigned max_round_packets = 24;
    static constexpr std::size_t max_challenged = 8;
    static constexpr std::uint64_t max_flushed = 1024; ///< bounds the round trips of a flush
    /// Broadcasts per UDP fetch, beyond which TCP is used. Also how many of the largest make one TCP fetch.
    static constexpr std::size_t max_fetch_batch = 3;
    static constexpr std::uint32_t fetches_per_second = 200; ///< sent, and as many answered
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

    /// An entry of the store, and which of its broadcasts a fetch still asks for, as `entry::bits_below(last())`.
    struct fetched_entry {
        std::size_t index = 0;
        std::uint64_t bits = 0;
    };
    /// A push target that got only a challenge, because its address was not proven.
    struct challenged_member {
        slot at = no_slot;
        time_point until{};
    };

    // broadcast_sending.ipp
    [[nodiscard]] PEERKIT_DECL bool can_accept_own(const_context node, std::size_t size, bool is_large) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_congested(const_context node, bool is_large) const noexcept;
    PEERKIT_DECL void count_load(const_context node, signed_broadcasts const& unit, time_point sent) noexcept;
    PEERKIT_DECL void begin_batch(const_context node, std::uint64_t session) noexcept;
    PEERKIT_DECL void sign_batch_when_due(context node);
    [[nodiscard]] PEERKIT_DECL std::uint64_t wall_time(const_context node) const noexcept;
    [[nodiscard]] PEERKIT_DECL static crypto::signature sign(context node, std::string_view domain, byte_view bytes);
    [[nodiscard]] PEERKIT_DECL result<wire::broadcast_view> sign_single(context node, std::uint64_t session,
                                                                        std::uint64_t sequence, std::string_view topic,
                                                                        byte_view payload);
    [[nodiscard]] PEERKIT_DECL static timestamp sign_timestamp(context node, wire::broadcast_view const& broadcast,
                                                               std::uint64_t time);

    // broadcasts.ipp
    PEERKIT_DECL void retain(context node, signed_broadcasts const& unit, std::optional<timestamp> const& stamp,
                             time_point sent);
    [[nodiscard]] PEERKIT_DECL static unsigned transmit_limit(const_context node) noexcept;
    PEERKIT_DECL void push_round(context node);
    [[nodiscard]] PEERKIT_DECL bool push_to(context node, slot to);
    [[nodiscard]] PEERKIT_DECL slot take_proven_target(context node);
    [[nodiscard]] PEERKIT_DECL static slot random_target(context node, std::array<slot, 4>& recent);
    [[nodiscard]] PEERKIT_DECL static bool write_broadcast(const_context node, slot to,
                                                           message_store::entry const& entry, byte_view bytes,
                                                           wire::packet_writer& packet);
    [[nodiscard]] PEERKIT_DECL static result<signed_broadcasts> parse(wire::message const& message) noexcept;
    PEERKIT_DECL void deliver(context node, signed_broadcasts const& unit, node_id const& author, bool predates_start);
    [[nodiscard]] PEERKIT_DECL bool is_stored(signed_broadcasts const& unit) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_proven_fresh(context node, signed_broadcasts const& unit,
                                                    std::optional<timestamp> const& stamp, short_id forwarder) const;
    PEERKIT_DECL void refetch_from_origin(context node, signed_broadcasts const& unit, origin const& from);
    [[nodiscard]] PEERKIT_DECL bool is_age_corroborated(const_context node, signed_broadcasts const& unit,
                                                        short_id reporter) noexcept;

    // broadcast_recovery.ipp
    PEERKIT_DECL void offer_round(context node);
    [[nodiscard]] PEERKIT_DECL bool offer_own_batches(context node);
    [[nodiscard]] PEERKIT_DECL static std::size_t ranges_that_fit(wire::packet_writer const& packet) noexcept;
    [[nodiscard]] PEERKIT_DECL duration offer_delay(const_context node, std::size_t offered) const noexcept;
    PEERKIT_DECL void track_missing(const_context node, wire::broadcast_range const& range, short_id asked,
                                    time_point until);
    [[nodiscard]] PEERKIT_DECL bool fetch_from_origins(context node);
    [[nodiscard]] PEERKIT_DECL bool fetch_gaps(context node);
    [[nodiscard]] PEERKIT_DECL std::size_t large_per_fetch() const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_fetch_blocked(context node, slot from);
    [[nodiscard]] PEERKIT_DECL static stream_state* shared_connection(context node, slot with);
    [[nodiscard]] PEERKIT_DECL bool fetch_over_tcp(context node, slot from,
                                                   std::span<wire::broadcast_range const> wanted);
    PEERKIT_DECL static void send_fetch(context node, stream_state& conn,
                                        std::span<wire::broadcast_range const> wanted);
    [[nodiscard]] PEERKIT_DECL static ip_endpoint reply_address(const_context node, slot to,
                                                                origin const& from) noexcept;
    PEERKIT_DECL void find_fetched(wire::range_list_view const& wanted, bool includes_large);
    [[nodiscard]] PEERKIT_DECL bool write_singly(context node, origin const& from, slot to, fetched_entry& fetched,
                                                 wire::packet_writer& packet);
    PEERKIT_DECL void schedule_loss_report(const_context node) noexcept;
    PEERKIT_DECL void report_losses(context node);

    message_windows windows_; ///< duplicate detection, gaps and a rate limit, per origin
    message_store store_;     ///< retained broadcasts and their transmit counts
    token_bucket send_limit_;
    shared_bucket verify_limit_;
    shared_bucket resign_limit_; ///< for `write_singly`
    shared_bucket fetch_limit_{fetches_per_second, fetches_per_second};
    shared_bucket serve_limit_{fetches_per_second, fetches_per_second};
    time_point burst_ends_{}; ///< when this node's signatures so far would have ended at `broadcasts_per_second`
    time_point last_received_{};
    time_point silence_ended_{}; ///< when broadcasts last began to arrive again
    broadcast_pacer signature_pacer_;
    broadcast_pacer large_pacer_; ///< for the bytes of large broadcasts
    time_point started_{};
    std::uint64_t sequence_ = 0; ///< of this node's latest broadcast
    std::vector<std::byte> sign_buffer_;

    wire::detail::batch_writer batch_; ///< broadcasts that are accepted, but not signed yet
    time_point batch_began_{};
    bool is_batch_closed_ = false;                      ///< the next broadcast must begin a new batch
    time_point batches_kept_until_ = time_point::min(); ///< when this node's latest batch expires
    unbatched_members unbatched_;

    time_point next_signature_ = never;
    time_point next_send_ = never;
    time_point next_report_ = never;
    time_point next_offer_ = never;
    broadcast_tallies tallies_;
    wire::broadcast_range offer_cursor_{}; ///< the last range of the latest offer
    wire::broadcast_range gap_cursor_{};   ///< the last range that `fetch_gaps` asked for
    time_point last_eviction_ = time_point::min();
    std::size_t large_size_ = limits::payload; ///< of recent large broadcasts: rises at once, and falls gradually

    membership::detail::plain_vector<challenged_member> challenged_;
    membership::detail::plain_vector<fetched_entry> fetched_; ///< scratch space of `on_fetch`
    membership::detail::plain_vector<fetch_job> fetch_jobs_;
    membership::detail::plain_vector<missing_broadcast> missing_; ///< overwritten in rotation once full
    std::size_t missing_cursor_ = 0;
    std::array<age_report, 32> age_reports_{};
    std::size_t age_report_cursor_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
