// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/quoted_text.hpp.
#ifndef PEERKIT_DISCOVERY_IMPL_QUOTED_TEXT_IPP
#define PEERKIT_DISCOVERY_IMPL_QUOTED_TEXT_IPP

#include <peerkit/discovery/detail/quoted_text.hpp>

#include <charconv>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace discovery::detail {

/// Reads so many hexadecimal digits from the beginning of `text`.
[[nodiscard]] inline std::optional<std::uint32_t> escaped_code(std::string_view text, std::size_t digits) noexcept {
    if (text.size() < digits) return std::nullopt;
    std::uint32_t code = 0;
    auto const [end, wrong] = std::from_chars(text.data(), text.data() + digits, code, 16);
    return wrong == std::errc{} && end == text.data() + digits ? std::optional{code} : std::nullopt;
}

/// Half a surrogate pair becomes bytes that are not UTF-8, which the reader of labels refuses.
inline void append_utf8(std::uint32_t code, std::string& to) {
    if (code < 0x80) return to.push_back(code < 0x20 ? ' ' : static_cast<char>(code));
    unsigned const following = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    to += static_cast<char>((0xff80U >> following & 0xffU) | (code >> 6U * following));
    for (unsigned i = following; i-- != 0;) to += static_cast<char>(0x80U | (code >> 6U * i & 0x3fU));
}

PEERKIT_DECL std::string without_escapes(std::string_view text) {
    std::string value;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] != '\\' || i + 1 == text.size()) {
            value += text[i];
            continue;
        }
        char const kind = text[++i];
        std::size_t const digits = kind == 'x' ? 2 : kind == 'u' ? 4 : kind == 'U' ? 8 : 0;
        auto code = escaped_code(text.substr(i + 1), digits);
        if (!code || *code > 0x10ffff) {
            value += std::string_view{"bfnrt"}.find(kind) != std::string_view::npos ? ' ' : kind;
            continue;
        }
        i += digits;
        bool const is_first_half = *code >> 10U == 0xd800 >> 10U && text.substr(i + 1).starts_with("\\u");
        auto const second = is_first_half ? escaped_code(text.substr(i + 3), 4) : std::nullopt;
        if (second && *second >> 10U == 0xdc00 >> 10U) {
            code = 0x10000 + ((*code & 0x3ffU) << 10U | (*second & 0x3ffU));
            i += 6;
        }
        append_utf8(*code, value);
    }
    return value;
}

PEERKIT_DECL std::string yaml_value(std::string_view text) {
    while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
    if (text == "null" || text == "~") return {};
    bool const is_quoted = text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\'');
    if (!is_quoted) return std::string{text};
    std::string_view const inner = text.substr(1, text.size() - 2);
    if (text.front() == '"') return without_escapes(inner);
    std::string value;
    for (std::size_t i = 0; i < inner.size(); ++i) {
        if (inner[i] == '\'' && i + 1 < inner.size()) ++i; // two stand for one
        value += inner[i];
    }
    return value;
}

} // namespace discovery::detail
PEERKIT_END_NAMESPACE

#endif
