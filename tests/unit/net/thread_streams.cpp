// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of blocking streams between real nodes.
#include <peerkit/net/thread_streams.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "unit/net/threads.hpp"

using namespace net_test;
using peerkit::net::thread_streams;

TEST_CASE("one thread sends on a stream while another receives the echo") {
    pair_of_threads s;
    auto client = thread_streams::open(s.a, {.receive_window = 100'000}).value();
    auto server = thread_streams::open(s.b, {.receive_window = 100'000}).value();
    auto listener = server.listen("echo").value();
    auto outgoing = client.connect(s.b.id(), "echo").value();
    std::string sent, received;
    for (int i = 0; i < 200'000; ++i) sent += std::to_string(i);

    std::thread echo{[&] {
        auto incoming = listener.accept().value();
        std::vector<std::byte> block(30'000);
        while (std::size_t const size = incoming.receive_some(block).value())
            CHECK(incoming.send(peerkit::byte_view{block}.first(size)));
        CHECK(incoming.finish());
    }};
    std::thread sender{[&] { CHECK((outgoing.send(sent) && outgoing.finish())); }};
    std::vector<std::byte> block(50'000);
    while (std::size_t const size = outgoing.receive_some(block).value())
        received += peerkit::as_text(block).substr(0, size);
    sender.join();
    echo.join();
    CHECK((received == sent));
}

TEST_CASE("closing a stream or destroying its node interrupts blocked threads") {
    std::optional<node_thread> own = start_thread(quick("own"));
    auto transfers = thread_streams::open(*own).value();
    auto listener = transfers.listen("self").value();
    auto outgoing = transfers.connect(own->id(), "self").value();
    auto const incoming = listener.accept().value();
    std::array<std::byte, 1> block{};
    std::thread reader{
        [&] { CHECK(outgoing.receive_some(block).error() == peerkit::data::data_error::stream_closed); }};
    std::thread acceptor{[&] { CHECK(listener.accept().error() == peerkit::net::net_error::stopped); }};
    outgoing.close();
    reader.join();
    own.reset();
    acceptor.join();
}
