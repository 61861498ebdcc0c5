// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which requests may change a node, and which may read what users store in it.
#include <peerkit/http_api/detail/api_guard.hpp>

#include <doctest/doctest.h>

#include <unistd.h>

#include <array>
#include <string>
#include <utility>
#include <vector>

using peerkit::ip_address;
using peerkit::ip_prefix;
using peerkit::net::api_guard;

namespace {

using headers = std::vector<std::pair<std::string, std::string>>;

peerkit::net::http_request request(headers sent) {
    peerkit::net::http_request made;
    made.headers = std::move(sent);
    return made;
}
peerkit::net::api_client client(std::string_view from, std::string_view called) {
    return {*ip_address::parse(from), *ip_address::parse(called)};
}

/// The status of the refusal; 0 if the request may change the node.
unsigned refused(headers sent, std::string_view from = "127.0.0.1", std::string token = {}) {
    auto const why = api_guard{std::move(token)}.refuse_change(request(std::move(sent)), client(from, from));
    return why ? why->status : 0;
}

/// The status of the refusal; 0 if the client may read entries, messages and log lines.
unsigned hidden(headers sent, std::string_view from = "127.0.0.1", std::string_view called = "127.0.0.1",
                api_guard const& guard = {}) {
    auto const why = guard.refuse_reading(request(std::move(sent)), client(from, called));
    return why ? why->status : 0;
}

} // namespace

TEST_CASE("a program on this machine may change its node") {
    CHECK(refused({{"host", "127.0.0.1:8000"}}) == 0);
    CHECK(refused({{"host", "localhost:8000"}}) == 0);
    CHECK(refused({{"host", "[::1]:8000"}}, "::1") == 0);
    CHECK(refused({{"host", "myhost:8000"}}) == 0);
    CHECK(refused({{"host", "myhost.example.org:8000"}}) == 0);
}

TEST_CASE("another machine needs the token") {
    headers const host{{"host", "192.0.2.7:8000"}};
    CHECK(refused(host, "192.0.2.1") == 403);
    auto const with = [&](std::string credentials) {
        return headers{{"host", "192.0.2.7:8000"}, {"authorization", std::move(credentials)}};
    };
    CHECK(refused(with("Bearer right"), "192.0.2.1", "right") == 0);
    CHECK(refused(with("bearer  right"), "192.0.2.1", "right") == 0);
    CHECK(refused(with("Bearer wrong"), "192.0.2.1", "right") == 401);
    CHECK(refused(with("Bearer righ"), "192.0.2.1", "right") == 401);
    CHECK(refused(with("Basic right"), "192.0.2.1", "right") == 401);
    CHECK(refused(with("Bearer "), "192.0.2.1", "") == 401); // a node without a token
}

TEST_CASE("a request through a proxy on this machine is not one of this machine") {
    for (std::string const name : {"forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-real-ip",
                                   "tailscale-user-login", "tailscale-funnel-request"}) {
        CAPTURE(name);
        headers const sent{{"host", "127.0.0.1"}, {name, "192.0.2.1"}};
        CHECK(refused(sent) == 403);
        CHECK(hidden(sent) == 403);
    }
}

TEST_CASE("the address of a proxy that adds no header is none of this machine") {
    api_guard guard{.proxies = {*ip_prefix::parse("127.0.0.1")}};
    auto const from = client("127.0.0.1", "127.0.0.1");
    headers const plain{{"host", "localhost"}}, with{{"host", "localhost"}, {"authorization", "Bearer right"}};
    CHECK(guard.refuse_change(request(plain), from));
    CHECK(guard.refuse_reading(request(plain), from));
    guard.token = "right";
    CHECK_FALSE(guard.refuse_change(request(with), from));
    CHECK_FALSE(guard.refuse_reading(request(with), from));
}

TEST_CASE("a page of another site may not change the node, not even with the token") {
    CHECK(refused({{"host", "127.0.0.1:8000"}, {"origin", "http://evil.example"}}) == 403);
    CHECK(refused({{"host", "127.0.0.1:8000"}, {"origin", "null"}}) == 403);
    CHECK(refused({{"host", "127.0.0.1:8000"}, {"origin", "http://127.0.0.1:3000"}}) == 403);
    CHECK(refused({{"host", "127.0.0.1:8000"}, {"sec-fetch-site", "cross-site"}}) == 403);
    CHECK(refused({{"host", "x"}, {"origin", "http://y"}, {"authorization", "Bearer t"}}, "127.0.0.1", "t") == 403);
    CHECK(
        refused({{"host", "127.0.0.1:8000"}, {"origin", "http://127.0.0.1:8000"}, {"sec-fetch-site", "same-origin"}}) ==
        0);
}

