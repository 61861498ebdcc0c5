// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The messages of a packet: the opened content of a datagram or stream frame.
#ifndef PEERKIT_WIRE_DETAIL_MESSAGE_HPP
#define PEERKIT_WIRE_DETAIL_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The type of a message, with the values that it carries. Unknown types below 128 make a packet invalid. Unknown types
/// from 128 on are skipped.
enum class message_type : std::uint8_t {
    ping = 1,            ///< nonce, incarnation, epoch: asks the receiver for an `ack`
    ack = 2,             ///< nonce of the ping, incarnation, epoch
    nack = 3,            ///< nonce of the indirect ping: the subject did not answer in time
    indirect_ping = 4,   ///< nonce, subject: asks the receiver to ping that member for the sender
    announce = 5,        ///< the signed record of a member
    suspect = 6,         ///< subject, incarnation, accusers: the subject does not answer
    dead = 7,            ///< subject, incarnation, accusers, flags: the subject was declared dead
    want = 8,            ///< subject, known incarnation (0: none): asks for a newer record
    hello = 9,           ///< like `ping`, to an address whose node is not known yet
    check = 10,          ///< nonce, subject, incarnation: asks whether the receiver can reach that member
    heard = 11,          ///< nonce of the check: the subject answered
    unheard = 12,        ///< nonce of the check: the subject did not answer in time
    heartbeat = 13,      ///< incarnation, epoch: the sender is alive; needs no answer
    proof = 14,          ///< 16 bytes or more: proves to an unknown node that the sender knows its present run
    prove_to = 15,       ///< nonce, subject: asks for a `proof_for` that member in addition to the answer
    exchange_begin = 16, ///< flags: an exchange of everything begins
    exchange_end = 17,   ///< how many records were sent in the exchange
    proof_for = 18,      ///< proves to the member that asked which node answers, even through a helper
    digest = 20,         ///< kind, members, sum, salt: begins every packet of a comparison
    listing = 21,        ///< which members are in some ranges of short ids
    sums = 22,           ///< sums over the members in some ranges of short ids
    pull = 23,           ///< members whose records the sender needs
    broadcast = 32,      ///< user data for all members; for this and the next five see wire/detail/user_message.hpp
    user_message = 33,   ///< user data for the receiver only
    request = 34,        ///< user data that needs an answer or a confirmation
    response = 35,       ///< the answer to a request
    offer = 36,          ///< broadcasts that the sender has
    fetch = 37,          ///< offered broadcasts that the sender needs
    entry = 48,          ///< one entry of a member, signed by it; see wire/detail/entry.hpp
    entry_marks = 49,    ///< which entries of a member the sender has
    observed = 128,      ///< the address that the answered packet came from, if its sender does not announce it
    arrived = 129,       ///< which requests of the sender have ended; see wire/detail/user_message.hpp
    progress = 130,      ///< nonce: how many bytes the sender has read from this stream
    tally = 131,         ///< how many broadcasts the sender has made, and which were meant for the receiver
    relayed = 132,       ///< a frame that a relay passes from one member to another; alone in its packet
    connect = 133,       ///< subject: asks for a connection with that member, or through that relay
    ping_me = 134,       ///< where a relay sees the sender: asks the receiver to ping it there
    timestamp = 135,     ///< when the next broadcast in the packet was sent, signed by its origin
    tunnelled = 136,     ///< a whole datagram, on a stream between a relay and a member without UDP
    seen = 137,          ///< session, frame counter and broadcast number: the highest that came from the receiver
    fragment = 138,      ///< lane, then part of a request or response; only on a stream
    departures = 139,    ///< members that died or left; see wire/detail/departures.hpp
    batch = 140,         ///< broadcasts that share a signature; see wire/detail/broadcast_batch.hpp
};

/// Flags of an `exchange_begin` message.
namespace exchange_flags {
inline constexpr std::uint8_t join = 1;  ///< the sender is joining
inline constexpr std::uint8_t reply = 2; ///< this is the answer of the side that accepted the stream
inline constexpr std::uint8_t full = 4;  ///< with `reply`: the sender's member table has no room for the receiver
} // namespace exchange_flags

