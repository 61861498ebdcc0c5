// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a channel of c-ares on Asio: every query is answered exactly once, and sockets go when nothing is under way.
#include <peerkit/discovery/io/cares_channel.hpp>

#include "support/dns_server.hpp"
#include "support/namespaces.hpp"
#include "support/skip.hpp"
#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::byte_view;
using peerkit::discovery::discovery_error;
using peerkit::net::cares_channel;
using peerkit::net::cares_options;
using peerkit::net::detail::parse_name_servers;
using peerkit::wire::dns_type;
using peerkit_test::dns_query;
using peerkit_test::dns_replies;
using peerkit_test::dns_reply;
using peerkit_test::dns_server;

namespace {

dns_replies answer(dns_query const& query) {
    if (query.label() == "silent") return {};
    if (query.label() == "long" && query.times == 1) std::this_thread::sleep_for(1500ms);
    if (query.label() == "none") return {dns_reply{query, 3}.bytes()};
    return {dns_reply{query}.address(query.name.to_string(), "192.0.2.1").bytes()};
}

struct world {
    dns_server server{answer};
    asio::io_context loop;
    std::shared_ptr<cares_channel> channel =
        cares_channel::open(loop.get_executor(), {}, parse_name_servers(server.at()).value()).value();
    std::vector<int> statuses;

    void ask(char const* name) {
        channel->ask(name, dns_type::a, [this](int status, byte_view reply) {
            CHECK(reply.empty() == (status != ARES_SUCCESS));
            statuses.push_back(status);
        });
    }
};

} // namespace

TEST_CASE("a query is answered with the reply, or with what went wrong") {
    world w;
    w.ask("ok.test");
    w.ask("none.test");
    CHECK(w.channel->under_way() == 2);
    // The sockets go with the last query: then the loop has nothing left to do.
    CHECK(runs_out(w.loop));
    CHECK(w.channel->under_way() == 0);
    CHECK(w.statuses.size() == 2);
    CHECK(std::count(w.statuses.begin(), w.statuses.end(), int{ARES_SUCCESS}) == 1);
    CHECK(std::count(w.statuses.begin(), w.statuses.end(), int{ARES_ENOTFOUND}) == 1);
    w.ask("ok.test");
    CHECK(runs_out(w.loop));
    CHECK(w.statuses.size() == 3);
}

TEST_CASE("an answer may lead to the next question") {
    world w;
    int asked = 0;
    std::function<void()> next = [&] {
        w.channel->ask("ok.test", dns_type::a, [&](int status, byte_view) {
            CHECK(status == ARES_SUCCESS);
            if (++asked < 5) next();
        });
    };
    next();
    CHECK(runs_out(w.loop));
    CHECK(asked == 5);
}

TEST_CASE("a channel that goes answers what is under way, and its loop has nothing left to do") {
    world w;
    w.ask("silent.test");
    run_ready(w.loop);
    w.channel.reset();
    CHECK(w.statuses == std::vector<int>{ARES_EDESTRUCTION});
    CHECK(runs_out(w.loop));
}

// c-ares 1.32 and later wait for five times the usual latency, at least 250 ms (src/lib/ares_metrics.c).
TEST_CASE("a server that usually is quick has the time it needs for a name that takes long") {
    world w;
    for (int i = 0; i < 4; ++i) w.ask("quick.test");
    CHECK(runs_out(w.loop));
    w.ask("long.test");
    CHECK(runs_out(w.loop));
    CHECK(w.statuses == std::vector<int>(5, ARES_SUCCESS));
}

#if defined(__linux__)

namespace {

/// Answers one query at a link-local address. Call it only inside `tests::in_own_network`.
void with_link_local_server(std::function<void(std::uint16_t port)> const& use) {
    REQUIRE(tests::set_loopback(true));
    int const udp = ::socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    sockaddr_in6 here{};
    here.sin6_family = AF_INET6;
    REQUIRE(::inet_pton(AF_INET6, "fe80::1", &here.sin6_addr) == 1);
    here.sin6_scope_id = ::if_nametoindex("lo");
    struct { // in6_ifreq of netdevice(7), which the C library does not declare
        in6_addr address;
        std::uint32_t prefix_length;
        int interface_index;
    } request{here.sin6_addr, 64, static_cast<int>(here.sin6_scope_id)};
    REQUIRE(::ioctl(udp, SIOCSIFADDR, &request) == 0);
    socklen_t size = sizeof here;
    // A new address is tentative at first.
    REQUIRE(becomes_true([&] { return ::bind(udp, reinterpret_cast<sockaddr*>(&here), size) == 0; }));
    REQUIRE(::getsockname(udp, reinterpret_cast<sockaddr*>(&here), &size) == 0);
    std::thread server{[udp] {
        std::array<std::byte, 512> bytes{};
        sockaddr_storage from{};
        socklen_t length = sizeof from;
        auto const got = ::recvfrom(udp, bytes.data(), bytes.size(), 0, reinterpret_cast<sockaddr*>(&from), &length);
        auto const message =
            peerkit::wire::dns_message_view::parse({bytes.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0))});
        peerkit::wire::dns_question question;
        if (!message || !message->questions().next(question)) return;
        dns_query const query{
            .id = message->header().id, .name = peerkit::wire::dns_name{question.name}, .type = question.type};
        auto const reply = dns_reply{query}.address(query.name.to_string(), "192.0.2.1").bytes();
        ::sendto(udp, reply.data(), reply.size(), 0, reinterpret_cast<sockaddr*>(&from), length);
    }};
    use(ntohs(here.sin6_port));
    ::shutdown(udp, SHUT_RDWR); // whoever still waits for the query
    server.join();
    ::close(udp);
}

} // namespace

// c-ares has known interfaces since 1.24 (src/lib/ares_update_servers.c); 1.18 passes such servers over in resolv.conf
// (src/lib/ares_init.c, config_nameserver). Routers announce link-local name servers, RFC 8106.
TEST_CASE("a name server at a link-local address is reached through its interface") {
    if (!has_ipv6()) return tests::skip("the loopback interface has no IPv6 address");
    tests::in_own_network([] {
        int status = -1;
        bool loop_ended = false;
        with_link_local_server([&](std::uint16_t port) {
            asio::io_context loop;
            dns_server const failing{[](dns_query const& query) { return dns_replies{dns_reply{query, 2}.bytes()}; }};
            auto const servers = parse_name_servers(failing.at() + ",[fe80::1%lo]:" + std::to_string(port)).value();
            auto const channel = cares_channel::open(loop.get_executor(), {}, servers);
            REQUIRE(channel);
            (*channel)->ask("ok.test", dns_type::a, [&status](int ended, byte_view) { status = ended; });
            loop_ended = runs_out(loop);
            REQUIRE(failing.queries() == 1);
        });
        REQUIRE(loop_ended);
        REQUIRE(status == ARES_SUCCESS);
    });
}

#endif
