// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A short text with a fixed maximum length, stored without an allocation.
#ifndef PEERKIT_CORE_BOUNDED_TEXT_HPP
#define PEERKIT_CORE_BOUNDED_TEXT_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// A text of at most `Max` characters (up to 255). Never allocates, and is trivially copyable.
///
/// @par Example
/// @code
/// auto const zone = bounded_text<31>::from("eu-west");
/// if (!zone) return fail(zone.error()); // longer than 31 characters
/// use(zone->view());
/// @endcode
template <std::size_t Max>
class bounded_text {
    static_assert(Max <= 255);

public:
    /// Creates an empty text.
    constexpr bounded_text() noexcept = default;

    /// Copies a text.
    /// @par Errors
    /// `too_long` with the length of the text.
    [[nodiscard]] static constexpr result<bounded_text> from(std::string_view text) noexcept {
        if (text.size() > Max) return fail_over_limit(core_error::too_long, text.size(), Max, "text");
        return cut(text);
    }
    /// Copies the first `Max` characters of a text, or all of them if there are fewer.
    [[nodiscard]] static constexpr bounded_text cut(std::string_view text) noexcept {
        bounded_text made;
        made.size_ = static_cast<std::uint8_t>(text.size() < Max ? text.size() : Max);
        for (std::size_t i = 0; i < made.size_; ++i) made.chars_[i] = text[i];
        return made;
    }

    /// Returns the text. The view is valid until this object changes or is destroyed.
    [[nodiscard]] constexpr std::string_view view() const noexcept { return {chars_.data(), size_}; }
    /// Returns whether the text has no characters.
    [[nodiscard]] constexpr bool empty() const noexcept { return size_ == 0; }

    [[nodiscard]] friend constexpr bool operator==(bounded_text const& left, bounded_text const& right) noexcept {
        return left.view() == right.view();
    }
    [[nodiscard]] friend constexpr auto operator<=>(bounded_text const& left, bounded_text const& right) noexcept {
        return left.view() <=> right.view();
    }

private:
    std::array<char, Max> chars_{};
    std::uint8_t size_ = 0;
};

PEERKIT_END_NAMESPACE

#endif
