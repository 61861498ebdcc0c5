// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a node runs: threads and strands, stops at bad moments, handlers that misbehave, a deaf UDP socket.
#include <peerkit/node/io/node_runtime.hpp>

#include <peerkit/node/node_logic.hpp>

#include "unit/net/nodes.hpp"

#include <asio/bind_executor.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/post.hpp>
#include <asio/strand.hpp>
#include <asio/use_future.hpp>
#include <doctest/doctest.h>

#include <sys/socket.h>
#if defined(__linux__)
#    include <linux/filter.h>
#endif

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using names_list = std::vector<std::string>;

namespace {

/// One run begins with a notice and a call of the host's own.
struct caller {
    std::vector<ip_endpoint> where;
    std::function<void()> call;

    [[nodiscard]] std::string_view name() const noexcept { return "caller"; }
    [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point now) {
        if (call) call();
        return seeds{where}.begin(now).with(
            {peerkit::discovery::notice::severity::info, peerkit::discovery::discovery_error::stalled, "begins"});
    }
    [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket, peerkit::discovery::outcome const&,
                                                  peerkit::time_point) {
        return peerkit::discovery::step::found({});
    }
};

/// A node that calls `act` once, from one kind of handler. Another one makes that happen.
struct interrupted {
    enum kind { event_told, changes, notice, entry, message, coroutine, strategy, kinds };

    interrupted(kind from, std::function<void(interrupted&)> act) : other{make(loop.get_executor(), quick("other"))} {
        auto const once = [this, act = std::move(act)] {
            if (!std::exchange(called, true)) act(*this);
        };
        node_config config = quick("self");
        config.discovery = caller{{other.local()}, from == strategy ? std::function<void()>{once} : nullptr};
        self = std::make_unique<node>(make(loop.get_executor(), std::move(config)));
        switch (from) {
        case event_told: self->on_event([once](event const&) { once(); }); break;
        case changes: self->on_changes([once](auto) { once(); }, {.quiet = 1ms, .longest = 5ms}); break;
        case notice: self->on_notice([once](auto const&) { once(); }); break;
        case entry: self->on_entry("", [once](auto const&) { once(); }); break;
        case message: REQUIRE(self->on_message("call", [once](auto const&) { once(); })); break;
        case coroutine: {
            auto const handler = [once](peerkit::net::message) -> asio::awaitable<void> {
                once();
                co_return;
            };
            REQUIRE(self->on_message("call", handler));
            break;
        }
        default: break;
        }
        other.on_event([this](event const& e) {
            if (e.kind != event_kind::member_up) return;
            CHECK(other.put("key", {}));
            CHECK(other.broadcast("call", {}));
        });
    }
    /// Runs both nodes until the handler was called. Gives whether its exception came out of `start` or `run`.
    bool run() {
        try {
            bool const started = other.start() && self->start();
            REQUIRE(started);
            bool const over = eventually(loop, [&] { return called && !(self && self->running()); });
            CHECK(over);
            run_ready(loop); // what a coroutine threw comes after it has ended
        } catch (std::runtime_error const&) {
            return true;
        }
        return false;
    }
    void end() {
        CHECK(called);
        CHECK(other.running());
        other.stop();
        if (self) self->stop();
        CHECK(runs_out(loop, 10s));
    }

    asio::io_context loop;
    node other;
    std::unique_ptr<node> self;
    bool called = false;
};

} // namespace

TEST_CASE("nodes on strands of a loop that several threads run") {
    asio::io_context loop;
    constexpr std::size_t count = 5;
    auto const guard = asio::make_work_guard(loop);
    std::vector<std::thread> threads;
    for (int i = 0; i < 4; ++i) threads.emplace_back([&loop] { loop.run(); });

    std::vector<asio::strand<asio::io_context::executor_type>> strands;
    std::vector<std::unique_ptr<node>> nodes;
    std::atomic<int> ups{0};
    std::vector<ip_endpoint> first;
    for (std::size_t i = 0; i < count; ++i) {
        strands.push_back(asio::make_strand(loop));
        std::string name = "n";
        name += std::to_string(i);
        auto config = quick(std::move(name), first);
        config.schedule.refresh = 500ms;
        nodes.push_back(std::make_unique<node>(make(strands.back(), std::move(config))));
        if (i == 0) first = {nodes[0]->local()};
    }
    /// Calls on a node happen on its strand.
    auto const on = [&](std::size_t i, auto call) {
        return asio::post(strands[i], asio::use_future([&, i] { return call(*nodes[i]); })).get();
    };
    for (std::size_t i = 0; i < count; ++i) {
        on(i, [&](node& n) {
            n.on_event([&](event const& e) { ups += e.kind == event_kind::member_up ? 1 : 0; });
            REQUIRE(n.start());
            return true;
        });
    }
    auto const all_see = [&](std::size_t alive) {
        auto const end = steady::now() + patience;
        for (;;) {
            bool all = true;
            for (std::size_t i = 0; i < count; ++i) {
                all = all && (!nodes[i] || on(i, [](node& n) { return n.alive_count(); }) == alive);
            }
            if (all || steady::now() > end) return all;
            std::this_thread::sleep_for(5ms);
        }
    };
    CHECK(all_see(count));
    CHECK(ups >= static_cast<int>(count * (count - 1)));

    // A goodbye may be awaited from anywhere; here from the loop itself, beside the strand.
    asio::co_spawn(loop, nodes[4]->leave(), asio::use_future).get();
    on(4, [&](node&) {
        nodes[4].reset();
        return true;
    });
    CHECK(all_see(count - 1));
    for (std::size_t i = 0; i < 4; ++i) {
        on(i, [&](node&) {
            nodes[i].reset();
            return true;
        });
    }
    loop.stop();
    for (std::thread& t : threads) t.join();
}

