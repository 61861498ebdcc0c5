// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the letters and digits of ASCII.
#include <peerkit/core/detail/ascii.hpp>

#include <doctest/doctest.h>

#include <locale>
#include <string>

TEST_CASE("every byte is classified and lowered as in the classic locale") {
    std::locale const& classic = std::locale::classic();
    for (int byte = 0; byte < 256; ++byte) {
        auto const c = static_cast<char>(byte);
        CAPTURE(byte);
        CHECK(peerkit::detail::is_letter(c) == std::isalpha(c, classic));
        CHECK(peerkit::detail::is_alphanumeric(c) == std::isalnum(c, classic));
        CHECK(peerkit::detail::is_in_label(c) == (std::isalnum(c, classic) || c == '-' || c == '_'));
        CHECK(peerkit::detail::to_lower(c) == std::tolower(c, classic));
    }
}

TEST_CASE("a text in lower case keeps its bytes above 127") {
    CHECK(peerkit::detail::to_lower(std::string{"Db-1.\xc3\x84"}) == "db-1.\xc3\x84");
}

TEST_CASE("a decimal number has only digits and fits in 64 bits") {
    CHECK(peerkit::detail::parse_decimal("0") == 0U);
    CHECK(peerkit::detail::parse_decimal("1844674407370955160") == 1844674407370955160U);
    for (auto const* bad : {"", "-1", "+1", "1 ", "0x1", "1e3", "18446744073709551616", "99999999999999999999999"})
        CHECK_FALSE(peerkit::detail::parse_decimal(bad).has_value());
}