/// Flags of a `dead` message.
namespace dead_flags {
inline constexpr std::uint8_t forced_out = 1; ///< an operator has declared that the subject will not come back
inline constexpr std::uint8_t pruned = 2;     ///< with `forced_out`: members should also drop the subject's tombstone
} // namespace dead_flags

/// The purpose of a packet that begins with a `digest` message.
enum class digest_kind : std::uint8_t {
    ask = 0,    ///< asks the receiver to compare its members and to answer
    answer = 1, ///< the answer; the comparison ends if the sums are equal
    repair = 2, ///< brings what the receiver lacks
};

/// What a `digest` message says about the members that its sender can reach.
struct digest_head {
    digest_kind kind{};
    std::uint32_t members = 0; ///< how many
    std::uint64_t sum = 0;     ///< of all fingerprints
    std::uint64_t salt = 0;    ///< of the marks in its packet
};

/// One message that was read from a packet. Only the members for its type have a value; the others are 0 or empty. The
/// views point into the packet.
struct message {
    message_type type{};
    std::uint8_t accuser_count = 0; ///< how many `accusers` are valid
    std::uint8_t flags = 0;         ///< of `exchange_begin` and `dead`
    std::uint32_t count = 0;        ///< of `exchange_end`
    std::uint32_t epoch = 0;        ///< number of the order in which members watch each other
    std::uint64_t nonce = 0;        ///< connects answers with questions
    short_id subject{};             ///< short id of the member that the message is about
    std::uint64_t incarnation = 0;
    byte_view record; ///< the record of `announce`; for types with a layout of their own: all bytes
    std::array<short_id, limits::accusers> accusers;

    /// Returns the address in an `observed` message; an empty one for other types.
    [[nodiscard]] ip_endpoint where() const noexcept;
    /// Returns the content of a `digest` message, which is stored in `flags`, `count`, `nonce` and `incarnation`.
    [[nodiscard]] digest_head digest() const noexcept {
        return {static_cast<digest_kind>(flags), count, nonce, incarnation};
    }
    /// Returns the accusers of a `suspect` or `dead` message.
    [[nodiscard]] std::span<short_id const> accuser_list() const noexcept { return {accusers.data(), accuser_count}; }
};

/// The size of type and length in front of every message.
inline constexpr std::size_t message_head = 3;

namespace detail {

inline constexpr message_type last_message_type = message_type::batch;
inline constexpr std::size_t accusation_head = 17;   // subject, incarnation, count
inline constexpr std::size_t answer_proof_size = 28; // nonce, key id, tag

/// The unsigned integer that a field is sent as.
template <typename T>
using sent_as = typename std::conditional_t<std::is_enum_v<T>, std::underlying_type<T>, std::type_identity<T>>::type;

/// What is checked of a type of message: the size of its body, and the incarnation in it. Later versions may add fields
/// behind those that this one knows, so most types have no largest size.
struct body_limits {
    static constexpr std::uint16_t any = 0xffff;
    static constexpr std::uint8_t none = 0xff;

    message_type type{};
    std::uint16_t least = 0;
    std::uint16_t most = any;
    std::uint8_t incarnation_at = none; ///< offset