TEST_CASE("a goodbye with nobody there, and one that is cut short by a stop, come to an end") {
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    REQUIRE(a.start());
    int ended = 0;
    spawn_on(loop, a.leave(), [&](std::exception_ptr, auto const&) { ++ended; });
    spawn_on(loop, a.leave(), [&](std::exception_ptr, auto const&) { ++ended; });
    CHECK(runs_out(loop));
    CHECK(ended == 2);

    node b = make(loop.get_executor(), quick("b"));
    node c = make(loop.get_executor(), quick("c", {b.local()}));
    REQUIRE(b.start());
    REQUIRE(c.start());
    CHECK(eventually(loop, [&] { return b.alive_count() == 2; }));
    spawn_on(loop, b.leave(), [&](std::exception_ptr, auto const&) { ++ended; });
    loop.poll();
    b.stop();
    c.stop();
    CHECK(runs_out(loop));
    CHECK(ended == 3);

    // Before the start there is nobody to say goodbye to.
    node d = make(loop.get_executor(), quick("d"));
    spawn_on(loop, d.leave(), [&](std::exception_ptr, auto const&) { ++ended; });
    CHECK(runs_out(loop));
    CHECK(ended == 4);
    CHECK(d.start().error() == peerkit::net::net_error::stopped);
}

TEST_CASE("a handler may call, stop and destroy the node it is told of") {
    asio::io_context loop;
    auto a = std::make_unique<node>(make(loop.get_executor(), quick("a")));
    node b = make(loop.get_executor(), quick("b", {a->local()}));
    int events = 0;
    a->on_event([&](event const& e) {
        ++events;
        if (e.kind != event_kind::member_up) return;
        peerkit::description changed;
        changed.name = "renamed";
        CHECK(a->update(changed));
        CHECK(a->contact(b.local()));
        CHECK(a->members().size() == 2);
        a.reset();
    });
    REQUIRE(a->start());
    REQUIRE(b.start());
    CHECK(eventually(loop, [&] { return a == nullptr; }));
    int const seen = events;
    loop.run_for(50ms);
    CHECK(events == seen);
    b.stop();
    CHECK(runs_out(loop, 10s));
}

TEST_CASE("an exception of a handler stops the node and leaves run()") {
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    node b = make(loop.get_executor(), quick("b", {a.local()}));
    a.on_event([](event const& e) {
        if (e.kind == event_kind::member_up) throw std::runtime_error{"a careless host"};
    });
    REQUIRE(a.start());
    REQUIRE(b.start());
    bool thrown = false;
    try {
        (void)eventually(loop, [] { return false; }, 10s);
    } catch (std::runtime_error const&) {
        thrown = true;
    }
    CHECK(thrown);
    CHECK_FALSE(a.running());
    CHECK(b.running());
    b.stop();
    CHECK(runs_out(loop, 10s));
}

TEST_CASE("an exception of a handler of the node's own news stops it and reaches the caller of start() or run()") {
    for (int kind = 0; kind < interrupted::kinds; ++kind) {
        if (kind == interrupted::entry || kind == interrupted::message || kind == interrupted::coroutine) continue;
        CAPTURE(kind);
        interrupted one{static_cast<interrupted::kind>(kind),
                        [](interrupted&) { throw std::runtime_error{"a careless host"}; }};
        CHECK(one.run());
        CHECK_FALSE(one.self->running());
        CHECK(one.self->start().error() == peerkit::net::net_error::stopped);
        one.end();
    }
}

TEST_CASE("any handler may put another node in the place of the one that calls it") {
    for (int kind = 0; kind < interrupted::kinds; ++kind) {
        CAPTURE(kind);
        interrupted one{static_cast<interrupted::kind>(kind),
                        [](interrupted& it) { *it.self = make(it.loop.get_executor(), quick("next")); }};
        CHECK_FALSE(one.run());
        CHECK(one.self->start());
        CHECK(one.self->running());
        one.end();
    }
}

