// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The id of a node: its public key, and a short form of it.
#ifndef PEERKIT_CORE_NODE_ID_HPP
#define PEERKIT_CORE_NODE_ID_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// The first 8 bytes of a `node_id` as a big-endian number.
///
/// Unique among the members that one node knows: it refuses a second node whose id begins with the same bytes.
enum class short_id : std::uint64_t {};

/// The id of a node: its Ed25519 public key (RFC 8032), 32 bytes. If all bytes are zero, there is no node.
///
/// @par Example
/// @code
/// auto const id = node_id::parse("a2e83f7a0c1d4b5e96f3a7c8d2e1f0b9a8c7d6e5f4031221304f5e6d7c8b9a00");
/// if (!id) return fail(id.error());
/// log(to_string(id->short_id())); // "a2e83f7a0c1d4b5e"
/// @endcode
struct node_id {
    static constexpr std::size_t size = 32;

    std::array<std::byte, size> bytes{};

    /// Returns the id with these 32 bytes. Any other size gives an id of zeros.
    [[nodiscard]] static node_id from_bytes(byte_view from) noexcept {
        node_id id;
        if (from.size() == size) copy_bytes(from, id.bytes);
        return id;
    }
    /// Parses 64 hexadecimal digits.
    /// @par Errors
    /// `bad_hex`
    [[nodiscard]] static result<node_id> parse(std::string_view text) noexcept {
        node_id id;
        if (auto const done = from_hex(text, id.bytes); !done) return fail(done.error());
        return id;
    }

    /// Returns the short form of the id.
    [[nodiscard]] constexpr peerkit::short_id short_id() const noexcept {
        return static_cast<peerkit::short_id>(load_big<std::uint64_t>(bytes.data()));
    }
    /// Returns whether any byte is not zero.
    [[nodiscard]] constexpr explicit operator bool() const noexcept { return *this != node_id{}; }
    /// Returns the id as 64 hexadecimal digits.
    [[nodiscard]] std::string to_string() const { return to_hex(bytes); }

    [[nodiscard]] friend constexpr bool operator==(node_id const& left, node_id const& right) noexcept {
        return detail::equal_arrays(left.bytes, right.bytes);
    }
    [[nodiscard]] friend constexpr auto operator<=>(node_id const&, node_id const&) noexcept = default;
};

/// Returns the id as 16 hexadecimal digits.
[[nodiscard]] inline std::string to_string(short_id id) {
    std::array<std::byte, 8> bytes{};
    store_big(bytes.data(), static_cast<std::uint64_t>(id));
    return to_hex(bytes);
}

/// Writes an id as hexadecimal digits.
/// @{
template <typename Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, node_id const& id) {
    return out << id.to_string();
}
template <typename Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, short_id id) {
    return out << to_string(id);
}
/// @}

PEERKIT_END_NAMESPACE

template <>
struct std::hash<peerkit::node_id> {
    std::size_t operator()(peerkit::node_id const& id) const noexcept {
        return static_cast<std::size_t>(id.short_id());
    }
};

#endif
