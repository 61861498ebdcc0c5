// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A pattern with wildcards for host names.
#ifndef PEERKIT_DISCOVERY_NAME_PATTERN_HPP
#define PEERKIT_DISCOVERY_NAME_PATTERN_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/glob.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// A pattern for the first label of a host name, such as "db*". `*` stands for any characters, `?` for one character.
/// Upper and lower case are equal, and so are `_` and `-`.
///
/// The pattern also matches names with `-` and a number at the end: "db" matches "db-1". Tailscale appends such a
/// number if a name is already in use.
///
/// @par Example
/// @code
/// auto pattern = discovery::name_pattern::parse("tw_node*");
/// log(pattern->matches("tw-node07")); // true
/// log(pattern->matches("printer"));   // false
/// @endcode
class name_pattern {
public:
    /// Makes a pattern that matches all names, the empty one included.
    name_pattern() = default;

    /// Makes a pattern from text. An empty text matches all names.
    ///
    /// @par Errors
    /// `bad_pattern` with the offset of an invalid character, or with the length if it is longer than 63.
    [[nodiscard]] static result<name_pattern> parse(std::string_view text) {
        if (text.size() > limits::name) return fail(discovery_error::bad_pattern, text.size(), "length");
        name_pattern made;
        for (std::size_t i = 0; i < text.size(); ++i) {
            char const c = fold(text[i]);
            bool const plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
            if (!plain && c != '*' && c != '?') return fail(discovery_error::bad_pattern, i, "pattern");
            // A run of stars says what one says.
            if (c != '*' || !made.text_.ends_with('*')) made.text_.push_back(c);
        }
        std::size_t const wild = made.text_.find_first_of("*?");
        made.kind_ = made.text_.empty() || made.text_ == "*"                     ? kind::all
                     : wild == std::string::npos                                 ? kind::exact
                     : wild + 1 == made.text_.size() && made.text_.back() == '*' ? kind::prefix
                                                                                 : kind::glob;
        return made;
    }

    /// Returns true if the pattern matches this label.
    [[nodiscard]] bool matches(std::string_view label) const noexcept {
        switch (kind_) {
        case kind::all: return true;
        case kind::prefix: {
            std::string_view const prefix = std::string_view{text_}.substr(0, text_.size() - 1);
            return label.size() >= prefix.size() && equal(prefix, label.substr(0, prefix.size()));
        }
        case kind::exact: return equal(text_, label) || equal(text_, without_number(label));
        case kind::glob:
            return peerkit::detail::matches_glob(text_, label, fold) ||
                   peerkit::detail::matches_glob(text_, without_number(label), fold);
        }
        return false;
    }

    /// Returns true if the pattern matches the first label of this host name.
    [[nodiscard]] bool matches_host(std::string_view name) const noexcept {
        // Stars aside, no pattern holds a dot: a prefix of the name is a prefix of its label.
        return kind_ == kind::all || kind_ == kind::prefix ? matches(name) : matches(name.substr(0, name.find('.')));
    }

    /// Returns the pattern in lower case, with `-` in place of `_`.
    [[nodiscard]] std::string_view text() const noexcept { return text_; }

private:
    enum class kind : std::uint8_t { all, prefix, exact, glob };

    [[nodiscard]] static constexpr char fold(char c) noexcept { return c == '_' ? '-' : peerkit::detail::to_lower(c); }
    [[nodiscard]] static bool equal(std::string_view folded, std::string_view label) noexcept {
        if (folded.size() != label.size()) return false;
        for (std::size_t i = 0; i < label.size(); ++i) {
            if (folded[i] != label[i] && folded[i] != fold(label[i])) return false;
        }
        return true;
    }
    /// "name-12" without "-12"; the label itself if it does not end so.
    [[nodiscard]] static std::string_view without_number(std::string_view label) noexcept {
        std::size_t end = label.size();
        while (end > 0 && label[end - 1] >= '0' && label[end - 1] <= '9') --end;
        return end < label.size() && end > 1 && label[end - 1] == '-' ? label.substr(0, end - 1) : label;
    }

    std::string text_;
    kind kind_ = kind::all;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
