// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a request finds its route.
#include <peerkit/http_api/detail/api_router.hpp>

#include <unit/net/http_bench.hpp>

#include <doctest/doctest.h>

#include <string>

using namespace net_test;
using peerkit::net::api_call;
using peerkit::net::api_router;

namespace {

/// A server whose routes answer with what they were called with.
struct routed {
    routed() {
        auto const echo = [](api_call const& call, http_responder to) {
            std::string text = call.request.method + " below=" + call.below;
            for (auto const& [name, value] : call.target.parameters()) text += " " + name + "=" + value;
            to({200, "text/plain", {}, text + " body=" + call.request.body + "|"});
        };
        routes.add("GET", "/things", echo, peerkit::net::api_parameters::own);
        routes.add("PUT", "/things/", echo);
        routes.add("DELETE", "/things/", echo);
        server = *http_server::listen(bench.loop.get_executor(), local_options());
        server->serve([this](http_request request, ip_endpoint const& from, http_responder to) {
            routes.answer(std::move(request), from, std::move(to));
        });
        bench.server = std::move(server);
    }
    std::string ask(std::string const& line, std::string const& more = {}) {
        http_client client{bench};
        client.send(line + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n" + more + "\r\n");
        CHECK(client.sees_end());
        return client.got;
    }
    http_bench bench;
    api_router routes;
    std::optional<http_server> server;
};

bool has(std::string const& text, std::string const& part) { return text.find(part) != text.npos; }

} // namespace

TEST_CASE("a route gets its parameters decoded, where a plus sign means a blank") {
    routed r;
    CHECK(has(r.ask("GET /things?filter=zone%3Da&name=a+b%2Bc"), "GET below= filter=zone=a name=a b+c body=|"));
}

TEST_CASE("a route that ends with a slash stands for all that is below") {
    routed r;
    CHECK(has(r.ask("PUT /things/shard%2F7"), "PUT below=shard/7 body=|"));
    CHECK(has(r.ask("PUT /things/"), "HTTP/1.1 404 "));
}

TEST_CASE("a path that is read may have further slashes at its ends") {
    routed r;
    CHECK(has(r.ask("GET //things/"), "HTTP/1.1 200 "));
}

TEST_CASE("an unknown path is answered with those that there are, and an unknown method, too") {
    routed r;
    std::string const unknown = r.ask("GET /nothing");
    CHECK(has(unknown, "HTTP/1.1 404 "));
    CHECK(has(unknown, "there are /things, /things/"));
    CHECK(has(r.ask("POST /things"), "Allow: GET, HEAD\r\n"));
    std::string const refused = r.ask("POST /things/a");
    CHECK(has(refused, "HTTP/1.1 405 "));
    CHECK(has(refused, "Allow: PUT, DELETE"));
}

TEST_CASE("everything but GET has to come from where changes are accepted") {
    routed r;
    CHECK(has(r.ask("PUT /things/a", "Origin: http://evil.example\r\n"), "HTTP/1.1 403 "));
    CHECK(has(r.ask("GET /things", "Origin: http://evil.example\r\n"), "HTTP/1.1 200 "));
}

TEST_CASE("a query that cannot be read is refused with the reason") {
    routed r;
    CHECK(has(r.ask("GET /things?a=1&a=2"), "the same key appears twice (parameter; give it once)"));
}

TEST_CASE("a wrong token is answered with the scheme that the node takes") {
    routed r;
    std::string const refused = r.ask("PUT /things/a", "Authorization: Bearer wrong\r\n");
    CHECK(has(refused, "HTTP/1.1 401 "));
    CHECK(has(refused, "WWW-Authenticate: Bearer "));
}

TEST_CASE("a route that takes no parameters refuses them, and says where the value belongs") {
    routed r;
    std::string const refused = r.ask("PUT /things/zone?value=b");
    CHECK(has(refused, "HTTP/1.1 400 "));
    CHECK(has(refused, "send the value in the request body"));
}

TEST_CASE("a compressed body is refused, because the value would be its bytes") {
    routed r;
    CHECK(has(r.ask("PUT /things/a", "Content-Encoding: gzip\r\n"), "HTTP/1.1 415 "));
    CHECK(has(r.ask("PUT /things/a", "Content-Encoding: identity\r\n"), "HTTP/1.1 200 "));
}

TEST_CASE("a conditional or partial change is refused before it reaches its route") {
    routed r;
    for (std::string const header :
         {"If-None-Match: *", "If-None-Match: \"a\"", "If-Match: *", "If-Match: \"a\"",
          "If-Match:", "If-Unmodified-Since: Sat, 29 Oct 1994 19:43:31 GMT", "Content-Range: bytes 2-4/5"}) {
        for (std::string const method : {"PUT", "DELETE"}) {
            std::string const refused = r.ask(method + " /things/a", header + "\r\n");
            CAPTURE(refused);
            CHECK(refused.starts_with("HTTP/1.1 400 "));
            CHECK(has(refused, header.substr(0, header.find(':')) + " is not supported"));
        }
    }
}

TEST_CASE("conditions that RFC 9110 tells a server to ignore are ignored") {
    routed r;
    std::string const date = ": Sat, 29 Oct 1994 19:43:31 GMT\r\n";
    CHECK(r.ask("PUT /things/a", "If-Modified-Since" + date).starts_with("HTTP/1.1 200 "));
    CHECK(r.ask("GET /things", "If-Unmodified-Since" + date).starts_with("HTTP/1.1 200 "));
    CHECK(r.ask("GET /things", "If-Match: *\r\n").starts_with("HTTP/1.1 200 "));
    CHECK(r.ask("GET /things", "Content-Range: bytes 2-4/5\r\n").starts_with("HTTP/1.1 200 "));
}

TEST_CASE("a read may carry cache validators and a range, but no other condition") {
    routed r;
    for (std::string const header : {"If-None-Match: \"a\"", "If-Modified-Since: Sat, 29 Oct 1994 19:43:31 GMT",
                                     "Range: bytes=2-4\r\nIf-Range: \"a\""})
        CHECK(r.ask("GET /things", header + "\r\n").starts_with("HTTP/1.1 200 "));
    for (std::string const header : {"If-Match: \"a\"", "If-None-Match: *"})
        CHECK(r.ask("GET /things", header + "\r\n").starts_with("HTTP/1.1 400 "));
}
