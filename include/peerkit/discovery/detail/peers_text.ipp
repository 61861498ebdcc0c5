// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/peers_text.hpp, and the reader of plain lists.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_TEXT_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_TEXT_IPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/discovery/detail/peer_words.hpp>
#include <peerkit/discovery/detail/peers_table.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/error.hpp>

#include <algorithm>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {
namespace detail {

/// Returns whether a line begins with syntax of YAML or JSON. No valid plain entry does, but the words after it could
/// be taken for hosts, as in `zone: a`.
[[nodiscard]] inline bool has_yaml_syntax(std::string_view line) {
    std::string_view const word = line.substr(0, line.find_first_of(" \t"));
    if (word == "-" || word == "---" || word == "%YAML" || word.starts_with('{') || word.starts_with("/*")) return true;
    if (word.ends_with(':') && !word.ends_with("::") && word.find_first_of("#;,=") == std::string_view::npos) {
        std::size_t const value = line.find_first_of("[{|", word.size());
        return value != std::string_view::npos || word == "peers:" || heading_kind(word) == host_heading::yes;
    }
    if (!word.starts_with('[')) return false;
    if (word.starts_with("[[")) return true;
    // Neither "[2001:db8::7]" nor "[databases]", for which `peer_words` has better advice.
    std::string_view const address = line.substr(0, line.find_first_not_of("0123456789abcdefABCDEF:.", 1));
    std::size_t const end = line.find_first_of("],\"'{ \t");
    return std::ranges::count(address, ':') < 2 && (end == std::string_view::npos ? line == "[" : line[end] != ']');
}

/// Reads a list that is no table, line by line.
[[nodiscard]] inline result<parsed_peers> read_plain(std::string_view text, peers_text_options const& options) {
    peers_found found{options.max_entries};
    found.reserve_for(text, ',');
    peer_words words{text, options.default_port, found};
    std::size_t const first = text.find_first_not_of(" \t\r\n"), last = text.find_last_not_of(" \t\r\n");
    for (std::size_t at = 0, number = 1; at < text.size(); ++number, pass_line_end(text, at)) {
        std::size_t const begin = std::min(text.find_first_not_of(" \t", at), text.size());
        at = std::min(text.find_first_of("\r\n", begin), text.size());
        std::string_view const line = text.substr(begin, at - begin);
        if (has_yaml_syntax(line)) {
            peers_found only_fault{1};
            only_fault.refuse(
                {begin, number, line}, {discovery_error::other_document, 0, "format"},
                "this is YAML or JSON, not a plain list: name a file *.yaml or *.json, or set format=yaml "
                "or format=json; see upgrade step \"Peer list formats\"");
            return only_fault.take();
        }
        // ";db1;db2" alone is no comment: scripts that add one peer after the other make it.
        bool const is_joined = begin == first && at > last && line.find(';', 1) != std::string_view::npos &&
                               line[1] != ' ' && line[1] != '\t';
        bool const is_comment = line == "//" || (line.starts_with(';') && !is_joined);
        bool const is_heading = begin == first && at <= last && heading_kind(line) == host_heading::yes; // one column
        if (!is_comment && !is_heading) words.read(begin, at, number);
    }
    return found.take();
}

} // namespace detail

PEERKIT_DECL result<parsed_peers> parse_peers(std::string_view text, peers_text_options const& options) {
    bool const is_plain = options.format == peers_format::plain;
    if (options.default_port == 0) return fail(discovery_error::bad_option, 0, "default port");
    if (!is_plain && options.yaml == nullptr) return fail(discovery_error::no_yaml_reader, 0, "format");
    if (text.size() > options.max_bytes)
        return fail(discovery_error::too_large, peerkit::detail::bytes_over(options.max_bytes, text.size()), "text");
    // A plain list may have other encodings in comments, and names each entry that has one.
    std::size_t const invalid =
        std::min(text.find('\0'), is_plain ? text.size() : find_invalid_utf8(text).value_or(text.size()));
    if (invalid < text.size()) return fail(discovery_error::invalid_utf8, invalid);

    std::size_t const mark = byte_order_mark(text);
    text.remove_prefix(mark);
    auto const columns = is_plain ? detail::find_columns(text) : std::nullopt;
    auto list = !is_plain ? options.yaml(text, options)
                : columns ? detail::read_table(text, options, *columns)
                          : detail::read_plain(text, options);
    if (!list) return list;
    for (refused_entry& entry : list->refused) entry.offset += mark;
    for (refused_entry& entry : list->doubtful) entry.offset += mark;
    return list;
}

PEERKIT_DECL std::string explain_peers(error const& why, peers_text_options const& options) {
    if (why == discovery_error::invalid_utf8)
        return "it is not valid UTF-8 text at byte " + std::to_string(why.position()) + ": save it as UTF-8";
    if (why != discovery_error::too_large) return why.message();
    bool const is_text = why.field() == "text";
    return std::to_string(peerkit::detail::actual_in(why.position())) + (is_text ? " bytes" : " entries") +
           "; the limit is " + std::to_string(is_text ? options.max_bytes : options.max_entries);
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
