// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes JSON text value by value, up to a maximum size.
#ifndef PEERKIT_CORE_DETAIL_JSON_WRITER_HPP
#define PEERKIT_CORE_DETAIL_JSON_WRITER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

/// Writes a JSON document value by value. It adds the commas and escapes the texts; the caller is responsible for
/// matching brackets and keys.
///
/// Bytes that are not UTF-8 become U+FFFD. A value that would exceed the maximum size is not written, and neither is
/// anything after it; the writer converts to false then.
///
/// @par Example
/// @code
/// json_writer out;
/// out.open('{').field("name", "db1").key("ports").open('[').value(1).value(2).close(']').close('}');
/// send(std::move(out).text()); // {"name":"db1","ports":[1,2]}
/// @endcode
class json_writer {
public:
    /// Creates an empty document.
    /// @param limit the maximum size of the text in bytes
    explicit json_writer(std::size_t limit = static_cast<std::size_t>(-1)) noexcept : limit_{limit} {}

    /// Begins an array with '[' or an object with '{'.
    json_writer& open(char bracket) {
        char* const at = begin_value(1);
        *at = bracket;
        return commit(at + 1, false);
    }
    /// Ends an array with ']' or an object with '}'.
    json_writer& close(char bracket) {
        needs_comma_ = false;
        char* const at = begin_value(1);
        *at = bracket;
        return commit(at + 1);
    }
    /// Writes the key of the next value of an object.
    json_writer& key(std::string_view name) {
        char* const at = quote(name);
        *at = ':';
        return commit(at + 1, false);
    }
    /// Writes a text or an address in quotes, a number, or `true` or `false`.
    /// @{
    json_writer& value(std::string_view text) { return commit(quote(text)); }
    // Inlined for one of two literals, this makes g++ -O3 report reads past their ends that cannot happen.
    [[gnu::noinline]] json_writer& value(char const* text) { return value(std::string_view{text}); }
    template <typename Address>
        requires(Address::max_text_size != 0)
    json_writer& value(Address const& address) {
        return quoted(Address::max_text_size, [&](char* at) { return address.write_text(at); });
    }
    template <std::integral T>
    json_writer& value(T number) {
        if constexpr (std::same_as<T, bool>) {
            return number ? raw("true") : raw("false");
        } else {
            constexpr std::size_t max_digits = 24;
            char* const at = begin_value(max_digits);
            return commit(std::to_chars(at, at + max_digits, number).ptr);
        }
    }
    /// @}
    /// Writes bytes as a text of hexadecimal digits.
    json_writer& hex(byte_view bytes) {
        return quoted(2 * bytes.size(), [&](char* at) {
            for (std::byte const b : bytes) at = write_hex(std::to_integer<unsigned char>(b), at);
            return at;
        });
    }
    /// Writes bytes as Base64 text.
    json_writer& base64(byte_view bytes) {
        std::string text;
        append_base64(bytes, text);
        return value(text);
    }
    /// Writes a value that is JSON text already.
    json_writer& raw(std::string_view json) {
        return commit(std::copy(json.begin(), json.end(), begin_value(json.size())));
    }
    /// Writes a key and its value.
    template <typename Value>
    json_writer& field(std::string_view name, Value const& what) {
        return key(name).value(what);
    }
    /// Reserves memory for that many bytes of text.
    void reserve(std::size_t bytes) {
        if (bytes > buffer_.capacity()) buffer_.reserve(std::min(bytes, limit_));
    }

    /// Returns false if a value did not fit.
    [[nodiscard]] explicit operator bool() const noexcept { return !full_; }
    /// Returns the length of the text so far.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    /// Returns the text. The writer must not be used afterwards.
    [[nodiscard]] std::string text() && {
        buffer_.resize(size_);
        size_ = 0;
        return std::move(buffer_);
    }

private:
    /// Makes room for a value, and returns where it starts. It becomes part of the text with `commit`.
    [[nodiscard]] char* begin_value(std::size_t max_size) {
        if (size_ + max_size >= buffer_.size()) grow(size_ + max_size + 1);
        char* const at = buffer_.data() + size_;
        std::size_t const comma = needs_comma_ ? 1 : 0;
        *at = ',';
        return at + comma;
    }
    json_writer& commit(char const* end, bool needs_comma = true) noexcept {
        auto const size = static_cast<std::size_t>(end - buffer_.data());
        needs_comma_ = needs_comma;
        if (size <= limit_) [[likely]] {
            size_ = size;
        } else {
            full_ = true;
            limit_ = size_; // nothing more fits
        }
        return *this;
    }
    /// The string's capacity doubles. Its size grows in small steps, so that the zeroed bytes are still in the cache
    /// when they are overwritten.
    [[gnu::noinline]] void grow(std::size_t size) { buffer_.resize(size + std::min<std::size_t>(size + 32, 4096)); }

