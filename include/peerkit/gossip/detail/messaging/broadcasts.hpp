// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a broadcast reaches every member: sent to a few, forwarded by each, offered to those that missed it.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGING_BROADCASTS_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGING_BROADCASTS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detail/messaging/broadcast_tallies.hpp>
#include <peerkit/gossip/detail/messaging/message_store.hpp>
#include <peerkit/gossip/detail/messaging/message_windows.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_table.hpp>
#include <peerkit/wire/detail/broadcast_timestamp.hpp>
#include <peerkit/wire/message.hpp>
#include <peerkit/wire/user_message.hpp>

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

/// Broadcasts of one node: its own, and those of others that it forwards.
///
/// 1. **Send.** The origin signs a broadcast and sends it to `tunables::fan_out` members. Each of them hands it to its
///    host and does the same. The first copy always goes to the next member in the order of keys, so that together the
///    first copies reach every member; the others go to random members.
/// 2. **Offer.** Every member keeps broadcasts for `tunables::message_keep` and now and then offers another member a
///    list of them. That member fetches what it missed: a few by datagram, more over a stream.
/// 3. **Fetch.** Large broadcasts are never pushed. They are only offered, and fetched over a stream. What cannot be
///    fetched from the member that offered it is fetched from the next one that does, or from the origin.
///
/// `message_windows` knows which broadcasts were received, so that the host gets each once. A node does not get
/// broadcasts that are older than its own start. A gap that lasts for `tunables::message_keep` is reported as lost.
/// `broadcast_tallies` shows members the gaps that they cannot see by themselves.
class broadcasts
    : component<connection_table, dial_backs, path_selector, policy_calls, signature_checker, transport, updates> {
public:
    /// The sequences of this node's broadcasts that are being sent differ by less than this. Members of release 0.1c
    /// and before do not accept a broadcast that is so far behind the newest.
    static constexpr std::uint64_t max_sequence_span = 256;

    PEERKIT_DECL broadcasts(tunables const& numbers, short_id self);

    /// The node starts: broadcasts sent before are not for it.
    void on_start(time_point now) noexcept { began_ = now; }

    /// Signs a broadcast of this node, which goes out with the next tick. Gives its number, counted from 1.
    /// @par Errors those of `engine_core::broadcast`
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> send(context node, std::string_view topic, byte_view payload);

    // Messages of others.
    PEERKIT_DECL void on_broadcast(context node, byte_view body, origin const& from, reply& answer);
    PEERKIT_DECL void on_offer(context node, byte_view body, origin const& from, reply& answer);
    PEERKIT_DECL void on_tally(context node, byte_view body, origin const& from);
    /// Sends what a member asks for, as far as it is still kept: a few datagrams, or all of it on `stream`.
    PEERKIT_DECL void on_fetch(context node, byte_view body, origin const& from, stream_state* stream);

    // Streams that were dialled to fetch broadcasts.
    /// Asks for them. False if the stream is not needed any more.
    [[nodiscard]] PEERKIT_DECL bool on_stream_opened(context node, stream_state& s);
    /// The member that a stream could not connect to has connected itself: asks for them there.
    PEERKIT_DECL void on_connection(context node, stream_state& s);
    /// Another address of the same member is being dialled in place of `failed`.
    PEERKIT_DECL void on_redial(stream_id failed, stream_id next) noexcept;
    /// The stream to a member has ended: what did not arrive can be fetched from others.
    PEERKIT_DECL void on_stream_ended(short_id partner, time_point now) noexcept;

    /// Whether a broadcast that was sent at that time is meant for this run of the node, and has not arrived.
    [[nodiscard]] bool lacks(short_id sender, std::uint64_t session, std::uint64_t sequence,
                             time_point sent) const noexcept {
        // Those of a session that is over are refused, so this node cannot tell that it has them.
        return sent >= began_ && (windows_.fresh(sender, session, sequence) || windows_.stale(sender, session));
    }
    /// The broadcasts that are kept.
    [[nodiscard]] message_store const& store() const noexcept { return store_; }
    [[nodiscard]] broadcast_tallies& tallies() noexcept { return tallies_; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept {
        return std::min({next_send_, next_report_, next_offer_, tallies_.next()});
    }
    PEERKIT_DECL void tick(context node);

    /// Whether some broadcast was not sent to enough members yet.
    [[nodiscard]] bool pending(const_context node) const noexcept { return store_.pending(copies(node)); }
    /// Writes which broadcasts are kept here, so that the receiver can ask for those that it missed.
    /// Returns how many it names. Those that do not fit come first in the next offer.
    PEERKIT_DECL std::size_t write_offer(const_context node, wire::packet_writer& packet);
    /// Writes broadcasts that are still being sent, and names of large ones, as far as they fit.
    PEERKIT_DECL void fill(context node, membership::slot to, wire::packet_writer& packet);

    /// A member is not admitted any more: its broadcasts are neither forwarded nor fetched.
    PEERKIT_DECL void forget(short_id key) noexcept;
    /// The process did not run for so long.
    void postpone(duration by) noexcept { store_.postpone(by); }
    /// Loads ahead what most calls need.
    void prefetch_deadlines() const noexcept { prefetch(&next_send_, &next_offer_ + 1); }
    /// 0, or the code of `message_windows` (61, 62) or `message_store` (63 to 65).
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using timestamp = wire::detail::broadcast_timestamp;

    /// Datagrams that one round sends, at most.
    static constexpr unsigned most_packets = 24;
    /// More missed broadcasts than this are fetched over a stream; of large ones no more than this over one stream.
    static constexpr std::size_t most_fetched = 3;
    static constexpr std::size_t most_fetch_streams = 4;
    static constexpr std::size_t most_missing = 256;
    /// Frames that answer one fetch. A member that lacks more asks again.
    static constexpr unsigned most_fetched_frames = 8;

    struct name {
        short_id origin{};
        std::uint64_t session = 0;
        std::uint64_t sequence = 0;

        friend constexpr bool operator==(name const&, name const&) = default;
    };
    /// A broadcast that was offered and is not here yet.
    struct missing : name {
        time_point until{};    ///< it may be on its way: not asked for again before
        short_id asked{};      ///< by that member
        time_point given_up{}; ///< no member keeps it any more
    };
    /// A broadcast that one member reports as older than this run of the node.
    struct reported_old : name {
        short_id by{};
    };
    /// What is to be fetched from a member as soon as there is a stream to it.
    struct fetch_job {
        stream_id stream{}; ///< that was dialled for it; zero: none
        short_id from{};
        time_point until{};     ///< so long it waits for the member to connect
        bool only_asks = false; ///< the member accepts no connections, so nothing was dialled
        std::array<wire::broadcast_range, 8> ranges{};
        std::size_t count = 0;
    };

    [[nodiscard]] PEERKIT_DECL static unsigned copies(const_context node) noexcept;
    [[nodiscard]] PEERKIT_DECL bool has_room(const_context node, std::size_t size, bool large) const noexcept;
    PEERKIT_DECL void keep(context node, wire::broadcast_view const& what, std::optional<timestamp> const& stamp,
                           time_point sent);
    PEERKIT_DECL void send_round(context node);
    PEERKIT_DECL void arm_report(const_context node) noexcept;
    PEERKIT_DECL void report_losses(context node);
    [[nodiscard]] PEERKIT_DECL slot next_in_order(const_context node) noexcept;
    [[nodiscard]] PEERKIT_DECL slot random_receiver(context node, std::array<slot, 4>& latest) noexcept;
    [[nodiscard]] PEERKIT_DECL bool write(const_context node, slot to, message_store::entry const& what,
                                          wire::packet_writer& packet) const;
    PEERKIT_DECL void offer(context node);
    [[nodiscard]] PEERKIT_DECL static std::size_t ranges_that_fit(wire::packet_writer const& packet) noexcept;
    [[nodiscard]] PEERKIT_DECL duration offer_gap(const_context node, std::size_t named) const noexcept;
    /// @param asked the member from which it may be on its way until then; none if it was not asked for
    PEERKIT_DECL void note_missing(const_context node, wire::broadcast_range const& what, short_id asked,
                                   time_point until);
    [[nodiscard]] PEERKIT_DECL bool fetch_from_origins(context node);
    [[nodiscard]] PEERKIT_DECL bool fetch_by_stream(context node, slot from,
                                                    std::span<wire::broadcast_range const> wanted);
    PEERKIT_DECL static void ask(context node, stream_state& s, std::span<wire::broadcast_range const> wanted);
    [[nodiscard]] PEERKIT_DECL static ip_endpoint way_back(const_context node, slot to, origin const& from) noexcept;

    // impl/broadcast_freshness.ipp
    [[nodiscard]] PEERKIT_DECL timestamp sign_timestamp(context node, wire::broadcast_view const& broadcast) const;
    [[nodiscard]] PEERKIT_DECL bool is_proven_fresh(context node, wire::broadcast_view const& broadcast,
                                                    std::optional<timestamp> const& stamp, short_id forwarder) const;
    PEERKIT_DECL void ask_origin(context node, wire::broadcast_view const& broadcast, origin const& from);
    [[nodiscard]] PEERKIT_DECL bool agrees_on_age(const_context node, wire::broadcast_view const& what,
                                                  short_id reporter) noexcept;

    message_windows windows_; ///< which broadcasts were received
    message_store store_;     ///< the broadcasts that are kept
    token_bucket own_;        ///< broadcasts that this node may send
    shared_bucket verifies_;
    shared_bucket fetches_{200, 200};
    time_point began_{};
    std::uint64_t sequence_ = 0; ///< of the last broadcast of this node
    std::vector<std::byte> room_;

    time_point next_send_ = never;
    time_point next_report_ = never; ///< of lost broadcasts
    time_point next_offer_ = never;
    broadcast_tallies tallies_;
    slot next_in_order_ = no_slot;
    std::uint64_t order_version_ = 0; ///< of the members, when `next_in_order_` was found
    wire::broadcast_range offered_{}; ///< the last one of the latest offer

    membership::detail::plain_vector<fetch_job> fetching_;
    membership::detail::plain_vector<missing> missing_; ///< at most `most_missing`
    std::size_t missing_at_ = 0;
    std::array<reported_old, 32> reported_old_{};
    std::size_t reported_old_at_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
