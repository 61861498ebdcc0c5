// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/digest.hpp.
#ifndef PEERKIT_WIRE_DETAIL_DIGEST_IPP
#define PEERKIT_WIRE_DETAIL_DIGEST_IPP

#include <peerkit/wire/detail/digest.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL std::uint32_t sums_view::range(std::size_t i) const noexcept {
    return load_big<std::uint32_t>(body_.data() + head + i * group_size());
}

PEERKIT_DECL std::uint32_t sums_view::sum(std::size_t i, std::size_t part) const noexcept {
    return load_big<std::uint32_t>(body_.data() + head + i * group_size() + 4 + 4 * part);
}

PEERKIT_DECL std::size_t listing_writer::size() const noexcept {
    return out_.position() > listing_view::head ? out_.position() : 0;
}

PEERKIT_DECL result<sums_view> sums_view::parse(byte_view body) noexcept {
    if (body.size() < head) return fail(wire_error::bad_message_length, body.size(), "sums");
    sums_view view{body};
    if (view.bits() > detail::range_bits_most || view.span() > detail::range_span_most || view.span() > view.bits())
        return fail(wire_error::bad_length, 0, "bits");
    std::size_t const rest = body.size() - head;
    if (rest == 0 || rest % view.group_size() != 0) return fail(wire_error::bad_message_length, head, "sums");
    for (std::size_t i = 0; i < view.size(); ++i) {
        std::size_t const at = head + i * view.group_size();
        if (!detail::range_exists(view.range(i), view.bits() - view.span()))
            return fail(wire_error::too_many, at, "range");
        if (i != 0 && view.range(i) <= view.range(i - 1)) return fail(wire_error::not_canonical, at, "range");
    }
    return view;
}

PEERKIT_DECL listed listing_view::group::operator[](std::size_t i) const noexcept {
    std::byte const* const entry = at_ + group_head + i * entry_size;
    return {static_cast<short_id>(load_big<std::uint64_t>(entry)), load_big<std::uint64_t>(entry + 8),
            load_big<std::uint32_t>(entry + 16)};
}

PEERKIT_DECL result<listing_view> listing_view::parse(byte_view body) noexcept {
    if (body.size() < head + group_head) return fail(wire_error::truncated, body.size(), "listing");
    listing_view const view{body};
    if (view.bits() > detail::range_bits_most) return fail(wire_error::bad_length, 0, "bits");
    std::uint64_t next_range = 0;
    for (std::size_t at = head; at != body.size();) {
        if (body.size() - at < group_head) return fail(wire_error::truncated, at, "range");
        group const g{body.data() + at};
        if (!detail::range_exists(g.range(), view.bits())) return fail(wire_error::too_many, at, "range");
        if (g.range() < next_range) return fail(wire_error::not_canonical, at, "range");
        next_range = std::uint64_t{g.range()} + 1;
        if (g.size() > most) return fail(wire_error::too_many, at + 4, "entries");
        if ((body.size() - at - group_head) / entry_size < g.size())
            return fail(wire_error::truncated, at + 4, "entries");
        for (std::size_t i = 0; i < g.size(); ++i) {
            std::size_t const where = at + group_head + i * entry_size;
            listed const entry = g[i];
            if (!detail::in_range(static_cast<std::uint64_t>(entry.key), g.range(), view.bits()) ||
                (i != 0 && entry.key <= g[i - 1].key))
                return fail(wire_error::not_canonical, where, "short id");
            if (entry.incarnation == 0 || entry.incarnation >= limits::incarnation)
                return fail(wire_error::reserved_incarnation, where + 8, "incarnation");
        }
        at += group_head + g.size() * entry_size;
    }
    return view;
}

PEERKIT_DECL result<pull_view> pull_view::parse(byte_view body) noexcept {
    if (body.empty() || body.size() % entry_size != 0) return fail(wire_error::bad_message_length, body.size(), "pull");
    pull_view const view{body};
    for (std::size_t i = 0; i < view.size(); ++i) {
        if (view[i].known >= limits::incarnation)
            return fail(wire_error::reserved_incarnation, i * entry_size + 8, "incarnation");
    }
    return view;
}

PEERKIT_DECL pulled pull_view::operator[](std::size_t i) const noexcept {
    std::byte const* const at = body_.data() + i * entry_size;
    return {static_cast<short_id>(load_big<std::uint64_t>(at)), load_big<std::uint64_t>(at + 8)};
}

PEERKIT_DECL sums_writer::sums_writer(byte_span room, unsigned bits, unsigned span) noexcept
    : out_{room}, parts_{std::size_t{1} << span} {
    out_.u8(static_cast<std::uint8_t>(bits));
    out_.u8(static_cast<std::uint8_t>(span));
}

PEERKIT_DECL bool sums_writer::add(std::uint32_t range, std::span<std::uint32_t const> sums) noexcept {
    if (!out_ || sums.size() != parts_ || out_.remaining() < 4 + 4 * parts_) return false;
    out_.u32(range);
    for (std::uint32_t const sum : sums) out_.u32(sum);
    return true;
}

PEERKIT_DECL bool listing_writer::add(std::uint32_t range, std::span<listed const> entries) noexcept {
    bool const whole = entries.size() <= listing_view::most;
    if (!whole) entries = entries.first(listing_view::most);
    if (!out_ || out_.remaining() < listing_view::group_head + listing_view::entry_size * entries.size()) return false;
    out_.u32(range);
    out_.u8(static_cast<std::uint8_t>(entries.size() | (whole ? 0U : 0x80U)));
    for (listed const& entry : entries) {
        out_.u64(static_cast<std::uint64_t>(entry.key));
        out_.u64(entry.incarnation);
        out_.u32(entry.mark);
    }
    return true;
}

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
