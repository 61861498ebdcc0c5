// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Views of bytes, hexadecimal text, and classes that read and write big-endian integers within a buffer.
#ifndef PEERKIT_CORE_BYTES_HPP
#define PEERKIT_CORE_BYTES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE

/// A view of bytes that are only read.
using byte_view = std::span<std::byte const>;
/// A view of bytes that may be changed.
using byte_span = std::span<std::byte>;

/// Returns the characters of a text as bytes, without a copy.
[[nodiscard]] inline byte_view as_bytes(std::string_view text) noexcept {
    return std::as_bytes(std::span{text.data(), text.size()});
}
/// Returns bytes as text, without a copy. Does not check the characters.
[[nodiscard]] inline std::string_view as_text(byte_view bytes) noexcept {
    return bytes.empty() ? std::string_view{}
                         : std::string_view{reinterpret_cast<char const*>(bytes.data()), bytes.size()};
}
/// Returns whether both have the same length and the same bytes. Does not take constant time: not for secrets.
[[nodiscard]] inline bool equal(byte_view left, byte_view right) noexcept {
    return left.size() == right.size() && (left.empty() || std::memcmp(left.data(), right.data(), left.size()) == 0);
}
namespace detail {
/// Compares as `==` does, for which libstdc++ looks at one byte after the other.
template <std::size_t N>
[[nodiscard]] constexpr bool equal_arrays(std::array<std::byte, N> const& left,
                                          std::array<std::byte, N> const& right) noexcept {
    return std::is_constant_evaluated() ? left == right : std::memcmp(left.data(), right.data(), N) == 0;
}
/// A contiguous range of `char` or `std::uint8_t`.
template <typename T>
concept CharRange = std::convertible_to<T const&, std::span<unsigned char const>> ||
                    std::convertible_to<T const&, std::span<char const>>;
} // namespace detail
/// A view of bytes, for functions that also take text: it converts from everything that `byte_view` or
/// `std::string_view` converts from, and from contiguous ranges of `char` or `std::uint8_t`.
/// @par Example
/// @code
/// payload_view const greeting = "good morning"; // 12 bytes
/// @endcode
class payload_view : public byte_view {
public:
    /// Makes an empty view.
    constexpr payload_view() noexcept = default;
    /// Views bytes or text, which must outlive the view.
    template <typename T>
        requires std::convertible_to<T const&, byte_view> || std::convertible_to<T const&, std::string_view> ||
                 detail::CharRange<T>
    constexpr payload_view(T const& from) noexcept : byte_view{view(from)} {}
    /// Views the bytes that two values describe, as `byte_view` does: a pointer and a size, or two iterators.
    template <typename First, typename SizeOrEnd>
        requires std::constructible_from<byte_view, First, SizeOrEnd>
    constexpr payload_view(First first, SizeOrEnd size_or_end) noexcept : byte_view(first, size_or_end) {}

private:
    template <typename T>
    [[nodiscard]] static constexpr byte_view view(T const& from) noexcept {
        if constexpr (std::convertible_to<T const&, byte_view>)
            return from;
        else if constexpr (std::convertible_to<T const&, std::string_view>)
            return as_bytes(from);
        else if constexpr (std::convertible_to<T const&, std::span<char const>>)
            return std::as_bytes(std::span<char const>(from));
        else
            return std::as_bytes(std::span<unsigned char const>(from));
    }
};
/// Copies `from` to the front of `to`, which must be at least as long.
inline void copy_bytes(byte_view from, byte_span to) noexcept {
    if (!from.empty()) std::memcpy(to.data(), from.data(), from.size());
}
/// Returns true if both are equal. Takes the same time wherever they differ, so that a secret does not leak.
[[nodiscard]] constexpr bool constant_time_equal(byte_view left, byte_view right) noexcept {
    if (left.size() != right.size()) return false;
    unsigned difference = 0;
    for (std::size_t i = 0; i < left.size(); ++i) difference |= std::to_integer<unsigned>(left[i] ^ right[i]);
    return difference == 0;
}

