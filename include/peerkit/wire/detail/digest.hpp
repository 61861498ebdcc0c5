// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages with which two nodes compare their member lists: sums of ranges, listings, and pulls.
#ifndef PEERKIT_WIRE_DETAIL_DIGEST_HPP
#define PEERKIT_WIRE_DETAIL_DIGEST_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// One member in a listing.
struct listed {
    short_id key{};
    std::uint64_t incarnation = 0;
    std::uint32_t mark = 0; ///< the low half of what it counts: its record, and its entries
    [[nodiscard]] friend constexpr bool operator==(listed const&, listed const&) noexcept = default;
};

/// One member in a pull.
struct pulled {
    short_id key{};
    std::uint64_t known = 0; ///< the incarnation that the sender has; 0 for none
    [[nodiscard]] friend constexpr bool operator==(pulled const&, pulled const&) noexcept = default;
};

namespace detail {

inline constexpr unsigned range_bits_most = 32;
inline constexpr unsigned range_span_most = 8;

[[nodiscard]] constexpr bool range_exists(std::uint32_t range, unsigned bits) noexcept {
    return bits >= 32 || range >> bits == 0;
}
[[nodiscard]] constexpr bool in_range(std::uint64_t key, std::uint32_t range, unsigned bits) noexcept {
    return bits == 0 || key >> (64U - bits) == range;
}

} // namespace detail

/// Body of `sums`: for each of some ranges of short ids the sums of its `2^span` parts, each part as wide as the ids
/// that share their first `bits` bits. The low 32 bits of a sum are sent. Layout in docs/internals/wire.md. A view: the
/// bytes must outlive it.
class sums_view {
public:
    static constexpr std::size_t head = 2;

    /// @par Errors `bad_message_length`, `bad_length` (bits above 32, or span above 8 or above bits), `not_canonical`
    /// (ranges not ascending), `too_many` (a range that does not exist); position is an offset in `body`.
    [[nodiscard]] PEERKIT_DECL static result<sums_view> parse(byte_view body) noexcept;

    /// Bits of a part.
    [[nodiscard]] unsigned bits() const noexcept { return std::to_integer<unsigned>(body_[0]); }
    /// Each range has `2^span` parts.
    [[nodiscard]] unsigned span() const noexcept { return std::to_integer<unsigned>(body_[1]); }
    [[nodiscard]] std::size_t parts() const noexcept { return std::size_t{1} << span(); }
    /// Ranges.
    [[nodiscard]] std::size_t size() const noexcept { return (body_.size() - head) / group_size(); }
    /// Range `i`, of those whose ids share `bits() - span()` bits.
    [[nodiscard]] PEERKIT_DECL std::uint32_t range(std::size_t i) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::uint32_t sum(std::size_t i, std::size_t part) const noexcept;

private:
    explicit sums_view(byte_view body) noexcept : body_{body} {}
    [[nodiscard]] std::size_t group_size() const noexcept { return 4 + 4 * parts(); }

    byte_view body_;
};

/// Content of `listing`: the members in some ranges of short ids that the sender considers reachable.
class listing_view {
public:
    static constexpr std::size_t head = 1;
    static constexpr std::size_t group_head = 5;
    static constexpr std::size_t entry_size = 20;
    /// Entries of one range, at most; a range that holds more is cut and says so.
    static constexpr std::size_t most = 50;

    /// One range with its members, in ascending order of short ids.
    class group {
    public:
        [[nodiscard]] std::uint32_t range() const noexcept { return load_big<std::uint32_t>(at_); }
        /// False if the range holds more than is listed.
        [[nodiscard]] bool whole() const noexcept { return (at_[4] & std::byte{0x80}) == std::byte{0}; }
        [[nodiscard]] std::size_t size() const noexcept { return std::to_integer<std::size_t>(at_[4]) & 0x7fU; }
        [[nodiscard]] PEERKIT_DECL listed operator[](std::size_t i) const noexcept;

    private:
        friend class listing_view;
        explicit group(std::byte const* at) noexcept : at_{at} {}
        std::byte const* at_;
    };

    /// @par Errors `truncated`, `bad_length` (bits above 32), `too_many` (a range that does not exist, more than
    /// `most` entries), `not_canonical` (ranges or ids not ascending, an id outside its range),
    /// `reserved_incarnation`; position is an offset in `body`.
    [[nodiscard]] PEERKIT_DECL static result<listing_view> parse(byte_view body) noexcept;

    /// Bits the ids of one range share.
    [[nodiscard]] unsigned bits() const noexcept { return std::to_integer<unsigned>(body_[0]); }
    /// Calls `f(group)` for each range, ascending.
    template <typename F>
    void for_each(F&& f) const {
        for (std::size_t at = head; at < body_.size();) {
            group const g{body_.data() + at};
            f(g);
            at += group_head + g.size() * entry_size;
        }
    }

private:
    explicit listing_view(byte_view body) noexcept : body_{body} {}

    byte_view body_;
};

/// Content of `pull`: members whose records the sender needs.
class pull_view {
public:
    static constexpr std::size_t entry_size = 16;

    /// @par Errors `bad_message_length`, `reserved_incarnation`; position is an offset in `body`.
    [[nodiscard]] PEERKIT_DECL static result<pull_view> parse(byte_view body) noexcept;
    [[nodiscard]] std::size_t size() const noexcept { return body_.size() / entry_size; }
    [[nodiscard]] PEERKIT_DECL pulled operator[](std::size_t i) const noexcept;

private:
    explicit pull_view(byte_view body) noexcept : body_{body} {}
    byte_view body_;
};

/// Writes the body of `sums` range by range. Each call writes a whole range, or nothing and returns false.
class sums_writer {
public:
    /// `span` at most `bits` and 8, `bits` at most 32.
    PEERKIT_DECL sums_writer(byte_span room, unsigned bits, unsigned span) noexcept;
    /// `range` above those before; one sum per part.
    PEERKIT_DECL bool add(std::uint32_t range, std::span<std::uint32_t const> sums) noexcept;
    /// Bytes of the body so far; 0 without a range.
    [[nodiscard]] std::size_t size() const noexcept { return out_.position() > sums_view::head ? out_.position() : 0; }

private:
    byte_writer out_;
    std::size_t parts_;
};

/// Writes the body of `listing` range by range. Each call writes a whole range, or nothing and returns false.
class listing_writer {
public:
    listing_writer(byte_span room, unsigned bits) noexcept : out_{room} { out_.u8(static_cast<std::uint8_t>(bits)); }
    /// `range` above those before; `entries` ascending, all in the range. What is above `listing_view::most` is cut.
    PEERKIT_DECL bool add(std::uint32_t range, std::span<listed const> entries) noexcept;
    /// Bytes of the body so far; 0 without a range.
    [[nodiscard]] PEERKIT_DECL std::size_t size() const noexcept;

private:
    byte_writer out_;
};

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/digest.ipp>
#endif

#endif
