// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Shows text of other programs and people, and turns the error for a text into a sentence for the person who wrote it.
#ifndef PEERKIT_CORE_EXPLAIN_HPP
#define PEERKIT_CORE_EXPLAIN_HPP

#include <peerkit/core/detail/endpoint_hint.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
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
[[nodiscard]] PEERKIT_DECL std::string printable(std::string_view text, std::string_view keep = {});

/// Returns the text in double quotes, on one line, cut after `most` bytes. The escapes are those of `printable`, also
/// for blanks that look like others, such as `\u00A0`. Do not use it for secrets.
[[nodiscard]] PEERKIT_DECL std::string in_quotes(std::string_view text, std::size_t most = 128);

/// Returns whether `in_quotes` escapes any character of the text, which then differs from what its author saw.
[[nodiscard]] inline bool needs_escapes(std::string_view text) {
    return in_quotes(text, text.size()).size() != text.size() + 2;
}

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
[[nodiscard]] PEERKIT_DECL std::string explain(std::string_view where, std::string_view value, std::string_view advice);

/// Returns what to do about the error `why`, which a parser returned for `value`. For endpoints and addresses it is the
/// right form; for other values it is the sentence of the error.
[[nodiscard]] PEERKIT_DECL std::string advice_for(std::string_view value, error const& why);

/// Returns a sentence about the error `why`, which a parser returned for `value`.
///
/// @par Example
/// @code
/// auto const there = endpoint::parse(text);
/// if (!there) log(explain("--advertise", text, there.error()));
/// // --advertise: "udp://192.0.2.7:9100": write host:port, as in 192.0.2.7:9100
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string explain(std::string_view where, std::string_view value, error const& why);

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/explain.ipp>
#endif

#endif
