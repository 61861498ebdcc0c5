// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A chat: every member prints the lines that you type. "/who" sends a request to each member.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   chat net.key 9000 "" ann
//   chat net.key 9001 127.0.0.1:9000 bob    # in a second terminal
#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/posix/stream_descriptor.hpp>
#include <asio/read_until.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string>
#include <string_view>
#include <utility>

namespace gossip = peerkit::gossip;
namespace net = peerkit::net;

constexpr std::size_t longest_line = 4096;

/// Text from other members may contain control characters, which `printable` replaces.
void print(std::string_view name, std::string_view text) {
    std::cout << peerkit::printable(name) << ": " << peerkit::printable(text) << std::endl;
}

std::string name_of(net::node const& node, peerkit::node_id const& id) {
    auto const member = node.find(id);
    return member ? member->name : id.to_string();
}

asio::awaitable<void> ask_each_member(net::node& node) {
    for (auto const& member : node.members({.others = true})) {
        auto const answer = co_await node.request(member.id, "who", {}, std::chrono::seconds{2});
        if (answer) {
            print(member.name, peerkit::as_text(*answer));
        } else {
            print(member.name, answer.error().sentence());
        }
    }
}

/// Sends each line of the standard input. The node leaves when the input ends.
asio::awaitable<void> send_lines(net::node& node) {
    asio::posix::stream_descriptor input{node.executor(), ::dup(STDIN_FILENO)};
    std::string unread;
    asio::error_code problem;
    while (true) {
        auto const size = co_await asio::async_read_until(input, asio::dynamic_buffer(unread, longest_line), '\n',
                                                          asio::redirect_error(asio::use_awaitable, problem));
        if (problem) break;
        std::string const line = unread.substr(0, size - 1);
        unread.erase(0, size);

        if (line == "/who") {
            co_await ask_each_member(node);
        } else {
            auto const sent = node.broadcast("chat", line);
            if (!sent) print("not sent", sent.error().message());
        }
    }
    if (problem != asio::error::eof) {
        std::cerr << "cannot read a line of at most " << longest_line << " bytes: " << problem.message() << '\n';
    }
    co_await node.leave();
}

int main(int argc, char** argv) try {
    if (argc != 5) {
        std::cerr << "usage: chat <key file> <port> <peers> <your name>\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    config.self.name = argv[4];

    // Older scripts pass the key instead of its file. Leave this out of your program: all users can read arguments.
    if (auto key = peerkit::crypto::network_key::parse(argv[1])) {
        config.key = std::move(*key);
        config.key_file.clear();
    }

    asio::io_context loop;
    auto node = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));

    node.on_topic("chat", [&](gossip::incoming const& message) {
        std::string const sender = name_of(node, message.what.from);
        print(sender, message.text());
    });
    node.on_topic("who", [&](gossip::incoming const& request) {
        std::string const sender = name_of(node, request.what.from);
        return "I am " + node.self().name + ", " + sender;
    });
    node.on_event([&](gossip::event const& event) {
        if (event.kind == gossip::event_kind::member_up) print("came", name_of(node, event.subject));
    });

    net::or_throw(node.start());
    asio::co_spawn(loop, send_lines(node), [](std::exception_ptr const& thrown) {
        if (thrown) std::rethrow_exception(thrown);
    });
    loop.run();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
