// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notifies once per alert, however many nodes receive it. Each line of input is an alert, and "?" prints the log.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   alert_sender net.key 9000 127.0.0.1:9001
//   alert_sender net.key 9001 127.0.0.1:9000    # in a second terminal; type "disk full" in both
#include "alert_sender.hpp"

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
#include <utility>

namespace net = peerkit::net;

namespace {

constexpr std::size_t longest_alert = 4096;

/// Leaves the cluster at the end of the input.
asio::awaitable<void> read_alerts(net::node& node, example::alert_sender& sender) {
    asio::posix::stream_descriptor input{node.executor(), STDIN_FILENO};
    asio::error_code failure;
    for (std::string unread;;) {
        std::size_t const size =
            co_await asio::async_read_until(input, asio::dynamic_buffer(unread, longest_alert), '\n',
                                            asio::redirect_error(asio::use_awaitable, failure));
        if (failure) break;
        std::string line = unread.substr(0, size - 1);
        unread.erase(0, size);
        if (line == "?")
            std::cout << sender.log().local_state() << "members " << node.alive_count() << " ready " << node.ready()
                      << '\n'
                      << std::flush;
        else if (!line.empty())
            sender.receive(std::move(line));
    }
    if (failure != asio::error::eof) std::cerr << "cannot read an alert: " << failure.message() << '\n';
    net::or_throw(co_await node.leave());
}

} // namespace

int main(int argc, char** argv) try {
    if (argc != 4) {
        std::cerr << "usage: alert_sender <key file> <port> <peers>\n";
        return 2;
    }
    asio::io_context loop;
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    auto node = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));
    example::alert_sender sender{node, [](std::string const& alert) {
                                     std::cout << "notify " << alert << '\n' << std::flush;
                                 }};
    net::or_throw(node.start());
    node.spawn(read_alerts(node, sender));
    loop.run();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
