// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads values of HTTP headers, for nodes and for registries.
#ifndef PEERKIT_CORE_DETAIL_HTTP_FIELDS_HPP
#define PEERKIT_CORE_DETAIL_HTTP_FIELDS_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace detail {

/// @param lower in lower case
[[nodiscard]] inline bool equals_folded(std::string_view text, std::string_view lower) noexcept {
    return std::equal(text.begin(), text.end(), lower.begin(), lower.end(),
                      [](char a, char b) { return to_lower(a) == b; });
}

/// Takes the part in front of the next separator off a list, without blanks around it.
[[nodiscard]] inline std::string_view take_part(std::string_view& list, char separator) noexcept {
    std::size_t const end = std::min(list.find(separator), list.size());
    std::string_view part = list.substr(0, end);
    list.remove_prefix(std::min(end + 1, list.size()));
    while (part.starts_with(' ') || part.starts_with('\t')) part.remove_prefix(1);
    while (part.ends_with(' ') || part.ends_with('\t')) part.remove_suffix(1);
    return part;
}

/// "0.25" in thousandths.
[[nodiscard]] inline unsigned read_quality(std::string_view text) noexcept {
    if (!text.starts_with('0')) return 1000;
    unsigned made = 0, step = 100;
    for (std::size_t i = 2; i < text.size() && text[i] >= '0' && text[i] <= '9'; ++i, step /= 10)
        made += static_cast<unsigned>(text[i] - '0') * step;
    return made;
}

/// Returns the token in the header `Authorization: Bearer TOKEN`; none if the header has another scheme.
[[nodiscard]] inline std::optional<std::string_view> bearer_token(std::string_view authorization) noexcept {
    if (!equals_folded(take_part(authorization, ' '), "bearer")) return std::nullopt;
    return take_part(authorization, '\0');
}

/// Returns how much the header `Accept` asks for a media type, from 0, which refuses it, to 1000 (RFC 9110, 12.5.1).
/// None if the header does not mention it.
/// @param type in lower case, without parameters
[[nodiscard]] inline std::optional<unsigned> accepted_quality(std::string_view accept, std::string_view type) noexcept {
    std::string_view const family = type.substr(0, type.find('/'));
    std::optional<unsigned> found;
    int closest = 0; // */*, text/* and text/plain: the closest range counts, of equal ones the largest value
    while (!accept.empty()) {
        std::string_view parameters = take_part(accept, ',');
        std::string_view const range = take_part(parameters, ';');
        bool const whole_family = range.ends_with("/*") && equals_folded(range.substr(0, range.size() - 2), family);
        int const close = equals_folded(range, type) ? 3 : whole_family ? 2 : range == "*/*" ? 1 : 0;
        unsigned quality = 1000;
        while (!parameters.empty()) {
            std::string_view const one = take_part(parameters, ';');
            if (one.starts_with("q=") || one.starts_with("Q=")) quality = read_quality(one.substr(2));
        }
        if (close == 0 || close < closest) continue;
        found = close > closest ? quality : std::max(quality, found.value_or(0));
        closest = close;
    }
    return found;
}

/// Returns the name of a header that makes the request conditional or partial (RFC 9110, 13.1 and 14.5), or null.
/// Ignoring one would turn a guarded write into a blind one. A read may carry cache validators, because a complete
/// response is always correct for those, and conditions that a resource without a modification date always meets.
/// `If-Modified-Since` guards no write (13.1.3).
/// @param headers pairs of a lower-case name and a value
template <typename Headers>
[[nodiscard]] char const* conditional_header(Headers const& headers, bool is_read) noexcept {
    char const* found = nullptr;
    for (auto const& [name, value] : headers) {
        if (name == "if-match" && (!is_read || value != "*")) return "If-Match";
        if (name == "if-unmodified-since" && !is_read) return "If-Unmodified-Since";
        if (name == "content-range" && !is_read) return "Content-Range";
        if (name == "if-none-match" && (!is_read || value == "*")) found = "If-None-Match";
    }
    return found;
}

/// Explains why a request with a `conditional_header` is refused. The status is 400, because a client would take 412
/// to mean that the condition was evaluated, for example that another client holds the lock.
[[nodiscard]] inline std::string conditional_header_refusal(char const* name) {
    return std::string{name} + " is not supported, so the request was not carried out; there is no compare-and-set "
                               "or partial write";
}

} // namespace detail
PEERKIT_END_NAMESPACE

#endif
