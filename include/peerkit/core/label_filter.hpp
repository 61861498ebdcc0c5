// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Selects nodes by their labels with an expression such as `zone=a,!gpu`.
#ifndef PEERKIT_CORE_LABEL_FILTER_HPP
#define PEERKIT_CORE_LABEL_FILTER_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/glob.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

/// Describes the filters that `label_filter::parse` accepts, for messages.
inline constexpr char const* label_filter_words =
    "write comma-separated conditions such as zone=a|b,!gpu, and quote values that contain special characters";

/// Conditions for labels, separated by commas, such as `zone=a|b,!draining`. A node matches if all of them are true; an
/// empty filter matches every node.
///
/// - `key`: the node has the label.
/// - `!key`: the node does not have the label.
/// - `key=a|b`: the value is one of these. `key==a|b` is the same, and `key=` matches an empty value.
/// - `key!=a|b`: the value is none of these, or the node does not have the label.
/// - `key=a*`: in a value, `*` stands for any characters, and `?` for one.
/// - `key:a`: the value is this one, or the node has a label with the whole name `key:a`.
///
/// Only commas separate conditions: `zone=a rack=3` asks for the value `a rack=3`.
///
/// Put a value in quotes if it contains a comma, a bar or a quote, or begins or ends with a space. Quotes also take `*`
/// and `?` as they are. In double quotes, a backslash stands before a quote or a backslash that belongs to the value.
/// The whole filter may stand in quotes as well.
///
/// Several threads may use one filter at the same time.
///
/// @par Example
/// @code
/// auto const filter = label_filter::parse("zone=a|b,!draining");
/// if (!filter) return fail(filter.error());
/// description const about{.name = "db1", .labels = {{"zone", "a"}}};
/// return filter->matches(about); // true
/// @endcode
class label_filter {
public:
    /// The maximum number of conditions, and of values in one condition.
    static constexpr std::size_t max_terms = 32;

    /// Creates a filter that matches every node.
    label_filter() = default;

    /// Parses a filter.
    /// @par Errors
    /// `empty` for a condition without a key, `bad_character` and `unclosed_quote`, with an offset in `text`;
    /// `too_long` with the length of a key or value that is longer than a label can be, or with the number of
    /// conditions or values.
    [[nodiscard]] PEERKIT_DECL static result<label_filter> parse(std::string_view text);

    /// Returns whether the labels of a node match. Never allocates.
    /// @param labelled a `description`, a `wire::record_view`, or another type with the function `label_value(key)`
    template <typename Labelled>
    [[nodiscard]] bool matches(Labelled const& labelled) const noexcept {
        return matches_with([&](std::string_view key, auto const& fits) {
            std::optional<std::string_view> const value = labelled.label_value(key);
            return value && fits(*value);
        });
    }
    /// The same for labels of which several may have one key.
    [[nodiscard]] PEERKIT_DECL bool matches(std::vector<label> const& labels) const noexcept;
    /// Returns whether the filter has no conditions and matches every node.
    [[nodiscard]] bool empty() const noexcept { return terms_.empty(); }

private:
    struct wanted_value {
        std::string text{};
        bool literal = false; ///< was in quotes
        [[nodiscard]] PEERKIT_DECL bool matches(std::string_view value) const noexcept;
    };
    struct term {
        std::string key{};
        std::vector<wanted_value> values{}; ///< none: the label need only be there
        bool negated = false;

        [[nodiscard]] PEERKIT_DECL bool takes(std::string_view value) const noexcept;
    };

    /// @param has `has(key, fits)`: whether there is a label with that key, for whose value `fits(value)` is true
    template <typename Has>
    [[nodiscard]] bool matches_with(Has has) const noexcept {
        return std::all_of(terms_.begin(), terms_.end(), [&](term const& t) {
            bool found = has(t.key, [&t](std::string_view value) { return t.takes(value); });
            if (std::size_t const colon = t.values.empty() ? t.key.find(':') : t.key.npos;
                !found && colon != t.key.npos)
                found = has(std::string_view{t.key}.substr(0, colon),
                            [after = std::string_view{t.key}.substr(colon + 1)](std::string_view value) {
                                return value == after;
                            });
            return found != t.negated;
        });
    }
    [[nodiscard]] PEERKIT_DECL static std::size_t skip_blanks(std::string_view text, std::size_t at) noexcept;
    /// Reads the term at `at` and moves there to the comma or the end behind it.
    [[nodiscard]] PEERKIT_DECL static result<term> read_term(std::string_view text, std::size_t& at);
    /// Reads a value and moves to the bar, the comma or the end behind it.
    [[nodiscard]] PEERKIT_DECL static result<wanted_value> read_value(std::string_view text, std::size_t& at);
    /// The offset of the quote at `at` that ends a value in single quotes; none if it belongs to the value.
    [[nodiscard]] PEERKIT_DECL static std::size_t find_single_quote(std::string_view text, std::size_t at) noexcept;

    std::vector<term> terms_;
};

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/label_filter.ipp>
#endif

#endif
