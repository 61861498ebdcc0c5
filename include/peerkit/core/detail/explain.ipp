// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/explain.hpp.
#ifndef PEERKIT_CORE_DETAIL_EXPLAIN_IPP
#define PEERKIT_CORE_DETAIL_EXPLAIN_IPP

#include <peerkit/core/explain.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

/// Whether a code point is a blank outside ASCII, such as the no-break space U+00A0.
[[nodiscard]] constexpr bool is_wide_blank(std::uint32_t code) noexcept {
    return code == 0xa0 || code == 0x1680 || (code >= 0x2000 && code <= 0x200a) || code == 0x202f || code == 0x205f ||
           code == 0x3000;
}

/// Whether a code point could hide or reorder text in a log: a soft hyphen, a zero-width character, a byte-order mark,
/// a mark of text direction, or a tag.
[[nodiscard]] constexpr bool is_format_control(std::uint32_t code) noexcept {
    return code == 0xad || code == 0x61c || code == 0x115f || code == 0x1160 || code == 0x180e ||
           (code >= 0x200b && code <= 0x200f) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2060 && code <= 0x206f) || code == 0x3164 || code == 0xfeff || code == 0xffa0 ||
           (code >= 0xfff9 && code <= 0xfffb) || (code >= 0xe0000 && code <= 0xe007f);
}

/// Whether the zero-width joiner or non-joiner at `at` stands between two letters or signs outside ASCII: Persian and
/// Hindi are written with them, and many emoji.
[[nodiscard]] inline bool joins_signs(std::string_view text, std::size_t at, utf8_character const& joiner) noexcept {
    if ((joiner.code != 0x200c && joiner.code != 0x200d) || at == 0 || at + joiner.size == text.size()) return false;
    std::size_t before = at - 1;
    while (before > 0 && at - before < 4 && (static_cast<unsigned char>(text[before]) & 0xc0U) == 0x80) --before;
    auto const is_sign = [](utf8_character const& c) {
        return c.valid && c.code >= 0xa0 && !is_wide_blank(c.code) && !is_format_control(c.code);
    };
    return is_sign(utf8_at(text, before)) && is_sign(utf8_at(text, at + joiner.size));
}

/// Appends the character of `text` at `at`, or its escape. Returns its size in `text`.
inline std::size_t append_shown(std::string_view text, std::size_t at, bool escapes_blanks, std::string& to) {
    constexpr std::string_view digits = "0123456789ABCDEF";
    utf8_character const c = utf8_at(text, at);
    auto const append_unit = [&](std::uint32_t unit) {
        to += "\\u";
        for (unsigned shift = 16; shift > 0;) to += digits[unit >> (shift -= 4) & 15U];
    };
    bool const hidden = (c.code >= 0x7f && c.code < 0xa0) || (escapes_blanks && is_wide_blank(c.code)) ||
                        (is_format_control(c.code) && !joins_signs(text, at, c));
    if (c.valid && c.code == '\n') {
        to += "\\n";
    } else if (c.valid && c.code == '\r') {
        to += "\\r";
    } else if (c.valid && c.code == '\t') {
        to += "\\t";
    } else if (!c.valid || c.code < 0x20) {
        to.append("\\x").append({digits[c.code >> 4U & 15U], digits[c.code & 15U]});
    } else if (hidden && c.code > 0xffff) { // as JSON has it
        append_unit(0xd800 + ((c.code - 0x10000) >> 10U));
        append_unit(0xdc00 + ((c.code - 0x10000) & 0x3ffU));
    } else if (hidden) {
        append_unit(c.code);
    } else {
        to += text.substr(at, c.size);
    }
    return c.size;
}

} // namespace detail

PEERKIT_DECL std::string printable(std::string_view text, std::string_view keep) {
    auto const is_plain = [keep](char c) { return (c >= 0x20 && c < 0x7f) || keep.find(c) != keep.npos; };
    std::string made{text.begin(), std::find_if_not(text.begin(), text.end(), is_plain)};
    for (std::size_t at = made.size(); at < text.size();) {
        if (is_plain(text[at]))
            made += text[at++];
        else
            at += detail::append_shown(text, at, false, made);
    }
    return made;
}

PEERKIT_DECL std::string in_quotes(std::string_view text, std::size_t most) {
    std::string made = "\"";
    for (std::size_t at = 0; at < text.size();) {
        if (at >= most) return made + "...\"";
        at += detail::append_shown(text, at, true, made);
    }
    return made + '"';
}

PEERKIT_DECL std::string explain(std::string_view where, std::string_view value, std::string_view advice) {
    std::string made{where};
    return made.append(where.empty() ? "" : ": ").append(in_quotes(value)).append(": ").append(advice);
}

PEERKIT_DECL std::string advice_for(std::string_view value, error const& why) {
    if (why == core_error::bad_address && why.field() == "address" && endpoint::parse(value))
        return "write an IPv4 or IPv6 address, without a port";
    bool const of_endpoint = why == core_error::bad_address || why == core_error::bad_port ||
                             why == core_error::bad_host_name || why == core_error::unclosed_bracket ||
                             (why == core_error::bad_character && why.field() == "endpoint");
    if (of_endpoint && !endpoint::parse(value)) return endpoint_hint(value);
    std::string text{why.sentence()};
    // An offset says little beside the value itself.
    if (why.detail() != error_detail::offset || why.excess()) text += why.numbers();
    if (!why.field().empty()) text.append(" (").append(why.field()).append(")");
    return text;
}

PEERKIT_DECL std::string explain(std::string_view where, std::string_view value, error const& why) {
    return explain(where, value, advice_for(value, why));
}

PEERKIT_END_NAMESPACE

#endif
