// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The error type of all functions, and the `result` that has either a value or an error.
#ifndef PEERKIT_CORE_ERROR_HPP
#define PEERKIT_CORE_ERROR_HPP

#include <peerkit/core/error_detail.hpp>
#include <peerkit/detail/config.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <tl/expected.hpp>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE

/// Describes the errors of one enum. Each layer has one such enum.
struct error_domain {
    std::string_view name; ///< of the layer
    /// Returns an English sentence for a value, without a full stop.
    std::string_view (*sentence)(std::uint16_t value) noexcept;
    /// Returns what `error::position()` means for a value. Null if that is not known.
    error_detail (*detail)(std::uint16_t value) noexcept = nullptr;
    /// Returns the category for `std::error_code`, as `category_of<E>` does. If null, one category is used for all such
    /// domains.
    std::error_category const& (*category)() noexcept = nullptr;
};

/// Customisation point that makes an enum an error enum.
///
/// A program can add an enum of its own: it specialises this template with a function `static error_domain const& get()
/// noexcept`.
template <typename E>
struct domain_of;

/// An enum with a specialisation of `domain_of`.
template <typename E>
concept ErrorEnum = std::is_enum_v<E> && requires {
    { domain_of<E>::get() } noexcept -> std::same_as<error_domain const&>;
};

/// Returns the `std::error_category` of an error enum. Its messages are the sentences of the domain.
template <typename E>
[[nodiscard]] std::error_category const& category_of() noexcept {
    struct category final : std::error_category {
        char const* name() const noexcept override { return domain_of<E>::get().name.data(); }
        std::string message(int value) const override {
            return std::string{domain_of<E>::get().sentence(static_cast<std::uint16_t>(value))};
        }
    };
    static category const one;
    return one;
}

/// The two numbers of an error about a limit.
struct limit_excess {
    std::uint64_t limit = 0;  ///< the largest value that is accepted
    std::uint64_t actual = 0; ///< 0 if it is not known, for example because reading stopped at the limit
    bool is_size = false;     ///< both are in bytes

    /// Compares all fields.
    [[nodiscard]] friend constexpr bool operator==(limit_excess const&, limit_excess const&) noexcept = default;
};
/// Returns the numbers for an error about a size in bytes.
[[nodiscard]] constexpr limit_excess bytes_over(std::uint64_t limit, std::uint64_t actual = 0) noexcept {
    return {limit, actual, true};
}
/// Returns the numbers for an error about a count.
[[nodiscard]] constexpr limit_excess count_over(std::uint64_t limit, std::uint64_t actual = 0) noexcept {
    return {limit, actual, false};
}

/// What went wrong, and where. Trivially copyable, four words.
///
/// Functions that are written for Asio can take it as a `std::error_code`, which keeps only domain and value.
///
/// @par Example
/// @code
/// if (auto const e = endpoint::parse("host:99999"); !e) {
///     assert(e.error() == core_error::bad_port); // compares domain and value
///     log(e.error().message()); // "core: the port is not a number from 1 to 65535, at offset 5 (port)"
/// }
/// @endcode
class error {
public:
    /// Creates an error.
    /// @param value what went wrong
    /// @param position a number with details, such as an offset, an errno or a limit
    /// @param field the name of the refused part of the input; must have static lifetime
    template <ErrorEnum E>
    constexpr error(E value, std::uint64_t position = 0, char const* field = "") noexcept
        : domain_{&domain_of<E>::get()}, field_{field}, position_{position}, value_{static_cast<std::uint16_t>(value)} {
    }
    /// Creates an error about a limit, whose message has both numbers. `position()` is the actual value, unless that is
    /// not known or `detail()` says that it is the limit.
    template <ErrorEnum E>
    constexpr error(E value, limit_excess const& numbers, char const* field = "") noexcept
        : error{value, numbers.actual, field} {
        set_extra(numbers.limit < extra_end ? numbers.limit : extra_end - 1);
        flags_ = numbers.is_size ? has_limit | in_bytes : has_limit;
    }

