// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Limits requests across machines: GET /take?key=K answers 200, or 429 if the key was taken too often.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   rate_limiter net.key 9000 "" 8080
//   rate_limiter net.key 9001 127.0.0.1:9000 8081    # in a second terminal
//   curl -i 'http://127.0.0.1:8081/take?key=ann'     # in a third
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read_until.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace gossip = peerkit::gossip;
namespace net = peerkit::net;
using namespace std::chrono_literals;
using asio::ip::tcp;

constexpr double most_tokens = 10;
constexpr double tokens_per_second = 5;
constexpr std::size_t copies = 2; // of each bucket, so that one node may fail
constexpr std::size_t longest_request = 8192;

/// The token bucket of one key.
struct bucket {
    double tokens = most_tokens;
    std::chrono::steady_clock::time_point filled_at = std::chrono::steady_clock::now();

    /// Takes a token. Returns false if there is none.
    bool take() {
        auto const now = std::chrono::steady_clock::now();
        std::chrono::duration<double> const elapsed = now - filled_at;
        tokens = std::min(most_tokens, tokens + tokens_per_second * elapsed.count());
        filled_at = now;

        if (tokens < 1) return false;
        tokens -= 1;
        return true;
    }
};

/// Sends "TOKENS KEY" to the other owners, in a datagram. If it is lost, the next request sends a newer copy.
void send_copy(net::node& node, std::vector<peerkit::node_id> const& owners, std::string const& key, double tokens) {
    for (auto const& owner : owners) {
        if (owner == node.id()) continue;
        auto const sent = node.send_message(owner, "copy", std::to_string(tokens) + ' ' + key);
        if (!sent) {
            std::cerr << "a copy was not sent: " << sent.error().message() << '\n';
        }
    }
}

/// Returns K of "GET /take?key=K HTTP/1.1". Throws if the line is too short. A real server needs an HTTP parser here.
std::string key_of(std::string_view request) {
    constexpr std::string_view before_key = "GET /take?key=";
    std::string_view const method_and_target = request.substr(0, request.find(" HTTP/"));
    return std::string{method_and_target.substr(before_key.size())};
}

/// Answers the HTTP requests of one client. The owner of each key decides.
asio::awaitable<void> serve(tcp::socket client, net::key_owners& owners) try {
    std::string unread;
    while (true) {
        auto const size = co_await asio::async_read_until(client, asio::dynamic_buffer(unread, longest_request),
                                                          "\r\n\r\n", asio::use_awaitable);
        std::string const key = key_of(unread);
        unread.erase(0, size);

        auto const status = co_await owners.request(key, "take", key, 300ms, net::handled::at_least_once);
        std::string response = "HTTP/1.1 ";
        response += status ? peerkit::as_text(*status) : "503 Service Unavailable";
        response += "\r\nContent-Length: 0\r\n\r\n";
        co_await asio::async_write(client, asio::buffer(response), asio::use_awaitable);
    }
} catch (std::exception const&) {
    // The client has closed the connection, or has sent a bad request. Only this connection ends.
}

asio::awaitable<void> accept_clients(tcp::acceptor acceptor, net::key_owners& owners) {
    while (true) {
        auto client = co_await acceptor.async_accept(asio::use_awaitable);
        asio::co_spawn(acceptor.get_executor(), serve(std::move(client), owners), asio::detached);
    }
}

int main(int argc, char** argv) try {
    if (argc != 5) {
        std::cerr << "usage: rate_limiter <key file> <port> <peers> <http port>\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    auto const http_port = net::or_throw(peerkit::parse_port(argv[4]));

    asio::io_context loop;
    auto node = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));
    std::unordered_map<std::string, bucket> buckets;
    net::key_owners owners{node};

    node.on_topic("take", [&](gossip::incoming const& request) {
        std::string const key{request.text()};
        bool const allowed = buckets[key].take();
        send_copy(node, owners.of(key, copies), key, buckets[key].tokens);
        return allowed ? "200 OK" : "429 Too Many Requests";
    });
    node.on_topic("copy", [&](gossip::incoming const& copy) {
        std::string const text{copy.text()};
        std::string const key = text.substr(text.find(' ') + 1);
        buckets[key] = bucket{.tokens = std::stod(text)};
    });
    owners.on_moved([&](net::moved_keys const& moved) {
        for (auto const& [key, kept] : buckets) {
            send_copy(node, moved.came(key, copies), key, kept.tokens);
        }
    });

    net::or_throw(node.start());
    tcp::acceptor acceptor{loop, {asio::ip::address_v4::loopback(), http_port}};
    asio::co_spawn(loop, accept_clients(std::move(acceptor), owners), [](std::exception_ptr const& thrown) {
        if (thrown) std::rethrow_exception(thrown);
    });
    loop.run();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
