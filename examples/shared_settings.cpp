// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Each node announces its settings to all others. Type "key=value" to set one, and "key" to erase it.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   shared_settings net.key 9000 "" ann
//   shared_settings net.key 9001 127.0.0.1:9000 bob    # in a second terminal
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

#include <cstddef>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string>
#include <string_view>
#include <utility>

namespace net = peerkit::net;

constexpr std::size_t longest_line = 4096;

peerkit::result<void> change_setting(net::node& node, std::string_view line) {
    std::size_t const equals = line.find('=');
    if (equals == std::string_view::npos) return node.erase(line);
    return node.put(line.substr(0, equals), line.substr(equals + 1));
}

/// Changes a setting for each line of the standard input. The node leaves when the input ends.
asio::awaitable<void> read_settings(net::node& node) {
    asio::posix::stream_descriptor input{node.executor(), ::dup(STDIN_FILENO)};
    std::string unread;
    asio::error_code problem;
    while (true) {
        auto const size = co_await asio::async_read_until(input, asio::dynamic_buffer(unread, longest_line), '\n',
                                                          asio::redirect_error(asio::use_awaitable, problem));
        if (problem) break;
        std::string const line = unread.substr(0, size - 1);
        unread.erase(0, size);

        auto const changed = change_setting(node, line);
        if (!changed) {
            std::cout << line << ": " << changed.error().message() << std::endl;
        }
    }
    if (problem != asio::error::eof) {
        std::cerr << "cannot read a line of at most " << longest_line << " bytes: " << problem.message() << '\n';
    }
    co_await node.leave();
}

int main(int argc, char** argv) try {
    if (argc != 5) {
        std::cerr << "usage: shared_settings <key file> <port> <peers> <name>\n";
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

    // Every key begins with the empty prefix.
    node.on_entry("", [&](net::entry_change const& change) {
        auto const owner = node.find(change.owner);
        std::string const name = owner ? owner->name : change.owner.to_string();
        if (change.erased) {
            std::cout << name << ": " << change.key << " is gone" << std::endl;
        } else {
            std::cout << name << ": " << change.key << " = " << peerkit::printable(change.text()) << std::endl;
        }
    });

    net::or_throw(node.start());
    asio::co_spawn(loop, read_settings(node), [](std::exception_ptr const& thrown) {
        if (thrown) std::rethrow_exception(thrown);
    });
    loop.run();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
