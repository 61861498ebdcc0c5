// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the engine keeps for the length of a packet or a stream: where it came from, what is answered, what is awaited.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_STATE_HPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_STATE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/connections/frame_scheduler.hpp>
#include <peerkit/gossip/connections/stream_flow.hpp>
#include <peerkit/gossip/connections/stream_session.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/entry_store.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// What a stream is there for.
enum class purpose : std::uint8_t { exchange, probe, serve, request, fetch, relay, tunnel };

/// What an established stream carries.
enum class stream_mode : std::uint8_t {
    single, ///< one exchange, probe or fetch
    shared, ///< requests of both sides, until it is idle
    tunnel, ///< datagrams; see `tcp_fallback`
};

enum class stream_health : std::uint8_t {
    working,
    stalled,  ///< it has stopped carrying anything: requests and responses take another one
    outdated, ///< it leads to an earlier session or address of the member, and ends with the next tick
};

/// One stream, dialled or accepted.
struct stream_state {
    stream_id id{};
    purpose use = purpose::serve;
    exchange_reason reason = exchange_reason::periodic;
    stream_mode mode = stream_mode::single;
    stream_health health = stream_health::working;
    bool reports = false;       ///< the other side reports what it has read from a shared stream
    bool arranged = false;      ///< one side has asked the other for it: it also carries fetched broadcasts
    bool exchanging = false;    ///< `exchange_begin` was received
    bool awaits_record = false; ///< the exchange begins once the partner's record has arrived and is accepted
    bool is_accepted = false;   ///< the handler accepted the partner's record, but the member table did not take it
    ip_endpoint where{};        ///< a way through a relay if that has joined it with the member's stream
    stream_session session{};
    stream_flow flow{};
    fragment_assembler fragments{};
    time_point deadline = never;
    std::size_t received = 0;
    std::uint64_t partner_session = 0;     ///< the run of the node at the other end
    std::uint64_t counter_before = 0;      ///< of the partner's latest frame when this node began the handshake
    std::uint64_t news_before = 0;         ///< records taken over when the exchange began
    std::uint32_t alive_before = 0;        ///< members then, the partner not counted if it has just come
    std::uint32_t brought = 0;             ///< members that came with its frames, the partner not among them
    short_id partner{};                    ///< the member it was dialled for, if that is known; then who has answered
    short_id beyond{};                     ///< the member for which a relay was dialled
    std::uint16_t tried = 0;               ///< bit per address of that member: dialled for this exchange
    std::uint64_t nonce = 0;               ///< of the probe or request it was dialled for
    std::optional<gossip_error> refused{}; ///< the latest refusal of something it carried
    node_id identity{};                    ///< the partner's full id, once the handshake has authenticated it

    [[nodiscard]] bool is_shared() const noexcept { return mode == stream_mode::shared; }
    [[nodiscard]] bool is_tunnel() const noexcept { return mode == stream_mode::tunnel; }
    [[nodiscard]] bool is_outdated() const noexcept { return health == stream_health::outdated; }
    /// New requests and answers may be written to it.
    [[nodiscard]] bool works() const noexcept { return health == stream_health::working; }
    /// It stays open while it is used, or is being set up for that.
    [[nodiscard]] bool is_persistent() const noexcept {
        return mode != stream_mode::single || use == purpose::request || use == purpose::relay;
    }
    /// It was accepted, and the node at the other end has not proven yet which one it is.
    [[nodiscard]] bool unproven() const noexcept { return use == purpose::serve && !session.proven(); }
};
/// Where a message came from.
struct origin {
    ip_endpoint source{};
    short_id sender{};
    bool over_stream = false;
    bool in_exchange = false;                   ///< or in a comparison: what is held, and not what is new
    bool as_dead = false;                       ///< the record comes with an accusation of death
    bool introduced = false;                    ///< by the host: not passed on
    bool called = false;                        ///< in a call, which may be a recording from before this was forgotten
    membership::slot row = membership::no_slot; ///< of the sender when its packet came in; may have changed since
    std::uint32_t key_id = 0;                   ///< the network key that authenticated the packet
    bool is_behind = false;                     ///< report that the sender has used a higher frame counter
    std::uint64_t known_session = 0;            ///< of the sender, before this packet

