// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of waiting for what Asio has not opened.
#include <peerkit/sys/async.hpp>

#include <doctest/doctest.h>

#include "unit/net/support.hpp"

#include <asio/ip/udp.hpp>
#include <asio/read.hpp>

#include <array>
#include <cerrno>
#include <optional>
#include <string>

using namespace peerkit;

TEST_CASE("a watch wakes for a datagram, also for one that came before, and leaves the socket open") {
    asio::io_context loop;
    sys::owned_socket const socket = sys::open_datagram_socket(AF_INET);
    ip_endpoint const where{ip_address::v4(127, 0, 0, 1), net_test::free_port()};
    sockaddr_storage name{};
    socklen_t const size = sys::to_system(where, AF_INET, name);
    REQUIRE(::bind(socket.get(), reinterpret_cast<sockaddr const*>(&name), size) == 0);
    REQUIRE(sys::set_non_blocking(socket.get()));
    sys::socket_watch watch{loop.get_executor()};
    REQUIRE(watch.begin(socket.get()) == 0);
    std::optional<asio::error_code> woken;
    auto const wait = [&] {
        woken.reset();
        watch.async_wait_to_read([&](asio::error_code ec) { woken = ec; });
    };
    auto const wakes = [&](auto limit) { return net_test::eventually(loop, [&] { return woken.has_value(); }, limit); };

    wait();
    CHECK_FALSE(wakes(std::chrono::milliseconds{50}));
    asio::ip::udp::socket sender{loop, asio::ip::udp::v4()};
    sender.send_to(asio::buffer("a", 1), {asio::ip::address_v4::loopback(), where.port});
    REQUIRE(wakes(net_test::patience));
    wait();
    REQUIRE(wakes(net_test::patience));
    CHECK_FALSE(*woken);

    watch.end();
    CHECK(sys::peek(socket.get()) == sys::waiting::bytes);
}

TEST_CASE("the end of a pipe is reported as an end") {
    asio::io_context loop;
    sys::pipe pipe;
    REQUIRE(pipe.open_to_read() == 0);
    REQUIRE(sys::write_all(pipe.write_end.get(), as_bytes("abc")) == 0);
    pipe.write_end.reset();
    sys::async_pipe<> from{loop.get_executor(), pipe.read_end.release()};
    std::string text;
    asio::error_code ended;
    asio::async_read(from, asio::dynamic_buffer(text), [&](asio::error_code ec, std::size_t) { ended = ec; });
    REQUIRE(net_test::runs_out(loop));
    CHECK(text == "abc");
    CHECK(sys::is_end(ended));
}

TEST_CASE("the longest path of a local service can be tried") {
    asio::io_context loop;
    sys::local_stream stream{loop.get_executor()};
    CHECK(net_test::finish(loop, sys::connect_local(stream, std::string(sys::longest_local_path, 'a'))));
}

TEST_CASE("a watch says why the system refuses a socket") {
    asio::io_context loop;
    sys::socket_watch watch{loop.get_executor()};
    sys::socket_handle const closed = sys::open_datagram_socket(AF_INET).get();
    int const why = watch.begin(closed);
    CHECK((why == EBADF || why == ENOTSOCK));
}
