// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of when and where the handlers of requests run.
#include <peerkit/net/detail/node/response_dispatcher.hpp>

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

using answer_or_error = peerkit::result<std::vector<std::byte>>;

struct some_callers {
    asio::io_context loop;
    response_dispatcher callers;
    std::string order;

    template <typename Handler>
    void wait_for(request_id id, Handler handler) {
        peerkit::net::start_operation<answer_or_error>(
            loop.get_executor(), [this, id](auto by) { callers.add(id, std::move(by)); }, std::move(handler));
    }
    [[nodiscard]] auto notes(char name) {
        return [this, name](answer_or_error const&) { order += name; };
    }
    /// Finishes requests 1 and 2, as input from the network does.
    void answer_both() {
        (void)callers.answer_after(loop.get_executor(), [this] {
            callers.finish(request_id{1}, {});
            callers.finish(request_id{2}, {});
            order += '.';
        });
    }
};

/// Two nodes of which `b` answers.
struct echo_pair : three_nodes {
    echo_pair() {
        REQUIRE(b.on_message("echo", [](peerkit::gossip::incoming const& m) { return std::string{m.text()}; }));
    }
};

} // namespace

TEST_CASE("handlers of answers from the network run after the node's own work, without a turn of the loop") {
    some_callers s;
    s.wait_for(request_id{1}, s.notes('a'));
    s.wait_for(request_id{2}, s.notes('b'));
    s.answer_both();
    CHECK(s.order == ".ab");
}

TEST_CASE("the handler of a request that ends at any other time is posted") {
    some_callers s;
    s.wait_for(request_id{1}, s.notes('a'));
    s.callers.finish(request_id{1}, {});
    CHECK(s.order.empty());
    s.loop.run();
    CHECK(s.order == "a");
}

TEST_CASE("a handler with an executor of its own gets its answer there") {
    some_callers s;
    asio::io_context other;
    s.wait_for(request_id{1}, asio::bind_executor(asio::any_io_executor{other.get_executor()}, s.notes('a')));
    s.answer_both();
    s.loop.run();
    CHECK(s.order == ".");
    other.run();
    CHECK(s.order == ".a");
}

TEST_CASE("answers that have arrived are not lost when the node's own work throws") {
    some_callers s;
    s.wait_for(request_id{1}, s.notes('a'));
    auto const fails = [&] {
        s.callers.finish(request_id{1}, {});
        throw std::runtime_error{"an event handler"};
    };
    CHECK_THROWS_AS((void)s.callers.answer_after(s.loop.get_executor(), fails), std::runtime_error);
    s.loop.run();
    CHECK(s.order == "a");
}

TEST_CASE("requests are collected only within a handler, and only on its thread") {
    some_callers s;
    bool here = false, on_other_thread = true;
    s.wait_for(request_id{1}, [&](answer_or_error const&) {
        here = s.callers.collecting() != nullptr;
        std::thread{[&] { on_other_thread = s.callers.collecting() != nullptr; }}.join();
    });
    s.answer_both();
    CHECK(here);
    CHECK_FALSE(on_other_thread);
    CHECK(s.callers.collecting() == nullptr);
}

TEST_CASE("an exception in the handler of an answer leaves run(), and the node goes on") {
    echo_pair s;
    s.a.request(s.b.id(), "echo", "1", [](answer_or_error const&) { throw std::runtime_error{"the caller"}; });
    CHECK_THROWS_AS((void)eventually(s.loop, [] { return false; }), std::runtime_error);

    std::optional<answer_or_error> next;
    s.a.request(s.b.id(), "echo", "2", [&](answer_or_error got) { next = std::move(got); });
    REQUIRE(eventually(s.loop, [&] { return next.has_value(); }));
    CHECK(next->has_value());
}

TEST_CASE("a request that a handler makes before it destroys the node ends with net_error::stopped") {
    echo_pair s;
    std::optional<node> asking{std::move(s.a)};
    std::optional<answer_or_error> next;
    asking->request(s.b.id(), "echo", "1", [&](answer_or_error const&) {
        asking->request(s.b.id(), "echo", "2", [&](answer_or_error got) { next = std::move(got); });
        asking.reset();
    });
    REQUIRE(eventually(s.loop, [&] { return next.has_value(); }));
    REQUIRE_FALSE(next->has_value());
    CHECK(next->error() == peerkit::net::net_error::stopped);
}
