// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Parses a list of node ids, one on each line.
#ifndef PEERKIT_CORE_DETAIL_NODE_ID_LIST_HPP
#define PEERKIT_CORE_DETAIL_NODE_ID_LIST_HPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

/// What stands in the line that begins at `at`, without its comment and the blanks around; `at` goes to the next line.
[[nodiscard]] inline std::string_view next_word(std::string_view text, std::size_t& at) noexcept {
    std::string_view line = text.substr(at, text.find_first_of("\r\n", at) - at);
    at = std::min(at + line.size() + 1, text.size()); // CRLF: an empty line follows
    line = line.substr(0, line.find('#'));
    std::size_t const first = std::min(line.find_first_not_of(" \t"), line.size());
    line.remove_prefix(first);
    return line.substr(0, line.find_last_not_of(" \t") + 1);
}

} // namespace detail

/// The maximum number of ids in one list.
inline constexpr std::size_t max_node_ids = 65536;

/// Parses a text with one node id of 64 hexadecimal digits on each line.
///
/// '#' begins a comment. Blanks around an id and empty lines are ignored. Lines may end with LF, CRLF or CR, and the
/// text may begin with a byte-order mark.
/// @par Errors
/// `bad_hex` and `out_of_range` (an id of zeros) with the offset in the text; `too_long` with the limit,
/// `max_node_ids`.
///
/// @par Example
/// @code
/// auto const ids = parse_node_ids("a2e83f7a0c1d4b5e96f3a7c8d2e1f0b9a8c7d6e5f4031221304f5e6d7c8b9a00  # db1\n");
/// if (!ids) return fail(ids.error());
/// use(ids->size()); // 1
/// @endcode
[[nodiscard]] inline result<std::vector<node_id>> parse_node_ids(std::string_view text) {
    std::vector<node_id> ids;
    std::size_t at = byte_order_mark(text);
    while (at != text.size()) {
        std::string_view const word = detail::next_word(text, at);
        if (word.empty()) continue;
        auto const offset = static_cast<std::uint64_t>(word.data() - text.data());
        auto const id = node_id::parse(word);
        if (!id) return fail(id.error().at(offset, "node id"));
        if (!*id) return fail(core_error::out_of_range, offset, "node id");
        if (ids.size() == max_node_ids)
            return fail_over_limit(core_error::too_long, max_node_ids + 1, max_node_ids, "node ids");
        ids.push_back(*id);
    }
    return ids;
}

/// Returns a sentence about an error of `parse_node_ids`, such as `allow.txt:3: "a2e8": write the 64 hexadecimal digits
/// of one node id on each line`.
/// @param file the name of the file that has the text
/// @param text the text that was parsed
/// @param why the error
[[nodiscard]] inline std::string explain_node_ids(std::string_view file, std::string_view text, error const& why) {
    if (why == core_error::too_long)
        return std::string{file} + ": a list can hold at most " + std::to_string(max_node_ids) + " node ids";
    std::size_t const offset = std::min<std::size_t>(why.position(), text.size());
    std::size_t line = 1;
    for (std::size_t i = 0; i < offset; ++i) {
        if (text[i] == '\n' || (text[i] == '\r' && text.substr(i + 1, 1) != "\n")) ++line;
    }
    std::size_t at = offset;
    std::string_view const word = detail::next_word(text, at);
    std::string const where = std::string{file} + ":" + std::to_string(line);
    if (find_invalid_utf8(word)) return where + ": it is not valid UTF-8: save it as UTF-8";
    if (why == core_error::out_of_range) return explain(where, word, "a node id cannot be all zeros");
    return explain(where, word,
                   word.size() == 16 ? "this is the short form of a node id: write all 64 digits"
                                     : "write one node id (64 hexadecimal digits) per line");
}

PEERKIT_END_NAMESPACE

#endif