/// Returns the big-endian integer at `from`. The caller makes sure that `sizeof(T)` bytes can be read there.
template <std::unsigned_integral T>
[[nodiscard, gnu::always_inline]] constexpr T load_big(std::byte const* from) noexcept {
    auto const at = [from](std::size_t i) { return std::to_integer<std::uint64_t>(from[i]); };
    if constexpr (sizeof(T) == 8) {
        return at(0) << 56U | at(1) << 48U | at(2) << 40U | at(3) << 32U | at(4) << 24U | at(5) << 16U | at(6) << 8U |
               at(7);
    } else if constexpr (sizeof(T) == 4) {
        return static_cast<T>(at(0) << 24U | at(1) << 16U | at(2) << 8U | at(3));
    } else if constexpr (sizeof(T) == 2) {
        return static_cast<T>(at(0) << 8U | at(1));
    } else {
        return static_cast<T>(at(0));
    }
}
/// Writes an integer to `to`, big-endian. The caller makes sure that `sizeof(T)` bytes can be written there.
template <std::unsigned_integral T>
constexpr void store_big(std::byte* to, T value) noexcept {
#if defined(__GNUC__)
    // Where several numbers follow each other, g++ would put their bytes together one by one in a vector register.
    if constexpr (std::endian::native == std::endian::little && sizeof(T) >= 4) {
        if (!std::is_constant_evaluated()) {
            auto const swapped = static_cast<T>(__builtin_bswap64(value) >> (64 - 8 * sizeof(T)));
            std::memcpy(to, &swapped, sizeof swapped);
            return;
        }
    }
#endif
    auto const put = [to, value](std::size_t i, unsigned shift) {
        to[i] = static_cast<std::byte>(static_cast<std::uint64_t>(value) >> shift & 0xffU);
    };
    if constexpr (sizeof(T) == 8) {
        put(0, 56), put(1, 48), put(2, 40), put(3, 32), put(4, 24), put(5, 16), put(6, 8), put(7, 0);
    } else if constexpr (sizeof(T) == 4) {
        put(0, 24), put(1, 16), put(2, 8), put(3, 0);
    } else if constexpr (sizeof(T) == 2) {
        put(0, 8), put(1, 0);
    } else {
        put(0, 0);
    }
}

/// Reads integers and bytes from a buffer, front to back, and never beyond its end.
///
/// A read that goes beyond the end makes the reader fail. It returns 0 or an empty view then, and so does every later
/// read. So a decoder can read a whole message first and check once at the end.
///
/// @par Example
/// @code
/// byte_reader in{packet};
/// auto const number = in.u64();
/// auto const body = in.bytes(in.u16());
/// if (!in) return fail(core_error::out_of_range, in.position());
/// @endcode
class byte_reader {
    // Ahead of its callers: clang 14 evaluates them in constant expressions only if this is defined before
    // them.
    template <std::unsigned_integral T>
    constexpr T integer() noexcept {
        byte_view const taken = bytes(sizeof(T));
        return failed_ ? T{0} : load_big<T>(taken.data());
    }

public:
    /// Reads from `bytes`, which must outlive the reader and the views that it returns.
    constexpr explicit byte_reader(byte_view bytes) noexcept : bytes_{bytes} {}

    /// Returns false after a read beyond the end.
    [[nodiscard]] constexpr explicit operator bool() const noexcept { return !failed_; }
    /// Returns the offset of the next byte. After a failure it is the offset of the read that failed.
    [[nodiscard]] constexpr std::size_t position() const noexcept { return position_; }
    /// Returns the number of bytes that are not read yet.
    [[nodiscard]] constexpr std::size_t remaining() const noexcept { return bytes_.size() - position_; }

    /// Returns a view of the next `count` bytes.
    [[nodiscard]] constexpr byte_view bytes(std::size_t count) noexcept {
        if (failed_ || count > remaining()) {
            failed_ = true;
            return {};
        }
        byte_view const taken = bytes_.subspan(position_, count);
        position_ += count;
        return taken;
    }
    /// Reads a big-endian integer.
    /// @{
    [[nodiscard]] constexpr std::uint8_t u8() noexcept { return integer<std::uint8_t>(); }
    [[nodiscard]] constexpr std::uint16_t u16() noexcept { return integer<std::uint16_t>(); }
    [[nodiscard]] constexpr std::uint32_t u32() noexcept { return integer<std::uint32_t>(); }
    [[nodiscard]] constexpr std::uint64_t u64() noexcept { return integer<std::uint64_t>(); }
    /// @}
    /// Reads one byte as a length, and returns a view of that many bytes after it.
    [[nodiscard]] constexpr byte_view short_bytes() noexcept { return bytes(u8()); }

private:
    byte_view bytes_;
    std::size_t position_ = 0;
    bool failed_ = false;
};

