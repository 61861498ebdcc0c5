// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of UTF-8, character by character, and of what tells it from other encodings.
#include <peerkit/core/detail/utf8.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

using peerkit::find_invalid_utf8;
using peerkit::utf8_at;

TEST_CASE("a character is read with its code point and size") {
    constexpr std::string_view text = "a\xc3\xbc\xe2\x82\xac\xf0\x9f\x98\x80";
    static_assert(utf8_at(text, 0).code == 'a' && utf8_at(text, 0).size == 1);
    static_assert(utf8_at(text, 1).code == 0xfc && utf8_at(text, 1).size == 2);
    static_assert(utf8_at(text, 3).code == 0x20ac && utf8_at(text, 3).size == 3);
    static_assert(utf8_at(text, 6).code == 0x1f600 && utf8_at(text, 6).size == 4);
    static_assert(!find_invalid_utf8(text));
}

TEST_CASE("a byte that is not UTF-8 is itself and one byte long") {
    for (std::string_view const text : {"\xfc", "\xe2\x82", "\xc0\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80"}) {
        CHECK_FALSE(utf8_at(text, 0).valid);
        CHECK(utf8_at(text, 0).size == 1);
        CHECK(utf8_at(text, 0).code == static_cast<unsigned char>(text[0]));
        CHECK(find_invalid_utf8("a" + std::string{text}) == 1);
    }
}

TEST_CASE("the first byte that is not UTF-8 is found") {
    struct utf8_row {
        std::string_view text;
        std::optional<std::size_t> position;
    };
    for (utf8_row const& r : std::initializer_list<utf8_row>{
             {"", {}},
             {"plain", {}},
             {"\xc2\x80\xdf\xbf\xe0\xa0\x80\xed\x9f\xbf\xee\x80\x80\xf0\x90\x80\x80\xf4\x8f\xbf\xbf", {}},
             {"ab\x80", 2},
             {"\xc0\xaf", 0},
             {"\xc1\xbf", 0},
             {"\xe0\x9f\xbf", 0},
             {"\xed\xa0\x80", 0},
             {"\xf0\x8f\xbf\xbf", 0},
             {"\xf4\x90\x80\x80", 0},
             {"\xf5\x80\x80\x80", 0},
             {"a\xe2\x82", 1},
             {"a\xe2\x82z", 1},
             {"a\xc3", 1},
             {"\xf0\x90\x80", 0},
         }) {
        CAPTURE(r.text);
        CHECK(find_invalid_utf8(r.text) == r.position);
    }
}

TEST_CASE("a byte-order mark has three bytes") {
    CHECK(peerkit::byte_order_mark("\xef\xbb\xbftext") == 3);
    CHECK(peerkit::byte_order_mark("text") == 0);
}
