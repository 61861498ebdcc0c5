// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes integers, texts and bytes into memory that grows, and reads integers of variable length.
#ifndef PEERKIT_CORE_DETAIL_BYTE_SINK_HPP
#define PEERKIT_CORE_DETAIL_BYTE_SINK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

/// Writes bytes into its own memory, which grows as needed. Integers are big-endian.
///
/// `clear` keeps the memory, so a sink that is used again and again soon stops allocating. Use `byte_writer` to write
/// into a buffer of fixed size.
///
/// @par Example
/// @code
/// byte_sink out;
/// out.u8(3);
/// out.varint(300); // two bytes
/// out.text("db1"); // its length, then the characters
/// save(out.bytes());
/// @endcode
class byte_sink {
public:
    /// Returns everything written so far. The view is valid until the next write.
    [[nodiscard]] byte_view bytes() const noexcept { return bytes_; }
    /// Returns the number of bytes written.
    [[nodiscard]] std::size_t size() const noexcept { return bytes_.size(); }
    /// Removes all bytes and keeps the memory.
    void clear() noexcept { bytes_.clear(); }
    /// Allocates memory for so many bytes in all.
    void reserve(std::size_t size) { bytes_.reserve(size); }
    /// Returns all bytes as a vector. The sink is empty afterwards and has no memory.
    [[nodiscard]] std::vector<std::byte> take() noexcept { return std::exchange(bytes_, {}); }

    /// Appends the bytes as they are.
    void raw(byte_view from) { bytes_.insert(bytes_.end(), from.begin(), from.end()); }
    /// Appends an integer, big-endian.
    /// @{
    void u8(std::uint8_t value) { bytes_.push_back(static_cast<std::byte>(value)); }
    void u16(std::uint16_t value) { integer(value); }
    void u32(std::uint32_t value) { integer(value); }
    void u64(std::uint64_t value) { integer(value); }
    /// @}
    /// Appends an integer of variable length: 7 bits in each byte, the lowest first, 1 to 10 bytes. Protocol Buffers
    /// use the same format.
    void varint(std::uint64_t value) {
        for (; value >= 0x80; value >>= 7U) u8(static_cast<std::uint8_t>(value | 0x80U));
        u8(static_cast<std::uint8_t>(value));
    }
    /// Appends the number of bytes as a `varint`, then the bytes.
    void block(byte_view from) {
        varint(from.size());
        raw(from);
    }
    /// Appends the length as a `varint`, then the characters.
    void text(std::string_view from) { block(as_bytes(from)); }

private:
    template <std::unsigned_integral T>
    void integer(T value) {
        std::size_t const at = bytes_.size();
        bytes_.resize(at + sizeof value);
        store_big(bytes_.data() + at, value);
    }

    std::vector<std::byte> bytes_;
};

/// Reads an integer that `byte_sink::varint` wrote. If it is incomplete or does not fit into 64 bits, returns 0 and the
/// reader has failed.
[[nodiscard]] constexpr std::uint64_t read_varint(byte_reader& from) noexcept {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        std::uint64_t const part = from.u8();
        if (!from) return 0;
        std::uint64_t const bits = part & 0x7fU;
        if (shift == 63 && bits > 1) break;
        value |= bits << shift;
        if (part < 0x80) return value;
    }
    static_cast<void>(from.bytes(from.remaining() + 1)); // longer than any number
    return 0;
}
/// Reads bytes that `byte_sink::block` wrote. If they are incomplete, returns an empty view and the reader has failed.
[[nodiscard]] constexpr byte_view read_block(byte_reader& from) noexcept {
    std::uint64_t const size = read_varint(from);
    return from.bytes(size > from.remaining() ? from.remaining() + 1 : static_cast<std::size_t>(size));
}
/// Reads a text that `byte_sink::text` wrote. If it is incomplete, returns an empty view and the reader has failed.
[[nodiscard]] inline std::string_view read_text(byte_reader& from) noexcept { return as_text(read_block(from)); }

PEERKIT_END_NAMESPACE

#endif
