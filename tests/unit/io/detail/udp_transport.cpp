// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of datagrams over a socket, without a node.
#include <peerkit/io/detail/udp_transport.hpp>

#include "unit/net/support.hpp"

#include <peerkit/io/detail/port_pair.hpp>

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using namespace peerkit;

namespace {

struct end {
    asio::io_context& loop;
    net::port_pair sockets = open();
    std::shared_ptr<net::traffic> counted = std::make_shared<net::traffic>();
    net::udp_transport transport{std::move(sockets.datagrams()), sockets.system_family(), 4, counted};

    [[nodiscard]] net::port_pair open() {
        net::listen_options where;
        where.address = ip_address::v4(127, 0, 0, 1);
        where.port = 0;
        return net::port_pair::open(loop.get_executor(), where).value();
    }
};

} // namespace

TEST_CASE("what is sent before a flush arrives together, and can be answered from where it is taken") {
    asio::io_context loop;
    end one{loop}, two{loop};
    std::vector<std::string> heard;
    std::size_t answers = 0, most = 0;
    two.transport.start([&](std::span<net::arrived_datagram const> arrived) {
        most = std::max(most, arrived.size());
        for (auto const& d : arrived) {
            CHECK(d.from == one.sockets.local());
            heard.emplace_back(as_text(d.bytes));
            two.transport.send(d.from, d.bytes);
        }
        two.transport.flush();
    });
    one.transport.start([&](auto arrived) { answers += arrived.size(); });
    for (char const* text : {"a", "b", "c"}) one.transport.send(two.sockets.local(), as_bytes(text));
    CHECK(one.counted->datagrams_sent == 0);
    one.transport.flush();
    CHECK(one.counted->datagrams_sent == 3);
    CHECK(eventually(loop, [&] { return answers == 3; }));
    CHECK(heard == std::vector<std::string>{"a", "b", "c"});
    CHECK(most == 3);
    one.transport.stop();
    two.transport.stop();
    CHECK(runs_out(loop));
}

TEST_CASE("after the loop was held up, all datagrams that wait are taken before a timer that is due") {
    asio::io_context loop;
    end one{loop}, two{loop};
    std::size_t heard = 0;
    two.transport.start([&](auto arrived) { heard += arrived.size(); });
    auto const send = [&](int count) {
        for (int i = 0; i < count; ++i) one.transport.send(two.sockets.local(), as_bytes("a"));
        one.transport.flush();
    };
    send(1);
    REQUIRE(eventually(loop, [&] { return heard == 1; }));
    send(50);
    std::this_thread::sleep_for(std::chrono::milliseconds{50});
    std::optional<std::size_t> heard_before_timer;
    asio::steady_timer timer{loop, std::chrono::seconds{0}};
    timer.async_wait([&](asio::error_code) { heard_before_timer = heard; });
    REQUIRE(eventually(loop, [&] { return heard_before_timer.has_value(); }));
    CHECK(heard_before_timer == 51);
}

TEST_CASE("a datagram that is too large is dropped and counted, and the next one arrives") {
    asio::io_context loop;
    end two{loop};
    std::vector<std::size_t> sizes;
    two.transport.start([&](std::span<net::arrived_datagram const> arrived) {
        for (auto const& d : arrived) sizes.push_back(d.bytes.size());
    });
    asio::ip::udp::socket other{loop, asio::ip::udp::v4()};
    for (std::size_t const size : {std::size_t{9000}, limits::datagram + 1, limits::datagram}) {
        std::uint64_t const before = two.counted->datagrams_received;
        other.send_to(asio::buffer(std::string(size, 'x')), net::to_asio<asio::ip::udp>(two.sockets.local()));
        REQUIRE(eventually(loop, [&] { return two.counted->datagrams_received > before; }));
    }
    CHECK(sizes == std::vector{limits::datagram});
    CHECK(two.counted->oversize == 2);
}

TEST_CASE("a transport may be stopped from where datagrams are taken, which then happens no more") {
    asio::io_context loop;
    end one{loop}, two{loop};
    auto const watched = std::make_shared<int>(0);
    two.transport.start([&, watched](auto) {
        ++*watched;
        two.transport.stop();
    });
    one.transport.send(two.sockets.local(), as_bytes("a"));
    one.transport.flush();
    CHECK(eventually(loop, [&] { return *watched == 1; }));
    CHECK(runs_out(loop));
    CHECK(watched.use_count() == 1); // the taker is gone, too
}

TEST_CASE("what a taker throws leaves run") {
    asio::io_context loop;
    end one{loop}, two{loop};
    two.transport.start([](auto) { throw std::runtime_error{"host"}; });
    one.transport.send(two.sockets.local(), as_bytes("a"));
    one.transport.flush();
    CHECK_THROWS_WITH(eventually(loop, [] { return false; }), "host");
}

#if defined(__linux__) // macOS has no 127.0.0.2, and Wine ignores the source address
TEST_CASE("a wildcard socket replies from the address that was asked") {
    for (ip_family const family : {ip_family::v4, ip_family::none}) {
        asio::io_context loop;
        auto sockets = net::port_pair::open(loop.get_executor(), {.port = 0, .family = family}).value();
        net::udp_transport server{std::move(sockets.datagrams()), sockets.system_family(), 4};
        server.start([&](std::span<net::arrived_datagram const> arrived) {
            for (auto const& d : arrived) server.send(d.from, d.bytes);
            server.flush();
        });
        end client{loop};
        std::vector<ip_endpoint> asked, answered;
        client.transport.start([&](std::span<net::arrived_datagram const> arrived) {
            for (auto const& d : arrived) answered.push_back(d.from);
        });
        for (char const* const address : {"127.0.0.2", "127.0.0.3", "127.0.0.1"}) {
            asked.push_back({ip_address::parse(address).value(), sockets.local().port});
            client.transport.send(asked.back(), as_bytes("a"));
            client.transport.flush();
            REQUIRE(eventually(loop, [&] { return answered.size() == asked.size(); }));
        }
        CHECK(answered == asked);
    }
}
#endif

#if defined(__linux__)
TEST_CASE("a transport reports addresses at which no program listens, and loses no datagram because of that") {
    asio::io_context loop;
    end one{loop}, two{loop}, ended{loop};
    ip_endpoint const gone = ended.sockets.local();
    ended.transport.stop();
    std::vector<ip_endpoint> reported;
    std::size_t heard = 0;
    one.transport.report_unreachable([&](ip_endpoint const& where) { reported.push_back(where); });
    one.transport.start([](auto) {});
    two.transport.start([&](auto arrived) { heard += arrived.size(); });
    loop.poll();
    for (int i = 0; i < 3; ++i) {
        one.transport.send(gone, as_bytes("a"));
        one.transport.send(two.sockets.local(), as_bytes("b"));
    }
    one.transport.flush();
    CHECK(eventually(loop, [&] { return heard == 3 && reported.size() == 3; }));
    one.transport.send(gone, as_bytes("a")); // no later datagram fails because of this one
    one.transport.flush();
    CHECK(eventually(loop, [&] { return reported.size() == 4; }));
    CHECK(reported == std::vector(4, gone));
    CHECK(one.counted->send_errors == 0);
    CHECK(one.counted->receive_errors == 0);
    one.transport.stop();
    two.transport.stop();
    CHECK(runs_out(loop));
}
#endif
