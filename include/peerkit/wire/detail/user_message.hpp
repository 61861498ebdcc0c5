// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The bodies of messages with user data: broadcasts, messages to one member, requests, responses, and offers.
#ifndef PEERKIT_WIRE_DETAIL_USER_MESSAGE_HPP
#define PEERKIT_WIRE_DETAIL_USER_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The size of the field `life`, with which the bodies of messages with user data begin. It is the receiver's
/// incarnation as the sender knows it. After a restart the receiver has a higher incarnation, so it recognises packets
/// that were recorded before and drops them.
inline constexpr std::size_t life_size = 8;

/// Checks a topic: 1 to `limits::topic` characters, which are letters, digits, and - _ . / : only.
/// @par Example
/// @code
/// if (auto ok = wire::check_topic("two words"); !ok) log(ok.error().message()); // a blank is not allowed
/// @endcode
/// @par Errors
/// `core_error::empty`, `core_error::too_long`, `core_error::bad_character` (position: its offset)
[[nodiscard]] constexpr result<void> check_topic(std::string_view topic) noexcept {
    return check_name(topic, limits::topic, "topic");
}

/// The size of the fields in front of a broadcast that every member writes itself when it forwards the broadcast:
/// `life`, and the age of the broadcast in milliseconds (4 bytes).
inline constexpr std::size_t hop_size = life_size + 4;

/// A view of a broadcast as its origin has signed it. Members store and forward these bytes unchanged. They are the
/// body of a `broadcast` message without the first `hop_size` bytes: origin, session, sequence, topic, payload,
/// signature. Origin, session and sequence together identify a broadcast. The bytes must outlive the view.
/// docs/internals/wire.md has the layout.
/// @par Example
/// @code
/// auto const received = wire::broadcast_view::parse(body.subspan(wire::hop_size));
/// if (!received) return refuse(received.error());
/// log(received->origin(), received->topic(), received->payload().size());
/// @endcode
class broadcast_view {
public:
    static constexpr std::size_t signature_size = 64;
    static constexpr std::size_t head = 24; ///< bytes in front of the topic

    /// Checks the layout of a broadcast, but not its signature.
    /// @par Errors
    /// `wire_error`; the position is an offset in `bytes`
    [[nodiscard]] PEERKIT_DECL static result<broadcast_view> parse(byte_view bytes) noexcept;
    /// Returns the size of a broadcast in bytes, the signature included.
    [[nodiscard]] static constexpr std::size_t size_of(std::string_view topic, std::size_t payload) noexcept {
        return head + 1 + topic.size() + payload + signature_size;
    }
    /// Writes a broadcast without its signature to the beginning of `to`, which must have at least `size_of` bytes.
    /// Returns the bytes to sign. Returns no bytes if the topic, the payload or a number is not valid.
    [[nodiscard]] PEERKIT_DECL static byte_view write(byte_span to, short_id origin, std::uint64_t session,
                                                      std::uint64_t sequence, std::string_view topic,
                                                      byte_view payload) noexcept;

    /// Returns the member that sent the broadcast.
    [[nodiscard]] PEERKIT_DECL short_id origin() const noexcept;
    /// Returns the run of the origin that the broadcast is from. The number is higher after each restart.
    [[nodiscard]] std::uint64_t session() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 8); }
    /// Returns the number of the broadcast in its session, counted from 1.
    [[nodiscard]] std::uint64_t sequence() const noexcept { return load_big<std::uint64_t>(bytes_.data() + 16); }
    /// Returns the topic.
    [[nodiscard]] std::string_view topic() const noexcept { return as_text(bytes_.subspan(head + 1, topic_size_)); }
    /// Returns the payload.
    [[nodiscard]] byte_view payload() const noexcept { return signed_part().subspan(head + 1 + topic_size_); }
    /// Returns the bytes that are signed: all but the signature.
    [[nodiscard]] byte_view signed_part() const noexcept { return bytes_.first(bytes_.size() - signature_size); }
    /// Returns the signature.
    [[nodiscard]] byte_view signature() const noexcept { return bytes_.last(signature_size); }
    /// Returns the whole broadcast.
    [[nodiscard]] byte_view bytes() const noexcept { return bytes_; }
    /// Returns true if the broadcast fits a datagram. Members offer larger ones, and other members fetch them over TCP.
    [[nodiscard]] bool fits_datagram() const noexcept { return payload().size() <= limits::datagram_payload; }