    [[nodiscard]] constexpr bool known() const noexcept { return type != message_type{}; }
};
/// The limits of each type, by its number. `message_cursor::read` has the fields.
inline constexpr auto all_limits = [] {
    using enum message_type;
    constexpr std::size_t topic_and_payload = 1 + limits::topic + limits::payload;
    constexpr auto any = body_limits::any;
    constexpr body_limits rows[]{
        {ping, 20, any, 8},
        {ack, 20, any, 8},
        {nack, 8},
        {indirect_ping, 16},
        {announce, record_layout::min_size, limits::record},
        {suspect, accusation_head, any, 8},
        {dead, accusation_head, any, 8},
        {want, 16, any, 8},
        {hello, 20, any, 8},
        {check, 24, any, 16},
        {heard, 8},
        {unheard, 8},
        {heartbeat, 12, any, 0},
        {proof, 16},
        {prove_to, 16},
        {exchange_begin, 1},
        {exchange_end, 4},
        {proof_for, answer_proof_size},
        {digest, 21},
        {listing, 1},
        {sums, 1},
        {pull, 1},
        {broadcast, 12 + 24 + 2 + 64, 12 + 24 + topic_and_payload + 64},
        {user_message, 8 + 2, 8 + topic_and_payload},
        {request, 8 + 13 + 2, 8 + 13 + topic_and_payload},
        {response, 9, 9 + limits::payload},
        {offer, 33, 33 * 32},
        {fetch, 33, 33 * 32},
        {entry, 17 + 2 + 64, limits::entry},
        {entry_marks, 13, 13 + 4 * limits::entries},
        {observed, 1},
        {arrived, 9, 9 + 64 + 8 * 16},
        {progress, 8},
        {tally, 32},
        {relayed, 9 + 57},
        {connect, 8},
        {ping_me, 1},
        {timestamp, 8 + 64},
        {tunnelled, 1, limits::datagram},
        {seen, 24},
        {fragment, 2},
        {departures, 6},
        {batch, 12 + 32 + 4 + 64, 1067},
    };
    std::array<body_limits, 256> by_type{};
    for (body_limits const& row : rows) by_type[static_cast<std::size_t>(row.type)] = row;
    return by_type;
}();
static_assert(!all_limits[static_cast<std::size_t>(last_message_type) + 1].known(), "the cursor would skip a type");
[[nodiscard]] constexpr body_limits const& limits_of(message_type type) noexcept {
    return all_limits[static_cast<std::size_t>(type)];
}

/// Returns an error. Not inlined, so that packets without errors pay nothing for it.
[[nodiscard, gnu::cold, gnu::noinline]] inline tl::unexpected<error> malformed(wire_error what, std::size_t offset,
                                                                               char const* field) noexcept {
    return fail(what, offset, field);
}
[[nodiscard]] inline result<void> check_accusation(byte_view body, std::size_t offset) noexcept {
    std::size_t const count = std::to_integer<std::size_t>(body[accusation_head - 1]);
    if (count == 0 || count > limits::accusers) {
        return malformed(wire_error::too_many_accusers, offset + accusation_head - 1, "accusers");
    }
    if (body.size() < accusation_head + 8 * count)
        return malformed(wire_error::bad_message_length, offset, "accusation");
    if (load_big<std::uint64_t>(body.data() + 8) == 0) {
        return malformed(wire_error::reserved_incarnation, offset + 8, "incarnation");
    }
    std::byte const* const first = body.data() + accusation_head;
    for (std::size_t i = 1; i < count; ++i) {
        if (load_big<std::uint64_t>(first + 8 * (i - 1)) >= load_big<std::uint64_t>(first + 8 * i)) {
            return malformed(wire_error::not_canonical, offset + accusation_head + 8 * i, "accusers");
        }
    }
    return {};
}

/// Bytes of an endpoint: family (4 or 6), address, port; 0 for another family.
[[nodiscard]] constexpr std::size_t endpoint_size(std::byte family) noexcept {
    return family == std::byte{4} ? 7 : family == std::byte{6} ? 19 : 0;
}
[[nodiscard]] inline ip_endpoint read_endpoint(std::byte const* body) noexcept {
    std::size_t const size = endpoint_size(*body) - 3;
    return {ip_address::from_bytes({body + 1, size}), load_big<std::uint16_t>(body + 1 + size)};
}
inline void write_endpoint(std::byte* body, ip_endpoint const& where) noexcept {
    byte_view const address = where.address.bytes();
    *body = static_cast<std::byte>(where.address.family());
    copy_bytes(address, {body + 1, address.size()});
    store_big(body + 1 + address.size(), where.port);
}

[[nodiscard]] inline result<void> check_endpoint(byte_view body, std::size_t offset) noexcept {
    std::size_t const size = endpoint_size(body[0]);
    if (size == 0) return malformed(wire_error::bad_address, offset, "endpoint");
    if (body.size() < size) return malformed(wire_error::bad_message_length, offset, "endpoint");
    ip_endpoint const where = read_endpoint(body.data());
    // An IPv4 address that is written as IPv6 would not be written in the same way again.
    if (where.address.bytes().size() != size - 3) return malformed(wire_error::bad_address, offset, "endpoint");
    if (where.port == 0) return malformed(wire_error::zero_port, offset + size - 2, "endpoint");
    return {};
}

/// Checks the body of a known message. `offset` is where it starts in the packet.
[[nodiscard, gnu::always_inline]] inline result<void> check_body(body_limits const& allowed, byte_view body,
                                                                 std::size_t offset) noexcept {
    if (body.size() < allowed.least || body.size() > allowed.most)
        return malformed(wire_error::bad_message_length, offset, "message");
    // An incarnation is below limits::incarnation, which is 2^63.
    if (std::size_t const at = allowed.incarnation_at;
        at != body_limits::none && (body[at] & std::byte{0x80}) != std::byte{0})
        return malformed(wire_error::reserved_incarnation, offset + at, "incarnation");
    switch (allowed.type) {
    case message_type::suspect:
    case message_type::dead: return check_accusation(body, offset);
    case message_type::observed: return check_endpoint(body, offset);
    case message_type::digest:
        if (body[0] > std::byte{2}) return malformed(wire_error::bad_flags, offset, "digest kind");
        return {};
    default: return {};
    }
}
static_assert(limits::incarnation == std::uint64_t{1} << 63U);

/// A packet that has nothing but a ping as this release writes it.
struct lone_ping {
    std::uint64_t nonce = 0;
    std::uint64_t incarnation = 0;
    std::uint32_t epoch = 0;

