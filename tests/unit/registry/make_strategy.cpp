// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of registries as text: every key has its effect, and the examples of docs/find_peers.md are accepted.
#include <peerkit/registry/make_strategy.hpp>

#include "support/registry_life.hpp"
#include "support/scripted_strategy.hpp"

#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/provider.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace discovery = peerkit::discovery;
namespace registry = peerkit::registry;
using discovery::any_strategy;
using discovery::discovery_error;
using namespace std::chrono_literals;
using namespace peerkit_test;

namespace {

using words = std::vector<std::string>;

any_strategy made(std::string_view text) {
    auto one = registry::make_strategy(text, {.seed = 3});
    REQUIRE_MESSAGE(one, (std::string{text} + ": " + (one ? "" : one.error().message())));
    return std::move(*one);
}
/// The URLs that one run asks, when nothing answers.
words urls(std::string_view text, registry_life life = {}) {
    any_strategy one = made(text);
    life.run_once(one);
    words all;
    for (auto const& [at, request] : life.sent) all.push_back(request.url);
    return all;
}
/// The lines of all blocks of docs/find_peers.md that are marked as `kind`.
words page_lines(std::string_view kind) {
    std::ifstream page{PEERKIT_TEST_DATA "/../../docs/find_peers.md"};
    REQUIRE(page.is_open());
    words lines;
    bool inside = false;
    for (std::string line; std::getline(page, line);) {
        if (line.starts_with("```")) {
            inside = line.substr(3) == kind;
        } else if (inside) {
            lines.push_back(line);
        }
    }
    return lines;
}

} // namespace

TEST_CASE("registries are looked for where the text says") {
    CHECK(urls("etcd") == words{"http://127.0.0.1:2379"});
    CHECK(urls("registry") == words{"http://127.0.0.1:8000", "http://127.0.0.1:8001", "http://127.0.0.1:8002"});
    CHECK(urls("consul service=x") == words{"http://127.0.0.1:8500"});
    CHECK(urls("etcd servers=10.0.0.1,10.0.0.2:81") == words{"http://10.0.0.1:2379", "http://10.0.0.2:81"});
    CHECK(urls("etcd servers=10.0.0.1 integrated=yes") == words{"http://127.0.0.1:2379", "http://10.0.0.1:2379"});
    CHECK(urls("etcd servers=10.0.0.1 tls=yes") == words{"https://10.0.0.1:2379"});
    CHECK(urls("etcd servers=10.0.0.1 remembered=etcd://10.0.0.9:1") ==
          words{"http://10.0.0.9:1", "http://10.0.0.1:2379"});
    registry_life life;
    life.names["tnr.example.test."] = {peerkit::ip_address::v4(10, 0, 0, 5)};
    CHECK(urls("etcd domain=example.test integrated=no", life) == words{"http://10.0.0.5:2379"});
    life.announced = {"etcd://10.0.0.6:2379"};
    CHECK(urls("etcd integrated=no", life) == words{"http://10.0.0.6:2379"});
    CHECK(urls("etcd announced=no", life) == words{"http://127.0.0.1:2379"});
}

TEST_CASE("requests carry what the text says") {
    registry_life life;
    life.files["/etc/token"] = "from-file\n";
    any_strategy one = made("etcd servers=10.0.0.1 token_file=/etc/token request_timeout=700ms prefix=/x/ domain=d");
    life.run_once(one);
    REQUIRE(life.sent.size() == 1);
    auto const& asked = life.sent[0].second;
    CHECK(asked.headers.back() == discovery::http_header{"Authorization", "from-file"});
    CHECK(asked.timeout == 700ms);
    CHECK(asked.body.find(peerkit::to_base64(peerkit::as_bytes("/x/d/"))) != std::string::npos);
    any_strategy named = made("etcd servers=https://10.0.0.1 token=shown ca_file=/etc/ca.pem");
    life.run_once(named);
    CHECK(life.sent.back().second.headers.back() == discovery::http_header{"Authorization", "shown"});
    CHECK(life.sent.back().second.ca_file == "/etc/ca.pem");
    any_strategy user = made("etcd servers=10.0.0.1 user=me password=secret");
    life.run_once(user);
    CHECK(life.sent.back().second.target == "/v3/auth/authenticate");
    CHECK(life.sent.back().second.body == R"({"name":"me","password":"secret"})");
}