private:
    explicit broadcast_view(byte_view bytes) noexcept : bytes_{bytes} {}

    byte_view bytes_;
    std::uint8_t topic_size_ = 0;
};

/// The body of a `user_message`: one datagram to one member.
/// @par Example
/// @code
/// std::array<std::byte, limits::packet> room{};
/// wire::packet_writer out{room};
/// wire::user_message_view const hint{.life = incarnation, .topic = "hint", .payload = payload};
/// if (hint.write(out)) send(out.written());
/// @endcode
struct user_message_view {
    std::uint64_t life = 0; ///< the receiver's incarnation as the sender knows it
    std::string_view topic;
    byte_view payload;

    /// Checks a body and returns its fields. The bytes must outlive the view.
    /// @par Errors
    /// `wire_error`; the position is an offset in `body`
    [[nodiscard]] PEERKIT_DECL static result<user_message_view> parse(byte_view body) noexcept;
    /// Writes the message into a packet. Returns false if it does not fit or is not valid.
    PEERKIT_DECL bool write(packet_writer& packet) const noexcept;
};

/// The body of a `request`.
/// @par Example
/// @code
/// auto const asked = wire::request_view::parse(body);
/// if (!asked) return refuse(asked.error());
/// log(asked->topic, asked->payload.size());
/// @endcode
struct request_view {
    static constexpr std::uint8_t confirm_only = 1;     ///< a flag: the sender wants a confirmation and no answer
    static constexpr std::uint8_t numbered = 2;         ///< a required flag: the ids count up; see `arrived_view`
    static constexpr std::uint8_t bulk = 4;             ///< a flag: the sender waits as long as bytes keep arriving
    static constexpr std::size_t head = life_size + 13; ///< bytes in front of the topic

    std::uint64_t life = 0;     ///< the receiver's incarnation as the sender knows it
    std::uint64_t id = 0;       ///< the same in each repetition of the request
    std::uint8_t flags = 0;     ///< any of `confirm_only`, `numbered` and `bulk`
    std::uint32_t patience = 0; ///< how long the sender waits for the answer, in milliseconds
    std::string_view topic;
    byte_view payload;

    /// Checks a body and returns its fields. The bytes must outlive the view.
    /// @par Errors
    /// `wire_error`; the position is an offset in `body`
    [[nodiscard]] PEERKIT_DECL static result<request_view> parse(byte_view body) noexcept;
    /// Writes the request into a packet. Returns false if it does not fit or is not valid.
    PEERKIT_DECL bool write(packet_writer& packet) const noexcept;
};

/// The outcome of a request at its receiver.
enum class response_status : std::uint8_t {
    answered = 0,   ///< the payload is the answer
    confirmed = 1,  ///< the program there has received the message
    refused = 2,    ///< there is no handler for the topic, or the handler declined
    busy = 3,       ///< the handler of a reliable message is still running
    by_stream = 4,  ///< the answer is too large for a datagram: send the request again over TCP
    failed = 5,     ///< the handler there failed
    not_kept = 6,   ///< the request was handled, but its answer is not kept any more
    overloaded = 7, ///< the request was not handled: too many are under way there
};

/// The body of an `arrived` message, which stands in front of requests. It says which earlier requests of the sender
/// have ended, so that the receiver can forget them.
/// @par Example
/// @code
/// auto const told = wire::arrived_view::parse(body);
/// for (std::uint64_t i = 0; told && i < told->above(); ++i) {
///     if (told->has_ended(told->low + i)) log("request", told->low + i, "has ended");
/// }
/// @endcode
struct arrived_view {
    static constexpr std::size_t head = 9;        ///< bytes in front of the bitmap
    static constexpr std::size_t most_bytes = 64; ///< of the bitmap
    static constexpr std::size_t most_late = 16;  ///< ids that follow the bitmap
    /// Receivers take requests with ids below `low + window`.
    static constexpr std::uint64_t window = 4096;

    std::uint64_t low = 0; ///< all requests with lower ids have ended, or their receipt was confirmed
    byte_view bitmap{};    ///< bit i of byte k stands for the id `low + 8 * k + i`
    byte_view late{};      ///< further ids that have ended lately, 8 bytes each

    /// Returns how many ids the bitmap covers.
    [[nodiscard]] std::uint64_t above() const noexcept { return bitmap.size() * 8; }
    /// Returns whether a request has ended. `id` must be at least `low` and less than `low + above()`.
    [[nodiscard]] PEERKIT_DECL bool has_ended(std::uint64_t id) const noexcept;

