// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of texts in quotes.
#include <peerkit/discovery/detail/quoted_text.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/core/utf8.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <simdjson.h>
#include <string>
#include <string_view>

namespace {

using peerkit::discovery::detail::closing_quote;
using peerkit::discovery::detail::without_escapes;
using peerkit::discovery::detail::yaml_value;

TEST_CASE("an escaped quote does not close a text in double quotes") {
    CHECK(closing_quote(R"("a\"b" c)", 0) == 5);
    CHECK(closing_quote(R"("a\\" c")", 0) == 4);
    CHECK(closing_quote(R"('a\' c')", 0) == 3);
    CHECK(closing_quote(R"("a\)", 0) == std::string_view::npos);
}

TEST_CASE("every character that JSON escapes as numbers is read as simdjson reads it") {
    peerkit::seeded_rng random{1};
    auto const escape = [](std::uint64_t unit) {
        std::string text = "\\u";
        for (unsigned shift = 16; shift != 0;) text += "0123456789abcdef"[unit >> (shift -= 4) & 15U];
        return text;
    };
    simdjson::dom::parser parser;
    for (int i = 0; i < 2000; ++i) {
        std::string const plain = escape(0x20 + random() % (i % 2 == 0 ? 0x900 : 0xd000));
        std::string const first_half = escape(0xd800 + random() % 0x400);
        std::string const text = plain + first_half + escape(0xdc00 + random() % 0x400) + R"(\/\\\")";
        std::string_view expected;
        REQUIRE(parser.parse('"' + text + '"').get(expected) == simdjson::SUCCESS);
        REQUIRE(without_escapes(text) == expected);
    }
}

TEST_CASE("escaped control characters become spaces") { CHECK(without_escapes(R"(a\nb\tc\u0000d)") == "a b c d"); }

TEST_CASE("half a surrogate pair does not become valid text") {
    CHECK(peerkit::find_invalid_utf8(without_escapes(R"(\ud83d!)")));
}

TEST_CASE("a value of YAML loses its quotes and escapes") {
    CHECK(yaml_value(R"("Z\xfcrich \U0001F600" )") == "Z\u00fcrich \U0001F600");
    CHECK(yaml_value(R"('it''s \n')") == R"(it's \n)");
    CHECK(yaml_value("\"open") == "\"open");
    CHECK(yaml_value("null").empty());
}

} // namespace