    /// Returns the name of the domain, such as "core".
    [[nodiscard]] std::string_view domain() const noexcept { return domain_->name; }
    /// Returns the value of the enum as a number.
    [[nodiscard]] std::uint16_t value() const noexcept { return value_; }
    /// Returns a number with details, such as an offset or an errno. `detail` returns its meaning.
    [[nodiscard]] std::uint64_t position() const noexcept {
        if (auto const numbers = excess(); numbers && !has(embedded))
            return numbers->actual == 0 || detail() == error_detail::limit ? numbers->limit : numbers->actual;
        return has(scoped) ? extra() : position_;
    }
    /// Returns the actual value and the limit, if the error is about a size or count that exceeds one.
    [[nodiscard]] constexpr std::optional<limit_excess> excess() const noexcept {
        if (!has(has_limit)) return std::nullopt;
        if (!has(scoped | embedded)) return limit_excess{extra(), position_, has(in_bytes)};
        return limit_excess{extra() % packed_limit_end, extra() / packed_limit_end, has(in_bytes)};
    }
    /// Returns the name of the refused part of the input; empty if there is none. Has static lifetime.
    [[nodiscard]] std::string_view field() const noexcept { return field_; }
    /// Returns the component or option that `within` has named; empty if there is none. Has static lifetime.
    [[nodiscard]] std::string_view scope() const noexcept { return has(scoped) ? scope_ : ""; }
    /// Returns the sentence for the value, without position and field.
    [[nodiscard]] std::string_view sentence() const noexcept { return domain_->sentence(value_); }
    /// Returns what `position()` means.
    [[nodiscard]] error_detail detail() const noexcept {
        if (has(embedded)) return error_detail::offset;
        return domain_->detail != nullptr ? domain_->detail(value_) : error_detail::unspecified;
    }

    /// Returns the numbers as they follow the sentence in a message, such as ": 70; the limit is 63".
    [[nodiscard]] std::string numbers() const {
        auto const both = excess();
        if (!both) return peerkit::detail::describe(detail(), position());
        std::string const offset = has(embedded) ? peerkit::detail::describe(error_detail::offset, position_) : "";
        std::string const limit = std::to_string(both->limit), unit = both->is_size ? " bytes" : "";
        if (both->actual == 0) return offset + ": more than the limit of " + limit + unit;
        return offset + ": " + std::to_string(both->actual) + unit + "; the limit is " + limit;
    }

    /// Returns a text for logs with domain, sentence, position and field, such as "net: the connection was not made:
    /// Connection refused (errno 111) (dial)".
    [[nodiscard]] std::string message() const {
        std::string text{domain()};
        text.append(": ").append(sentence()).append(numbers());
        if (auto const name = peerkit::detail::qualified_field(scope(), field_); !name.empty())
            text.append(" (").append(name).append(")");
        return text;
    }

    /// Returns domain and value as a `std::error_code`.
    [[nodiscard]] std::error_code code() const noexcept {
        return {value_, domain_->category != nullptr ? domain_->category() : unnamed_category()};
    }
    /// Converts to a `std::error_code`, without position and field.
    explicit operator std::error_code() const noexcept { return code(); }
    /// Returns the error of the operating system if `position()` is one, and an empty code otherwise. Can be compared
    /// with `std::errc`.
    [[nodiscard]] std::error_code system_code() const noexcept {
        if (detail() != error_detail::system_code) return {};
        return {static_cast<int>(position()), std::generic_category()};
    }

    /// Returns the same error with another position, which is an offset, and another field. Parsers use it for errors
    /// in a part of their input. The copy has no scope.
    [[nodiscard]] constexpr error at(std::uint64_t position, char const* field) const noexcept {
        error copy{*this};
        copy.flags_ = copy.pack_excess() ? static_cast<std::uint8_t>((flags_ | embedded) & ~scoped) : embedded;
        copy.position_ = position;
        copy.field_ = field;
        return copy;
    }

