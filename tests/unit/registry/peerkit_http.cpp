// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the protocol of peerkit's registries: against a registry in virtual time, and reply by reply.
#include <peerkit/registry/peerkit_http.hpp>

#include "support/registry_life.hpp"
#include "support/scripted_strategy.hpp"

#include <peerkit/core/rng.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry_server/api.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace discovery = peerkit::discovery;
namespace registry = peerkit::registry;
using discovery::discovery_error;
using peerkit::duration;
using peerkit::time_point;
using peerkit::crypto::fake_identity;
using registry::client_task;
using registry::enrollment_state;
using registry::peerkit_http;
using registry::registry_error;
using namespace std::chrono_literals;
using namespace peerkit_test;

namespace {

using words = std::vector<std::string>;
static_assert(std::is_nothrow_move_constructible_v<peerkit_http>);

/// A whole registry, without a network between.
class served_registry {
public:
    using logic_type = registry::registry_logic<fake_identity, peerkit::seeded_rng>;

    explicit served_registry(std::uint64_t seed = 1, peerkit::network_id const& network = {})
        : logic_{options(network), peerkit::seeded_rng{seed}, time_point{}} {
        registry::registry_outbox out;
        REQUIRE(logic_.start({}, registry::beginning::continued, {time_point{}, 1'790'000'000'000}, out));
    }
    [[nodiscard]] registry_life::server shared() {
        return [this](auto const& asked, time_point now) { return (*this)(asked, now); };
    }
    [[nodiscard]] std::optional<reply> operator()(discovery::http_request const& asked, time_point now) {
        log.push_back(asked.target.substr(0, asked.target.find('?')));
        registry::moment const at{now, 1'790'000'000'000 + now.time_since_epoch() / 1ms};
        std::vector<registry::header_field> headers;
        for (auto const& h : asked.headers) {
            std::string name = h.name;
            std::transform(name.begin(), name.end(), name.begin(),
                           [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
            headers.emplace_back(name, h.value);
        }
        registry::registry_outbox out;
        logic_.poll(at, out);
        auto got = api_.handle({.method = asked.method == discovery::http_method::get ? "GET" : "POST",
                                .target = asked.target,
                                .headers = headers,
                                .body = asked.body,
                                .source = peerkit::ip_address::v4(192, 0, 2, 200),
                                .called = peerkit::endpoint::parse(asked.url.substr(7))->ip()},
                               at, out);
        auto* const response = std::get_if<registry::api_response>(&got);
        if (response == nullptr) return std::nullopt; // waits
        discovery::http_reply made{.status = response->status, .body = std::move(response->body)};
        for (auto const& [name, value] : response->headers) made.headers.push_back({name, value});
        return reply{std::move(made), 2ms};
    }
    [[nodiscard]] std::size_t size() const { return logic_.table().size(); }

    words log{};

private:
    static registry::registry_options options(peerkit::network_id const& network) {
        registry::registry_options o;
        o.network = network;
        o.role = registry::registry_role::root;
        return o;
    }
    logic_type logic_;
    registry::registry_api<logic_type> api_{logic_};
};

constexpr char const* url = "http://10.0.0.1:8000";

registry::client<peerkit_http> made(std::string domain = "example.test") {
    auto one = registry::client<peerkit_http>::create(
        {.domain = std::move(domain), .registries = {"10.0.0.1"}, .integrated = false});
    REQUIRE(one);
    return std::move(*one);
}

} // namespace

TEST_CASE("nodes prove who they are to a registry, and find each other there") {
    served_registry server;
    registry_life one{.number = 1}, two{.number = 2};
    one.servers[url] = two.servers[url] = server.shared();
    auto first = made(), second = made();
    one.run_once(first);
    CHECK(first.state() == enrollment_state::registered);
    CHECK(server.log == words{"/api/nodes", "/api/register", "/api/register"});
    CHECK(server.size() == 1);
    CHECK(one.labels == std::vector<peerkit::label>{{"registry", "10.0.0.1:8000"}});
    two.run_once(second);
    CHECK(names(two.last) == words{"node1"});
    CHECK(two.last.answer->front().state == discovery::presence::online);
    one.live(first, time_point{3s});
    CHECK(names(one.last) == words{"node2"});
    CHECK(two.leave(second).answer);
    CHECK(server.size() == 1);
    one.live(first, time_point{6s});
    CHECK(names(one.last).empty());
}

TEST_CASE("a node stays registered by heartbeats as often as the registry says") {
    served_registry server;
    registry_life life;
    life.servers[url] = server.shared();
    auto how = made();
    life.run_once(how);
    life.live(how, time_point{1h}, 2h);
    auto const beats = life.times_of("/api/heartbeat");
    CHECK(beats.size() > 100);
    CHECK(beats.size() < 140);
    CHECK(how.generation() == 1);
    CHECK(server.size() == 1);
}

TEST_CASE("a registry that lost its memory is told again, and so is one that takes its place") {
    served_registry server, another{2};
    registry_life life;
    life.servers[url] = server.shared();
    auto how = made();
    life.run_once(how);
    life.servers[url] = another.shared();
    life.live(how, time_point{40s}, 2h);
    CHECK(another.size() == 1);
    CHECK(how.state() == enrollment_state::registered);
    CHECK(how.generation() == 2);
}

TEST_CASE("a registry of another network is left for one of the node's own, and for a while not asked again") {
    served_registry foreign{1, {{std::byte{9}}}}, own{2};
    registry_life life, other{.number = 2};
    constexpr char const* second_url = "http://10.0.0.2:8000";
    life.servers[url] = foreign.shared();
    life.servers[second_url] = other.servers[url] = own.shared();
    auto neighbour = made();
    other.run_once(neighbour);
    auto one = registry::client<peerkit_http>::create(
        {.domain = "example.test", .registries = {"10.0.0.1", "10.0.0.2"}, .integrated = false});
    REQUIRE(one);
    life.run_once(*one);
    CHECK(one->state() == enrollment_state::registered);
    CHECK(own.size() == 2);
    foreign.log.clear();
    SUBCASE("the next run begins where the node is known") {
        life.live(*one, life.now + 2s, 1h);
        CHECK(names(life.last) == words{"node2"});
        CHECK(foreign.log.empty());
    }
    SUBCASE("while its own is away, the last good list is none of strangers") {
        life.live(*one, life.now + 2s, 1h);
        life.servers.erase(second_url);
        life.live(*one, life.now + 30s, 1h);
        CHECK(names(life.last) == words{"node2"});
        CHECK(foreign.log.empty());
        life.servers[second_url] = own.shared();
        life.live(*one, life.now + 40s, 1h);
        CHECK(one->state() == enrollment_state::registered);
    }
    SUBCASE("it is asked again, since its operator may have mended it") {
        served_registry mended{3};
        life.servers[url] = mended.shared();
        life.servers.erase(second_url);
        life.live(*one, life.now + 3min, 1h);
        CHECK(one->state() == enrollment_state::registered);
        CHECK(mended.size() == 1);
    }
}

TEST_CASE("a newer announcement is registered, with a proof of its own") {
    served_registry server;
    registry_life one{.number = 1}, two{.number = 2};
    one.servers[url] = two.servers[url] = server.shared();
    auto first = made(), second = made();
    one.run_once(first);
    one.live(first, time_point{2s}, 1h);
    one.labels.push_back({"zone", "a"});
    one.incarnation = 70;
    one.live(first, time_point{4s}, 1h);
    two.now = one.now;
    two.run_once(second);
    REQUIRE(two.last.answer->size() == 1);
    CHECK(two.last.answer->front().labels.size() == 2);
}

TEST_CASE("a name of another key is told by the registry's own words, and the list is used all the same") {
    served_registry server;
    registry_life life;
    life.servers[url] = [&](discovery::http_request const& asked, time_point now) -> std::optional<reply> {
        if (!asked.target.starts_with("/api/register")) return server(asked, now);
        return reply{discovery::http_reply{
            409, R"({"error":{"code":"name_taken","message":"the name belongs to another key"}})", {}}};
    };
    auto how = made();
    life.run_once(how);
    CHECK(life.last.answer);
    REQUIRE(life.last.notices.size() == 1);
    CHECK(life.last.notices[0].what == registry_error::name_taken);
    CHECK(life.last.notices[0].text.find("the name belongs to another key") != std::string::npos);
}

TEST_CASE("domains are kept apart, and all pages of a list are read") {
    served_registry server;
    std::vector<registry_life> lives(12);
    for (std::uint8_t i = 0; i < lives.size(); ++i) {
        lives[i].number = static_cast<std::uint8_t>(i + 1);
        lives[i].servers[url] = server.shared();
        auto how = made(i < 10 ? "example.test" : "other.test");
        lives[i].run_once(how);
    }
    registry_life life{.number = 99};
    std::size_t pages = 0;
    life.servers[url] = [&](discovery::http_request asked, time_point now) {
        if (auto const at = asked.target.find("limit=1000"); at != std::string::npos)
            (asked.target.replace(at, 10, "limit=3"), ++pages);
        return server(asked, now);
    };
    auto how = made();
    CHECK(names(life.run_once(how)).size() == 10);
    CHECK(pages == 4);
    // One page or four: what has not changed is not sent again.
    life.live(how, time_point{5s}, 1h);
    pages = 0;
    life.run_once(how);
    CHECK(pages == 0);
    CHECK(names(life.last).size() == 10);
}

TEST_CASE("after the first list only changes are fetched, and they come to what a list would say") {
    served_registry server, another{2};
    registry_life watcher{.number = 99};
    std::size_t lists = 0;
    served_registry* there = &server;
    registry_life::server const counted = [&](discovery::http_request const& asked, time_point now) {
        if (asked.target.find("limit=1000") != std::string::npos) ++lists;
        return (*there)(asked, now);
    };
    watcher.servers[url] = counted;
    auto how = made();
    watcher.run_once(how);
    std::vector<registry_life> lives(6);
    std::vector<registry::client<peerkit_http>> clients;
    for (std::uint8_t i = 0; i < lives.size(); ++i) {
        clients.push_back(made(i < 4 ? "example.test" : "other.test"));
        lives[i].number = static_cast<std::uint8_t>(i + 1);
        lives[i].servers[url] = server.shared();
        lives[i].now = watcher.now;
        lives[i].run_once(clients.back());
    }
    auto const found = [&watcher] {
        words all = names(watcher.last);
        std::sort(all.begin(), all.end());
        return all;
    };
    watcher.live(how, watcher.now + 3s);
    CHECK(found() == words{"node1", "node2", "node3", "node4"});
    CHECK(lives[1].leave(clients[1]).answer);
    lives[2].labels.push_back({"zone", "a"});
    ++lives[2].incarnation;
    lives[2].run_once(clients[2]);
    watcher.live(how, watcher.now + 3s);
    CHECK(found() == words{"node1", "node3", "node4"});
    auto const& all = *watcher.last.answer;
    CHECK(std::count_if(all.begin(), all.end(), [](auto const& c) { return c.labels.size() == 2; }) == 1);
    CHECK(lists == 1);
    // Another state cannot be followed: everything is listed again.
    there = &another;
    lives[4].servers[url] = another.shared();
    auto lone = made();
    lives[4].run_once(lone);
    watcher.live(how, watcher.now + 70s);
    CHECK(found() == words{"node5"});
    CHECK(lists == 2);
}

TEST_CASE("a client whose list went astray has the right one again within minutes") {
    served_registry server;
    registry_life one{.number = 1}, two{.number = 2};
    bool hides = false;
    one.servers[url] = server.shared();
    two.servers[url] = [&](discovery::http_request const& asked, time_point now) {
        auto got = server(asked, now);
        if (hides && got && asked.target.starts_with("/api/changes")) {
            std::string& body = std::get<discovery::http_reply>(got->what).body;
            if (auto const at = body.find("\"nodes\":["); at != std::string::npos) body.replace(at, 7, "\"nobody\"");
        }
        return got;
    };
    auto first = made(), second = made();
    two.run_once(second);
    hides = true;
    one.run_once(first);
    two.live(second, time_point{5s});
    CHECK(names(two.last).empty());
    hides = false;
    for (time_point now{5s}; now < time_point{13min}; now += 10s) {
        one.live(first, now, 1h);
        two.live(second, now, 1h);
    }
    CHECK(names(two.last) == words{"node1"});
    auto const lists = two.times_of("/api/nodes");
    CHECK(lists.size() == 2);
    CHECK(lists.back() - lists.front() >= 8min);
}

TEST_CASE("a list without an ETag is not followed, since a registry that cannot store may take it back") {
    served_registry server;
    registry_life life;
    bool stores = false;
    life.servers[url] = [&](discovery::http_request const& asked, time_point now) {
        auto got = server(asked, now);
        if (got && !stores)
            std::erase_if(std::get<discovery::http_reply>(got->what).headers, [](auto& h) { return h.name == "etag"; });
        return got;
    };
    auto how = made();
    life.run_once(how);
    life.live(how, time_point{1min});
    CHECK(life.times_of("/api/changes").empty());
    stores = true;
    life.live(how, time_point{2min});
    CHECK_FALSE(life.times_of("/api/changes").empty());
}

TEST_CASE("a change costs a registry with many nodes a few hundred bytes for each of them, not a list") {
    constexpr std::uint8_t nodes = 200;
    served_registry server;
    std::size_t bytes = 0, requests = 0, list = 0;
    bool counting = false;
    registry_life::server const counted = [&](discovery::http_request const& asked, time_point now) {
        auto got = server(asked, now);
        bool const poll = asked.target.find("wait=") != std::string::npos; // the test asks it again and again
        if (!got || poll || asked.method != discovery::http_method::get) return got;
        std::size_t const size = std::get<discovery::http_reply>(got->what).body.size();
        list = std::max(list, size);
        if (counting) ++requests, bytes += size;
        return got;
    };
    std::vector<registry_life> lives(nodes);
    std::vector<registry::client<peerkit_http>> clients;
    for (std::uint8_t i = 0; i < nodes; ++i) {
        auto one = registry::client<peerkit_http>::create(
            {.domain = "example.test", .registries = {"10.0.0.1"}, .integrated = false, .seed = i + 1U});
        REQUIRE(one);
        clients.push_back(std::move(*one));
        lives[i].number = static_cast<std::uint8_t>(i + 1);
        lives[i].servers[url] = counted;
        lives[i].run_once(clients.back());
    }
    time_point now{10s};
    auto const pass = [&](duration time) {
        for (time_point const end = now + time; now < end;) {
            now += 250ms;
            for (std::size_t i = 0; i < nodes; ++i) lives[i].live(clients[i], now, 1h);
        }
    };
    pass(10s);
    for (auto const& life : lives) REQUIRE(life.last.answer->size() == nodes - 1U);
    counting = true;
    ++lives[7].incarnation; // one node says something else
    pass(5s);
    CHECK(requests >= nodes);
    CHECK(requests <= 3 * nodes);
    CHECK(bytes / nodes < list / 50);
    MESSAGE("a list: ", list, " bytes; a change, for each node: ", bytes / nodes);
}

TEST_CASE("a watch asks for no more than that something changed") {
    served_registry server;
    registry_life life;
    life.servers[url] = server.shared();
    auto how = made();
    life.run_once(how);
    auto const watch = std::find_if(life.last.watches.begin(), life.last.watches.end(),
                                    [](auto const& w) { return std::holds_alternative<discovery::http_request>(w); });
    REQUIRE(watch != life.last.watches.end());
    auto const& asked = std::get<discovery::http_request>(*watch);
    CHECK(asked.target.starts_with("/api/nodes?form=compact&status=online&limit=1&domain=example.test&wait=55&epoch="));
    CHECK(asked.target.ends_with("&version=0"));
    CHECK(asked.timeout > 55s);
}

TEST_CASE("answers mean what docs/reference/registry_protocol.md says") {
    peerkit_http protocol;
    registry::registrant who;
    auto const record = record_of(1);
    who.record = record;
    auto const says = [&](client_task task, unsigned status, std::string body,
                          std::vector<discovery::http_header> headers = {}) {
        return protocol.answer(task, {status, std::move(body), std::move(headers)}, who);
    };
    auto const error = [](std::string const& code) {
        return R"({"error":{"code":")" + code + R"(","message":"words"}})";
    };
    CHECK(std::holds_alternative<registry::unchanged>(says(client_task::list, 304, "")));
    CHECK(std::holds_alternative<registry::lost>(says(client_task::renew, 404, error("unknown_node"))));
    auto const challenge =
        says(client_task::enroll, 401,
             R"({"error":{"code":"challenge","message":"x"},"challenge":"00112233445566778899aabbccddeeff"})");
    REQUIRE(std::holds_alternative<registry::challenged>(challenge));
    CHECK(std::get<registry::challenged>(challenge).challenge.size() == 16);
    who.proof.emplace();
    std::string const sent = protocol.request(client_task::enroll, who)->body;
    CHECK(sent.find(R"("challenge":"00112233445566778899aabbccddeeff")") != std::string::npos);
    registry::request_reader reader;
    CHECK(subject_of(*reader.read_registration(sent)) == std::get<registry::challenged>(challenge).subject);

    auto const refusal = [&](unsigned status, std::string body, std::vector<discovery::http_header> headers = {}) {
        auto const meant = says(client_task::enroll, status, std::move(body), std::move(headers));
        REQUIRE(std::holds_alternative<registry::refused>(meant));
        return std::get<registry::refused>(meant);
    };
    CHECK(refusal(409, error("name_taken")).why == registry_error::name_taken);
    CHECK(refusal(503, error("queue_full"), {{"retry-after", "7"}}).retry_after == 7s);
    CHECK(refusal(400, error("wrong_network")).retry_after == 2min);
    CHECK(refusal(403, "blocked by the gateway\nmore").said == "blocked by the gateway");
    CHECK(refusal(502, "").why == discovery_error::http_refused);
    CHECK(refusal(502, "", {{"retry-after", "9"}}).retry_after == 9s);
    CHECK(refusal(502, "", {{"retry-after", "Fri, 31 Dec 1999 23:59:59 GMT"}}).retry_after == 0s);
    // A registration of somebody else, or without a lease, is none.
    auto const other = fake_identity{2}.id().to_string(), own = fake_identity{1}.id().to_string();
    CHECK(refusal(200,
                  R"({"status":"registered","node_id":")" + other + R"(","lease":"00112233445566778899aabbccddeeff"})")
              .why == discovery_error::bad_reply);
    CHECK(refusal(200, R"({"status":"registered","node_id":")" + own + "\"}").why == discovery_error::bad_reply);
    auto const stale = says(client_task::list, 200, R"({"nodes":[],"stale":true,"behind_s":75})");
    CHECK(std::get<registry::listed>(stale).behind == 75s);
}
