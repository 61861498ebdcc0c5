// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of flush, and of draining a node before it leaves.
#include <peerkit/node/io/flush_operation.hpp>

#include "unit/net/nodes.hpp"

#include <asio/detached.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

using namespace net_test;
using peerkit::result;
using peerkit::gossip::incoming;
using peerkit::net::net_error;

namespace {

/// A node that has joined one other.
struct sender_and_member {
    explicit sender_and_member(peerkit::duration leave_timeout = 30s)
        : sender{make(loop.get_executor(), configured(leave_timeout))} {
        member.on_topic("count", [this](incoming const&) { ++received; });
        member.on_topic("silent", [](incoming const&) {});
        sender.on_notice([this](peerkit::discovery::notice const& n) {
            if (n.what == net_error::not_delivered) notices.push_back(n.text);
        });
        REQUIRE(member.start());
        REQUIRE(sender.start());
        REQUIRE(eventually(loop, [&] { return sender.alive_count() + member.alive_count() == 4; }));
    }
    [[nodiscard]] node_config configured(peerkit::duration leave_timeout) const {
        node_config config = quick("sender", {member.local()});
        config.wait_for_room = true;
        config.tunables.leave_patience = leave_timeout;
        return config;
    }

    void queue_lots_of_work() {
        for (int i = 0; i < 200; ++i) REQUIRE(sender.put("key" + std::to_string(i), std::string(100, 'v')));
        for (int i = 0; i < 100; ++i) REQUIRE(sender.broadcast("count", std::string(800, 'b')));
        for (int i = 0; i < 2'560; ++i) sender.send_reliably(member.id(), "count", "", 1min, asio::detached);
    }
    [[nodiscard]] bool member_has_all() const { return member.entries(sender.id()).size() == 200 && received == 2'660; }
    result<void> flush(peerkit::duration timeout) {
        std::optional<result<void>> done;
        sender.flush(timeout, [&](result<void> outcome) { done = outcome; });
        REQUIRE(eventually(loop, [&] { return done.has_value(); }));
        return *done;
    }
    result<void> leave() {
        std::optional<result<void>> done;
        sender.leave([&](result<void> const& outcome) { done = outcome; });
        REQUIRE(eventually(loop, [&] { return done && !sender.running(); }));
        return *done;
    }

    asio::io_context loop;
    node member = make(loop.get_executor(), quick("member"));
    node sender;
    int received = 0;
    std::vector<std::string> notices;
};

} // namespace

TEST_CASE("a flush completes once entries, broadcasts and queued messages have arrived") {
    sender_and_member s;
    s.queue_lots_of_work();
    CHECK(s.flush(1min));
    CHECK(s.member_has_all());
}

TEST_CASE("a node delivers what it has accepted before it leaves") {
    sender_and_member s;
    s.queue_lots_of_work();
    CHECK(s.leave());
    CHECK(s.member_has_all());
    CHECK(s.notices.empty());
}

TEST_CASE("only the next flush reports failed detached messages") {
    sender_and_member s;
    for (int i = 0; i < 3; ++i) s.sender.send_reliably(s.member.id(), "unknown", "", 1min, asio::detached);
    auto const done = s.flush(1min);
    CHECK(done.error() == net_error::not_delivered);
    CHECK(done.error().position() == 3);
    CHECK(s.flush(1min));
}

TEST_CASE("a flush with no other member reports the unconfirmed entries") {
    sender_and_member s;
    s.member.stop();
    REQUIRE(s.sender.put("key", "value"));
    auto const done = s.flush(20ms);
    CHECK(done.error() == net_error::not_delivered);
    CHECK(std::string_view{done.error().field()} == "entries");
}

TEST_CASE("a leaving node logs what it could not deliver") {
    sender_and_member s{50ms};
    s.sender.request(s.member.id(), "silent", "", 1min, asio::detached);
    CHECK(s.leave().error() == net_error::not_delivered);
    CHECK(s.leave().error() == net_error::not_delivered); // a later call has the same result
    REQUIRE(s.notices.size() == 1);
    CHECK(s.notices[0] == "leaving the cluster with unacknowledged data, which may be lost (messages: 1)");
}

TEST_CASE("the last member leaves without a warning") {
    sender_and_member s;
    REQUIRE(s.sender.put("key", "value"));
    s.member.leave(asio::detached);
    REQUIRE(eventually(s.loop, [&] { return s.sender.alive_count() == 1; }));
    CHECK(s.leave());
    CHECK(s.notices.empty());
}

TEST_CASE("leave fails if the node has stopped without it") {
    sender_and_member s;
    s.sender.stop();
    CHECK(s.leave().error() == net_error::stopped);
}

TEST_CASE("a node that never had a peer leaves without a notice") {
    asio::io_context loop;
    node alone = make(loop.get_executor(), quick("alone"));
    int notices = 0;
    alone.on_notice([&](peerkit::discovery::notice const& n) {
        if (n.what == net_error::not_delivered) ++notices;
    });
    REQUIRE(alone.start());
    REQUIRE(alone.put("key", "value"));
    alone.leave(asio::detached);
    REQUIRE(eventually(loop, [&] { return !alone.running(); }));
    CHECK(notices == 0);
}

TEST_CASE("a node whose only peer seems dead warns about its unacknowledged entry") {
    sender_and_member s;
    s.member.stop();
    REQUIRE(eventually(s.loop, [&] { return s.sender.alive_count() == 1; }));
    REQUIRE(s.sender.put("key", "value"));
    CHECK(s.leave().error().field() == "entries");
    REQUIRE(s.notices.size() == 1);
    CHECK(s.notices[0].ends_with("(entries: 1)"));
}

TEST_CASE("a draining node rejects new work") {
    sender_and_member s;
    s.sender.request(s.member.id(), "silent", "", 1min, asio::detached);
    s.sender.leave(asio::detached);
    run_ready(s.loop);
    CHECK(s.sender.put("key", "value").error() == peerkit::gossip::gossip_error::not_running);
    CHECK(s.sender.broadcast("count", "").error() == peerkit::gossip::gossip_error::not_running);
    CHECK(s.sender.send_message(s.member.id(), "count", "").error() == peerkit::gossip::gossip_error::not_running);
}

TEST_CASE("a flush fails when its node stops") {
    sender_and_member s;
    s.sender.request(s.member.id(), "silent", "", 1min, asio::detached);
    s.member.on_topic("silent", [&](incoming const&) { s.sender.stop(); });
    CHECK(s.flush(1min).error() == net_error::stopped);
}

TEST_CASE("a flush that times out reports the remaining backlog") {
    sender_and_member s;
    auto const source = s.sender.add_backlog([](bool) { return [] { return std::size_t{7}; }; });
    auto const done = s.flush(20ms);
    REQUIRE_FALSE(done);
    CHECK(done.error().field() == "backlog");
    CHECK(done.error().position() == 7);
}

TEST_CASE("a flush ignores a backlog source that has been destroyed") {
    sender_and_member s;
    s.sender.add_backlog([](bool) { return [] { return std::size_t{7}; }; }).reset();
    CHECK(s.flush(1min));
}

TEST_CASE("a node sends its backlog before it leaves") {
    sender_and_member s;
    std::size_t left = 1;
    auto const source = s.sender.add_backlog([&](bool) {
        peerkit::net::outgoing_request const last{
            .to = s.member.id(), .topic = "count", .timeout = 1min, .confirm_only = true, .while_leaving = true};
        s.sender.request(last, [&](auto const&) { left = 0; });
        return [&] { return left; };
    });
    CHECK(s.leave());
    CHECK(s.received == 1);
}
