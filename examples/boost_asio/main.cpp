// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Waits in a loop of Boost.Asio for the first member of a cluster, and prints its name.
// usage: with_boost PORT PEERS, in a folder with the file network.key
#include "cluster.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include <unistd.h>

#include <exception>
#include <iostream>
#include <stdexcept>
#include <string>

namespace {

using boost::asio::posix::stream_descriptor;

/// The handlers of the node run in the loop of the program, as its other handlers do.
void poll_when_ready(stream_descriptor& ready, cluster& members) {
    ready.async_wait(stream_descriptor::wait_read, [&](boost::system::error_code const& ended) {
        if (ended) return;
        members.poll();
        poll_when_ready(ready, members);
    });
}

} // namespace

int main(int argc, char** argv) try {
    if (argc != 3) throw std::invalid_argument{"usage: with_boost PORT PEERS"};
    boost::asio::io_context loop;
    cluster members{static_cast<std::uint16_t>(std::stoul(argv[1])), argv[2], [&](std::string const& name) {
                        std::cout << name << " is up\n";
                        loop.stop();
                    }};
    stream_descriptor ready{loop, ::dup(members.descriptor())}; // closes its copy
    poll_when_ready(ready, members);
    loop.run();
} catch (std::exception const& why) {
    std::cerr << why.what() << '\n';
    return 1;
}