/// Writes integers and bytes into a buffer of fixed size, front to back.
///
/// A write that does not fit writes nothing and makes the writer fail. Later writes do nothing.
///
/// @par Example
/// @code
/// std::array<std::byte, 64> buffer;
/// byte_writer out{buffer};
/// out.u16(9000);
/// out.short_bytes(as_bytes("db1"));
/// if (!out) return fail(core_error::too_long, buffer.size());
/// send(out.written());
/// @endcode
class byte_writer {
    // Ahead of its callers: clang 14 evaluates them in constant expressions only if this is defined before
    // them.
    template <std::unsigned_integral T>
    constexpr void integer(T value) noexcept {
        if (byte_span const room = claim(sizeof(T)); !room.empty()) store_big(room.data(), value);
    }

public:
    /// Writes into `bytes`, which must outlive the writer.
    constexpr explicit byte_writer(byte_span bytes) noexcept : bytes_{bytes} {}

    /// Returns false after a write that did not fit.
    [[nodiscard]] constexpr explicit operator bool() const noexcept { return !failed_; }
    /// Returns the number of bytes written.
    [[nodiscard]] constexpr std::size_t position() const noexcept { return position_; }
    /// Returns the number of bytes that still fit.
    [[nodiscard]] constexpr std::size_t remaining() const noexcept { return bytes_.size() - position_; }
    /// Returns the bytes written so far.
    [[nodiscard]] constexpr byte_span written() const noexcept { return bytes_.first(position_); }

    /// Returns the next `count` bytes, which the caller fills. Returns an empty span if they do not fit.
    [[nodiscard]] constexpr byte_span claim(std::size_t count) noexcept {
        if (failed_ || count > remaining()) {
            failed_ = true;
            return {};
        }
        byte_span const room = bytes_.subspan(position_, count);
        position_ += count;
        return room;
    }
    /// Writes the bytes as they are.
    constexpr void bytes(byte_view from) noexcept {
        if (byte_span const room = claim(from.size()); !failed_) {
            for (std::size_t i = 0; i < from.size(); ++i) room[i] = from[i];
        }
    }
    /// Writes a big-endian integer.
    /// @{
    constexpr void u8(std::uint8_t value) noexcept { integer(value); }
    constexpr void u16(std::uint16_t value) noexcept { integer(value); }
    constexpr void u32(std::uint32_t value) noexcept { integer(value); }
    constexpr void u64(std::uint64_t value) noexcept { integer(value); }
    /// @}
    /// Writes the number of bytes as one byte, then the bytes. More than 255 bytes do not fit.
    constexpr void short_bytes(byte_view from) noexcept {
        if (from.size() > 0xff || from.size() >= remaining()) {
            failed_ = true;
            return;
        }
        u8(static_cast<std::uint8_t>(from.size()));
        bytes(from);
    }

private:
    byte_span bytes_;
    std::size_t position_ = 0;
    bool failed_ = false;
};

/// Returns the bytes as hexadecimal text in lower case.
[[nodiscard]] inline std::string to_hex(byte_view bytes) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string text(bytes.size() * 2, '0');
    char* out = text.data();
    for (std::byte const b : bytes) {
        *out++ = digits[std::to_integer<std::size_t>(b >> 4U)];
        *out++ = digits[std::to_integer<std::size_t>(b & std::byte{15})];
    }
    return text;
}

namespace detail {

/// The value of each character as a hexadecimal digit, or 16.
inline constexpr auto hex_values = [] {
    std::array<std::uint8_t, 256> values{};
    values.fill(16);
    for (std::uint8_t i = 0; i < 16; ++i) {
        values[static_cast<unsigned char>("0123456789abcdef"[i])] = i;
        values[static_cast<unsigned char>("0123456789ABCDEF"[i])] = i;
    }
    return values;
}();

/// The value of a hexadecimal digit, or 16.
[[nodiscard]] constexpr unsigned hex_digit(char c) noexcept { return hex_values[static_cast<unsigned char>(c)]; }

} // namespace detail

/// Fills `out` from exactly `2 * out.size()` hexadecimal digits, in upper or lower case. An error changes nothing.
/// @par Errors
/// `bad_hex` with the offset of the first wrong digit (field "digit"), or with the length of the text if that is wrong
/// (field "length").
[[nodiscard]] inline result<void> from_hex(std::string_view text, byte_span out) noexcept {
    if (text.size() != out.size() * 2) return fail(core_error::bad_hex, text.size(), "length");
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (detail::hex_digit(text[i]) == 16) return fail(core_error::bad_hex, i, "digit");
    }
    for (std::size_t i = 0; i < text.size(); i += 2) {
        out[i / 2] = static_cast<std::byte>(detail::hex_digit(text[i]) << 4U | detail::hex_digit(text[i + 1]));
    }
    return {};
}

PEERKIT_END_NAMESPACE

#endif
