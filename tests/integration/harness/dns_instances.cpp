// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers DNS questions about a service with more instances than a test can run as nodes.
// usage: dns_instances PORT COUNT. Instance N of the service "web" is webN at 10.7.(N / 250).(N % 250 + 1), port 8080.
#include <peerkit/core/bytes.hpp>
#include <peerkit/node/dns_zone.hpp>

#include <support/dns_members.hpp>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/read.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <string>
#include <utility>
#include <vector>

namespace {

using namespace peerkit;
using asio::ip::tcp;
using asio::ip::udp;

node::dns_zone zone_with(unsigned long count) {
    std::vector<peerkit_test::dns_member> members(count);
    for (std::uint16_t number = 0; peerkit_test::dns_member & one : members) {
        one.number = static_cast<std::uint16_t>(number + 1);
        one.address =
            ip_address::v4(10, 7, static_cast<std::uint8_t>(number / 250), static_cast<std::uint8_t>(number % 250 + 1));
        one.about = {.name = "web" + std::to_string(number++), .services = {{"web", 8080}}};
    }
    auto zone =
        node::dns_zone::make({.time_to_live = std::chrono::seconds{1}, .most_addresses = node::all_addresses}, 1)
            .value();
    zone.set_members(peerkit_test::snapshot_of(members));
    return zone;
}

asio::awaitable<void> answer_datagrams(udp::socket socket, node::dns_zone* zone) {
    std::vector<std::byte> question(1500), room(wire::dns_message_limit);
    for (udp::endpoint from;;) {
        std::size_t const size = co_await socket.async_receive_from(asio::buffer(question), from, asio::use_awaitable);
        byte_view const answer = zone->answer(byte_view{question}.first(size), node::dns_transport::datagram, room);
        socket.send_to(asio::buffer(answer.data(), answer.size()), from);
    }
}

asio::awaitable<void> answer_stream(tcp::socket socket, node::dns_zone* zone) {
    std::vector<std::byte> room(2 + wire::dns_message_limit);
    for (std::array<std::byte, 2> length{};;) {
        co_await asio::async_read(socket, asio::buffer(length), asio::use_awaitable);
        std::vector<std::byte> question(load_big<std::uint16_t>(length.data()));
        co_await asio::async_read(socket, asio::buffer(question), asio::use_awaitable);
        std::size_t const size = zone->answer(question, node::dns_transport::stream, byte_span{room}.subspan(2)).size();
        store_big(room.data(), static_cast<std::uint16_t>(size));
        co_await asio::async_write(socket, asio::buffer(room, 2 + size), asio::use_awaitable);
    }
}

asio::awaitable<void> accept_streams(tcp::acceptor acceptor, node::dns_zone* zone) {
    for (;;) {
        tcp::socket client = co_await acceptor.async_accept(asio::use_awaitable);
        asio::co_spawn(acceptor.get_executor(), answer_stream(std::move(client), zone), asio::detached);
    }
}

} // namespace

int main(int argc, char** argv) try {
    if (argc != 3) return 2;
    auto const port = static_cast<std::uint16_t>(std::stoul(argv[1]));
    node::dns_zone zone = zone_with(std::stoul(argv[2]));
    asio::io_context loop;
    auto const here = asio::ip::address_v4::loopback();
    asio::co_spawn(loop, accept_streams({loop, tcp::endpoint{here, port}}, &zone), asio::detached);
    asio::co_spawn(loop, answer_datagrams({loop, udp::endpoint{here, port}}, &zone), asio::detached);
    loop.run();
} catch (std::exception const& why) {
    std::fprintf(stderr, "%s\n", why.what());
    return 1;
}
