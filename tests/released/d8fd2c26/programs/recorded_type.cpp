// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node that records can be used as any other node.
#include "loopback.hpp"

#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/recorded_node.hpp>

#include <optional>

using namespace peerkit;

result<net::node> make(asio::io_context& loop, int number, gossip::flight_recorder* recorder) {
    return recorder != nullptr ? net::create_recorded<net::node>(loop.get_executor(), configure(number), recorder)
                               : net::node::create(loop.get_executor(), configure(number));
}
bool records(net::node const& node) { return node.logic().recorder() != nullptr; }

int main() {
    auto const size = std::size_t{1} << 20U;
    gossip::flight_recorder first{size}, second{size}, third{size}, fourth{size};
    asio::io_context loop;
    result<net::node> made = make(loop, 1, &first);
    need(made && records(*made) && made->start(), "the result converts");
    made = net::create_recorded<net::node>(loop.get_executor(), configure(2), &second);
    need(made && records(*made), "the result can be assigned");
    made = net::create_recorded<net::node>(loop.get_executor(), {}, nullptr);
    need(fails_with(made, net::net_error::no_key), "so can an error");
    net::node plain = net::create_recorded<net::node>(loop.get_executor(), configure(3), &third).value();
    need(records(plain), "the node converts");
    std::optional<net::node> kept;
    kept.emplace(*net::create_recorded<net::node>(loop.get_executor(), configure(4), nullptr));
    need(!records(*kept), "a null recorder records nothing");

    auto config = configure(5);
    auto with = net::recorded<net::node>::seats_of(config).value();
    need(net::recorded<net::node>::create(loop.get_executor(), std::move(config), crypto::network_id_of("peerkit"),
                                          {std::move(with.identity), std::move(with.seal), std::move(with.random)})
             .has_value(),
         "create takes the usual policy objects");

    config = configure(6);
    config.recorder = &fourth;
    auto thread = net::basic_node_thread<net::recorded<net::node>>::start(std::move(config), [](net::node&) {});
    need(thread && thread->call([](net::node& node) { return records(node); }), "it runs on a thread");
    return checked();
}
