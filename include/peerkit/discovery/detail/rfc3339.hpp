// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads a time in the form of RFC 3339.
#ifndef PEERKIT_DISCOVERY_DETAIL_RFC3339_HPP
#define PEERKIT_DISCOVERY_DETAIL_RFC3339_HPP

#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// Returns the seconds since 1970 of a timestamp of RFC 3339 such as "2026-10-03T11:19:28.1204059+09:00", without their
/// fraction. Returns none for any other text, and for year 1, which Go programs write for an unknown time.
[[nodiscard]] constexpr std::optional<std::int64_t> parse_rfc3339(std::string_view text) noexcept {
    std::size_t at = 0;
    bool fine = true;
    auto const number = [&](std::size_t digits, std::int64_t low, std::int64_t high) {
        std::int64_t value = 0;
        for (std::size_t i = 0; i < digits; ++i, ++at) {
            if (at >= text.size() || text[at] < '0' || text[at] > '9') {
                fine = false;
                return value;
            }
            value = value * 10 + (text[at] - '0');
        }
        fine = fine && value >= low && value <= high;
        return value;
    };
    auto const skip = [&](char upper, char other) {
        fine = fine && at < text.size() && (text[at] == upper || text[at] == other);
        ++at;
    };

    std::int64_t const year = number(4, 1, 9999);
    skip('-', '-');
    std::int64_t const month = number(2, 1, 12);
    skip('-', '-');
    std::int64_t const day = number(2, 1, 31);
    skip('T', 't');
    std::int64_t const hour = number(2, 0, 23);
    skip(':', ':');
    std::int64_t const minute = number(2, 0, 59);
    skip(':', ':');
    std::int64_t const second = number(2, 0, 60);
    if (fine && at < text.size() && text[at] == '.') {
        std::size_t const digits = ++at;
        while (at < text.size() && text[at] >= '0' && text[at] <= '9') ++at;
        fine = at > digits;
    }
    if (!fine || at >= text.size()) return std::nullopt;
    std::int64_t offset = 0;
    if (char const zone = text[at++]; zone == '+' || zone == '-') {
        offset = number(2, 0, 23) * 60;
        skip(':', ':');
        offset += number(2, 0, 59);
        if (zone == '-') offset = -offset;
    } else if (zone != 'Z' && zone != 'z') {
        return std::nullopt;
    }
    if (!fine || at != text.size() || year == 1) return std::nullopt;
    auto const date = std::chrono::year{static_cast<int>(year)} / static_cast<int>(month) / static_cast<int>(day);
    if (!date.ok()) return std::nullopt;
    std::int64_t const epoch_days = std::chrono::sys_days{date}.time_since_epoch().count();
    return ((epoch_days * 24 + hour) * 60 + minute - offset) * 60 + second;
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