TEST_CASE("a page whose host name was made to lead to this machine may not change the node") {
    CHECK(refused({{"host", "evil.example:8000"}, {"origin", "http://evil.example:8000"}}) == 403);
}

TEST_CASE("a client on this machine may read everything under each name of this machine") {
    std::array<char, 256> own{};
    REQUIRE(::gethostname(own.data(), own.size() - 1) == 0);
    for (std::string const& host :
         std::vector<std::string>{"127.0.0.1:8000", "127.0.1.1", "localhost:8000", "LocalHost", "localhost.:8000",
                                  "node.localhost:8000", "[::1]:8000", "0.0.0.0:8000", own.data()}) {
        CAPTURE(host);
        CHECK(hidden({{"host", host}}) == 0);
    }
    CHECK(hidden({{"host", "127.0.0.1"}}, "192.0.2.7", "192.0.2.7") == 0); // it uses another address of its machine
}

TEST_CASE("a name that a web page can lead to this machine shows nothing of users") {
    for (std::string const host : {"evil.example:8000", "evil", "localhost.evil.example", "127.0.0.1.evil.example:8000",
                                   "192.0.2.99:8000", "", ":8000"}) {
        CAPTURE(host);
        CHECK(hidden({{"host", host}}) == 403);
    }
    CHECK(hidden({}) == 403);
    CHECK(hidden({{"host", "localhost"}, {"origin", "http://evil.example"}}) == 403);
}

TEST_CASE("another machine reads data of users with the token, or where all clients may") {
    api_guard const guard{.token = "right"}, open{.all_may_read = true};
    headers const host{{"host", "192.0.2.7:8000"}};
    CHECK(hidden(host, "192.0.2.1", "192.0.2.7") == 403);
    CHECK(hidden(host, "192.0.2.1", "192.0.2.7", guard) == 401);
    CHECK(hidden({{"authorization", "Bearer right"}}, "192.0.2.1", "192.0.2.7", guard) == 0);
    CHECK(hidden({{"authorization", "Bearer wrong"}}, "192.0.2.1", "192.0.2.7", guard) == 401);
    CHECK(hidden(host, "192.0.2.1", "192.0.2.7", open) == 0);
    CHECK(hidden({{"host", "evil.example"}}, "127.0.0.1", "127.0.0.1", open) == 0);
}

TEST_CASE("with a token, access depends on nothing else about the client") {
    for (std::string const from : {"127.0.0.1", "::1", "127.0.0.6", "192.0.2.7"}) {
        for (std::string const host : {"localhost", "127.0.0.1:8000", "node.example"}) {
            for (std::string const sent : {"", "Bearer ", "Bearer wrong", "Basic right", "Bearer right"}) {
                for (bool const all_may_read : {false, true}) {
                    CAPTURE(from);
                    CAPTURE(host);
                    CAPTURE(sent);
                    api_guard const guard{.token = "right", .all_may_read = all_may_read, .listens_on_loopback = true};
                    auto const asked = request({{"host", host}, {"authorization", sent}});
                    bool const has_token = sent == "Bearer right";
                    CHECK(!guard.refuse_access(asked, client(from, from)) == (has_token || all_may_read));
                    CHECK(!guard.refuse_reading(asked, client(from, from)) == (has_token || all_may_read));
                    CHECK(!guard.refuse_change(asked, client(from, from)) == has_token);
                }
            }
        }
    }
}

TEST_CASE("on loopback, only a declared proxy may bring a foreign host name") {
    auto const is_served = [](api_guard const& guard, headers sent) {
        auto asked = request(std::move(sent));
        asked.method = "GET";
        return !guard.refuse_access(asked, client("127.0.0.1", "127.0.0.1"));
    };
    api_guard const loopback{.listens_on_loopback = true};
    for (std::string const host : {"localhost:8000", "[::1]:8000", "192.0.2.99:8000", ""})
        CHECK(is_served(loopback, {{"host", host}}));
    headers const foreign{{"host", "node.example:8000"}, {"x-forwarded-for", "192.0.2.1"}};
    CHECK_FALSE(is_served(loopback, foreign));
    CHECK(is_served({.proxies = {*ip_prefix::parse("127.0.0.1")}, .listens_on_loopback = true}, foreign));
    CHECK(is_served({}, foreign));
}

TEST_CASE("a request that a sidecar brings from another pod is not one of this machine") {
    auto const sent = request({{"host", "10.7.0.1:8000"}});
    for (auto const& from :
         {client("127.0.0.6", "10.7.0.1"), client("127.0.0.6", "127.0.0.1"), client("127.0.0.1", "10.7.0.1")}) {
        CHECK(api_guard{}.refuse_change(sent, from));
        CHECK(api_guard{}.refuse_reading(sent, from));
    }
}
