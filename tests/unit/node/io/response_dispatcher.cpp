// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of when and where response handlers run.
#include <peerkit/node/io/response_dispatcher.hpp>

#include "unit/net/nodes.hpp"

#include <asio/bind_executor.hpp>
#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::gossip::request_id;
using peerkit::net::detail::response_dispatcher;

namespace {

using response_or_error = peerkit::result<std::vector<std::byte>>;

struct dispatcher_fixture {
    asio::io_context loop;
    response_dispatcher dispatcher;
    std::string order;

    template <typename Handler>
    void wait_for(request_id id, Handler handler) {
        peerkit::net::start_operation<response_or_error>(
            loop.get_executor(), [this, id](auto operation) { dispatcher.add(id, std::move(operation)); },
            std::move(handler));
    }
    [[nodiscard]] auto recorder(char name) {
        return [this, name](response_or_error const&) { order += name; };
    }
    /// Finishes requests 1 and 2, as input from the network does.
    void finish_both() {
        (void)dispatcher.complete_after(loop.get_executor(), [this] {
            dispatcher.finish(request_id{1}, {});
            dispatcher.finish(request_id{2}, {});
            order += '.';
        });
    }
};

/// A cluster in which `b` echoes requests.
struct echo_pair : three_nodes {
    echo_pair() {
        REQUIRE(b.on_message("echo", [](peerkit::gossip::incoming const& m) { return std::string{m.text()}; }));
    }
};

} // namespace

TEST_CASE("handlers of network responses run inline, after the node has processed its input") {
    dispatcher_fixture s;
    s.wait_for(request_id{1}, s.recorder('a'));
    s.wait_for(request_id{2}, s.recorder('b'));
    s.finish_both();
    CHECK(s.order == ".ab");
}

TEST_CASE("the handler of a request that finishes at any other time is posted") {
    dispatcher_fixture s;
    s.wait_for(request_id{1}, s.recorder('a'));
    s.dispatcher.finish(request_id{1}, {});
    CHECK(s.order.empty());
    s.loop.run();
    CHECK(s.order == "a");
}

TEST_CASE("a handler with its own executor runs there") {
    dispatcher_fixture s;
    asio::io_context other;
    s.wait_for(request_id{1}, asio::bind_executor(asio::any_io_executor{other.get_executor()}, s.recorder('a')));
    s.finish_both();
    s.loop.run();
    CHECK(s.order == ".");
    other.run();
    CHECK(s.order == ".a");
}

TEST_CASE("responses that have arrived survive an exception in the node") {
    dispatcher_fixture s;
    s.wait_for(request_id{1}, s.recorder('a'));
    auto const fails = [&] {
        s.dispatcher.finish(request_id{1}, {});
        throw std::runtime_error{"an event handler"};
    };
    CHECK_THROWS_AS((void)s.dispatcher.complete_after(s.loop.get_executor(), fails), std::runtime_error);
    s.loop.run();
    CHECK(s.order == "a");
}

TEST_CASE("follow-up requests are batched only inside a handler, and only on its thread") {
    dispatcher_fixture s;
    bool here = false, on_other_thread = true;
    s.wait_for(request_id{1}, [&](response_or_error const&) {
        here = s.dispatcher.follow_up_batch() != nullptr;
        std::thread{[&] { on_other_thread = s.dispatcher.follow_up_batch() != nullptr; }}.join();
    });
    s.finish_both();
    CHECK(here);
    CHECK_FALSE(on_other_thread);
    CHECK(s.dispatcher.follow_up_batch() == nullptr);
}

TEST_CASE("an exception in a response handler propagates out of run() without stopping the node") {
    echo_pair s;
    s.a.request(s.b.id(), "echo", "1", [](response_or_error const&) { throw std::runtime_error{"the caller"}; });
    CHECK_THROWS_AS((void)eventually(s.loop, [] { return false; }), std::runtime_error);

    std::optional<response_or_error> next;
    s.a.request(s.b.id(), "echo", "2", [&](response_or_error got) { next = std::move(got); });
    REQUIRE(eventually(s.loop, [&] { return next.has_value(); }));
    CHECK(next->has_value());
}

TEST_CASE("a follow-up request fails with net_error::stopped if its handler destroys the node") {
    echo_pair s;
    std::optional<node> asking{std::move(s.a)};
    std::optional<response_or_error> next;
    asking->request(s.b.id(), "echo", "1", [&](response_or_error const&) {
        asking->request(s.b.id(), "echo", "2", [&](response_or_error got) { next = std::move(got); });
        asking.reset();
    });
    REQUIRE(eventually(s.loop, [&] { return next.has_value(); }));
    REQUIRE_FALSE(next->has_value());
    CHECK(next->error() == peerkit::net::net_error::stopped);
}
