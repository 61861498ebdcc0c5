// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Anti-entropy with Merkle-style range digests.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_DIGEST_SYNC_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_DIGEST_SYNC_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/dissemination/departures.hpp>
#include <peerkit/gossip/dissemination/exchange_partners.hpp>
#include <peerkit/gossip/members/table_comparison.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/digest.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Anti-entropy: repairs what gossip missed by periodically comparing range digests with a random member.
///
/// 1. The initiator sends its member count and root digest in one datagram.
/// 2. On a mismatch, the two take turns sending the digests (`sums`) of ever smaller id ranges, as in a Merkle tree.
/// 3. Once the differing ranges are small, one side sends a `listing` of their members.
/// 4. The other pushes its newer records, pulls those that it lacks, and compares entries by their hashes (`marks`).
///
/// The same round compares the `departures`, under a digest of their own that nodes of release 0.4 skip.
///
/// Every packet is self-contained, so only the first is repeated: the next round makes up for other losses. If nearly
/// everything differs, the nodes fall back to `push_pull`, or fetch members in batches if TCP does not connect.
///
/// The interval starts at `tunables::exchange_least`, doubles with each round up to the policy's period, and shrinks
/// again when rounds find differences.
class digest_sync : component<connection_table, contact_log, departures, entries, events, own_record, peer_selector,
                              policy_calls, push_pull, transport, upcalls, updates> {
public:
    explicit digest_sync(tunables const& tuning) noexcept
        : initiator_budget_{tuning.comparison_packets, tuning.comparison_packets},
          responder_budget_{initiator_budget_} {}

    PEERKIT_DECL void start(context node) noexcept;
    /// Cancels the next round.
    void stop() noexcept { next_ = next_retry_ = never; }
    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return std::min(next_, next_retry_); }
    PEERKIT_DECL void tick(context node);

    /// Starts a round with a member.
    PEERKIT_DECL void compare_with(context node, slot at);
    /// Starts an unscheduled round, at most once per `tunables::exchange_least`.
    PEERKIT_DECL void compare_early(context node, slot at);
    /// Adds one anti-entropy message to `said.compared`. The packet is processed as a whole afterwards.
    PEERKIT_DECL static void collect(context node, wire::message const& m, origin const& from, packet_notes& said,
                                     reply& answer) noexcept;
    /// Responds to the collected messages over UDP, and deducts what it sends from the amplification limit
    /// `bytes_left`. The first datagram also carries the acks in `answer`.
    PEERKIT_DECL void on_comparison(context node, packet_notes& said, reply& answer, origin const& from,
                                    std::size_t& bytes_left);
    /// Like `on_comparison`, over TCP. The whole response, if any, goes into `packet`.
    PEERKIT_DECL void write_tcp_response(context node, packet_notes& said, reply& answer, origin const& from,
                                         bool is_initiator, wire::packet_writer& packet);
    /// Writes the message that opens a round.
    PEERKIT_DECL static void write_request(const_context node, wire::packet_writer& packet) noexcept;
    /// Dials a member for a full state exchange, unless that is redundant, too soon, or the member is being avoided.
    PEERKIT_DECL void start_push_pull(context node, slot peer);

    /// Brings the next round forward after `learned` updates, since more may be missing. Many reset the interval to its
    /// minimum. A few halve it, which cancels this round's doubling, unless `only_if_many`.
    PEERKIT_DECL void adapt_interval(context node, std::uint64_t learned, bool only_if_many) noexcept;
    /// Resets the interval to its minimum.
    PEERKIT_DECL void expedite(context node) noexcept;
    /// TCP counts as broken from a dial for an exchange until any outgoing connection opens.
    void on_dialled() noexcept { tcp_works_ = false; }
    void on_connected() noexcept { tcp_works_ = true; }
    /// Counts a death. After a mass failure we may have missed one, so a round follows as soon as no suspects remain.
    /// Any earlier, all members' views would still differ widely.
    PEERKIT_DECL void on_death(context node) noexcept;
    /// Counts a dead member's return. Many mean that a partition is healing, and gossip may miss a few of them.
    void on_return(context node) noexcept { adapt_interval(node, ++returns_, true); }