    /// Returns the same error with the name of the component that refused its options. `message()` then qualifies the
    /// field, as in "(dns_pattern.domain)", and `field()` is unchanged. Positions are capped at 2^32 - 1.
    /// @param scope a component, such as "dns_name", or one of its options if the field names something else, such as
    /// "dns_name.names"; must have static lifetime
    [[nodiscard]] constexpr error within(char const* scope) const noexcept {
        error copy{*this};
        if (!has(scoped) && (has(embedded) || !copy.pack_excess())) {
            copy.flags_ &= embedded;
            copy.set_extra(position_ < UINT32_MAX ? position_ : UINT32_MAX);
        }
        copy.scope_ = scope;
        copy.flags_ |= scoped;
        return copy;
    }

    /// Returns whether domain and value are equal. Ignores position and field.
    template <ErrorEnum E>
    [[nodiscard]] friend constexpr bool operator==(error const& left, E right) noexcept {
        return left.domain_ == &domain_of<E>::get() && left.value_ == static_cast<std::uint16_t>(right);
    }
    /// Returns whether domain and value are equal. Ignores position and field.
    [[nodiscard]] friend constexpr bool operator==(error const& left, error const& right) noexcept {
        return left.domain_ == right.domain_ && left.value_ == right.value_;
    }

private:
    static std::error_category const& unnamed_category() noexcept {
        struct category final : std::error_category {
            char const* name() const noexcept override { return "peerkit"; }
            std::string message(int value) const override { return "error " + std::to_string(value); }
        };
        static category const one;
        return one;
    }

    static constexpr std::uint8_t embedded = 1;  ///< the position is an offset, whatever the domain says
    static constexpr std::uint8_t scoped = 2;    ///< `scope_` and `extra()` replace `position_`
    static constexpr std::uint8_t has_limit = 4; ///< `extra()` has the limit or, with another flag, both numbers
    static constexpr std::uint8_t in_bytes = 8;
    static constexpr std::uint64_t extra_end = std::uint64_t{1} << 40U;
    static constexpr std::uint64_t packed_limit_end = std::uint64_t{1} << 17U;

    [[nodiscard]] constexpr bool has(std::uint8_t flag) const noexcept { return (flags_ & flag) != 0; }
    [[nodiscard]] constexpr std::uint64_t extra() const noexcept {
        return std::uint64_t{extra_high_} << 32U | extra_low_;
    }
    constexpr void set_extra(std::uint64_t number) noexcept {
        extra_high_ = static_cast<std::uint8_t>(number >> 32U);
        extra_low_ = static_cast<std::uint32_t>(number);
    }
    /// Moves both numbers into `extra()`, which frees `position_`. Returns false if there are none, or they do not fit.
    constexpr bool pack_excess() noexcept {
        auto const both = excess();
        if (!both || both->limit >= packed_limit_end || both->actual >= extra_end / packed_limit_end) return false;
        set_extra(both->actual * packed_limit_end + both->limit);
        return true;
    }

    error_domain const* domain_;
    char const* field_;
    union { // shared, so that an error stays four words long
        std::uint64_t position_;
        char const* scope_;
    };
    std::uint16_t value_;
    std::uint8_t flags_ = 0;
    std::uint8_t extra_high_ = 0;
    std::uint32_t extra_low_ = 0;
};

/// A value or an error. All functions of peerkit that can fail return it.
///
/// @par Example
/// @code
/// result<endpoint> const where = endpoint::parse("db1:9100");
/// if (where) use(where->port());
/// else log(where.error().message());
/// @endcode
template <typename T>
using result = tl::expected<T, error>;

/// Returns an error, which converts to every `result`.
///
/// @par Example
/// @code
/// return fail(core_error::bad_port, 5, "port");
/// @endcode
template <ErrorEnum E>
[[nodiscard]] constexpr tl::unexpected<error> fail(E value, std::uint64_t position = 0,
                                                   char const* field = "") noexcept {
    return tl::unexpected<error>{error{value, position, field}};
}
/// Returns an error about a limit, which converts to every `result`.
template <ErrorEnum E>
[[nodiscard]] constexpr tl::unexpected<error> fail(E value, limit_excess const& numbers,
                                                   char const* field = "") noexcept {
    return tl::unexpected<error>{error{value, numbers, field}};
}
/// Returns an existing error, which converts to every `result`.
[[nodiscard]] constexpr tl::unexpected<error> fail(error what) noexcept { return tl::unexpected<error>{what}; }

