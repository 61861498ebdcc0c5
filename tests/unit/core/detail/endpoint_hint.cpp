// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what people are told who wrote an endpoint in another form.
#include <peerkit/core/detail/endpoint_hint.hpp>

#include <doctest/doctest.h>

#include <string>
#include <string_view>

using peerkit::endpoint;
using peerkit::endpoint_hint;

namespace {

struct written {
    std::string_view text;
    std::string_view hint;
};

TEST_CASE("the right form is shown with the host and port that were written") {
    for (written const& w : {
             written{"udp://10.0.0.1:9000", "write host:port, as in 10.0.0.1:9000"},
             written{"http://192.0.2.7:9100/", "write host:port, as in 192.0.2.7:9100"},
             written{"https://user:word@db1.example.org/path?x=1", "write host:port, as in db1.example.org"},
             written{"tcp://[2001:db8::7]:9100", "write host:port, as in [2001:db8::7]:9100"},
             written{"192.0.2.7 9100", "write host:port, as in 192.0.2.7:9100"},
             written{"db1.example.org, 9100", "write host:port, as in db1.example.org:9100"},
             written{"db1;9100", "write host:port, as in db1:9100"},
             written{"2001:db8::7:49152", "write [2001:db8::7]:49152"},
             written{"2001:db8:0:0:0:0:0:7:9100", "write [2001:db8:0:0:0:0:0:7]:9100"},
             written{"[2001:db8::7", "the bracket is not closed: write [2001:db8::7]"},
             written{"[2001:db8::7:49152", "the bracket is not closed: write [2001:db8::7]:49152"},
         }) {
        CAPTURE(w.text);
        CHECK_FALSE(endpoint::parse(w.text));
        CHECK(endpoint_hint(w.text) == w.hint);
    }
}

TEST_CASE("what has no right form is named") {
    for (written const& w : {
             written{"", "it is empty: write host:port, an IPv4 address, or [IPv6 address]:port"},
             written{" \t", "it is empty: write host:port, an IPv4 address, or [IPv6 address]:port"},
             written{"db1 ", "remove the surrounding whitespace"},
             written{"\"db1\"", "write it without quotes"},
             written{"db1 db2", "it is more than one word: write host:port"},
             written{"fe80::1%eth0", "leave out the zone, as in [fe80::2]:9000: a node finds the interface itself"},
             written{"10.0.0.0/24", "it is a subnet: list its addresses individually"},
             written{"db1/9100", "'/' cannot be in a host name: write host:port"},
             written{"10.0.0.*", "wildcards are not supported: list the hosts individually"},
             written{"10.0.0.1-10.0.0.9", "it is a range: list its addresses individually"},
             written{"[192.0.2.7]:9100", "brackets are for IPv6 addresses only"},
             written{"[2001:db8::g]", "there is no IPv6 address between the brackets"},
             written{"[::1]9000", "write [IPv6 address]:port"},
             written{"::1]:9000", "write [IPv6 address]:port"},
             written{"a::b::c", "it is not an IPv6 address; to add a port, write [IPv6 address]:port"},
             written{"9100", "the host is missing: write host:port"},
             written{"300.1.1.1", "an IPv4 address is four numbers from 0 to 255, without leading zeros"},
             written{"010.0.0.1", "an IPv4 address is four numbers from 0 to 255, without leading zeros"},
             written{"db1:http", "'http' is not a port: write a number from 1 to 65535 after the ':'"},
             written{"db1:0", "'0' is not a port: write a number from 1 to 65535 after the ':'"},
             written{"db!1", "'!' cannot be in a host name"},
             written{"db\x01", "U+0001 cannot be in a host name"},
             written{"db..org", "write host:port, an IPv4 address, or [IPv6 address]:port"},
             written{"ftp://", "it is a URL: write host:port"},
         }) {
        CAPTURE(w.text);
        CHECK_FALSE(endpoint::parse(w.text));
        CHECK(endpoint_hint(w.text) == w.hint);
    }
    CHECK(endpoint_hint(std::string(600, 'a')) == "it is longer than any host name");
}

TEST_CASE("letters of other alphabets, invisible characters and other encodings are named") {
    CHECK(endpoint_hint("b\xc3\xbcro1.example.org") ==
          "U+00FC cannot be in a host name: remove it, or write the name's ASCII form, which begins with xn--");
    CHECK(endpoint_hint("b\xfcro1.example.org") == "the text is not UTF-8");
    CHECK(endpoint_hint("db1\xe2\x80\x8b").starts_with("U+200B cannot be in a host name: remove it"));
    CHECK(endpoint_hint("\xe2\x80\x9c"
                        "db1\xe2\x80\x9d") == "U+201C is not a plain hyphen or quote: type it again");
}

} // namespace
