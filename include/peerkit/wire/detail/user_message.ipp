// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/user_message.hpp.
#ifndef PEERKIT_WIRE_DETAIL_USER_MESSAGE_IPP
#define PEERKIT_WIRE_DETAIL_USER_MESSAGE_IPP

#include <peerkit/wire/detail/user_message.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL short_id broadcast_view::origin() const noexcept {
    return static_cast<short_id>(load_big<std::uint64_t>(bytes_.data()));
}

PEERKIT_DECL bool arrived_view::has_ended(std::uint64_t id) const noexcept {
    std::uint64_t const at = id - low;
    return (std::to_integer<unsigned>(bitmap[static_cast<std::size_t>(at / 8)]) >> (at % 8) & 1U) != 0;
}

namespace detail {

[[nodiscard]] constexpr bool usable(std::uint64_t number) noexcept {
    return number != 0 && number < limits::incarnation;
}
[[nodiscard]] inline bool fits(std::string_view topic, byte_view payload) noexcept {
    return check_topic(topic).has_value() && payload.size() <= limits::payload;
}

struct topic_and_payload {
    std::string_view topic;
    byte_view payload;
};
/// Reads what stands behind the first `at` bytes of a body.
[[nodiscard]] inline result<topic_and_payload> read_topic(byte_view body, std::size_t at) noexcept {
    if (body.size() <= at) return fail(wire_error::truncated, at, "topic");
    std::size_t const size = std::to_integer<std::size_t>(body[at]);
    if (size > body.size() - at - 1) return fail(wire_error::truncated, at, "topic");
    std::string_view const topic = as_text(body.subspan(at + 1, size));
    if (!check_topic(topic)) return fail(wire_error::bad_text, at + 1, "topic");
    byte_view const payload = body.subspan(at + 1 + size);
    if (payload.size() > limits::payload) return fail(wire_error::bad_length, at + 1 + size, "payload");
    return topic_and_payload{topic, payload};
}

inline std::byte* write_topic(std::byte* to, std::string_view topic, byte_view payload) noexcept {
    *to++ = static_cast<std::byte>(topic.size());
    to = std::copy_n(as_bytes(topic).data(), topic.size(), to);
    return std::copy_n(payload.data(), payload.size(), to);
}

} // namespace detail

PEERKIT_DECL result<broadcast_view> broadcast_view::parse(byte_view bytes) noexcept {
    if (bytes.size() < head + 2 + signature_size) return fail(wire_error::truncated, bytes.size(), "broadcast");
    broadcast_view made{bytes};
    if (!detail::usable(made.session()) || !detail::usable(made.sequence()))
        return fail(wire_error::reserved_incarnation, 8, "session and sequence");
    auto const rest = detail::read_topic(made.signed_part(), head);
    if (!rest) return fail(rest.error());
    made.topic_size_ = static_cast<std::uint8_t>(rest->topic.size());
    return made;
}

PEERKIT_DECL byte_view broadcast_view::write(byte_span to, short_id origin, std::uint64_t session,
                                             std::uint64_t sequence, std::string_view topic,
                                             byte_view payload) noexcept {
    if (!detail::fits(topic, payload) || !detail::usable(session) || !detail::usable(sequence)) return {};
    if (to.size() < size_of(topic, payload.size())) return {};
    store_big(to.data(), static_cast<std::uint64_t>(origin));
    store_big(to.data() + 8, session);
    store_big(to.data() + 16, sequence);
    std::byte const* const end = detail::write_topic(to.data() + head, topic, payload);
    return to.first(static_cast<std::size_t>(end - to.data()));
}

PEERKIT_DECL result<user_message_view> user_message_view::parse(byte_view body) noexcept {
    auto const rest = detail::read_topic(body, life_size);
    if (!rest) return fail(rest.error());
    return user_message_view{load_big<std::uint64_t>(body.data()), rest->topic, rest->payload};
}

PEERKIT_DECL bool user_message_view::write(packet_writer& packet) const noexcept {
    if (!detail::fits(topic, payload)) return false;
    byte_span const to = packet.body(message_type::user_message, life_size + 1 + topic.size() + payload.size());
    if (to.empty()) return false;
    store_big(to.data(), life);
    detail::write_topic(to.data() + life_size, topic, payload);
    return true;
}

PEERKIT_DECL result<request_view> request_view::parse(byte_view body) noexcept {
    auto const rest = detail::read_topic(body, head);
    if (!rest) return fail(rest.error());
    request_view made;
    made.life = load_big<std::uint64_t>(body.data());
    made.id = load_big<std::uint64_t>(body.data() + 8);
    made.flags = std::to_integer<std::uint8_t>(body[16]) & (confirm_only | numbered | bulk);
    made.patience = std::min(load_big<std::uint32_t>(body.data() + 17), limits::patience);
    made.topic = rest->topic;
    made.payload = rest->payload;
    return made;
}

