// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Shows text of other programs and people, and turns the error for a text into a sentence for the person who wrote it.
#ifndef PEERKIT_CORE_EXPLAIN_HPP
#define PEERKIT_CORE_EXPLAIN_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/endpoint_hint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// Returns the text so that a terminal, a log or a table can show it. Use it for everything that comes from other
/// members, servers and programs.
///
/// Line ends, control characters, marks of text direction and zero-width characters become escapes such as `\n`,
/// `\x1B` and `\u202E`; bytes that are not UTF-8 become `\xE4`. So the text cannot begin a line of its own, move the
/// cursor, or hide a part of itself. Letters of all scripts and emoji stay as they are, and a JSON document stays the
/// same document.
/// @param keep characters that stay although they are control characters, such as "\n" for a text of several lines
///
/// @par Example
/// @code
/// log(printable("db1\x1B[2J\n")); // db1\x1B[2J\n
/// @endcode
[[nodiscard]] PEERKIT_INLINE std::string printable(std::string_view text, std::string_view keep = {});

/// Returns the text in double quotes, on one line, cut after `most` bytes. The escapes are those of `printable`, also
/// for blanks that look like others, such as `\u00A0`. Do not use it for secrets.
[[nodiscard]] PEERKIT_INLINE std::string in_quotes(std::string_view text, std::size_t most = 128);

/// Returns a sentence with the place of a wrong value, the value, and what to write in its place.
/// @param where a flag, a variable, or a file with its line; may be empty
/// @param value the wrong value. Not for secrets.
/// @param advice what to do, as an instruction without a full stop
///
/// @par Example
/// @code
/// // PEERKIT_PORT: "80a": write a number from 1 to 65535
/// log(explain("PEERKIT_PORT", "80a", "write a number from 1 to 65535"));
/// @endcode
[[nodiscard]] PEERKIT_INLINE std::string explain(std::string_view where, std::string_view value,
                                                 std::string_view advice);

/// Returns what to do about the error `why`, which a parser returned for `value`. For endpoints and addresses it is the
/// right form; for other values it is the sentence of the error.
[[nodiscard]] PEERKIT_INLINE std::string advice_for(std::string_view value, error const& why);

/// Returns a sentence about the error `why`, which a parser returned for `value`.
///
/// @par Example
/// @code
/// auto const there = endpoint::parse(text);
/// if (!there) log(explain("--advertise", text, there.error()));
/// // --advertise: "udp://192.0.2.7:9100": write host:port, as in 192.0.2.7:9100
/// @endcode
[[nodiscard]] PEERKIT_INLINE std::string explain(std::string_view where, std::string_view value, error const& why);

#ifdef PEERKIT_ENGINE_BODIES

namespace detail {

/// Whether the zero-width joiner or non-joiner at `at` stands between two letters or signs outside ASCII: Persian and
/// Hindi are written with them, and many emoji.
[[nodiscard]] inline bool joins_signs(std::string_view text, std::size_t at, utf8_character const& joiner) noexcept {
    if ((joiner.code != 0x200c && joiner.code != 0x200d) || at == 0 || at + joiner.size == text.size()) return false;
    std::size_t before = at - 1;
    while (before > 0 && at - before < 4 && (static_cast<unsigned char>(text[before]) & 0xc0U) == 0x80) --before;
    auto const is_sign = [](utf8_character const& c) { return c.valid && c.code >= 0xa0 && !is_unseen(c.code); };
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
    bool const blank = is_wide_blank(c.code) && !escapes_blanks;
    bool const hidden = (c.code >= 0x7f && c.code < 0xa0) || (is_unseen(c.code) && !blank && !joins_signs(text, at, c));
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

PEERKIT_INLINE std::string printable(std::string_view text, std::string_view keep) {
    std::string made;
    made.reserve(text.size());
    for (std::size_t at = 0; at < text.size();) {
        bool const plain = (text[at] >= 0x20 && text[at] < 0x7f) || keep.find(text[at]) != keep.npos;
        if (plain)
            made += text[at++];
        else
            at += detail::append_shown(text, at, false, made);
    }
    return made;
}

PEERKIT_INLINE std::string in_quotes(std::string_view text, std::size_t most) {
    std::string made = "\"";
    for (std::size_t at = 0; at < text.size();) {
        if (at >= most) return made + "...\"";
        at += detail::append_shown(text, at, true, made);
    }
    return made + '"';
}

PEERKIT_INLINE std::string explain(std::string_view where, std::string_view value, std::string_view advice) {
    std::string made{where};
    return made.append(where.empty() ? "" : ": ").append(in_quotes(value)).append(": ").append(advice);
}

PEERKIT_INLINE std::string advice_for(std::string_view value, error const& why) {
    if (why == core_error::bad_address && why.field() == "address" && endpoint::parse(value))
        return "write an IPv4 or IPv6 address, without a port";
    bool const of_endpoint = why == core_error::bad_address || why == core_error::bad_port ||
                             why == core_error::bad_host_name || why == core_error::unclosed_bracket ||
                             (why == core_error::bad_character && why.field() == "endpoint");
    if (of_endpoint && !endpoint::parse(value)) return endpoint_hint(value);
    std::string text{why.sentence()};
    // An offset says little beside the value itself.
    if (why.detail() != error_detail::offset) text += detail::describe(why.detail(), why.position());
    if (!why.field().empty()) text.append(" (").append(why.field()).append(")");
    return text;
}

PEERKIT_INLINE std::string explain(std::string_view where, std::string_view value, error const& why) {
    return explain(where, value, advice_for(value, why));
}

#endif

PEERKIT_END_NAMESPACE

#endif
