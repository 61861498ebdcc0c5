// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Describes the options that strategies have in texts, checks them, and reads their values.
#ifndef PEERKIT_DISCOVERY_PROVIDER_SCHEMA_HPP
#define PEERKIT_DISCOVERY_PROVIDER_SCHEMA_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/command_words.hpp>
#include <peerkit/core/detail/flag_text.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/provider.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Types of option values.
enum class option_kind : std::uint8_t {
    text,   ///< any text that is not empty
    list,   ///< words separated by commas and blanks; at least one
    words,  ///< words separated by blanks, in double quotes if they contain blanks; at least one
    port,   ///< 1 to 65535
    number, ///< digits, from `min` to `max`
    time,   ///< a number with the unit ms, s, m or h, from `min` to `max` milliseconds
    flag,   ///< yes or no
    choice, ///< one of the words in `choices`
};

/// An option `key=value` of a provider. Its texts must exist as long as the program runs, because errors refer to them.
struct provider_key {
    char const* name = "";
    option_kind kind = option_kind::text;
    char const* help = ""; ///< a short description for users
    bool required = false;
    std::uint64_t min = 0;
    std::uint64_t max = std::numeric_limits<std::uint64_t>::max();
    char const* choices = ""; ///< for `choice`, separated by '|': "east|west"
};

/// The name and the options of a provider, which is a kind of strategy that texts can name.
struct provider_schema {
    char const* name = "";
    char const* help = ""; ///< a short description for users
    std::vector<provider_key> keys{};
    bool is_list = false;              ///< contains other strategies, in parentheses
    char const* unsupported = nullptr; ///< why it cannot be used in this program; null: it can be used
};

/// The longest time that an option can have: ten years.
inline constexpr std::uint64_t longest_option_time_ms = std::uint64_t{10} * 365 * 24 * 3600 * 1000;

/// The options that every strategy and every list has. They apply in this order.
inline constexpr std::array<provider_key, 5> provider_modifiers{{
    {.name = "filter", .help = "keeps candidates whose name matches this pattern"},
    {.name = "where", .help = "keeps candidates with these labels, as in zone=a|b,!gpu"},
    {.name = "timeout",
     .kind = option_kind::time,
     .help = "timeout per attempt",
     .min = 1,
     .max = longest_option_time_ms},
    {.name = "retry",
     .kind = option_kind::number,
     .help = "number of attempts, with randomised backoff",
     .min = 1,
     .max = 100},
    {.name = "keep",
     .kind = option_kind::time,
     .help = "how long to use the last good answer after a failure",
     .min = 1,
     .max = longest_option_time_ms},
}};

namespace detail {

[[nodiscard]] PEERKIT_DECL bool fits(provider_key const& key, std::string_view value);

} // namespace detail

/// Returns what to write instead of a refused value: "write 5s; a duration needs a unit: ms, s, m or h".
[[nodiscard]] PEERKIT_DECL std::string option_advice(provider_key const& key, std::string_view value);

/// Returns the option with this name, or null. Finds `provider_modifiers`, too.
[[nodiscard]] PEERKIT_DECL provider_key const* find_key(provider_schema const& schema, std::string_view name) noexcept;

/// Checks the options of a strategy, but not of those in its parentheses.
///
/// @par Errors
/// `unsupported` with the reason; `bad_character` ("parenthesis") if the provider is not a list but has parentheses;
/// `unknown_option` with the name of the provider; `duplicate_key`, `missing_option` or `bad_option` with the name of
/// the option. Their position is an offset in the text.
[[nodiscard]] PEERKIT_DECL result<void> check_options(provider_text const& strategy, provider_schema const& schema);

/// Reads the options of a strategy that `check_options` has accepted. Functions with a parameter `otherwise` return it
/// if the option is not set or has another type.
///
/// @par Example
/// @code
/// discovery::provider_schema const office{.name = "office",
///                                         .keys = {{.name = "floor", .kind = discovery::option_kind::number},
///                                                  {.name = "wait", .kind = discovery::option_kind::time}}};
/// auto text = discovery::parse_provider("office floor=3");
/// if (!text || !discovery::check_options(*text, office)) return;
/// discovery::provider_values options{*text, office};
/// unsigned floor = options.number("floor", 0U);    // 3
/// duration wait = options.duration_of("wait", 5s); // 5s
/// @endcode
class provider_values {
public:
    /// Refers to both arguments, which must outlive it.
    PEERKIT_DECL provider_values(provider_text const& strategy, provider_schema const& schema) noexcept;

    /// Returns true if the option is set.
    [[nodiscard]] bool has(std::string_view key) const noexcept { return find(key) != nullptr; }
    /// Returns the value as it is, without quotes.
    [[nodiscard]] PEERKIT_DECL std::string text(std::string_view key, std::string_view otherwise = {}) const;
    /// Returns the words of a `list`, or none if it is not set.
    [[nodiscard]] PEERKIT_DECL std::vector<std::string> list(std::string_view key) const;
    /// Returns the words of an option of the type `words`, or none if it is not set.
    [[nodiscard]] PEERKIT_DECL std::vector<std::string> words(std::string_view key) const;
    /// Returns a number, or `otherwise` also if the number is too large for the type.
    template <std::unsigned_integral Number>
    [[nodiscard]] Number number(std::string_view key, Number otherwise) const noexcept {
        provider_option const* const one = find(key);
        auto const value = one != nullptr ? peerkit::detail::parse_decimal(one->value) : std::nullopt;
        return value && *value <= std::numeric_limits<Number>::max() ? static_cast<Number>(*value) : otherwise;
    }
    /// Returns a port.
    [[nodiscard]] std::uint16_t port(std::string_view key, std::uint16_t otherwise) const noexcept {
        return number(key, otherwise);
    }
    /// Returns a time.
    [[nodiscard]] PEERKIT_DECL duration duration_of(std::string_view key, duration otherwise) const noexcept;
    /// Returns true for yes, false for no.
    [[nodiscard]] PEERKIT_DECL bool flag(std::string_view key, bool otherwise) const noexcept;

    /// Returns the error `what` with the name of an option, and with the place of its value in the text.
    /// @param is_offset true if the position of `what` is an offset in the value; false if it means something else
    [[nodiscard]] PEERKIT_DECL error place(error const& what, char const* key, bool is_offset = true) const noexcept;

private:
    [[nodiscard]] PEERKIT_DECL provider_option const* find(std::string_view key) const noexcept;

    provider_text const* strategy_;
    provider_schema const* schema_;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/provider_schema.ipp>
#endif

#endif
