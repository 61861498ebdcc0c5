// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and checks UTF-8 text.
#ifndef PEERKIT_CORE_DETAIL_UTF8_HPP
#define PEERKIT_CORE_DETAIL_UTF8_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// One character of a text.
struct utf8_character {
    std::uint32_t code = 0; ///< the code point, or the byte itself if it is not UTF-8
    std::size_t size = 1;   ///< in bytes
    bool valid = false;     ///< false if it is not UTF-8
};

/// Returns the character at offset `at`, which must be less than the size of the text. Accepts what RFC 3629 allows: no
/// overlong forms, no surrogates, nothing above U+10FFFF.
///
/// @par Example
/// @code
/// std::string_view const text = "na\xc3\xafve";
/// for (std::size_t i = 0; i < text.size(); i += utf8_at(text, i).size) use(utf8_at(text, i).code);
/// @endcode
[[nodiscard]] constexpr utf8_character utf8_at(std::string_view text, std::size_t at) noexcept {
    auto const byte = [&text](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
    unsigned const lead = byte(at);
    if (lead < 0x80) return {lead, 1, true};
    std::size_t const more = lead >= 0xc2 && lead <= 0xdf   ? 1
                             : lead >= 0xe0 && lead <= 0xef ? 2
                             : lead >= 0xf0 && lead <= 0xf4 ? 3
                                                            : 0;
    unsigned const low = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
    unsigned const high = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
    if (more == 0 || byte(at + 1) < low || byte(at + 1) > high) return {lead, 1, false};
    std::uint32_t code = lead & (0x3fU >> more);
    for (std::size_t k = 1; k <= more; ++k) {
        if (byte(at + k) < 0x80 || byte(at + k) > 0xbf) return {lead, 1, false};
        code = code << 6U | (byte(at + k) & 0x3fU);
    }
    return {code, more + 1, true};
}

/// Returns the offset of the first byte that is not UTF-8, or nothing if the whole text is valid.
[[nodiscard]] constexpr std::optional<std::size_t> find_invalid_utf8(std::string_view text) noexcept {
    for (std::size_t i = 0; i < text.size();) {
        utf8_character const c = utf8_at(text, i);
        if (!c.valid) return i;
        i += c.size;
    }
    return std::nullopt;
}

/// Returns the size of the byte-order mark of UTF-8 at the beginning of a text: 0 or 3.
[[nodiscard]] constexpr std::size_t byte_order_mark(std::string_view text) noexcept {
    return text.starts_with("\xEF\xBB\xBF") ? 3 : 0;
}

/// Returns the same bytes as a text that `std::filesystem::path` reads as UTF-8, also on Windows.
[[nodiscard]] inline std::u8string as_u8string(std::string_view text) { return {text.begin(), text.end()}; }

PEERKIT_END_NAMESPACE

#endif