TEST_CASE("credentials go to the named servers and nowhere else, whatever the other options are") {
    std::vector<std::pair<std::string, std::string>> const sources{
        {"registry", " token=s3cret"},    {"registry", " token_file=/token"}, {"consul", " token=s3cret"},
        {"etcd", " token_file=/token"},   {"etcd", " token=me:s3cret"},       {"etcd", " user=me password=s3cret"},
        {"etcd", " user=me token=s3cret"}};
    for (auto const& [protocol, credentials] : sources) {
        std::string const scheme = protocol == "registry" ? "" : protocol + "://";
        words const options{" servers=10.0.0.1:81",
                            " token_for_found=yes",
                            " domain=example.test",
                            " integrated=yes",
                            " tls=yes",
                            " remembered=" + scheme + "10.0.0.8:81"};
        for (unsigned chosen = 0; chosen < 1U << options.size(); ++chosen) {
            std::string text = protocol + credentials;
            for (std::size_t i = 0; i < options.size(); ++i) text += (chosen >> i & 1U) != 0 ? options[i] : "";
            CAPTURE(text);
            auto const has = [&text](char const* option) { return text.find(option) != std::string::npos; };
            bool const trusts_domain = has("token_for_found") && has("domain");
            bool const trusts_local = has("token_for_found") && !has("tls") && (has("integrated") || !has("servers"));
            auto strategy = registry::make_strategy(text, {.seed = 3});
            REQUIRE(strategy.has_value() == (has("servers") || trusts_domain || trusts_local));
            if (!strategy) {
                CHECK(strategy.error() == discovery_error::token_without_server);
                continue;
            }
            registry_life life;
            life.files["/token"] = "s3cret\n";
            life.names["tnr.example.test."] = {peerkit::ip_address::v4(10, 0, 0, 5)};
            life.announced = {scheme + "10.0.0.9:81", protocol + "+tls://10.0.0.9:81"};
            life.run_once(*strategy);
            CHECK(life.sent.size() >= 3);
            for (auto const& [at, request] : life.sent) {
                std::string const& url = request.url;
                CAPTURE(url);
                auto const goes_to = [&url](char const* host) { return url.find(host) != url.npos; };
                std::string sent = request.target + request.body;
                for (auto const& header : request.headers) sent += header.value;
                bool const is_trusted = goes_to("//10.0.0.1:") || (trusts_local && goes_to("//127.0.0.1:")) ||
                                        (trusts_domain && (goes_to("//10.0.0.5:") || goes_to("//tnr.")));
                CHECK((sent.find("s3cret") != std::string::npos) == is_trusted);
            }
        }
    }
}

TEST_CASE("in C++, too, this machine is tried only if no server is named") {
    registry_life life;
    auto client = registry::client<registry::etcd>::create({.registries = {"https://10.0.0.1"}, .token = "s3cret"});
    REQUIRE(client);
    life.run_once(*client);
    REQUIRE(life.sent.size() == 1);
    CHECK(life.sent[0].second.url == "https://10.0.0.1:2379");
}

TEST_CASE("a filter on mdns may test only what the nodes share") {
    for (char const* const text :
         {"mdns where=zone=a", "mdns where=!gpu", "mdns filter=db*", "mdns share=zone filter=db*",
          "mdns share=name where=zone", "mdns share=zone where=zone=a,rack=1", "mdns share=zone where=zone='a,b',rack",
          "first_of(static peers=a, all_of(mdns)) where=zone=a", "all_of(mdns share=zone, mdns) where=zone=a"}) {
        CAPTURE(text);
        auto const strategy = registry::make_strategy(text, {});
        REQUIRE_FALSE(strategy);
        CHECK(strategy.error() == discovery_error::not_shared_by_mdns);
    }
    for (char const* const text :
         {"mdns share=name,zone filter=db* where=zone=a|b", "mdns share=zone where=zone:a", "mdns where=net=lab",
          "mdns share=zone,gpu where=\"zone='a,b', !gpu\"", "first_of(mdns, static peers=a where=zone=a)"})
        made(text);
}

TEST_CASE("a registry is told with what the node looks for others") {
    auto const told = [](std::string_view text) {
        registry_life life;
        std::string body;
        life.servers["http://10.0.0.1:8000"] = [&](discovery::http_request const& asked, peerkit::time_point) {
            if (asked.target == "/api/register") body = asked.body;
            return std::optional{reply{discovery::http_reply{200, R"({"nodes":[]})", {}}}};
        };
        any_strategy one = made(text);
        life.run_once(one);
        std::size_t const at = body.find("\"found_by\":\"") + 12;
        return body.substr(at, body.find('"', at) - at);
    };
    CHECK(told("registry servers=10.0.0.1") == "registry");
    CHECK(told("all_of(static peers=192.0.2.9, registry servers=10.0.0.1, static peers=192.0.2.8)") ==
          "static+registry");
}

TEST_CASE("what cannot be is refused at its place") {
    auto const refused = [](std::string_view text) {
        auto const one = registry::make_strategy(text, {});
        REQUIRE_FALSE(one);
        return std::string{one.error().field()} + "@" + std::to_string(one.error().position());
    };
    CHECK(refused("etcd servers=10.0.0.1:x") == "servers@13");
    CHECK(refused("etcd domain=a..b") == "domain@12");
    CHECK(refused("etcd ttl=2s") == "ttl@9");
    CHECK(refused("etcd token=a token_file=b") == "token_file@24");
    CHECK(refused("etcd remembered=10.0.0.1:1") == "remembered@16");
    CHECK(refused("etcd port=1") == "etcd@5");
    CHECK(refused("consul service=a/b") == "service@15");
}

TEST_CASE("registries go into lists, with all that strategies can have") {
    any_strategy both = made("first_of(etcd servers=10.0.0.1 timeout=5s, static peers=192.0.2.9) keep=1h");
    registry_life life;
    CHECK(life.run_once(both).answer->size() == 1);
    CHECK(life.last.watches.size() >= 1); // the registry is tried again all the same
}

TEST_CASE("every strategy and every list of peers in docs/find_peers.md is accepted") {
    words const strategies = page_lines("strategy");
    CHECK(strategies.size() >= 5);
    for (std::string const& line : strategies) {
        CAPTURE(line);
        CHECK(registry::make_strategy(line, {}));
    }
    std::string text;
    for (std::string const& line : page_lines("peers")) text += line + "\n";
    auto const peers = discovery::parse_peers(text);
    REQUIRE(peers);
    CHECK(peers->refused.empty());
    CHECK(peers->entries.size() == 5);
}