    template <typename Write>
    json_writer& quoted(std::size_t max_size, Write const& write) {
        char* at = begin_value(max_size + 2);
        *at = '"';
        at = write(at + 1);
        *at = '"';
        return commit(at + 1);
    }
    /// Writes a text in quotes and returns its end, where there is room for one more character.
    [[nodiscard]] char* quote(std::string_view text) {
        char* const at = begin_value(text.size() + 3);
        if (!copy_if_plain(text, at + 1)) [[unlikely]]
            return quote_escaped(text);
        at[0] = at[text.size() + 1] = '"';
        return at + text.size() + 2;
    }
    [[nodiscard, gnu::noinline]] char* quote_escaped(std::string_view text) {
        char* at = begin_value((6 * text.size()) + 3);
        *at++ = '"';
        for (std::size_t i = 0; i < text.size();) {
            auto const c = static_cast<unsigned char>(text[i]);
            if (c >= 0x80) {
                utf8_character const wide = utf8_at(text, i);
                std::string_view const shown = wide.valid ? text.substr(i, wide.size) : "\\ufffd";
                at = std::copy(shown.begin(), shown.end(), at);
                i += wide.size;
            } else if (c < 0x20) {
                at = write_hex(c, std::copy_n("\\u00", 4, at));
                ++i;
            } else {
                if (c == '"' || c == '\\') *at++ = '\\';
                *at++ = text[i++];
            }
        }
        *at = '"';
        return at + 1;
    }
    /// Copies a text in words, the last of which may overlap. Returns false if it needs escapes or is not ASCII.
    [[nodiscard]] static bool copy_if_plain(std::string_view text, char* to) noexcept {
        std::size_t const size = text.size();
        if (size == 0) return true;
        auto const copy = [&](auto word, std::size_t offset) -> std::uint64_t {
            std::memcpy(&word, text.data() + offset, sizeof word);
            std::memcpy(to + offset, &word, sizeof word);
            return word;
        };
        if (size < 4) {
            constexpr std::uint8_t one{};
            return is_plain(copy(one, 0) | copy(one, size / 2) << 8U | copy(one, size - 1) << 16U | each(' ') << 24U);
        }
        if (size <= 8) return is_plain(copy(std::uint32_t{}, 0) | copy(std::uint32_t{}, size - 4) << 32U);
        if (!is_plain(copy(std::uint64_t{}, 0))) return false;
        for (std::size_t offset = 8; offset + 8 < size; offset += 8) {
            if (!is_plain(copy(std::uint64_t{}, offset))) return false;
        }
        return is_plain(copy(std::uint64_t{}, size - 8));
    }
    /// Checks eight characters at once (SWAR): a subtraction sets the high bit of each ASCII byte that is too small.
    [[nodiscard]] static constexpr bool is_plain(std::uint64_t word) noexcept {
        std::uint64_t const quotes = (word ^ each('"')) - each(1), backslashes = (word ^ each('\\')) - each(1);
        return ((word | (word - each(' ')) | quotes | backslashes) & each(0x80)) == 0;
    }
    [[nodiscard]] static constexpr std::uint64_t each(unsigned char byte) noexcept {
        return 0x0101010101010101ULL * byte;
    }
    [[nodiscard]] static char* write_hex(unsigned char byte, char* to) noexcept {
        std::memcpy(to, hex_pairs[byte].data(), 2);
        return to + 2;
    }

    static constexpr auto hex_pairs = [] {
        constexpr std::string_view digits = "0123456789abcdef";
        std::array<std::array<char, 2>, 256> pairs{};
        for (std::size_t i = 0; i < pairs.size(); ++i) pairs[i] = {digits[i / 16], digits[i % 16]};
        return pairs;
    }();

    std::string buffer_; ///< the text, and room behind it
    std::size_t size_ = 0;
    std::size_t limit_;
    bool needs_comma_ = false;
    bool full_ = false;
};

PEERKIT_END_NAMESPACE

#endif
