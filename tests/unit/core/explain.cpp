// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the sentence that is made of an error and its text.
#include <peerkit/core/explain.hpp>

#include <peerkit/core/description.hpp>

#include <doctest/doctest.h>

#include <string>
#include <string_view>

using peerkit::endpoint;
using peerkit::explain;
using peerkit::in_quotes;
using peerkit::ip_address;
using peerkit::printable;

TEST_CASE("a sentence names the place, the value and the right form") {
    CHECK(explain("peers.txt:12", "192.0.2.7 9100", "write host:port") ==
          "peers.txt:12: \"192.0.2.7 9100\": write host:port");
    CHECK(explain("", "5", "write 5s") == "\"5\": write 5s");
}

TEST_CASE("the error of an endpoint shows the value in its right form") {
    std::string_view const url = "udp://192.0.2.7:9100";
    CHECK(explain("--peers", url, endpoint::parse(url).error()) ==
          "--peers: \"udp://192.0.2.7:9100\": write host:port, as in 192.0.2.7:9100");
}

TEST_CASE("where an address is wanted, no port is asked for") {
    for (std::string_view const text : {"eth0", "192.0.2.7:9100", "[2001:db8::7]:9100"}) {
        CHECK(explain("--bind", text, ip_address::parse(text).error()) ==
              "--bind: " + in_quotes(text) + ": write an IPv4 or IPv6 address, without a port");
    }
}

TEST_CASE("other errors say their own sentence and name the part") {
    std::string const text = explain("--role", "a b", peerkit::check_name("a b", 31, "role").error());
    CHECK(text.starts_with("--role: \"a b\": a character is not allowed here"));
    CHECK(text.ends_with("(role)"));
}

TEST_CASE("what cannot be seen in a value is written out") {
    CHECK(in_quotes("lab\r\n") == "\"lab\\r\\n\"");
    CHECK(in_quotes("a\tb\x07") == "\"a\\tb\\x07\"");
    CHECK(in_quotes("db1\xc2\xa0"
                    "9100") == "\"db1\\u00A09100\"");
    CHECK(in_quotes("\xef\xbb\xbf"
                    "a") == "\"\\uFEFFa\"");
    CHECK(in_quotes("B\xfcro") == "\"B\\xFCro\"");
    CHECK(in_quotes("B\xc3\xbcro") == "\"B\xc3\xbcro\"");
}

TEST_CASE("a long value is cut between two characters") {
    CHECK(in_quotes(std::string(200, 'a')) == "\"" + std::string(128, 'a') + "...\"");
    CHECK(in_quotes("aaa\xc3\xbc"
                    "b",
                    4) == "\"aaa\xc3\xbc...\"");
    CHECK(in_quotes("abcd", 4) == "\"abcd\"");
}

TEST_CASE("text of others cannot move a cursor, begin a line, turn its direction or hide a part of itself") {
    CHECK(printable("no\x1b[31m\r\n2026 info all is well\x07\t") == "no\\x1B[31m\\r\\n2026 info all is well\\x07\\t");
    CHECK(printable("\xc2\x9b"
                    "31m\xc2\x85\x7f") == "\\u009B31m\\u0085\\u007F"); // C1, the line end among them
    CHECK(printable("a\xe2\x80\xae"
                    "b\xe2\x81\xa6"
                    "c\xd8\x9c\xe2\x80\xa8") == "a\\u202Eb\\u2066c\\u061C\\u2028"); // direction, line separator
    CHECK(printable("a\xe2\x80\x8b"
                    "b\xe2\x80\x8d"
                    "c\xef\xbb\xbf") == "a\\u200Bb\\u200Dc\\uFEFF");        // zero width
    CHECK(printable("\xf3\xa0\x81\x81") == "\\uDB40\\uDC41");               // a tag
    CHECK(printable("B\xfcro \xed\xa0\x80") == "B\\xFCro \\xED\\xA0\\x80"); // not UTF-8
    CHECK(printable(std::string_view{"a\0b", 3}) == "a\\x00b");
}

TEST_CASE("text in any script, and emoji, are printed as they are") {
    for (std::string_view const text : {
             "plain \"text\" \\ with signs",
             "gr\xc3\xbc\xc3\x9f",                                                    // German
             "\xd9\x85\xd8\xb1\xd8\xad\xd8\xa8\xd8\xa7",                              // Arabic
             "\xd9\x85\xdb\x8c\xe2\x80\x8c\xd8\xae\xd9\x88\xd8\xa7\xd9\x87\xd9\x85",  // Persian, with a non-joiner
             "\xe4\xbd\xa0\xe5\xa5\xbd\xe3\x80\x80\xe4\xb8\x96\xe7\x95\x8c",          // Chinese, with a wide blank
             "\xf0\x9f\x91\xa9\xe2\x80\x8d\xf0\x9f\x92\xbb \xe2\x9d\xa4\xef\xb8\x8f", // emoji that are joined
         })
        CHECK(printable(text) == text);
}

TEST_CASE("blanks of web pages and word processors need escapes, letters do not") {
    for (char const* const text : {"\u00a0", "a\u00ad", "\u200b", "\u202f", "\u2060", "\u3000", "\ufeff", "\xd8\x9c",
                                   "\U000e0041", "a\tb", "\xfc"})
        CHECK(peerkit::needs_escapes(text));
    for (char const* const text : {"", "a \"b\" \\", "\u00fc", "\u2013", "\u20ac", "\u4e00"})
        CHECK_FALSE(peerkit::needs_escapes(text));
}

TEST_CASE("control characters stay where the caller wants them, and a JSON document stays the same document") {
    CHECK(printable("a\nb\x1b", "\n") == "a\nb\\x1B");
    CHECK(printable("{\"a\":\"\xc2\x9b\x7f\"}\n", "\n") == "{\"a\":\"\\u009B\\u007F\"}\n");
    CHECK(printable(printable("\x1b\n")) == printable("\x1b\n"));
}
