// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Limits requests across machines: GET /take?key=K answers 200, or 429 if the key was taken too often.
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read_until.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>
#include <unordered_map>

using namespace std::chrono_literals;
using asio::ip::tcp;
using peerkit::gossip::incoming, peerkit::net::key_owners;

constexpr double burst = 10, per_second = 5;

struct bucket {
    double tokens = burst;
    std::chrono::steady_clock::time_point at = std::chrono::steady_clock::now();

    bool take() {
        auto const before = std::exchange(at, std::chrono::steady_clock::now());
        tokens = std::min(burst, tokens + per_second * std::chrono::duration<double>(at - before).count());
        return tokens >= 1 && (tokens -= 1, true);
    }
};

asio::awaitable<void> serve(tcp::socket client, key_owners& owners) try {
    for (std::string text, key; true; text.erase(0, text.find("\r\n\r\n") + 4)) {
        co_await asio::async_read_until(client, asio::dynamic_buffer(text, 8192), "\r\n\r\n", asio::use_awaitable);
        key = text.substr(0, text.find(" HTTP/")).substr(std::min(text.size(), std::size_t{14})); // "GET /take?key="
        auto const status = co_await owners.request(key, "take", key, 300ms, peerkit::net::handled::at_least_once);
        std::string answer = "HTTP/1.1 ";
        answer += status ? peerkit::as_text(*status) : "503 Service Unavailable"; // none of three owners has answered
        answer += "\r\nContent-Length: 0\r\n\r\n";
        co_await asio::async_write(client, asio::buffer(answer), asio::use_awaitable);
    }
} catch (std::exception const&) {} // the client has gone

asio::awaitable<void> listen(tcp::acceptor front, key_owners& owners) {
    for (;;) {
        auto client = co_await front.async_accept(asio::use_awaitable);
        asio::co_spawn(front.get_executor(), serve(std::move(client), owners), asio::detached);
    }
}

int main(int argc, char** argv) {
    auto const fail = [](peerkit::error const& why) { return std::cerr << why.message() << '\n', EXIT_FAILURE; };
    if (argc != 5) return std::cerr << "usage: rate_limiter <key file> <port> <peers> <http port>\n", 2;
    auto config = peerkit::net::read_config(argv[1], argv[2], argv[3]);
    if (!config) return fail(config.error());
    auto const http_port = peerkit::parse_port(argv[4]);
    if (!http_port) return fail(http_port.error());
    asio::io_context loop;
    auto node = peerkit::net::node::create(loop.get_executor(), std::move(*config));
    if (!node) return fail(node.error());

    std::unordered_map<std::string, bucket> buckets;
    key_owners owners{*node};
    auto const copy = [&](std::string const& key, bucket const& b, std::vector<peerkit::node_id> const& to) {
        for (auto const& id : to)
            if (id != node->id()) (void)node->send_message(id, "copy", std::to_string(b.tokens) + ' ' + key);
    };
    node->on_topic("take", [&](incoming const& m) {
        std::string const key{m.text()};
        bool const allowed = buckets[key].take();
        copy(key, buckets[key], owners.of(key, 2));
        return allowed ? "200 OK" : "429 Too Many Requests";
    });
    node->on_topic("copy", [&](incoming const& m) {
        std::string const text{m.text()};
        buckets[text.substr(text.find(' ') + 1)] = {.tokens = std::stod(text)};
    });
    owners.on_moved([&](auto const& moved) {
        for (auto const& [key, b] : buckets) copy(key, b, moved.came(key, 2));
    });
    if (auto const started = node->start(); !started) return fail(started.error());
    asio::co_spawn(loop, listen({loop, {asio::ip::address_v4::loopback(), *http_port}}, owners), asio::detached);
    loop.run();
}