TEST_CASE("any handler may have the node leave") {
    for (int kind = 0; kind < interrupted::kinds; ++kind) {
        CAPTURE(kind);
        interrupted one{static_cast<interrupted::kind>(kind),
                        [](interrupted& it) { spawn_on(it.loop, it.self->leave()); }};
        CHECK_FALSE(one.run());
        one.end();
    }
}

TEST_CASE("a context destroyed under running nodes takes everything with it") {
    auto loop = std::make_unique<asio::io_context>();
    {
        node a = make(loop->get_executor(), quick("a"));
        node b = make(loop->get_executor(), quick("b", {a.local()}));
        REQUIRE(a.start());
        REQUIRE(b.start());
        CHECK(eventually(*loop, [&] { return a.sockets().streams_accepted > 0; }));
        spawn_on(*loop, b.leave());
        loop->run_for(1ms);
    } // stopped, but what was under way has not been told yet
    loop.reset();
}

TEST_CASE("notices of a strategy and trouble with the store reach the host, and the node runs") {
    struct talkative {
        [[nodiscard]] std::string_view name() const noexcept { return "talkative"; }
        [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point) {
            return peerkit::discovery::step::failed(peerkit::discovery::discovery_error::not_running)
                .with({peerkit::discovery::notice::severity::warning, peerkit::discovery::discovery_error::not_running,
                       "me"});
        }
        [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket, peerkit::discovery::outcome const&,
                                                      peerkit::time_point) {
            return peerkit::discovery::step::found({});
        }
    };
    struct broken_store {
        [[nodiscard]] std::string_view name() const noexcept { return "broken"; }
        [[nodiscard]] peerkit::result<void> claim() { return {}; }
        [[nodiscard]] peerkit::result<peerkit::store::loaded_state> load() { return refusal(); }
        [[nodiscard]] peerkit::result<void> save(peerkit::store::stored_state const&) { return refusal(); }
        [[nodiscard]] static tl::unexpected<peerkit::error> refusal() {
            return peerkit::fail(peerkit::store::store_error::read_only, 30, "open");
        }
    };
    asio::io_context loop;
    node_config config = quick("a");
    config.discovery = talkative{};
    config.store = broken_store{};
    node a = make(loop.get_executor(), std::move(config));
    std::vector<std::string> told;
    std::size_t about_store = 0;
    a.on_notice([&](peerkit::discovery::notice const& n) {
        told.push_back(n.text);
        about_store += n.what == peerkit::store::store_error::read_only ? 1U : 0U;
    });
    std::optional<peerkit::error> failed;
    a.on_event([&](event const& e) {
        if (e.kind == event_kind::discovery_failed) failed = e.what;
    });
    REQUIRE(a.start());
    CHECK(eventually(loop, [&] { return failed.has_value(); }));
    CHECK(*failed == peerkit::discovery::discovery_error::not_running);
    CHECK(std::find(told.begin(), told.end(), "me") != told.end());
    CHECK(eventually(loop, [&] { return a.logic().listening(); })); // without waiting for the store any longer
    CHECK(about_store == 1); // of the load; the save that failed for the same reason is no news
    CHECK(a.memory().trouble == peerkit::error{peerkit::store::store_error::read_only, 30, "open"});
    CHECK(a.memory().saves == 0);
    a.stop();
    CHECK(runs_out(loop, 10s));
}

#if defined(__linux__)
TEST_CASE("a member that datagrams do not reach stays a member by its streams") {
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    node deaf = make(loop.get_executor(), quick("deaf", {a.local()}));
    // The system drops every datagram for it, as a firewall would.
    sock_filter drop_all[] = {{BPF_RET | BPF_K, 0, 0, 0}};
    sock_fprog const program{1, drop_all};
    REQUIRE(::setsockopt(deaf.datagram_handle(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0);
    bool blocked = false, dead = false;
    a.on_event([&](event const& e) {
        blocked = blocked || e.kind == event_kind::datagrams_blocked;
        dead = dead || e.kind == event_kind::member_dead;
    });
    deaf.on_event([&](event const& e) { dead = dead || e.kind == event_kind::member_dead; });
    REQUIRE(a.start());
    REQUIRE(deaf.start());
    CHECK(eventually(loop, [&] { return a.alive_count() == 2 && deaf.alive_count() == 2; }));
    (void)eventually(loop, [&] { return dead; }, 6s); // a dozen probe periods
    CHECK_FALSE(dead);
    CHECK(eventually(loop, [&] { return blocked; }));
    CHECK(a.alive_count() == 2);
    CHECK(deaf.alive_count() == 2);
    CHECK(deaf.sockets().datagrams_received == 0);
    CHECK(a.counters().probes_by_stream > 0);
}
#endif
