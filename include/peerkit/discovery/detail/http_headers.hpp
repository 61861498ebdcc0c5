// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Parses the HTTP response headers that discovery sources act on.
#ifndef PEERKIT_DISCOVERY_DETAIL_HTTP_HEADERS_HPP
#define PEERKIT_DISCOVERY_DETAIL_HTTP_HEADERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace discovery::detail {

/// Seconds since 1970 of a date as HTTP writes it (RFC 9110, 5.6.7): "Sun, 06 Nov 1994 08:49:37 GMT". None for another
/// text, the obsolete forms among them.
[[nodiscard]] inline std::optional<std::int64_t> http_date(std::string_view text) noexcept {
    constexpr std::string_view form = "..., 00 ... 0000 00:00:00 GMT", months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    if (text.size() != form.size()) return std::nullopt;
    for (std::size_t i = 0; i < form.size(); ++i) {
        bool const digit = text[i] >= '0' && text[i] <= '9';
        if (form[i] == '0' ? !digit : form[i] != '.' && form[i] != text[i]) return std::nullopt;
    }
    auto const number = [&](std::size_t at, std::size_t size) {
        return static_cast<int>(peerkit::detail::parse_decimal(text.substr(at, size)).value_or(0));
    };
    std::size_t const month = months.find(text.substr(8, 3));
    if (month == std::string_view::npos || month % 3 != 0) return std::nullopt;
    std::chrono::year_month_day const day{std::chrono::year{number(12, 4)},
                                          std::chrono::month{static_cast<unsigned>(month / 3 + 1)},
                                          std::chrono::day{static_cast<unsigned>(number(5, 2))}};
    if (!day.ok()) return std::nullopt;
    std::int64_t const days = std::chrono::sys_days{day}.time_since_epoch().count();
    return ((days * 24 + number(17, 2)) * 60 + number(20, 2)) * 60 + number(23, 2);
}

/// Returns the delay in `Retry-After` (RFC 9110, 10.2.3), at most one day. Zero if the header is missing or invalid.
[[nodiscard]] inline duration retry_after(http_reply const& reply) noexcept {
    std::string_view const text = reply.header("retry-after");
    constexpr std::int64_t day = 86'400;
    std::uint64_t const delay = peerkit::detail::parse_decimal(text).value_or(0);
    auto const seconds = static_cast<std::int64_t>(std::min<std::uint64_t>(delay, day));
    if (seconds != 0) return std::chrono::seconds{seconds};
    auto const until = http_date(text), from = http_date(reply.header("date"));
    if (!until || !from) return duration::zero();
    return std::chrono::seconds{std::clamp<std::int64_t>(*until - *from, 0, day)};
}

} // namespace discovery::detail
PEERKIT_END_NAMESPACE

#endif
