// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of several name servers: who is asked when, and that a late answer counts whichever server was asked since.
#include <peerkit/net/detail/discovery/cares_group.hpp>

#include "support/dns_server.hpp"
#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

using namespace net_test;
using peerkit::byte_view;
using peerkit::net::cares_group;
using peerkit::wire::dns_type;
using peerkit_test::dns_query;
using peerkit_test::dns_replies;
using peerkit_test::dns_reply;
using peerkit_test::dns_server;

namespace {

dns_replies good(dns_query const& query) {
    return {dns_reply{query}.address(query.name.to_string(), "192.0.2.1").bytes()};
}
dns_replies failing(dns_query const& query) { return {dns_reply{query, 2}.bytes()}; }
dns_replies silent(dns_query const&) { return {}; }

struct world {
    asio::io_context loop;
    std::shared_ptr<cares_group> group;
    std::vector<int> statuses;

    explicit world(std::string const& servers, std::chrono::milliseconds timeout)
        : group{cares_group::open(loop.get_executor(), {.servers = servers, .server_timeout = timeout}).value()} {}
    void ask(char const* name) {
        group->ask(name, dns_type::a, [this](int status, byte_view) { statuses.push_back(status); });
    }
    bool answered() {
        return eventually(loop, [this] { return !statuses.empty(); });
    }
};

} // namespace

TEST_CASE("the answer of a slow server counts, although another one has been asked since") {
    std::atomic<bool> second_asked{false};
    dns_server slow{[&](dns_query const& query) {
        while (!second_asked) std::this_thread::sleep_for(1ms);
        return good(query);
    }};
    dns_server deaf{[&](dns_query const&) {
        second_asked = true;
        return dns_replies{};
    }};
    world w{slow.at() + "," + deaf.at(), 50ms};
    w.ask("slow.test");
    REQUIRE(w.answered());
    CHECK(w.statuses == std::vector<int>{ARES_SUCCESS});
    CHECK(w.group->under_way() == 0);
    // The other server is waited for no longer once nobody wants to know.
    w.group->cancel();
    CHECK(runs_out(w.loop));
    CHECK(w.statuses.size() == 1);
}

// c-ares 1.32 and later wait for five times the usual latency, at least 250 ms (src/lib/ares_metrics.c).
TEST_CASE("a server that usually is quick has the time it needs for a name that takes long") {
    dns_server server{[](dns_query const& query) {
        if (query.label() == "long" && query.times == 1) std::this_thread::sleep_for(1500ms);
        return good(query);
    }};
    world w{server.at(), 500ms};
    for (int i = 0; i < 4; ++i) w.ask("quick.test");
    CHECK(runs_out(w.loop));
    w.ask("long.test");
    CHECK(runs_out(w.loop));
    CHECK(w.statuses == std::vector<int>(5, ARES_SUCCESS));
}

TEST_CASE("a server that fails is followed by the next one at once, and the first failure is told if all fail") {
    dns_server bad{failing}, refusing{[](dns_query const& query) { return dns_replies{dns_reply{query, 5}.bytes()}; }};
    dns_server right{good};
    world w{bad.at() + "," + right.at(), 1h};
    w.ask("ok.test");
    CHECK(runs_out(w.loop));
    CHECK(w.statuses == std::vector<int>{ARES_SUCCESS});
    world all{bad.at() + "," + refusing.at(), 1h};
    all.ask("ok.test");
    CHECK(runs_out(all.loop));
    CHECK(all.statuses == std::vector<int>{ARES_ESERVFAIL});
}

TEST_CASE("a question to silent servers is answered when it is cancelled, and when the servers are forgotten") {
    dns_server one{silent}, two{silent};
    world w{one.at() + "," + two.at(), 10ms};
    w.ask("a.test");
    CHECK(eventually(w.loop, [&] { return two.queries() != 0; }));
    w.group->cancel();
    CHECK(w.statuses == std::vector<int>{ARES_ECANCELLED});
    CHECK(runs_out(w.loop));
    w.ask("b.test");
    w.group.reset();
    CHECK(w.statuses == std::vector<int>{ARES_ECANCELLED, ARES_EDESTRUCTION});
    CHECK(runs_out(w.loop));
}