private:
    /// The encoded size of the root digest that every anti-entropy packet carries.
    static constexpr std::size_t digest_size =
        wire::message_head + wire::detail::limits_of(wire::message_type::digest).least;
    /// One in this many rounds with equal digests also compares a few members by salted hashes.
    static constexpr std::uint64_t spot_check_ratio = 4;
    /// A difference of up to this many members or ranges never triggers a push-pull exchange.
    static constexpr std::size_t push_pull_threshold = 64;
    static constexpr std::size_t max_marks = packet_notes::most_marks;
    static constexpr std::size_t max_departure_messages = packet_notes::max_departures;
    /// Datagrams per response, so that a member cannot cause a burst by claiming that everything differs.
    static constexpr unsigned max_responses = 8;

    /// The destination and remaining limits of the response to one packet.
    struct response_state {
        ip_endpoint where{};
        slot peer = no_slot;
        std::size_t& bytes_left;
        packet_notes& said;
        reply& answer;
        origin const& from;
        shared_bucket& budget;
        std::uint64_t salt = 0; ///< for the hashes that we send
        unsigned packets_left = max_responses;
        wire::packet_writer* frame = nullptr; ///< over TCP, the one frame that replaces all datagrams
        bool has_digest = false;              ///< `frame` contains our root digest
    };

    /// More updates than this between two rounds count as many.
    [[nodiscard]] PEERKIT_DECL static std::size_t busy_threshold(const_context node) noexcept;
    [[nodiscard]] PEERKIT_DECL slot choose_partner(context node);
    PEERKIT_DECL void retry(context node);
    PEERKIT_DECL static void write_digest(const_context node, wire::packet_writer& packet, wire::digest_kind kind,
                                          std::uint64_t salt) noexcept;
    PEERKIT_DECL void compare_live(context node, response_state& to, bool is_initiator);
    PEERKIT_DECL void advance(context node, response_state& to, bool is_initiator);
    template <typename Fill>
    bool send(context node, wire::digest_kind kind, response_state& to, Fill&& fill);
    PEERKIT_DECL bool send_top_level(context node, wire::digest_kind kind, std::size_t members, response_state& to);
    PEERKIT_DECL void send_subranges(context node, response_state& to);
    PEERKIT_DECL void send_listing(context node, wire::digest_kind kind, response_state& to);
    PEERKIT_DECL void send_records(context node, std::span<slot const> to_push, std::span<wire::pulled const> to_pull,
                                   std::span<slot const> to_compare, response_state& to);
    PEERKIT_DECL void send_entries(context node, byte_view body, std::uint64_t salt, response_state& to);
    [[nodiscard]] PEERKIT_DECL static bool sizes_diverge(const_context node, std::size_t theirs) noexcept;
    /// Whether a partner that reports `theirs` members knows far more than we do.
    [[nodiscard]] PEERKIT_DECL static bool is_behind(const_context node, std::size_t theirs) noexcept;
    [[nodiscard]] PEERKIT_DECL bool catch_up(context node, std::size_t theirs, response_state& to);
    [[nodiscard]] PEERKIT_DECL bool escalate(context node, response_state& to);

    // departure_sync.ipp
    PEERKIT_DECL static void write_departure_sums(const_context node, wire::packet_writer& packet) noexcept;
    PEERKIT_DECL void compare_departures(context node, byte_view body, response_state& to);
    PEERKIT_DECL void narrow_departures(context node, departures::message const& theirs, response_state& to);
    PEERKIT_DECL void repair_departed(context node, departures::message const& theirs, response_state& to);

    membership::table_comparison diff_;
    exchange_partners partners_;
    shared_bucket initiator_budget_; ///< packets; separate, so that other members cannot starve our own rounds
    shared_bucket responder_budget_;
    duration interval_{};       ///< before jitter
    bool is_expedited_ = false; ///< `interval_` was shortened since the last round
    bool tcp_works_ = true;
    std::uint32_t next_batch_ = 0; ///< for `table_comparison::choose_in_turn`
    std::uint32_t deaths_ = 0;     ///< since there were last no suspects
    std::uint32_t returns_ = 0;    ///< since the last round
    time_point next_ = never, next_retry_ = never, next_early_ = time_point::min();
    time_point last_tcp_response_{};
    time_point next_push_pull_{}; ///< rate limit for `start_push_pull`
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