    /// Calls `f(id)` for each id in `late`.
    template <typename F>
    void for_each_late(F&& f) const {
        for (std::size_t at = 0; at < late.size(); at += 8) f(load_big<std::uint64_t>(late.data() + at));
    }

    /// Checks a body and returns its fields. The bytes must outlive the view.
    /// @par Errors
    /// `wire_error`; the position is an offset in `body`
    [[nodiscard]] PEERKIT_DECL static result<arrived_view> parse(byte_view body) noexcept;
    /// Writes the message into a packet. Returns false if it does not fit or is not valid.
    PEERKIT_DECL bool write(packet_writer& packet) const noexcept;
};

/// The body of a `response`.
/// @par Example
/// @code
/// auto const got = wire::response_view::parse(body);
/// if (got && got->status == wire::response_status::answered) use(got->payload);
/// @endcode
struct response_view {
    static constexpr std::size_t head = 9; ///< bytes in front of the payload

    std::uint64_t id = 0; ///< that of the request
    response_status status{};
    byte_view payload;

    /// Checks a body and returns its fields. The bytes must outlive the view.
    /// @par Errors
    /// `wire_error`; the position is an offset in `body`
    [[nodiscard]] PEERKIT_DECL static result<response_view> parse(byte_view body) noexcept;
    /// Writes the response into a packet. Returns false if it does not fit or is not valid.
    PEERKIT_DECL bool write(packet_writer& packet) const noexcept;
};

/// Up to 64 broadcasts of one session. Bit i of `bitmap` stands for the broadcast with the sequence `highest - i`; bit
/// 0 is always set.
struct broadcast_range {
    static constexpr std::size_t size = 33; ///< bytes in a message
    static constexpr std::size_t most = 32; ///< ranges in one message

    short_id origin{};
    std::uint64_t session = 0;
    std::uint64_t highest = 0;
    std::uint64_t bitmap = 0;
    bool large = false; ///< the broadcasts are too large for datagrams: fetch them over TCP

    [[nodiscard]] friend bool operator==(broadcast_range const&, broadcast_range const&) noexcept = default;
};

/// The body of an `offer`, which lists broadcasts that the sender has, and of a `fetch`, which lists those that it
/// wants. It has 1 to `broadcast_range::most` ranges.
/// @par Example
/// @code
/// auto const offered = wire::range_list_view::parse(body);
/// for (std::size_t i = 0; offered && i < offered->size(); ++i) log((*offered)[i].highest);
/// @endcode
class range_list_view {
public:
    /// Checks a body. The bytes must outlive the view.
    /// @par Errors
    /// `wire_error`; the position is an offset in `body`
    [[nodiscard]] PEERKIT_DECL static result<range_list_view> parse(byte_view body) noexcept;
    /// Writes an `offer` or a `fetch`. Returns false if there are no ranges or if they do not fit.
    PEERKIT_DECL static bool write(packet_writer& packet, message_type type,
                                   std::span<broadcast_range const> ranges) noexcept;

    /// Returns the number of ranges.
    [[nodiscard]] std::size_t size() const noexcept { return body_.size() / broadcast_range::size; }
    /// Returns a range. `i` must be less than `size()`.
    [[nodiscard]] PEERKIT_DECL broadcast_range operator[](std::size_t i) const noexcept;

private:
    explicit range_list_view(byte_view body) noexcept : body_{body} {}

    byte_view body_;
};

// What the check of a packet lets through is what these layouts can hold.
static_assert(detail::limits_of(message_type::broadcast).least == hop_size + broadcast_view::size_of("t", 0));
static_assert(detail::limits_of(message_type::broadcast).most ==
              hop_size + broadcast_view::size_of("t", 0) + limits::topic - 1 + limits::payload);
static_assert(detail::limits_of(message_type::user_message).least == life_size + 2);
static_assert(detail::limits_of(message_type::request).least == request_view::head + 2);
static_assert(detail::limits_of(message_type::response).least == response_view::head);
static_assert(detail::limits_of(message_type::offer).most == broadcast_range::size * broadcast_range::most);
static_assert(detail::limits_of(message_type::arrived).most ==
              arrived_view::head + arrived_view::most_bytes + 8 * arrived_view::most_late);

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/user_message.ipp>
#endif

#endif
