// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Coroutines as the handlers of nodes, topics and maps.
#include <peerkit/io/detail/coroutine_handler.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/net/shared_map.hpp>

#include <asio/post.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
namespace net = peerkit::net;
using net::net_error;
using peerkit::data::topic_message;
using peerkit::discovery::notice;
using strings = std::vector<std::string>;

namespace {

struct suspended_handlers : three_nodes {
    /// Returns a coroutine that waits for `proceed` and only then reads its arguments.
    template <typename Describe>
    auto recorder(Describe describe) {
        return [this, describe](auto const&... arguments) -> asio::awaitable<void> {
            CHECK_FALSE(std::exchange(busy, true));
            co_await proceed.wait();
            co_await asio::post(loop, asio::use_awaitable);
            busy = false;
            seen.emplace_back(describe(arguments...));
        };
    }
    template <typename Condition>
    void until(Condition condition) {
        REQUIRE(eventually(loop, condition));
    }
    void until_busy() {
        until([&] { return busy; });
    }
    strings const& release(std::size_t count) {
        proceed.open();
        until([&] { return seen.size() >= count; });
        run_ready(loop);
        return seen;
    }

    net::gate proceed{loop.get_executor()};
    bool busy = false;
    strings seen;
};

std::string describe_change(net::map_change const& change) { return change.key + '=' + change.value.value_or("-"); }

} // namespace

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine subscriber gets every message in order and slows the publisher") {
    auto publisher = net::pubsub::open(a, {.queue_bytes = 128U << 10U, .stall_timeout = 1min}).value();
    auto topics = net::pubsub::open(b).value();
    auto const subscribed = topics.subscribe("t", recorder([&](topic_message const& m) {
                                                 CHECK(m.from == a.id());
                                                 return std::string{m.topic} + m.text().back();
                                             }));
    until([&] { return !publisher.subscribers("t").empty(); });
    strings sent;
    while (result_of(loop, publisher.publish('t' + std::to_string(sent.size()), std::string(10'000, 'x'), 200ms))) {
        sent.push_back('t' + std::to_string(sent.size()) + 'x');
        REQUIRE(sent.size() < 40);
    }
    until_busy();
    CHECK(release(sent.size()) == sent);
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine for gaps holds back the messages behind the gap") {
    auto publisher = net::pubsub::open(a, {.queue_bytes = 128U << 10U}).value();
    auto topics = net::pubsub::open(b).value();
    int received = 0;
    auto const subscribed = topics.subscribe(
        "t",
        [&](topic_message const&) {
            CHECK_FALSE(busy);
            ++received;
        },
        recorder([](peerkit::data::topic_gap const& gap) { return std::to_string(gap.count); }));
    until([&] { return !publisher.subscribers("t").empty(); });
    for (int i = 0; i < 50; ++i) REQUIRE(publisher.publish_now("t", std::string(10'000, 'x')));
    until_busy();
    int const lost = std::stoi(release(1).front());
    until([&] { return lost + received == 50; });
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine can subscribe to batches") {
    auto topics = net::pubsub::open(a).value();
    auto const subscribed =
        topics.subscribe_batches("t", recorder([](net::topic_batch const& batch) {
                                     std::string text;
                                     batch.for_each([&](topic_message const& m) { text += m.text(); });
                                     return text;
                                 }));
    until([&] { return !topics.subscribers("t").empty(); });
    REQUIRE(topics.publish_now("t", "x"));
    CHECK(release(1) == strings{"x"});
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine watches a replicated map") {
    std::optional map = net::replicated_map::open(a, "m").value();
    auto watcher = map->watch("", recorder(describe_change));
    REQUIRE(map->set("k", "0"));
    until_busy();
    for (char const* value : {"1", "2", "3"}) {
        REQUIRE(map->set("k", value));
        run_ready(loop);
    }
    strings expected{"k=0"};
    SUBCASE("and gets the latest value") { expected.emplace_back("k=3"); }
    SUBCASE("until the subscription ends") { watcher.reset(); }
    SUBCASE("until the map is closed") { map.reset(); }
    SUBCASE("until the node stops") { a.stop(); }
    CHECK(release(expected.size()) == expected);
}

TEST_CASE_FIXTURE(suspended_handlers, "a busy coroutine watcher leaves the changes of a partitioned map at the owner") {
    auto map = net::partitioned_map::open(a, "m", {.allow_fewer = true}).value();
    REQUIRE(result_of(loop, map.set("k", "0")));
    auto const watcher = map.watch("", recorder(describe_change));
    std::string latest;
    auto const control = map.watch("", [&](net::map_change const& change) { latest = change.value.value_or(""); });
    until_busy();
    for (char const* value : {"1", "2", "3"}) {
        REQUIRE(result_of(loop, map.set("k", value)));
        until([&] { return latest == value; });
    }
    CHECK(release(2) == strings{"k=0", "k=3"});
}

TEST_CASE_FIXTURE(suspended_handlers, "an exception of a coroutine watcher becomes a notice, and the next call runs") {
    std::string log;
    a.on_notice([&](notice const& n) { log += n.text; });
    auto map = net::replicated_map::open(a, "m").value();
    auto const watcher = map.watch("", recorder([](net::map_change const& change) {
                                       if (change.key == "a") throw std::runtime_error{"bad key"};
                                       return change.key;
                                   }));
    for (char const* key : {"a", "b"}) REQUIRE(map.set(key, ""));
    CHECK(release(1) == strings{"b"});
    CHECK(log.find("bad key") != std::string::npos);
}

TEST_CASE_FIXTURE(suspended_handlers, "an exception of a coroutine event handler stops the node") {
    auto const listener =
        a.add_event_handler(recorder([](event const&) -> std::string { throw std::runtime_error{"bad event"}; }));
    REQUIRE(b.put("k", ""));
    until_busy();
    CHECK_THROWS_WITH(release(1), "bad event");
    CHECK_FALSE(a.running());
}

TEST_CASE_FIXTURE(suspended_handlers, "a slow coroutine event handler learns how many events it missed") {
    auto const describe = [](event const& e) {
        return e.kind == event_kind::lagged ? std::to_string(e.count) : std::string{};
    };
    auto const listener = a.add_event_handler(recorder(describe));
    for (int i = 0; i < 1030; ++i) (*listener)({.kind = event_kind::entry_changed});
    CHECK(std::stoi(release(1025).front()) >= 6);
}

TEST_CASE_FIXTURE(suspended_handlers, "a slow coroutine event handler hears of 10,000 joins among other events") {
    auto const listener = a.add_event_handler(recorder([](event const& e) { return std::string{to_string(e.kind)}; }));
    for (int i = 0; i < 10'000; ++i) {
        (*listener)({.kind = event_kind::member_up});
        (*listener)({.kind = event_kind::entry_changed});
    }
    CHECK(std::ranges::count(release(11'025), std::string_view{"up"}) == 10'000);
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine event handler gets the same events as a plain one") {
    strings expected;
    auto const describe = [](event const& e) { return std::string{to_string(e.kind)}.append(e.key.view()); };
    auto const control = a.add_event_handler([&](event const& e) { expected.push_back(describe(e)); });
    a.on_event(recorder(describe));
    for (char const* key : {"x", "y", "z"}) REQUIRE(b.put(key, ""));
    until([&] { return expected.size() >= 3; });
    CHECK(release(3) == expected);
}

TEST_CASE_FIXTURE(suspended_handlers, "a slow coroutine notice handler learns how many notices it missed") {
    a.on_notice(recorder([](notice const& n) { return n.text; }));
    for (int i = 0; i < 1030; ++i) a.notify({.what = net_error::send_failed, .text = std::to_string(i)});
    CHECK(release(1025).front() == "the notice handler is too slow and missed 6 calls");
    CHECK(seen.at(1) == "6");
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine gets batches of member changes") {
    a.on_changes(recorder([](std::span<peerkit::gossip::member_change const> batch) {
                     return batch[0].latest.subject.to_string();
                 }),
                 {10ms});
    REQUIRE(a.ban(b.id()));
    until_busy();
    CHECK(release(1).front() == b.id().to_string());
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine gets the latest value of each entry") {
    a.on_entry("k",
               recorder([](net::entry_change const& change) { return std::string{change.key}.append(change.text()); }));
    for (char const* value : {"1", "2", "3"}) {
        REQUIRE(b.put("k", value));
        until([&] { return busy && a.get(b.id(), "k") == b.get(b.id(), "k"); });
    }
    CHECK(release(2) == strings{"k1", "k3"});
}

TEST_CASE_FIXTURE(suspended_handlers, "a coroutine gets the latest value of each key of a shared map") {
    net::shared_map reader{a, "s"};
    net::shared_map writer{b, "s"};
    reader.on_change(recorder([](std::string_view key, std::optional<std::string> const& value) {
        return std::string{key} + value.value_or("-");
    }));
    for (char const* value : {"1", "2", "3"}) {
        REQUIRE(writer.set("k", value));
        until([&] { return busy && reader.get("k") == value; });
    }
    CHECK(release(2) == strings{"k1", "k3"});
}

TEST_CASE_FIXTURE(suspended_handlers, "moves of keys are merged while their coroutine runs") {
    net::key_owners owners{a, {.name = "a,b,c"}};
    owners.on_moved(recorder([](net::moved_keys const& moved) { return std::to_string(moved.went("k", 3).size()); }));
    until_busy(); // with the first owners
    REQUIRE(a.edit([](peerkit::description& self) { self.name = "other"; }));
    run_ready(loop);
    for (node const* member : {&b, &c}) {
        REQUIRE(a.ban(member->id()));
        run_ready(loop);
    }
    CHECK(release(2) == strings{"0", "3"});
}

TEST_CASE_FIXTURE(suspended_handlers,
                  "a coroutine gets health changes in order, and a notice counts the dropped ones") {
    using peerkit::service_health;
    std::string log;
    a.on_notice([&](notice const& n) { log += n.text; });
    REQUIRE(a.edit([](peerkit::description& self) { self.services = {{"job", 1}}; }));
    net::health_checks checks{a};
    checks.on_change(recorder([](net::health_change const& change) { return change.now.text; }));
    REQUIRE(checks.add("job", net::ttl_check{1h}));
    for (int i = 0; i < 1026; ++i)
        REQUIRE(
            checks.report("job", i % 2 == 0 ? service_health::critical : service_health::warning, std::to_string(i)));
    CHECK(release(1024).front() == "2");
    CHECK(seen.back() == "1025");
    CHECK(log.find("missed 2 calls") != std::string::npos);
}
