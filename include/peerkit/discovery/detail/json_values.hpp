// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads values of JSON documents with simdjson On-Demand, and says what is wrong with a document that is no JSON.
#ifndef PEERKIT_DISCOVERY_DETAIL_JSON_VALUES_HPP
#define PEERKIT_DISCOVERY_DETAIL_JSON_VALUES_HPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <simdjson.h>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// How reading one value went. `wrong`: another JSON type; `broken`: not JSON, the document is given up.
enum class json_reading : std::uint8_t { got, absent, wrong, broken };

// What runs for every field or text is inlined by force, as simdjson does with its own, and hot loops over fields are
// marked `gnu::flatten`. If such a loop passes a field to a function that is not inlined, g++ copies every field
// through memory, and the failed store forwarding costs more than the rest of the loop.

/// Compares a raw key with a literal that ends in the closing quote; reads no further than the padding.
/// @code{.unparsed}
/// if (json_key_is(field.key().raw(), "Version\"")) ...
/// @endcode
template <std::size_t Size>
[[nodiscard]] simdjson_inline bool json_key_is(char const* key, char const (&literal)[Size]) noexcept {
    static_assert(Size <= simdjson::SIMDJSON_PADDING);
    return std::memcmp(key, literal, Size - 1) == 0;
}

namespace detail {

[[nodiscard]] simdjson_inline json_reading absent_or_wrong(simdjson::ondemand::value& v) noexcept {
    bool null = false;
    if (v.is_null().get(null) != simdjson::SUCCESS) return json_reading::broken;
    return null ? json_reading::absent : json_reading::wrong;
}

} // namespace detail

/// Whether a text of a document may hold one of some characters. It reads 8 at a time, also beyond the end of the
/// text, though no further than the padding. So it may return true for a text that has none of them.
template <typename... Chars>
[[nodiscard]] simdjson_inline bool may_hold(std::string_view text, Chars... any) noexcept {
    static_assert(simdjson::SIMDJSON_PADDING >= 8);
    constexpr std::uint64_t ones = 0x0101'0101'0101'0101U;
    // SWAR: the result has a high bit set in some byte if, and only if, a byte of the word is zero.
    constexpr auto zero_bytes = [](std::uint64_t word) { return (word - ones) & ~word; };
    std::uint64_t found = 0;
    for (std::size_t i = 0; i < text.size(); i += 8) {
        std::uint64_t word = 0;
        std::memcpy(&word, text.data() + i, sizeof word);
        found |= (zero_bytes(word ^ (ones * static_cast<unsigned char>(any))) | ...);
    }
    return (found & (ones << 7U)) != 0;
}

/// The characters between the quotes of a string, escapes as they are. Returned by value, in registers: a text
/// written to memory in two halves and read back in one goes the slow way.
[[nodiscard]] simdjson_inline std::string_view raw_json_text(simdjson::ondemand::value& v,
                                                             json_reading& state) noexcept {
    std::string_view const token = v.raw_json_token();
    char const* const start = token.data();
    std::size_t size = token.size();
    if (*start != '"') {
        state = detail::absent_or_wrong(v);
        return {};
    }
    while (start[size - 1] <= ' ') --size;
    state = size < 2 || start[size - 1] != '"' ? json_reading::broken : json_reading::got;
    return {start + 1, state == json_reading::got ? size - 2 : 0};
}
/// Moves the parser past a string that was read in place. Otherwise it would skip the string like any unread value,
/// which takes longer. `v` cannot be read after that.
simdjson_inline void pass_json_text(simdjson::ondemand::value& v) noexcept {
    [[maybe_unused]] auto const passed = v.get_raw_json_string();
}
/// A string, in place where it holds no escapes, which is nearly always: so most texts are never copied. The others
/// last as long as the parser's present document.
[[nodiscard]] simdjson_inline std::string_view json_text(simdjson::ondemand::value& v, json_reading& state) noexcept {
    std::string_view const raw = raw_json_text(v, state);
    if (state != json_reading::got) return raw;
    if (!may_hold(raw, '\\')) {
        pass_json_text(v);
        return raw;
    }
    std::string_view text;
    if (v.get_string().get(text) != simdjson::SUCCESS) state = json_reading::broken;
    return text;
}

/// Reads a value of the type of `into`, which is reset if there is none.
template <typename T>
[[nodiscard]] simdjson_inline json_reading read_json(simdjson::ondemand::value& v, T& into) noexcept {
    into = T{};
    simdjson::error_code const code = v.get(into);
    if (code == simdjson::SUCCESS) return json_reading::got;
    if (code == simdjson::NUMBER_ERROR || code == simdjson::NUMBER_OUT_OF_RANGE) return json_reading::wrong;
    return code == simdjson::INCORRECT_TYPE ? detail::absent_or_wrong(v) : json_reading::broken;
}
[[nodiscard]] inline json_reading read_json(simdjson::ondemand::value& v, std::string_view& into) noexcept {
    json_reading state = json_reading::got;
    into = json_text(v, state);
    return state;
}
/// For texts that are only compared, and never hold escapes: one that does, equals nothing.
[[nodiscard]] simdjson_inline json_reading read_raw_json(simdjson::ondemand::value& v,
                                                         std::string_view& into) noexcept {
    json_reading state = json_reading::got;
    into = raw_json_text(v, state);
    if (state == json_reading::got) pass_json_text(v);
    return state;
}

