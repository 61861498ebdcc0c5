// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds out by digests what another member knows better, and exchanges only that.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_DIGEST_SYNC_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_DIGEST_SYNC_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/dissemination/exchange_partners.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/table_comparison.hpp>
#include <peerkit/wire/detail/digest.hpp>
#include <peerkit/wire/message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Repairs what gossip missed. Now and then a node asks a random member whether both hold the same: one datagram with a
/// digest. If the digests differ, the two narrow down in which ranges of keys, list the members there, and send each
/// other the records and entries that the other side lacks. If nearly everything differs, the node with fewer members
/// dials a stream, and they exchange everything. If its streams do not connect, it fetches the members in parts.
///
/// The first comparisons follow one another quickly, until there is little left to learn.
class digest_sync : component<broadcasts, connection_table, entries, events, own_record, policy_calls, push_pull,
                              transport, updates> {
public:
    explicit digest_sync(tunables const& numbers) noexcept
        : own_{numbers.comparison_packets, numbers.comparison_packets}, others_{own_} {}

    /// The node starts.
    PEERKIT_DECL void start(context node) noexcept;
    /// The node leaves: no comparison begins any more.
    void stop() noexcept { next_ = never; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    PEERKIT_DECL void tick(context node);

    /// Asks a member whether it holds the same.
    PEERKIT_DECL void compare_with(context node, slot at);
    /// Does so ahead of the schedule, at most once per `tunables::exchange_least`.
    PEERKIT_DECL void compare_early(context node, slot at);
    /// Takes one message of a comparison out of a packet; the packet is answered as a whole by `on_comparison`.
    PEERKIT_DECL static void collect(context node, wire::message const& m, origin const& from, reply& answer) noexcept;
    /// A packet compares. `allowed` is how many bytes its sender may get, and falls by those that are sent. The first
    /// datagram begins with the proofs that `answer` holds.
    PEERKIT_DECL void on_comparison(context node, reply& answer, origin const& from, std::size_t& allowed);

    /// The same over a stream, where datagrams do not pass. The whole answer goes into `packet`, if there is any.
    /// @param own this node dialled the stream
    PEERKIT_DECL void write_tcp_response(context node, reply& answer, origin const& from, bool own,
                                         wire::packet_writer& packet);
    /// Writes the question whether the receiver holds the same.
    PEERKIT_DECL static void write_request(const_context node, wire::packet_writer& packet) noexcept;
    /// Exchanges everything over a stream with a member whose digest differs too much.
    PEERKIT_DECL void start_push_pull(context node, slot who);

    /// Something was learnt from an exchange or a comparison, so there may be more to learn. After much news the next
    /// one comes at once, after a little news no later than this one did. A `whole` exchange costs too much for a
    /// little.
    PEERKIT_DECL void adapt_interval(context node, std::uint64_t learnt, bool whole) noexcept;
    /// There is much to learn: the next comparison comes as soon as it may.
    PEERKIT_DECL void expedite(context node) noexcept;
    /// This node dials a stream for an exchange.
    void on_dialled() noexcept { connects_ = false; }
    /// A stream that this node dialled is open.
    void on_connected() noexcept { connects_ = true; }
    /// This node has declared a member dead. Of many deaths at once it may have missed one, so it compares as soon as
    /// it suspects no member any more. Earlier, the views of all members would still differ by much.
    PEERKIT_DECL void on_death(context node) noexcept;

private:
    /// Bytes of the digest that heads every packet of a comparison.
    static constexpr std::size_t digest_size =
        wire::message_head + wire::detail::limits_of(wire::message_type::digest).least;
    /// One in so many comparisons that find equal sums goes on to a few members, under a salt.
    static constexpr std::uint64_t salted = 4;
    /// So many members may differ without everything being exchanged.
    static constexpr std::size_t whole_above = 64;
    static constexpr std::size_t most_marks = reply::most_marks;
    /// Datagrams that answer one of a comparison, at most, so that no member can cause a burst by claiming that all
    /// differs. The next comparison finds what is left over.
    static constexpr unsigned most_answers = 8;

    struct recipient {
        ip_endpoint where{};
        slot who = no_slot;
        std::size_t& allowed; ///< bytes
        reply& answer;        ///< its proofs go into the first packet
        origin const& from;
        shared_bucket& budget;
        std::uint64_t salt = 0;               ///< of the marks that it is sent
        unsigned left = most_answers;         ///< packets
        wire::packet_writer* frame = nullptr; ///< of a stream: takes everything, in place of datagrams
        bool begun = false;                   ///< it has its digest
    };

    /// More news than this between two exchanges is much.
    [[nodiscard]] PEERKIT_DECL static std::size_t much_news(const_context node) noexcept;
    [[nodiscard]] PEERKIT_DECL slot choose_partner(context node) noexcept;
    PEERKIT_DECL static void write_head(const_context node, wire::packet_writer& packet, wire::digest_kind kind,
                                        std::uint64_t salt) noexcept;
    PEERKIT_DECL void take_step(context node, recipient& to, bool awaited);
    template <typename Fill>
    bool send(context node, wire::digest_kind kind, recipient& to, Fill&& fill);
    PEERKIT_DECL bool send_all_sums(context node, wire::digest_kind kind, std::size_t members, recipient& to);
    PEERKIT_DECL void send_parts(context node, recipient& to);
    PEERKIT_DECL void send_listing(context node, wire::digest_kind kind, recipient& to);
    PEERKIT_DECL void send_records(context node, recipient& to);
    PEERKIT_DECL void send_entries(context node, byte_view body, std::uint64_t salt, recipient& to);
    [[nodiscard]] PEERKIT_DECL static bool too_different(const_context node, std::size_t theirs) noexcept;
    /// Whether a partner with `theirs` members has many more than this node.
    [[nodiscard]] PEERKIT_DECL static bool is_behind(const_context node, std::size_t theirs) noexcept;
    [[nodiscard]] PEERKIT_DECL bool catch_up(context node, std::size_t theirs, recipient& to);
    [[nodiscard]] PEERKIT_DECL bool need_whole(context node, recipient& to);

    membership::table_comparison compare_;
    exchange_partners partners_;
    shared_bucket own_;        ///< packets of comparisons that this node began
    shared_bucket others_;     ///< and of those that others began
    duration gap_{};           ///< between the last exchange and the next, before jitter
    bool hastened_ = false;    ///< since the last exchange: the next one comes sooner
    bool connects_ = true;     ///< a stream has opened since this node last dialled one for an exchange
    std::uint32_t turn_ = 0;   ///< of `table_comparison::choose_in_turn`
    std::uint32_t deaths_ = 0; ///< since this node last suspected no member
    time_point next_ = never, next_early_ = time_point::min();
    time_point by_stream_{};  ///< a member answered a comparison over a stream
    time_point next_whole_{}; ///< a comparison leads to no exchange of everything before
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