    /// Returns no value for all other packets, valid or not; `packet_view` reads those.
    [[nodiscard]] static std::optional<lone_ping> parse(byte_view plain) noexcept {
        constexpr std::size_t size = limits_of(message_type::ping).least;
        if (plain.size() != message_head + size || plain[0] != static_cast<std::byte>(message_type::ping) ||
            load_big<std::uint16_t>(plain.data() + 1) != size)
            return std::nullopt;
        std::byte const* const body = plain.data() + message_head;
        lone_ping const read{load_big<std::uint64_t>(body), load_big<std::uint64_t>(body + 8),
                             load_big<std::uint32_t>(body + 16)};
        if (read.incarnation >= limits::incarnation) return std::nullopt;
        return read;
    }
};

} // namespace detail

inline ip_endpoint message::where() const noexcept {
    return type == message_type::observed && !record.empty() ? detail::read_endpoint(record.data()) : ip_endpoint{};
}

/// Reads the messages of a packet one after the other; see `packet_view::messages`.
///
/// @par Example
/// @code
/// auto messages = packet->messages();
/// for (wire::message m; messages.next(m);) {
///     if (m.type == wire::message_type::ping) log(m.nonce, m.incarnation);
/// }
/// @endcode
class message_cursor {
public:
    /// Reads the next message and skips unknown ones. Returns false at the end, and does not change `out` then.
    [[nodiscard]] bool next(message& out) noexcept {
        while (rest_.size() >= message_head) {
            auto const type = static_cast<message_type>(rest_[0]);
            std::size_t const size = load_big<std::uint16_t>(rest_.data() + 1);
            std::byte const* const body = rest_.data() + message_head;
            if (size > rest_.size() - message_head) break; // not in a checked packet
            rest_ = rest_.subspan(message_head + size);
            if (type > detail::last_message_type) continue;
            read(type, body, size, out);
            return true;
        }
        return false;
    }

private:
    friend class packet_view;
    explicit message_cursor(byte_view plain) noexcept : rest_{plain} {}

    /// Reads the fields of a body one after the other.
    struct field_reader {
        std::byte const* at;

        template <typename... T>
        void operator()(T&... to) noexcept {
            ((to = static_cast<T>(load_big<detail::sent_as<T>>(at)), at += sizeof(T)), ...);
        }
    };

