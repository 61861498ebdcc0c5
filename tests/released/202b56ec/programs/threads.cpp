// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Topics, maps and owners for nodes on their own threads, and the maps that this release has stored.
#include "../../d8fd2c26/programs/loopback.hpp"

#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/thread_map.hpp>
#include <peerkit/net/thread_owners.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>

#include <filesystem>
#include <thread>

using namespace peerkit;
using namespace std::chrono_literals;
using namespace std::string_literals;
using net::or_throw;
using pairs = net::partitioned_map::values;
namespace fs = std::filesystem;

net::node_thread start(int number, net::node_thread* peer = nullptr) {
    auto config = configure(number, peer ? peer->call([](net::node& n) { return n.local().to_string(); }) : "");
    config.tunables = gossip::lan();
    return or_throw(net::node_thread::start(std::move(config)));
}

/// Polls until `done()` is true, for 60 seconds at most.
template <typename Condition>
bool polled(net::node_thread& node, Condition&& done) {
    auto const end = std::chrono::steady_clock::now() + 60s;
    while (!done()) {
        if (std::chrono::steady_clock::now() > end) return false;
        node.poll(10ms);
    }
    return true;
}

/// Copies a stored folder of maps, with the permissions that a map requires.
std::string copy_of(std::string const& name) {
    fs::path const to = "copy-of-" + name;
    fs::remove_all(to);
    fs::create_directory(to);
    fs::permissions(to, fs::perms::owner_all);
    for (auto const& file : fs::directory_iterator{name}) {
        fs::copy(file, to);
        fs::permissions(to / file.path().filename(), fs::perms::owner_read | fs::perms::owner_write);
    }
    return to.string();
}

void stored_maps() {
    pairs const wanted{{"bytes\0\xff"s, "\0\xfe"s}, {"changed", "new"}, {"empty", ""}, {"lasting", "200 years"}, {"plain", "a"}};
    data::partition_options const division{.allow_fewer = true, .timeout = 50s};
    auto a = start(1);
    need(fails_with(a.wait_joined(10ms), net::net_error::not_joined), "wait_joined ends");
    data::map_options const newer{.directory = copy_of("maps")}, older{.directory = copy_of("maps-behind")};
    auto flags = or_throw(net::thread_replicated_map::open(a, "flags", newer));
    auto compacted = or_throw(net::thread_replicated_map::open(a, "compacted", newer));
    auto cache = or_throw(net::thread_partitioned_map::open(a, "cache", division, newer));
    need(flags.wait_ready(50s) && flags.list("") == wanted, "the values of a stored replicated map");
    need(flags.count("hits") == 40 && flags.count("lasting") == -7 && flags.count("expired") == 0, "its counters");
    need(compacted.list("") == pairs{{"after", "2"}, {"before", "1"}} && compacted.count("hits") == 3, "a snapshot");
    need(cache.list("") == wanted, "the values of a stored partitioned map");
    for (auto const& [key, value] : wanted) need(or_throw(cache.get(key)) == value, "a key is in its partition");
    need(cache.count("hits") == 40 && cache.count("lasting") == -7 && cache.count("expired") == 0, "its counters");

    auto b = start(2, &a);
    auto old_flags = or_throw(net::thread_replicated_map::open(b, "flags", older));
    auto old_cache = or_throw(net::thread_partitioned_map::open(b, "cache", division, older));
    need(polled(b, [&] { return old_flags.list("") == wanted && old_cache.status().holders == 2; }) &&
             polled(b, [&] { return old_cache.status().keys == cache.status().keys && old_cache.list("") == wanted; }),
         "a holder with an older disk catches up");
    need(!flags.get("erased") && !or_throw(cache.get("erased")), "it brings no erased key back");
    need(flags.add("hits", 2) && flags.confirm(1, 50s) && old_flags.count("hits") == 42 && cache.add("hits", 2) &&
             old_cache.count("hits") == 42 && !flags.status().disk && !cache.status().disk,
         "counters go on from their stored sums");
}

void thread_forms() {
    auto a = start(3), b = start(4, &a);
    need(b.wait_joined(50s).has_value(), "wait_joined");

    auto from = or_throw(net::thread_pubsub::open(a)), to = or_throw(net::thread_pubsub::open(b));
    std::string got;
    auto const scores = or_throw(to.subscribe("s/", [&, main = std::this_thread::get_id()](data::topic_message const& m) {
        if (std::this_thread::get_id() == main) got += m.text();
    }));
    need(polled(b, [&] { return from.subscribers("s/a").size() == 1; }), "a subscriber becomes known");
    std::thread{[&] { need(from.publish("s/a", "1") && from.publish_now("s/b", "2"), "any thread publishes"); }}.join();
    need(polled(b, [&] { return got == "12"; }) && to.counters().received == 2, "poll calls the subscriber");

    auto const note = [&](net::map_change const& change) { got = change.key + "=" + change.value.value_or("none"); };
    auto one = or_throw(net::thread_replicated_map::open(a, "r")), two = or_throw(net::thread_replicated_map::open(b, "r"));
    net::subscription watcher = two.watch("k", note);
    need(one.set("k", "1", {.time_to_live = 1h}) && polled(b, [&] { return got == "k=1"; }), "poll calls a watcher");
    need(one.erase("k") && a.flush(50s) && !two.get("k"), "flush covers a map");

    auto server = or_throw(net::thread_partitioned_map::open(a, "p", {.copies = 1, .confirmations = 1}));
    auto client = or_throw(net::thread_partitioned_map::open(b, "p", {.weight = 0, .timeout = 50s})); // as in the tutorial
    watcher = or_throw(client.watch("k", note));
    need(client.set("k", "2") && polled(b, [&] { return got == "k=2"; }), "a client writes and watches");
    need(same_ids(client.owners("k"), {a.id()}) && client.status().keys == 0, "it owns nothing");
    need(client.erase("k") && !or_throw(server.get("k")) && client.hand_over(50s), "erase and hand_over");

    net::thread_map writer{a, "settings"}, reader{b, "settings"};
    reader.on_change([&](std::string_view, std::optional<std::string> const& value) { got = value.value_or(""); });
    need(writer.set("theme", "dark") && polled(b, [&] { return got == "dark"; }), "thread_map");
    need(reader.get("theme") == "dark" && reader.values().size() == 1 && reader.unkept().empty(), "its values");

    a.call([](net::node& n) { n.on_topic("get", [](gossip::incoming const&) { return "found"; }); });
    net::thread_owners owners{b, {.name = "n3"}};
    owners.on_moved([](net::moved_keys const&) {});
    need(owners.ready() && !owners.has("k") && same_ids(owners.of("k"), {a.id()}), "thread_owners");
    need(as_text(or_throw(owners.request("k", "get", "", 50s))) == "found", "its request");
}

int main() {
    stored_maps();
    thread_forms();
    return checked();
}
