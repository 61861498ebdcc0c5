// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of completion tokens for the operations that are coroutines.
#include <peerkit/node/io/coroutine_operation.hpp>

#include <peerkit/net/key_owners.hpp>

#include "unit/net/deferred.hpp"
#include "unit/net/nodes.hpp"

#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/use_future.hpp>
#include <doctest/doctest.h>

#include <future>
#include <optional>
#include <string>
#include <vector>

using namespace net_test;
using peerkit::result;
using peerkit::gossip::incoming;
using peerkit::net::member_answer;
using peerkit::net::net_error;

namespace {

struct answering_nodes : three_nodes {
    answering_nodes() {
        for (node* n : {&a, &b, &c}) {
            n->on_topic("name", [n](incoming const&) { return n->self().name; });
            n->on_topic("silent", [this](incoming const& m) { open_requests.push_back(m.what.request); });
        }
    }
    /// Starts an operation on another thread, and runs the loop until it completes.
    template <typename Begin>
    auto from_another_thread(Begin begin) {
        auto later = std::async(std::launch::async, begin).get();
        REQUIRE(eventually(loop, [&] { return later.wait_for(0s) == std::future_status::ready; }));
        return later.get();
    }

    std::vector<peerkit::gossip::request_id> open_requests;
};

} // namespace

TEST_CASE("request_all takes a completion token on any thread") {
    answering_nodes s;
    CHECK(s.from_another_thread([&] { return s.a.request_all({}, "name", "", 1min, asio::use_future); })->size() == 3);
}

TEST_CASE("request_each takes a completion token on any thread") {
    answering_nodes s;
    std::string names;
    auto const on_response = [&](member_answer const& got) { return !names.append(got.text()).empty(); };
    CHECK(s.from_another_thread(
        [&] { return s.a.request_each({.name = "b"}, "name", "", 1min, on_response, asio::use_future); }));
    CHECK(names == "b");
}

TEST_CASE("measure takes a completion token on any thread") {
    answering_nodes s;
    CHECK(s.from_another_thread([&] { return s.a.measure({}, 1min, asio::use_future); }).value() == 0);
}

TEST_CASE("a request to a key's owner takes a completion token on any thread") {
    answering_nodes s;
    peerkit::net::key_owners owners{s.a, {.name = "c"}};
    auto const got = s.from_another_thread([&] { return owners.request("key", "name", "", 1min, asio::use_future); });
    CHECK(peerkit::as_text(got.value()) == "c");
}

TEST_CASE("a deferred group request owns its arguments") {
    answering_nodes s;
    auto later = s.a.request_all({.name = std::string(40, 'x') + ",b"}, std::string{"name"}, "", 1min, deferred);
    std::optional<result<std::vector<member_answer>>> got;
    std::move(later)([&](result<std::vector<member_answer>> answers) { got = std::move(answers); });
    REQUIRE(eventually(s.loop, [&] { return got.has_value(); }));
    CHECK(got->value().at(0).text() == "b");
}

TEST_CASE("a cancelled group request delivers no further responses") {
    answering_nodes s;
    asio::cancellation_signal signal;
    std::optional<result<void>> done;
    int answers = 0;
    s.a.request_each(
        {.name = "a"}, "silent", "", 1min, [&](member_answer const&) { return ++answers != 0; },
        asio::bind_cancellation_slot(signal.slot(), [&](result<void> outcome) { done = outcome; }));
    REQUIRE(eventually(s.loop, [&] { return !s.open_requests.empty(); }));
    signal.emit(asio::cancellation_type::terminal);
    // The cancellation is posted, and the response follows right behind it, before the coroutine has exited.
    post_to(s.loop, [&] { CHECK(s.a.respond(s.open_requests[0], "late")); });
    REQUIRE(s.from_another_thread([&] { return s.a.request(s.b.id(), "name", "", 1min, asio::use_future); }));
    CHECK(done.value().error() == net_error::cancelled);
    CHECK(answers == 0);
}

TEST_CASE("a group request fails when its node is destroyed") {
    answering_nodes s;
    std::optional<result<std::vector<member_answer>>> got;
    s.a.request_all({}, "silent", "", 1min,
                    [&](result<std::vector<member_answer>> outcome) { got = std::move(outcome); });
    REQUIRE(eventually(s.loop, [&] { return s.open_requests.size() == 3; }));
    s.a = make(s.loop.get_executor(), quick("next"));
    REQUIRE(eventually(s.loop, [&] { return got.has_value(); }));
    CHECK(got->error() == net_error::stopped);
}
