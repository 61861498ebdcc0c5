// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of who is believed to have sent a request that came through proxies.
#include <peerkit/http/detail/forwarded_for.hpp>

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

using namespace peerkit;

namespace {

/// `from` is 10.0.0.1, a proxy as all of 10.0.0.0/8.
std::string source_of(std::vector<std::string> const& lines, char const* from = "10.0.0.1") {
    std::vector<std::pair<std::string, std::string>> headers{{"host", "x"}};
    for (auto const& line : lines) headers.emplace_back("x-forwarded-for", line);
    headers.emplace_back("forwarded", "for=192.0.2.66");
    std::vector<ip_prefix> const proxies{*ip_prefix::parse("10.0.0.0/8"), *ip_prefix::parse("2001:db8::1")};
    return net::forwarded_for(*ip_address::parse(from), headers, proxies).to_string();
}

} // namespace

TEST_CASE("the last address that is no proxy has sent the request, whatever was written before") {
    CHECK(source_of({"198.51.100.7"}) == "198.51.100.7");
    CHECK(source_of({"127.0.0.1, 198.51.100.7"}) == "198.51.100.7");
    CHECK(source_of({"127.0.0.1,198.51.100.7 , 10.9.9.9,2001:db8::1"}) == "198.51.100.7");
    CHECK(source_of({"127.0.0.1", "198.51.100.7", "10.9.9.9"}) == "198.51.100.7");
    CHECK(source_of({"198.51.100.7:4711"}) == "198.51.100.7");
    CHECK(source_of({"[2001:db8::7]:4711"}) == "2001:db8::7");
    CHECK(source_of({"10.1.1.1, 10.2.2.2"}) == "10.1.1.1"); // a client among the proxies
}

TEST_CASE("who is no proxy speaks for himself only") {
    CHECK(source_of({"198.51.100.7"}, "192.0.2.1") == "192.0.2.1");
    CHECK(source_of({"198.51.100.7"}, "127.0.0.1") == "127.0.0.1");
}

TEST_CASE("a proxy that does not say for whom it asks is the one who asks") {
    CHECK(source_of({}) == "10.0.0.1");
    CHECK(source_of({""}) == "10.0.0.1");
    CHECK(source_of({"198.51.100.7, unknown"}) == "10.0.0.1");
    CHECK(source_of({"198.51.100.7, unknown, 10.9.9.9"}) == "10.9.9.9");
    CHECK(source_of({"198.51.100.7,"}) == "10.0.0.1");
}