    static void read(message_type type, std::byte const* body, std::size_t size, message& out) noexcept {
        using enum message_type;
        out.type = type;
        out.accuser_count = 0;
        out.flags = 0;
        out.count = 0;
        out.epoch = 0;
        out.nonce = 0;
        out.subject = short_id{};
        out.incarnation = 0;
        out.record = {};
        field_reader next{body};
        switch (type) {
        case ping:
        case ack:
        case hello: next(out.nonce, out.incarnation, out.epoch); break;
        case nack:
        case progress:
        case heard:
        case unheard: next(out.nonce); break;
        case indirect_ping:
        case prove_to: next(out.nonce, out.subject); break;
        case check: next(out.nonce, out.subject, out.incarnation); break;
        case connect: next(out.subject); break;
        case want: next(out.subject, out.incarnation); break;
        case heartbeat: next(out.incarnation, out.epoch); break;
        case suspect:
        case dead:
            next(out.subject, out.incarnation, out.accuser_count);
            for (std::size_t i = 0; i < out.accuser_count && i < limits::accusers; ++i) next(out.accusers[i]);
            if (type == dead && next.at < body + size)
                out.flags =
                    std::to_integer<std::uint8_t>(*next.at & std::byte{dead_flags::forced_out | dead_flags::pruned});
            break;
        case exchange_begin:
            next(out.flags);
            out.flags &= exchange_flags::join | exchange_flags::reply | exchange_flags::full;
            break;
        case exchange_end: next(out.count); break;
        case digest: next(out.flags, out.count, out.nonce, out.incarnation); break;
        case proof_for: out.record = {body, detail::answer_proof_size}; break;
        default: out.record = {body, size}; break;
        }
    }

    byte_view rest_;
};

/// A packet whose messages are all valid, so that no part of an invalid packet has an effect. Only the size of records
/// is checked; `record_view::parse` checks the rest. A view: the bytes must outlive it.
///
/// @par Example
/// @code
/// auto const packet = wire::packet_view::parse(plain);
/// if (!packet) return refuse(packet.error());
/// auto messages = packet->messages();
/// for (wire::message m; messages.next(m);) handle(m);
/// @endcode
class packet_view {
public:
    /// Checks all messages of a packet.
    /// @par Errors
    /// `wire_error`; the position is an offset in `plain`. An empty packet is `truncated`.
    [[nodiscard]] static result<packet_view> parse(byte_view plain) noexcept {
        if (plain.empty()) return detail::malformed(wire_error::truncated, 0, "message");
        packet_view view{plain};
        for (std::size_t at = 0; at != plain.size();) {
            std::size_t const left = plain.size() - at;
            if (left < message_head) return detail::malformed(wire_error::truncated, at, "message head");
            std::size_t const size = load_big<std::uint16_t>(plain.data() + at + 1);
            if (size > left - message_head) return detail::malformed(wire_error::truncated, at + 1, "message");
            detail::body_limits const& allowed = detail::limits_of(static_cast<message_type>(plain[at]));
            if (allowed.known()) {
                byte_view const body = plain.subspan(at + message_head, size);
                if (auto const ok = detail::check_body(allowed, body, at + message_head); !ok) return fail(ok.error());
                ++view.count_;
            } else {
                if (plain[at] < std::byte{128})
                    return detail::malformed(wire_error::unknown_message, at, "message type");
                ++view.skipped_;
            }
            at += message_head + size;
        }
        return view;
    }

    /// Returns a cursor at the first message.
    [[nodiscard]] message_cursor messages() const noexcept { return message_cursor{plain_}; }
    /// Returns how many messages the cursor reads.
    [[nodiscard]] std::size_t count() const noexcept { return count_; }
    /// Returns how many unknown messages the cursor skips.
    [[nodiscard]] std::size_t skipped() const noexcept { return skipped_; }
    /// Returns the bytes of the packet.
    [[nodiscard]] byte_view bytes() const noexcept { return plain_; }

private:
    explicit packet_view(byte_view plain) noexcept : plain_{plain} {}

    byte_view plain_;
    std::size_t count_ = 0;
    std::size_t skipped_ = 0;
};

/// Writes messages into a buffer of the caller. Each function writes a whole message and returns true, or writes
/// nothing and returns false. This happens if the message does not fit, or if a receiver would refuse it.
///
/// @par Example
/// @code
/// std::array<std::byte, limits::packet> room{};
/// wire::packet_writer packet{room};
/// packet.ping(nonce, incarnation);
/// packet.announce(record.bytes());
/// send(packet.written());
/// @endcode
class packet_writer {
public:
    /// Creates a writer for an empty packet in `room`.
    explicit packet_writer(byte_span room) noexcept : room_{room} {}

