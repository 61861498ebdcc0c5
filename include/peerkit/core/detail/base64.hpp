// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Converts bytes to Base64 text and back (RFC 4648).
#ifndef PEERKIT_CORE_DETAIL_BASE64_HPP
#define PEERKIT_CORE_DETAIL_BASE64_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

inline constexpr std::string_view base64_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// The value of each character, or 64 if it is not a digit.
inline constexpr auto base64_values = [] {
    std::array<std::uint8_t, 256> values{};
    values.fill(64);
    for (std::uint8_t i = 0; i < 64; ++i) values[static_cast<unsigned char>(base64_digits[i])] = i;
    return values;
}();

/// The bits of each character at each of the four places in a group; bit 24 if it is not a digit.
inline constexpr auto base64_group_bits = [] {
    std::array<std::array<std::uint32_t, 256>, 4> bits{};
    for (std::size_t place = 0; place < 4; ++place) {
        for (std::size_t c = 0; c < 256; ++c)
            bits[place][c] = base64_values[c] == 64 ? 1U << 24U : std::uint32_t{base64_values[c]} << (18 - 6 * place);
    }
    return bits;
}();

} // namespace detail

/// Returns the length of the text for that many bytes, with padding.
[[nodiscard]] constexpr std::size_t base64_size(std::size_t bytes) noexcept { return (bytes + 2) / 3 * 4; }

/// Appends `bytes` as Base64 text with padding.
inline void append_base64(byte_view bytes, std::string& to) {
    std::size_t const start = to.size();
    to.resize(start + base64_size(bytes.size()), '=');
    char* out = to.data() + start;
    auto const at = [bytes](std::size_t i) { return std::to_integer<std::uint32_t>(bytes[i]); };
    auto const put = [&out](std::uint32_t bits, std::size_t digits) {
        for (std::size_t i = 0; i < digits; ++i) out[i] = detail::base64_digits[bits >> (18U - 6U * i) & 63U];
        out += digits;
    };
    std::size_t i = 0;
    for (; i + 3 <= bytes.size(); i += 3) put(at(i) << 16U | at(i + 1) << 8U | at(i + 2), 4);
    if (bytes.size() - i == 1) put(at(i) << 16U, 2);
    if (bytes.size() - i == 2) put(at(i) << 16U | at(i + 1) << 8U, 3);
}
/// Returns `bytes` as Base64 text with padding.
///
/// @par Example
/// @code
/// std::string const text = to_base64(as_bytes("peerkit")); // "cGVlcmtpdA=="
/// auto const bytes = from_base64(text);
/// if (!bytes) return fail(bytes.error());
/// @endcode
[[nodiscard]] inline std::string to_base64(byte_view bytes) {
    std::string text;
    append_base64(bytes, text);
    return text;
}

/// Decodes `text` into the front of `out` and returns the number of bytes.
///
/// Accepts only the standard alphabet with padding. Blanks, line ends and unused bits that are not zero are errors.
/// @par Errors
/// `bad_base64` with the offset of the wrong character, or with the length of the text if that is wrong; `too_long`
/// with the needed size if `out` is too small. After an error, the content of `out` is unspecified.
[[nodiscard]] inline result<std::size_t> from_base64(std::string_view text, byte_span out) noexcept {
    if (text.size() % 4 != 0) return fail(core_error::bad_base64, text.size(), "length");
    std::size_t const padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
    std::size_t const size = text.size() / 4 * 3 - padding;
    if (out.size() < size) return fail_over_limit(core_error::too_long, size, out.size(), "base64");

    std::size_t const digits = text.size() - padding;
    std::byte* to = out.data();
    std::size_t i = 0;
    // Whole groups of four digits. Each store has a spare byte, so the last group is left to the loop below.
    for (; i + 8 <= text.size(); i += 4, to += 3) {
        auto const bits_at = [&](std::size_t place) {
            return detail::base64_group_bits[place][static_cast<unsigned char>(text[i + place])];
        };
        std::uint32_t const group = bits_at(0) | bits_at(1) | bits_at(2) | bits_at(3);
        if (group >> 24U != 0) break;
        store_big(to, group << 8U);
    }
    unsigned bits = 0, pending = 0; // the lowest `pending` bits have not been written yet
    for (; i < digits; ++i) {
        unsigned const value = detail::base64_values[static_cast<unsigned char>(text[i])];
        if (value == 64) return fail(core_error::bad_base64, i, "digit");
        bits = (bits & 0xffU) << 6U | value;
        pending += 6;
        if (pending < 8) continue;
        pending -= 8;
        *to++ = static_cast<std::byte>(bits >> pending & 0xffU);
    }
    if ((bits & ((1U << pending) - 1)) != 0) return fail(core_error::bad_base64, digits - 1, "unused bits");
    return size;
}
/// Decodes `text` and returns the bytes. The errors are the same.
[[nodiscard]] inline result<std::vector<std::byte>> from_base64(std::string_view text) {
    std::vector<std::byte> bytes(text.size() / 4 * 3);
    auto const size = from_base64(text, byte_span{bytes});
    if (!size) return fail(size.error());
    bytes.resize(*size);
    return bytes;
}

PEERKIT_END_NAMESPACE

#endif