    /// Only the sender itself can have sent it.
    [[nodiscard]] bool proven() const noexcept { return over_stream || (row != membership::no_slot && !called); }
};
/// What the messages of one packet have said so far, for its later messages and for the response. The views point into
/// the packet.
struct packet_notes {
    /// Members whose entries one packet compares.
    static constexpr std::size_t most_marks = 32;
    static constexpr std::size_t max_departures = 4; ///< messages; the next round makes up for further ones
    /// What the packet says about digests.
    struct comparison : wire::digest_head {
        byte_view sums{}, listing{}, pull{};
        std::array<byte_view, most_marks> marks{};
        std::size_t mark_count = 0;
        std::array<byte_view, max_departures> departures{};
        std::size_t departure_count = 0;
        bool whole = false; ///< too much differs: everything is to be exchanged
    };
    /// Not defaulted, or g++ would clear the whole of `compared` for every packet.
    packet_notes() noexcept : compared{std::nullopt} {}

    std::optional<comparison> compared;
    byte_view proof{};                    ///< of an ack that the sender passes on
    byte_view timestamp{};                ///< of the next broadcast
    std::optional<std::uint8_t> source{}; ///< which announced address the packet came from, if that is remembered
    bool has_ack = false;
    bool answered = false;     ///< it acknowledged something that this node sent
    bool heard_out = false;    ///< and a record of the sender was checked for it
    bool contact_made = false; ///< it acknowledged a hello
};
/// What the response to one packet will hold.
struct reply {
    struct wanted {
        short_id subject;
        std::uint64_t known;
    };
    static constexpr std::size_t most = 8;
    std::array<std::uint64_t, 4> acks;
    std::array<wanted, most> wants;
    std::array<membership::slot, most> announces;
    std::array<membership::entry_store::id, 4> entries; ///< newer than what was said
    std::uint64_t question = 0;
    short_id question_of{}; ///< who asks it through the sender; none: nobody
    std::uint8_t ack_count = 0;
    std::uint8_t want_count = 0;
    std::uint8_t announce_count = 0;
    std::uint8_t entry_count = 0;
    bool accuse_sender = false; ///< the sender is held suspect or dead: tell it, so that it can refute
    bool proof_asked = false;  ///< a datagram in answer has asked for a proof of the sender's address if that is needed
    bool reports_seen = false; ///< the sender may have been rolled back; see engine_rollback.ipp

    void ack(std::uint64_t nonce) noexcept {
        if (ack_count < acks.size()) acks[ack_count++] = nonce;
    }
    void want(short_id subject, std::uint64_t known) noexcept {
        for (std::size_t i = 0; i < want_count; ++i) {
            if (wants[i].subject == subject) return;
        }
        if (want_count < most) wants[want_count++] = {subject, known};
    }
    void announce(membership::slot at) noexcept {
        for (std::size_t i = 0; i < announce_count; ++i) {
            if (announces[i] == at) return;
        }
        if (announce_count < most) announces[announce_count++] = at;
    }
    void entry(membership::entry_store::id at) noexcept {
        if (entry_count < entries.size()) entries[entry_count++] = at;
    }
    [[nodiscard]] bool empty() const noexcept {
        return ack_count == 0 && want_count == 0 && announce_count == 0 && entry_count == 0 && !accuse_sender &&
               !reports_seen;
    }
};

/// Decodes `wire::dead_flags`.
[[nodiscard]] constexpr membership::departure departure_of(std::uint8_t flags) noexcept {
    if ((flags & wire::dead_flags::pruned) != 0) return membership::departure::pruned;
    return (flags & wire::dead_flags::forced_out) != 0 ? membership::departure::forced
                                                       : membership::departure::confirmed;
}

/// Names that all parts of an engine use.
struct part_names {
    using slot = membership::slot;
    using member = membership::member;
    using member_state = membership::member_state;
    using announced_as = membership::announced_as;
    using purpose = detail::purpose;
    using stream_state = detail::stream_state;
    using origin = detail::origin;
    using packet_notes = detail::packet_notes;
    using reply = detail::reply;
    static constexpr slot no_slot = membership::no_slot;
    /// More updates than this in a queue are a storm: exchanges repair them better than repetition does.
    static constexpr std::size_t storm = 64;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