/// Calls `use(text)` for every string of an array.
template <typename Use>
[[nodiscard]] json_reading each_json_text(simdjson::ondemand::value& v, Use use) noexcept {
    simdjson::ondemand::array list;
    if (json_reading const state = read_json(v, list); state != json_reading::got) return state;
    json_reading worst = json_reading::got;
    for (auto item : list) {
        if (item.error()) return json_reading::broken;
        simdjson::ondemand::value&& element = std::move(item).value_unsafe();
        json_reading state = json_reading::got;
        std::string_view const text = json_text(element, state);
        if (state == json_reading::broken) return state;
        if (state == json_reading::wrong) worst = state;
        if (state == json_reading::got) use(text);
    }
    return worst;
}

/// Skips a value, and checks how deeply it is nested. `depth` is that of the value, the document's being 0.
[[nodiscard]] inline json_reading skip_json(simdjson::ondemand::value& v, std::size_t depth,
                                            std::size_t max_depth) noexcept;

namespace detail {

[[nodiscard]] inline json_reading skip_nested_json(simdjson::ondemand::value& v, char first, std::size_t depth,
                                                   std::size_t max_depth) noexcept {
    if (depth >= max_depth) return json_reading::broken;
    if (first == '{') {
        simdjson::ondemand::object inner;
        if (v.get(inner) != simdjson::SUCCESS) return json_reading::broken;
        for (auto item : inner) {
            if (item.error()) return json_reading::broken;
            simdjson::ondemand::field&& f = std::move(item).value_unsafe();
            if (skip_json(f.value(), depth + 1, max_depth) != json_reading::got) return json_reading::broken;
        }
    } else {
        simdjson::ondemand::array inner;
        if (v.get(inner) != simdjson::SUCCESS) return json_reading::broken;
        for (auto item : inner) {
            if (item.error()) return json_reading::broken;
            simdjson::ondemand::value&& element = std::move(item).value_unsafe();
            if (skip_json(element, depth + 1, max_depth) != json_reading::got) return json_reading::broken;
        }
    }
    return json_reading::got;
}

} // namespace detail

[[nodiscard]] inline json_reading skip_json(simdjson::ondemand::value& v, std::size_t depth,
                                            std::size_t max_depth) noexcept {
    char const first = *v.raw_json_token().data();
    return first == '{' || first == '[' ? detail::skip_nested_json(v, first, depth, max_depth) : json_reading::got;
}

/// The place of `at` in a document; 0 if it is none.
[[nodiscard]] inline std::size_t offset_in(std::string_view document, char const* at) noexcept {
    char const* const first = document.data();
    return at >= first && at <= first + document.size() ? static_cast<std::size_t>(at - first) : 0;
}

/// Finds what is wrong with the outline of a document that should be one JSON object: encoding, strings, brackets, text
/// after its end, nesting deeper than `max_depth`. Returns none if the outline is sound; the fault is then inside a
/// value. For documents that a parser refused: reads every byte once, and knows no more grammar than that.
[[nodiscard]] inline std::optional<error> find_json_fault(std::string_view text, std::size_t max_depth) {
    std::size_t at = byte_order_mark(text);
    auto const blank = [](char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; };
    while (at < text.size() && blank(text[at])) ++at;
    if (at == text.size()) return error{discovery_error::empty_document};
    if (auto const bad = find_invalid_utf8(text)) return error{discovery_error::invalid_utf8, *bad};
    if (text[at] != '{') {
        std::string_view const rest = text.substr(at);
        bool const json = rest[0] == '[' || rest[0] == '"' || rest[0] == '-' || (rest[0] >= '0' && rest[0] <= '9') ||
                          rest.starts_with("null") || rest.starts_with("true") || rest.starts_with("false");
        return json ? error{discovery_error::not_an_object, at} : error{discovery_error::not_json, at, "start"};
    }

    std::string open;
    for (; at < text.size(); ++at) {
        char const c = text[at];
        if (c == '"') {
            std::size_t const quote = at;
            for (++at; at < text.size() && text[at] != '"'; ++at) {
                if (static_cast<unsigned char>(text[at]) < 0x20) {
                    return error{discovery_error::not_json, at, "control character in a string"};
                }
                if (text[at] == '\\') ++at;
            }
            if (at >= text.size()) return error{discovery_error::not_json, quote, "string without end"};
        } else if (c == '{' || c == '[') {
            open.push_back(c);
            if (open.size() > max_depth)
                return error{discovery_error::too_deep, peerkit::detail::count_over(max_depth), "levels"};
        } else if (c == '}' || c == ']') {
            if (open.back() != (c == '}' ? '{' : '[')) return error{discovery_error::not_json, at, "bracket"};
            open.pop_back();
            if (open.empty()) break;
        }
    }
    if (!open.empty()) return error{discovery_error::not_json, text.size(), "end of the document"};
    for (++at; at < text.size(); ++at) {
        if (!blank(text[at])) return error{discovery_error::trailing_bytes, at};
    }
    return std::nullopt;
}

/// Why simdjson gave up a document, and where: `doc` as far as it was read, if it was. For the error path.
[[nodiscard]] inline error why_no_json(std::string_view document, std::size_t max_depth, simdjson::error_code code,
                                       simdjson::ondemand::document* doc = nullptr) {
    if (code == simdjson::MEMALLOC) return error{discovery_error::unavailable, ENOMEM, "JSON document"};
    if (code == simdjson::CAPACITY)
        return error{discovery_error::too_large, peerkit::detail::bytes_over(simdjson::SIMDJSON_MAXSIZE_BYTES),
                     "JSON document"};
    if (auto const fault = find_json_fault(document, max_depth)) return *fault;
    char const* here = document.data();
    if (doc != nullptr && doc->current_location().get(here)) here = document.data() + document.size();
    return error{discovery_error::not_json, offset_in(document, here)};
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