    /// Writes a message of the type with this name; see `message_type`.
    /// @{
    bool ping(std::uint64_t nonce, std::uint64_t incarnation, std::uint32_t epoch = 0) noexcept {
        return incarnation < limits::incarnation && put<message_type::ping>(nonce, incarnation, epoch);
    }
    bool ack(std::uint64_t nonce, std::uint64_t incarnation, std::uint32_t epoch = 0) noexcept {
        return incarnation < limits::incarnation && put<message_type::ack>(nonce, incarnation, epoch);
    }
    bool nack(std::uint64_t nonce) noexcept { return put<message_type::nack>(nonce); }
    bool progress(std::uint64_t bytes_read) noexcept { return put<message_type::progress>(bytes_read); }
    bool seen(std::uint64_t session, std::uint64_t frame, std::uint64_t broadcast) noexcept {
        return put<message_type::seen>(session, frame, broadcast);
    }
    bool check(std::uint64_t nonce, short_id subject, std::uint64_t incarnation) noexcept {
        return incarnation < limits::incarnation && put<message_type::check>(nonce, subject, incarnation);
    }
    bool heard(std::uint64_t nonce) noexcept { return put<message_type::heard>(nonce); }
    bool unheard(std::uint64_t nonce) noexcept { return put<message_type::unheard>(nonce); }
    bool heartbeat(std::uint64_t incarnation, std::uint32_t epoch = 0) noexcept {
        return incarnation < limits::incarnation && put<message_type::heartbeat>(incarnation, epoch);
    }
    bool indirect_ping(std::uint64_t nonce, short_id subject) noexcept {
        return put<message_type::indirect_ping>(nonce, subject);
    }
    bool connect(short_id subject) noexcept { return put<message_type::connect>(subject); }
    bool prove_to(std::uint64_t nonce, short_id asker) noexcept { return put<message_type::prove_to>(nonce, asker); }
    /// @}

    /// Writes a `proof_for` message. `proof` is the content of one that was received.
    bool proof_for(byte_view proof) noexcept {
        return proof.size() == detail::answer_proof_size && copy(message_type::proof_for, proof);
    }
    /// Writes an `announce` message. `record` has the bytes of a signed record.
    bool announce(byte_view record) noexcept {
        return record.size() >= record_layout::min_size && record.size() <= limits::record &&
               copy(message_type::announce, record);
    }
    /// Writes an accusation. `type` is `suspect` or `dead`. `accusers` has 1 to `limits::accusers` different short ids
    /// in ascending order. Only `dead` has `flags`; they take a byte unless they are 0.
    bool accuse(message_type type, short_id subject, std::uint64_t incarnation, std::span<short_id const> accusers,
                std::uint8_t flags = 0) noexcept {
        if (type != message_type::dead && (type != message_type::suspect || flags != 0)) return false;
        if (accusers.empty() || accusers.size() > limits::accusers) return false;
        if (incarnation == 0 || incarnation >= limits::incarnation) return false;
        for (std::size_t i = 1; i < accusers.size(); ++i) {
            if (accusers[i - 1] >= accusers[i]) return false;
        }
        std::size_t const flags_at = detail::accusation_head + 8 * accusers.size();
        std::byte* const body = open(type, flags_at + (flags != 0 ? 1 : 0));
        if (body == nullptr) return false;
        if (flags != 0) body[flags_at] = std::byte{flags};
        store_big(body, static_cast<std::uint64_t>(subject));
        store_big(body + 8, incarnation);
        body[detail::accusation_head - 1] = static_cast<std::byte>(accusers.size());
        for (std::size_t i = 0; i < accusers.size(); ++i) {
            store_big(body + detail::accusation_head + 8 * i, static_cast<std::uint64_t>(accusers[i]));
        }
        return true;
    }
    /// Writes a `want` message. `known` is the incarnation that the sender has; 0 if it has none.
    bool want(short_id subject, std::uint64_t known) noexcept {
        return known < limits::incarnation && put<message_type::want>(subject, known);
    }
    /// Writes a `hello` message.
    bool hello(std::uint64_t nonce, std::uint64_t incarnation, std::uint32_t epoch = 0) noexcept {
        return incarnation < limits::incarnation && put<message_type::hello>(nonce, incarnation, epoch);
    }
    /// Writes an `exchange_begin` message. `flags` are from `exchange_flags`.
    bool exchange_begin(std::uint8_t flags) noexcept {
        return (flags & 0xf8U) == 0 && put<message_type::exchange_begin>(flags);
    }
    /// Writes an `exchange_end` message. `count` is the number of records in the exchange.
    bool exchange_end(std::uint32_t count) noexcept { return put<message_type::exchange_end>(count); }

