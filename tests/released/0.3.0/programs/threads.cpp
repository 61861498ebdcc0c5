// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Streams, batches, TTLs and backups from application threads.
#include "../../d8fd2c26/programs/loopback.hpp"

#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_replicated_map.hpp>
#include <peerkit/net/thread_streams.hpp>

using namespace peerkit;
using namespace std::chrono_literals;
using net::or_throw;

net::node_thread start(int number, std::string const& peers = "") {
    auto config = configure(number, peers);
    config.tunables = gossip::lan();
    return or_throw(net::node_thread::start(std::move(config)));
}

void streams() {
    auto server = start(1);
    auto receiver = or_throw(net::thread_streams::open(server, {.receive_window = 1 << 20}));
    auto listener = or_throw(receiver.listen("logs"));
    auto client = start(2, server.call([](net::node& node) { return node.local().to_string(); }));
    auto sender = or_throw(net::thread_streams::open(client));
    or_throw(client.wait_joined(50s));
    need(fails_with(sender.connect(server.id(), "other"), data::data_error::no_listener), "connect needs a listener");

    auto outgoing = or_throw(sender.connect(server.id(), "logs"));
    need(outgoing.send("first line") && outgoing.finish(), "send and finish");
    auto incoming = or_throw(listener.accept());
    std::string text;
    std::array<std::byte, 4> block{};
    while (std::size_t const size = or_throw(incoming.receive_some(block))) text += as_text({block.data(), size});
    need(text == "first line" && incoming.peer() == client.id(), "the data arrives from an authenticated peer");
}

void maps() {
    auto node = start(3);
    auto cache = or_throw(
        net::thread_partitioned_map::open(node, "cache", {.copies = 1, .timeout = 50s}, {.evict_when_full = true}));
    net::partitioned_map::values const pairs{{"a", "1"}, {"b", "2"}};
    std::vector<std::string> const keys{"b", "missing"};
    need(or_throw(cache.set_many(pairs)).size() == 2, "set_many");
    auto const values = or_throw(cache.get_many(keys));
    need(values.at(0).value() == "2" && !values.at(1).value(), "get_many");
    need(or_throw(cache.expire("a", 1h)) && or_throw(cache.ttl("a")) > 50min, "expire and ttl");
    need(cache.add("hits", 7) && cache.add("old", 1) && cache.erase_counter("old") && cache.count("old") == 0,
         "erase_counter");
    data::backup_summary const saved = or_throw(cache.back_up("cache.backup"));
    need(saved.keys == 2 && saved.counters == 1, "back_up");

    auto copy = or_throw(net::thread_replicated_map::open(node, "copy"));
    need(copy.wait_ready(50s) && copy.restore("cache.backup"), "restore into the other kind of map");
    need(copy.list("") == pairs && copy.count("hits") == 7 && copy.ttl("a") > 50min,
         "values, counters and TTLs are restored");
    need(copy.set("c", "3", 1h) && or_throw(copy.expire("c", 0s)) && copy.ttl("c") == 0s, "a TTL can be removed");
}

int main() {
    streams();
    maps();
    return checked();
}
