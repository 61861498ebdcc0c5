// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stored data that the scripts cannot check through the programs.
#include "loopback.hpp"

#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_replicated_map.hpp>
#include <peerkit/sim/recording.hpp>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>

using namespace peerkit;
using namespace std::chrono_literals;
using namespace std::string_literals;
using net::or_throw;
using pairs = net::partitioned_map::values;
namespace fs = std::filesystem;

namespace {

fs::path const released = PEERKIT_TEST_DATA "/../released";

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
    for (auto const& file : fs::directory_iterator{released / "202b56ec" / name}) {
        fs::copy(file, to);
        fs::permissions(to / file.path().filename(), fs::perms::owner_read | fs::perms::owner_write);
    }
    return to.string();
}

} // namespace

TEST_CASE("the map files of release 0.2 keep their counters, and an older disk brings no erased key back") {
    pairs const wanted{
        {"bytes\0\xff"s, "\0\xfe"s}, {"changed", "new"}, {"empty", ""}, {"lasting", "200 years"}, {"plain", "a"}};
    data::partition_options const division{.allow_fewer = true, .timeout = 50s};
    auto a = start(1);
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

TEST_CASE("the recording of commit d8fd2c26 keeps all its inputs and events") {
    std::ifstream file{released / "d8fd2c26/node.rec", std::ios::binary};
    std::string const bytes{std::istreambuf_iterator<char>{file}, {}};
    auto const recording = sim::recording_view::parse(as_bytes(bytes)).value();
    std::map<gossip::input_kind, int> kinds;
    int inputs = 0, events = 0;
    recording.for_each([&](sim::recorded_input const& input) {
        ++kinds[input.kind];
        ++inputs;
        input.for_each_event([&](auto const&) { ++events; });
    });
    using enum gossip::input_kind;
    need(recording.complete() && inputs == 54 && events == 15, "node.rec has all its inputs and events");
    need(kinds[unreachable] == 17 && kinds[report_failure] == 1 && kinds[measure] == 1 && kinds[force_leave] == 1,
         "those of the new kinds, too");
}