    /// Writes an `observed` message. `where` must have an address and a port.
    bool observed(ip_endpoint const& where) noexcept {
        if (!where) return false;
        std::byte* const body = open(message_type::observed, 3 + where.address.bytes().size());
        if (body != nullptr) detail::write_endpoint(body, where);
        return body != nullptr;
    }

    /// Writes type and length of a message, and returns the `size` bytes behind them for the caller to fill. Returns an
    /// empty span if they do not fit.
    [[nodiscard]] byte_span body(message_type type, std::size_t size) noexcept {
        std::byte* const at = open(type, size);
        return at == nullptr ? byte_span{} : byte_span{at, size};
    }
    /// Writes a message whose body is already encoded, and is not empty.
    bool copy(message_type type, byte_view body) noexcept {
        std::byte* const at = open(type, body.size());
        if (at != nullptr) std::memcpy(at, body.data(), body.size());
        return at != nullptr;
    }
    /// Writes a `digest` message.
    bool digest(digest_kind kind, std::uint32_t members, std::uint64_t sum, std::uint64_t salt = 0) noexcept {
        return put<message_type::digest>(kind, members, sum, salt);
    }
    /// Writes a message with a layout of its own. `make(byte_span room)` writes the content to the front of `room` and
    /// returns its size; 0 if there is nothing to send.
    template <typename Make>
    bool composed(message_type type, Make&& make) noexcept {
        if (remaining() <= message_head) return false;
        std::size_t const most = std::min<std::size_t>(remaining() - message_head, 0xffff);
        std::size_t const size = make(room_.subspan(used_ + message_head, most));
        if (size == 0 || size > most) return false;
        (void)open(type, size);
        return true;
    }

    /// Returns the size of the packet so far.
    [[nodiscard]] std::size_t size() const noexcept { return used_; }
    /// Returns how many bytes are left for further messages, including the 3 bytes in front of each.
    [[nodiscard]] std::size_t remaining() const noexcept { return room_.size() - used_ - held_; }
    /// Reserves the last `bytes` of the buffer: nothing is written there until `release`.
    void hold(std::size_t bytes) noexcept { held_ = std::min(bytes, room_.size() - used_); }
    /// Ends the reservation of `hold`.
    void release() noexcept { held_ = 0; }
    /// Returns true if no message was written.
    [[nodiscard]] bool empty() const noexcept { return used_ == 0; }
    /// Returns the packet so far.
    [[nodiscard]] byte_span written() const noexcept { return room_.first(used_); }

private:
    [[nodiscard]] std::byte* open(message_type type, std::size_t body) noexcept {
        if (remaining() < message_head + body) return nullptr;
        std::byte* const at = room_.data() + used_;
        at[0] = static_cast<std::byte>(type);
        store_big(at + 1, static_cast<std::uint16_t>(body));
        used_ += message_head + body;
        return at + message_head;
    }
    /// Writes a message whose body is these fields.
    template <message_type Type, typename... Fields>
    bool put(Fields... fields) noexcept {
        static_assert((sizeof(Fields) + ...) == detail::limits_of(Type).least);
        std::byte* at = open(Type, (sizeof(Fields) + ...));
        if (at == nullptr) return false;
        ((store_big(at, static_cast<detail::sent_as<Fields>>(fields)), at += sizeof(Fields)), ...);
        return true;
    }

    byte_span room_;
    std::size_t used_ = 0;
    std::size_t held_ = 0;
};

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
