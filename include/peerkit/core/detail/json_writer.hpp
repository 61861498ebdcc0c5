// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes JSON text value by value, up to a maximum size.
#ifndef PEERKIT_CORE_DETAIL_JSON_WRITER_HPP
#define PEERKIT_CORE_DETAIL_JSON_WRITER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <charconv>
#include <concepts>
#include <cstddef>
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
        return append([&] { (text_ += bracket), first_ = true; });
    }
    /// Ends an array with ']' or an object with '}'.
    json_writer& close(char bracket) {
        first_ = true; // no comma
        return append([&] { text_ += bracket; });
    }
    /// Writes the key of the next value of an object.
    json_writer& key(std::string_view name) {
        value(name);
        first_ = true;
        return append([&] { (text_ += ':'), first_ = true; });
    }
    /// Writes a text in quotes, a number, or `true` or `false`.
    /// @{
    json_writer& value(std::string_view text) {
        return append([&] {
            text_ += '"';
            for (std::size_t i = 0; i < text.size();) i += plain(text, i);
            text_ += '"';
        });
    }
    json_writer& value(char const* text) { return value(std::string_view{text}); }
    template <std::integral T>
    json_writer& value(T number) {
        if constexpr (std::same_as<T, bool>) {
            return raw(number ? "true" : "false");
        } else {
            std::array<char, 24> digits{};
            char const* const end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
            return raw({digits.data(), static_cast<std::size_t>(end - digits.data())});
        }
    }
    /// @}
    /// Writes bytes as a text of hexadecimal digits.
    json_writer& hex(byte_view bytes) {
        return append([&] {
            text_ += '"';
            for (std::byte const b : bytes) {
                text_ += digit(std::to_integer<unsigned>(b) >> 4U);
                text_ += digit(std::to_integer<unsigned>(b) & 15U);
            }
            text_ += '"';
        });
    }
    /// Writes bytes as Base64 text.
    json_writer& base64(byte_view bytes) {
        return append([&] {
            text_ += '"';
            append_base64(bytes, text_);
            text_ += '"';
        });
    }
    /// Writes a value that is JSON text already.
    json_writer& raw(std::string_view json) {
        return append([&] { text_ += json; });
    }
    /// Writes a key and its value.
    template <typename Value>
    json_writer& field(std::string_view name, Value const& what) {
        return key(name).value(what);
    }
    /// Reserves memory for that many bytes of text.
    void reserve(std::size_t bytes) { text_.reserve(bytes < limit_ ? bytes : limit_); }

    /// Returns false if a value did not fit.
    [[nodiscard]] explicit operator bool() const noexcept { return !full_; }
    /// Returns the length of the text so far.
    [[nodiscard]] std::size_t size() const noexcept { return text_.size(); }
    /// Returns the text. The writer must not be used afterwards.
    [[nodiscard]] std::string text() && { return std::move(text_); }

private:
    template <typename Write>
    json_writer& append(Write write) {
        if (full_) return *this;
        std::size_t const before = text_.size();
        if (!first_) text_ += ',';
        first_ = false;
        write();
        full_ = text_.size() > limit_;
        if (full_) text_.resize(before);
        return *this;
    }
    [[nodiscard]] static constexpr char digit(unsigned value) noexcept { return "0123456789abcdef"[value]; }

    /// Writes the text from `at` up to the next character that needs care, or that character; returns how far it came.
    std::size_t plain(std::string_view text, std::size_t at) {
        std::size_t end = at;
        while (end < text.size() && is_plain(text[end])) ++end;
        if (end != at) {
            text_ += text.substr(at, end - at);
            return end - at;
        }
        auto const c = static_cast<unsigned char>(text[at]);
        if (c < 0x80) {
            if (c == '"' || c == '\\') {
                (text_ += '\\') += text[at];
            } else {
                ((text_ += "\\u00") += digit(c >> 4U)) += digit(c & 15U);
            }
            return 1;
        }
        utf8_character const wide = utf8_at(text, at);
        text_ += wide.valid ? text.substr(at, wide.size) : "\\ufffd";
        return wide.size;
    }
    [[nodiscard]] static constexpr bool is_plain(char c) noexcept {
        auto const value = static_cast<unsigned char>(c);
        return value >= 0x20 && value < 0x80 && c != '"' && c != '\\';
    }

    std::string text_;
    std::size_t limit_;
    bool first_ = true;
    bool full_ = false;
};

PEERKIT_END_NAMESPACE

#endif