PEERKIT_DECL bool request_view::write(packet_writer& packet) const noexcept {
    if (!detail::fits(topic, payload) || (flags & ~(confirm_only | numbered | bulk)) != 0) return false;
    byte_span const to = packet.body(message_type::request, head + 1 + topic.size() + payload.size());
    if (to.empty()) return false;
    store_big(to.data(), life);
    store_big(to.data() + 8, id);
    to[16] = std::byte{flags};
    store_big(to.data() + 17, patience);
    detail::write_topic(to.data() + head, topic, payload);
    return true;
}

PEERKIT_DECL result<response_view> response_view::parse(byte_view body) noexcept {
    if (body.size() < head) return fail(wire_error::truncated, body.size(), "response");
    response_view const made{load_big<std::uint64_t>(body.data()), static_cast<response_status>(body[8]),
                             body.subspan(head)};
    if (made.status > response_status::overloaded) return fail(wire_error::bad_flags, 8, "response status");
    if (made.status != response_status::answered && !made.payload.empty())
        return fail(wire_error::trailing_bytes, head, "response");
    if (made.payload.size() > limits::payload) return fail(wire_error::bad_length, head, "payload");
    return made;
}

PEERKIT_DECL bool response_view::write(packet_writer& packet) const noexcept {
    if (payload.size() > limits::payload || (status != response_status::answered && !payload.empty())) return false;
    byte_span const to = packet.body(message_type::response, head + payload.size());
    if (to.empty()) return false;
    store_big(to.data(), id);
    to[8] = static_cast<std::byte>(status);
    copy_bytes(payload, to.subspan(head));
    return true;
}

PEERKIT_DECL result<arrived_view> arrived_view::parse(byte_view body) noexcept {
    if (body.size() < head) return fail(wire_error::truncated, body.size(), "arrived");
    std::size_t const size = std::to_integer<std::size_t>(body[8]);
    if (size > most_bytes || size > body.size() - head) return fail(wire_error::bad_length, 8, "bitmap");
    byte_view const late = body.subspan(head + size);
    if (late.size() % 8 != 0 || late.size() > 8 * most_late) return fail(wire_error::bad_length, head + size, "late");
    return arrived_view{load_big<std::uint64_t>(body.data()), body.subspan(head, size), late};
}

PEERKIT_DECL bool arrived_view::write(packet_writer& packet) const noexcept {
    if (bitmap.size() > most_bytes || late.size() % 8 != 0 || late.size() > 8 * most_late) return false;
    byte_span const to = packet.body(message_type::arrived, head + bitmap.size() + late.size());
    if (to.empty()) return false;
    store_big(to.data(), low);
    to[8] = static_cast<std::byte>(bitmap.size());
    copy_bytes(bitmap, to.subspan(head));
    copy_bytes(late, to.subspan(head + bitmap.size()));
    return true;
}

PEERKIT_DECL result<range_list_view> range_list_view::parse(byte_view body) noexcept {
    if (body.empty() || body.size() % broadcast_range::size != 0)
        return fail(wire_error::bad_message_length, body.size(), "ranges");
    range_list_view const made{body};
    if (made.size() > broadcast_range::most) return fail(wire_error::too_many, made.size(), "ranges");
    for (std::size_t i = 0; i < made.size(); ++i) {
        std::size_t const at = i * broadcast_range::size;
        if (std::to_integer<unsigned>(body[at]) > 1) return fail(wire_error::bad_flags, at, "range");
        broadcast_range const range = made[i];
        if (!detail::usable(range.session) || !detail::usable(range.highest))
            return fail(wire_error::reserved_incarnation, at + 9, "session and sequence");
        if ((range.bitmap & 1U) == 0) return fail(wire_error::not_canonical, at + 25, "bitmap");
        // There is nothing before the first.
        if (range.highest < 64 && range.bitmap >> range.highest != 0)
            return fail(wire_error::not_canonical, at + 25, "bitmap");
    }
    return made;
}

PEERKIT_DECL bool range_list_view::write(packet_writer& packet, message_type type,
                                         std::span<broadcast_range const> ranges) noexcept {
    if (ranges.empty() || ranges.size() > broadcast_range::most) return false;
    byte_span const to = packet.body(type, ranges.size() * broadcast_range::size);
    if (to.empty()) return false;
    std::byte* at = to.data();
    for (broadcast_range const& range : ranges) {
        *at = std::byte{range.large};
        store_big(at + 1, static_cast<std::uint64_t>(range.origin));
        store_big(at + 9, range.session);
        store_big(at + 17, range.highest);
        store_big(at + 25, range.bitmap);
        at += broadcast_range::size;
    }
    return true;
}

PEERKIT_DECL broadcast_range range_list_view::operator[](std::size_t i) const noexcept {
    std::byte const* const at = body_.data() + i * broadcast_range::size;
    return {static_cast<short_id>(load_big<std::uint64_t>(at + 1)), load_big<std::uint64_t>(at + 9),
            load_big<std::uint64_t>(at + 17), load_big<std::uint64_t>(at + 25), *at == std::byte{1}};
}

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
