// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A payload that is written as {pointer, size}.
#include "loopback.hpp"

using namespace peerkit;
using namespace std::chrono_literals;

int main() {
    asio::io_context loop;
    auto node = net::node::create(loop.get_executor(), configure()).value();
    auto other = net::node::create(loop.get_executor(), configure(node.local().to_string())).value();
    std::byte const data[3]{};
    std::size_t const size = 2;
    int whole = 0;
    (void)other.on_message("topic", [&](gossip::incoming const& m) {
        whole += m.payload.size() == size;
        if (m.is_request()) (void)other.respond(m.what.request, {data, size});
    });
    need(node.start() && other.start() && until(loop, [&] { return node.alive_count() + other.alive_count() == 4; }),
         "two nodes find each other");
    need(node.broadcast("topic", {data, size}) && node.send_message(other.id(), "topic", {data, size}) &&
             node.put("key", {data, size}),
         "broadcast, send_message and put take braces");
    node.request(other.id(), "topic", {data, size}, 10s, [&](auto answer) { whole += answer && answer->size() == size; });
    node.send_reliably(other.id(), "topic", {data, size}, 10s, [&](auto sent) { whole += sent.has_value(); });
    need(until(loop, [&] { return whole == 6; }), "so do request, respond and send_reliably");
    return checked();
}
