// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/entry.hpp.
#ifndef PEERKIT_WIRE_DETAIL_ENTRY_IPP
#define PEERKIT_WIRE_DETAIL_ENTRY_IPP

#include <peerkit/wire/detail/entry.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL short_id entry_view::owner() const noexcept {
    return static_cast<short_id>(load_big<std::uint64_t>(bytes_.data()));
}

PEERKIT_DECL byte_view entry_view::value() const noexcept {
    byte_view const rest = signed_part().subspan(head + 1 + key_size());
    return has_blocks() ? rest.subspan(2, load_big<std::uint16_t>(rest.data())) : rest;
}

PEERKIT_DECL std::uint64_t entry_view::session() const noexcept {
    if (!has_blocks()) return 0;
    auto const block = find_block(signed_part().subspan(head + 1 + key_size() + 2 + value().size()), session_block);
    return block && block->size() >= 8 ? load_big<std::uint64_t>(block->data()) : 0;
}

PEERKIT_DECL short_id entry_marks_view::owner() const noexcept {
    return static_cast<short_id>(load_big<std::uint64_t>(body_.data()));
}

PEERKIT_DECL std::uint32_t entry_marks_view::operator[](std::size_t i) const noexcept {
    return load_big<std::uint32_t>(body_.data() + head + 4 * i);
}

PEERKIT_DECL result<entry_view> entry_view::parse(byte_view bytes) noexcept {
    if (bytes.size() < head + 2 + signature_size) return fail(wire_error::truncated, bytes.size(), "entry");
    entry_view made{bytes};
    if (made.version() == 0 || made.version() >= limits::incarnation)
        return fail(wire_error::reserved_incarnation, 8, "version");
    if (bytes.size() > limits::entry) return fail(wire_error::bad_length, bytes.size(), "entry");
    if ((bytes[16] & ~(erased_bit | blocks_bit)) != std::byte{0}) return fail(wire_error::bad_flags, 16, "entry flags");
    if (made.key_size() > bytes.size() - head - 1 - signature_size)
        return fail(wire_error::truncated, head, "entry key");
    if (!check_entry_key(made.key())) return fail(wire_error::bad_text, head + 1, "entry key");
    std::size_t const value = head + 1 + made.key_size();
    if (made.has_blocks()) {
        byte_reader in{made.signed_part()};
        (void)in.bytes(value);
        (void)in.bytes(in.u16());
        if (!in) return fail(wire_error::truncated, value, "entry value");
        if (auto const ok = detail::check_blocks(in, 0); !ok) return fail(ok.error());
    }
    if (made.value().size() > limits::entry_value) return fail(wire_error::bad_length, value, "entry value");
    if (made.erased() && !made.value().empty()) return fail(wire_error::trailing_bytes, value, "entry value");
    return made;
}

PEERKIT_DECL byte_view entry_view::write(byte_span to, short_id owner, std::uint64_t version, std::string_view key,
                                         byte_view value, bool erased, std::uint64_t session) noexcept {
    if (!check_entry_key(key) || value.size() > limits::entry_value || (erased && !value.empty())) return {};
    if (version == 0 || version >= limits::incarnation || to.size() < size_of(key, value.size(), session != 0))
        return {};
    byte_writer out{to};
    out.u64(static_cast<std::uint64_t>(owner));
    out.u64(version);
    out.u8(
        std::to_integer<std::uint8_t>((erased ? erased_bit : std::byte{}) | (session != 0 ? blocks_bit : std::byte{})));
    out.short_bytes(as_bytes(key));
    if (session != 0) out.u16(static_cast<std::uint16_t>(value.size()));
    out.bytes(value);
    if (session != 0) {
        out.u8(session_block);
        out.u16(sizeof session);
        out.u64(session);
    }
    return out.written();
}

PEERKIT_DECL result<entry_marks_view> entry_marks_view::parse(byte_view body) noexcept {
    if (body.size() < head || (body.size() - head) % 4 != 0)
        return fail(wire_error::bad_message_length, body.size(), "entry marks");
    entry_marks_view const made{body};
    if (made.size() > limits::entries) return fail(wire_error::too_many, made.size(), "entry marks");
    for (std::size_t i = 1; i < made.size(); ++i) {
        if (made[i - 1] >= made[i]) return fail(wire_error::not_canonical, head + 4 * i, "entry marks");
    }
    return made;
}

PEERKIT_DECL bool entry_marks_view::write(packet_writer& packet, short_id owner, bool answer, std::uint32_t record,
                                          std::span<std::uint32_t const> marks) noexcept {
    if (marks.size() > limits::entries) return false;
    byte_span const to = packet.body(message_type::entry_marks, head + 4 * marks.size());
    if (to.empty()) return false;
    store_big(to.data(), static_cast<std::uint64_t>(owner));
    to[8] = std::byte{answer ? answer_wanted : std::uint8_t{0}};
    store_big(to.data() + 9, record);
    for (std::size_t i = 0; i < marks.size(); ++i) store_big(to.data() + head + 4 * i, marks[i]);
    return true;
}

PEERKIT_DECL bool entry_marks_view::holds(std::uint32_t mark) const noexcept {
    std::size_t low = 0, high = size();
    while (low < high) {
        std::size_t const middle = low + (high - low) / 2;
        if ((*this)[middle] < mark)
            low = middle + 1;
        else
            high = middle;
    }
    return low < size() && (*this)[low] == mark;
}

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
