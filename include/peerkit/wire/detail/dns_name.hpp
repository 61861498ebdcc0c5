// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Domain names: read in place inside a DNS message, or with their own memory.
#ifndef PEERKIT_WIRE_DETAIL_DNS_NAME_HPP
#define PEERKIT_WIRE_DETAIL_DNS_NAME_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

inline constexpr std::size_t dns_name_limit = 255;    ///< bytes of a name with the lengths of its labels and the root
inline constexpr std::size_t dns_label_limit = 63;    ///< bytes of one label
inline constexpr std::size_t dns_pointer_limit = 127; ///< pointers in one compressed name
inline constexpr std::size_t dns_header_size = 12;    ///< bytes of the head of a DNS message

/// Reads the labels of a name from first to last, without the root.
///
/// @par Example
/// @code
/// auto labels = name.view().labels(); // of "node.example"
/// for (std::string_view label; labels.next(label);) log(label); // "node", "example"
/// @endcode
class dns_label_reader {
public:
    /// Reads the next label. It may have any bytes, also dots. Returns false at the end, and does not change `label`
    /// then.
    [[nodiscard]] PEERKIT_DECL bool next(std::string_view& label) noexcept;

private:
    friend class dns_name_view;
    dns_label_reader(byte_view bytes, std::size_t at) noexcept : bytes_{bytes}, at_{at} {}

    byte_view bytes_;
    std::size_t at_;
};

/// Returns true if two labels are equal in DNS: upper and lower case of ASCII letters does not matter (RFC 4343).
[[nodiscard]] constexpr bool same_label(std::string_view left, std::string_view right) noexcept {
    if (left.size() != right.size()) return false;
    for (std::size_t i = 0; i < left.size(); ++i) {
        if (peerkit::detail::to_lower(left[i]) != peerkit::detail::to_lower(right[i])) return false;
    }
    return true;
}

/// A valid name inside a DNS message (RFC 1035, 4.1.4). It copies nothing, so the message must outlive it.
///
/// @par Example
/// @code
/// auto const name = wire::dns_name_view::parse(bytes, wire::dns_header_size); // the first question
/// if (name) log(name->to_string());
/// @endcode
class dns_name_view {
public:
    /// Creates the name of the root.
    dns_name_view() noexcept = default;

    /// Checks the name at `offset`. A compressed name may point only to an earlier place, so it cannot form a loop.
    /// @par Errors
    /// `truncated`, `bad_pointer`, `bad_label`, `name_too_long`; the position is the offset of the invalid byte
    [[nodiscard]] PEERKIT_DECL static result<dns_name_view> parse(byte_view message, std::size_t offset) noexcept;

    /// Returns a reader at the first label.
    [[nodiscard]] dns_label_reader labels() const noexcept { return {message_, offset_}; }
    /// Returns the size of the name without compression, including the root: 1 to 255 bytes.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    /// Returns how many bytes the name takes at its place in the message.
    [[nodiscard]] std::size_t stored_size() const noexcept { return stored_; }
    /// Returns true for the name of the root.
    [[nodiscard]] bool is_root() const noexcept { return size_ == 1; }

    /// Returns true if the names are equal; upper and lower case does not matter.
    [[nodiscard]] friend bool operator==(dns_name_view left, dns_name_view right) noexcept {
        return left.size_ == right.size_ && same(left.labels(), right.labels());
    }
    /// Returns true if this name is `parent` with one more label in front, and sets `label` to it.
    [[nodiscard]] PEERKIT_DECL bool is_child_of(dns_name_view parent, std::string_view& label) const noexcept;

    /// Returns the name as text without a dot at the end; "." for the root. Dots and backslashes inside a label get a
    /// backslash in front. Bytes that are not printable ASCII become a backslash and three decimal digits (RFC 1035,
    /// 5.1).
    [[nodiscard]] PEERKIT_DECL std::string to_string() const;

private:
    friend class dns_name;
    dns_name_view(byte_view message, std::size_t offset) noexcept : message_{message}, offset_{offset} {}

    [[nodiscard]] static bool same(dns_label_reader left, dns_label_reader right) noexcept {
        std::string_view a, b;
        for (;;) {
            bool const more = left.next(a);
            if (more != right.next(b)) return false;
            if (!more) return true;
            if (!same_label(a, b)) return false;
        }
    }

    byte_view message_;
    std::size_t offset_ = 0;
    std::size_t size_ = 1;
    std::size_t stored_ = 1;
};

/// A domain name with its own memory of 256 bytes. It allocates nothing and can be copied like a number.
///
/// @par Example
/// @code
/// auto const service = wire::dns_name::parse("_peerkit._udp.local").value();
/// auto const instance = wire::dns_name::join("node-7", service).value();
/// log(instance.to_string()); // "node-7._peerkit._udp.local"
/// @endcode
class dns_name {
public:
    /// Creates the name of the root.
    dns_name() noexcept = default;
    /// Copies a name out of a message.
    PEERKIT_DECL explicit dns_name(dns_name_view from) noexcept;

    /// Reads a name from text, with or without a dot at the end; "." is the root. Escapes are as in
    /// `dns_name_view::to_string`.
    /// @par Errors
    /// `name_too_long`; `bad_label` for a label that is empty or too long, and for an invalid escape, with the position
    /// of the label
    [[nodiscard]] PEERKIT_DECL static result<dns_name> parse(std::string_view text) noexcept;
    /// Returns the name `parent` with `label` in front.
    /// @par Errors
    /// `bad_label`, `name_too_long`
    [[nodiscard]] PEERKIT_DECL static result<dns_name> join(std::string_view label, dns_name_view parent) noexcept;

    /// Returns a view of this name, which must outlive it.
    [[nodiscard]] PEERKIT_DECL dns_name_view view() const noexcept;
    /// Returns a view of this name, which must outlive it.
    // NOLINTNEXTLINE(google-explicit-constructor)
    operator dns_name_view() const noexcept { return view(); }
    /// Returns the bytes of the name as they are sent, without compression.
    [[nodiscard]] PEERKIT_DECL byte_view bytes() const noexcept;
    /// Returns true for the name of the root.
    [[nodiscard]] bool is_root() const noexcept { return size_ == 1; }
    /// Returns the name as text; see `dns_name_view::to_string`.
    [[nodiscard]] std::string to_string() const { return view().to_string(); }

    /// Returns true if the names are equal; upper and lower case does not matter.
    [[nodiscard]] friend bool operator==(dns_name const& left, dns_name const& right) noexcept {
        return left.view() == right.view();
    }

private:
    /// Adds a label. The caller has checked that it fits.
    PEERKIT_DECL void append(std::string_view label) noexcept;
    /// Reads the escape whose backslash is at `at`, and leaves `at` on its last character.
    [[nodiscard]] PEERKIT_DECL static bool unescape(std::string_view text, std::size_t& at, unsigned& octet) noexcept;

    std::array<std::byte, dns_name_limit> octets_{};
    std::uint8_t size_ = 1;
};

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/dns_name.ipp>
#endif

#endif