namespace detail {

/// An error in the table of its enum. `Usual` is what the position means for most errors of the enum.
template <typename E, error_detail Usual = error_detail::offset>
struct error_row {
    E value;
    std::string_view sentence;
    error_detail position = Usual;
};

/// Returns true if an enumerator has this value. Compilers write any other value as a number.
template <auto Value>
[[nodiscard]] constexpr bool is_enumerator() noexcept {
#ifdef __GNUC__
    std::string_view const text = __PRETTY_FUNCTION__; // ends in "core_error::empty]" or "core_error)15]"
    char const first = text[text.find_last_of(" :)") + 1];
    return first < '0' || first > '9';
#else
    return false;
#endif
}

/// Returns the row of a value, and the first one if the value does not exist.
template <auto const& Rows>
[[nodiscard]] constexpr auto const& row_of(auto value) noexcept {
    auto const at = static_cast<std::size_t>(value);
    return Rows[at < std::size(Rows) ? at : 0];
}

/// Returns the domain of an enum whose errors are the rows of a table. The first row is for values that do not exist.
template <auto const& Rows>
[[nodiscard]] constexpr error_domain domain_of_rows(std::string_view name) noexcept {
    using E = std::remove_cvref_t<decltype(Rows[0].value)>;
    constexpr bool ordered = [] {
        for (std::size_t i = 0; i < std::size(Rows); ++i) {
            if (static_cast<std::size_t>(Rows[i].value) != i) return false;
        }
        return true;
    }();
    static_assert(ordered, "the table has a row for each value of the enum, in the same order");
    static_assert(!is_enumerator<static_cast<E>(std::size(Rows))>(), "the last value of the enum has no row");
    return {name, [](std::uint16_t value) noexcept { return row_of<Rows>(value).sentence; },
            [](std::uint16_t value) noexcept { return row_of<Rows>(value).position; }, &category_of<E>};
}

} // namespace detail

/// Errors of parsers and of functions that check values. The position is an offset in the input unless said otherwise.
enum class core_error : std::uint16_t {
    empty = 1,        ///< The text is empty where a value is required.
    too_long,         ///< The text or list is longer than its limit; position is its length.
    bad_character,    ///< A character is not allowed here.
    bad_address,      ///< The text is not an IPv4 or IPv6 address.
    bad_port,         ///< The port is not a number from 1 to 65535.
    bad_host_name,    ///< The text is neither an address nor a host name.
    unclosed_bracket, ///< An IPv6 address was opened with '[' and not closed.
    bad_hex,          ///< The text is not the expected number of hexadecimal digits.
    duplicate_key,    ///< The same key appears twice.
    not_sorted,       ///< The entries are not in ascending order.
    out_of_range,     ///< The number is outside its permitted range.
    not_found,        ///< There is no entry of that name.
    unclosed_quote,   ///< A value was opened with '"' and not closed.
    bad_base64,       ///< The text is not Base64 with padding.
};

template <>
struct domain_of<core_error> {
    using enum core_error;
    using enum error_detail;
    static constexpr detail::error_row<core_error> rows[]{
        {{}, "unknown core error"},
        {empty, "the text is empty"},
        {too_long, "the text or list is too long", count},
        {bad_character, "a character is not allowed here"},
        {bad_address, "the text is not an IPv4 or IPv6 address"},
        {bad_port, "the port is not a number from 1 to 65535"},
        {bad_host_name, "the text is neither an address nor a host name"},
        {unclosed_bracket, "an IPv6 address is missing its closing ']'"},
        {bad_hex, "the text does not have the expected number of hexadecimal digits"},
        {duplicate_key, "the same key appears twice"},
        {not_sorted, "the entries are not in ascending order"},
        {out_of_range, "the number is too small or too large"},
        {not_found, "there is no entry with this name"},
        {unclosed_quote, "a quoted value is missing its closing quote"},
        {bad_base64, "the text is not Base64 with padding"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("core");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
