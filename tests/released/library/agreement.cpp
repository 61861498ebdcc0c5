// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What nodes of different releases must agree on: the owners of keys, which also decide where stored partitions belong,
// and the bytes of a shared_map's entries.
#include "loopback.hpp"

#include <peerkit/core/detail/rendezvous.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/shared_map.hpp>

#include <asio/detached.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

using namespace peerkit;
using namespace std::chrono_literals;
using namespace std::string_literals;

namespace {

/// Keys, and the order of their owners among the nodes 1 to 9 of `configure`. The hash takes a key in words of 8 and
/// blocks of 32 bytes, so the lengths differ.
std::map<std::string, std::string> const orders{
    {"", "532418796"},
    {"a", "154279386"},
    {"user:17", "259768431"},
    {"8_bytes_", "874256193"},
    {"shard/0007", "539241786"},
    {"sixteen_bytes_16", "845612937"},
    {"a key with 27 bytes in all.", "423978156"},
    {std::string(32, 'k'), "547681392"},
    {std::string(77, 'k'), "354297816"},
    {"\xC3\xA4\xFF\0z"s, "197628435"},
};

std::vector<node_id> const ids = [] {
    std::vector<node_id> all;
    for (int number = 1; number <= 9; ++number) all.push_back(configure(number).identity->id());
    return all;
}();

std::string numbers(std::vector<node_id> const& owners) {
    std::string text;
    for (node_id const& id : owners) text += static_cast<char>('1' + (std::ranges::find(ids, id) - ids.begin()));
    return text;
}

/// The fixed order of a key among some of the nodes.
std::string order(std::string const& key, std::string_view among) {
    std::string text = orders.at(key);
    std::erase_if(text, [&](char one) { return among.find(one) == among.npos; });
    return text;
}

template <typename Condition>
bool for_all_keys(Condition holds) {
    return std::ranges::all_of(orders, [&](auto const& one) { return holds(one.first); });
}

/// An entry of a map: 8 bytes with microseconds since 1970, the highest first; 1 and the value, or 0 if it is erased.
std::string entry_of(std::uint64_t stamp, std::optional<std::string> const& value) {
    std::string bytes;
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(stamp >> shift);
    return bytes + (value ? '\1' + *value : "\0"s);
}

std::uint64_t microseconds_now() { return std::chrono::system_clock::now().time_since_epoch() / 1us; }

} // namespace

TEST_CASE("rendezvous hashing ranks the owners of a key as every release does") {
    need(ids[0].to_string() == "79b5562e8fe654f94078b112e8a98ba7901f853ae695bed7e0e3910bad049664", "the id of node 1");
    rendezvous all, backwards, doubted;
    for (std::size_t i = 0; i < 9; ++i) {
        all.add(ids[i]);
        backwards.add(ids[8 - i]);
        doubted.add(ids[i], i < 2);
    }
    need(all.size() == 9 && all == rendezvous{all} && rendezvous{}.of("a").empty(), "a rendezvous has its nodes");
    need(for_all_keys([&](auto& key) { return numbers(all.of(key, 20)) == orders.at(key); }), "the fixed orders");
    need(for_all_keys([&](auto& key) { return backwards.of(key) == all.of(key, 1); }), "however nodes were added");
    need(for_all_keys(
             [&](auto& key) { return numbers(doubted.of(key, 9)) == order(key, "3456789") + order(key, "12"); }),
         "nodes that may have failed come last");
    std::array<int, 9> owned{};
    for (int i = 0; i < 9000; ++i) ++owned.at(numbers(all.of("key" + std::to_string(i)))[0] - '1');
    need(owned == std::array{1028, 1023, 988, 1062, 1012, 972, 1003, 947, 965}, "the exact shares of 9,000 keys");
    net::moved_keys const moved{rendezvous{}, all};
    need(moved.came("a", 2) == all.of("a", 2) && moved.went("a").empty(), "moved_keys compares two of them");
}

TEST_CASE("weights and zones select the same owners of keys and partitions as in release 0.2") {
    asio::io_context loop;
    auto a = net::node::create(loop.get_executor(), configure(1)).value();
    auto b = net::node::create(loop.get_executor(), configure(2, a.local().to_string())).value();
    auto c = net::node::create(loop.get_executor(), configure(3, a.local().to_string())).value();
    need(a.start() && b.start() && c.start() && until(loop, [&] { return together(a, b, c); }), "three nodes meet");

    REQUIRE(a.edit([](description& self) { return set_label(self, "weight", "3"); }));
    net::key_owners const owners{a, {}, {.weight_label = "weight", .zone_label = "zone"}};
    std::string found;
    for (int i = 0; i < 24; ++i) found += numbers(owners.of("key" + std::to_string(i), 1));
    CHECK(found == "112321121121121111113312");

    auto const open = [](net::node& on, std::uint32_t weight, char const* zone) {
        return net::partitioned_map::open(on, "cache", {.copies = 2, .weight = weight, .zone = zone}).value();
    };
    auto one = open(a, 2, "x"), two = open(b, 1, "x"), three = open(c, 1, "y");
    need(until(loop, [&] { return one.status().holders == 3; }), "the participants of a partitioned map meet");
    found.clear();
    for (int i = 0; i < 16; ++i) found += numbers(one.owners("key" + std::to_string(i)));
    CHECK(found == "23132332131313311331322332132313");
}

TEST_CASE("a shared_map reads and writes the entries of earlier releases") {
    asio::io_context loop;
    auto one = net::node::create(loop.get_executor(), configure(1)).value();
    auto two = net::node::create(loop.get_executor(), configure(2, one.local().to_string())).value();
    // These two have no shared_map. They read and write entries as a map of this release does.
    auto plain = net::node::create(loop.get_executor(), configure(3, one.local().to_string())).value();
    auto other = net::node::create(loop.get_executor(), configure(4, one.local().to_string())).value();
    net::shared_map first{one, "m"};
    std::optional<net::shared_map> second{std::in_place, two, "m"};
    std::map<std::string, std::optional<std::string>, std::less<>> told;
    second->on_change(net::shared_map::handler{
        [&](std::string_view key, std::optional<std::string> const& value) { told[std::string{key}] = value; }});
    need(one.start() && two.start() && plain.start() && other.start(), "four nodes start");
    auto const entry = [&](net::node const& owner, std::string const& key) -> std::optional<std::string> {
        auto const bytes = other.get(owner.id(), key);
        return bytes ? std::optional{std::string{as_text(*bytes)}} : std::nullopt;
    };
    auto const both_have = [&](std::string const& key, std::optional<std::string> const& value) {
        return until(loop, [&] { return first.get(key) == value && second->get(key) == value; });
    };
    need(
        until(loop, [&] { return together(one, two, plain, other) && entry(one, "m") == "" && entry(two, "m") == ""; }),
        "a member that uses a map has an empty entry with its name");

    std::uint64_t const before = microseconds_now();
    need(first.set("theme", "dark") && first.get("theme") == "dark", "a key is set");
    std::uint64_t const after = microseconds_now();
    need(both_have("theme", "dark") && told["theme"] == "dark", "the other map has it, and reports it");
    need(until(loop, [&] { return entry(one, "m/theme"); }), "it is the entry NAME/KEY of its writer");
    std::string const written = entry(one, "m/theme").value_or("");
    need(written.size() == 13 && written.ends_with("\1dark") && written >= entry_of(before, "dark") &&
             written <= entry_of(after, "dark"),
         "the bytes of a value");

    std::uint64_t const late = 0x0011'2233'4455'6677; // in the year 2122
    (void)plain.put("m/theme", "\x00\x11\x22\x33\x44\x55\x66\x77\x01light"s);
    need(both_have("theme", "light"), "these bytes of another member are read, and the newest value wins");
    need(until(loop, [&] { return !entry(one, "m/theme"); }), "the entry that has lost is erased");
    need(first.erase("theme") && until(loop, [&] { return entry(one, "m/theme") == entry_of(late + 1, {}); }),
         "the bytes of an erasure, one microsecond after a value from the future");
    need(both_have("theme", {}) && told["theme"] == std::nullopt, "it is erased everywhere");
    (void)plain.put("m/theme", entry_of(late + 2, ""));
    need(both_have("theme", ""), "an empty value is no erasure");
    (void)plain.put("m/theme", entry_of(late + 3, {}));
    need(both_have("theme", {}), "the erasure of another member is read");
    (void)plain.put("m/tie", entry_of(late, "3"));
    (void)other.put("m/tie", entry_of(late, "4"));
    need(until(loop, [&] { return one.entries_with("m/tie").size() == 2; }) && both_have("tie", "4") &&
             other.id().to_string() > plain.id().to_string(),
         "of two values of one time, that of the higher id wins");
    need(first.values() == std::map<std::string, std::string>{{"tie", "4"}}, "values() has no erased keys");

    static_assert(net::shared_map::most_value >= 791);
    need(first.set("large", std::string(791, 'x')) && both_have("large", std::string(791, 'x')),
         "a value of 791 bytes");

    std::array<std::string, 4> const keys{"a", "user:17", "8_bytes_", "sixteen_bytes_16"};
    for (std::string const& key : keys) (void)plain.put("m/" + key, entry_of(late, key));
    need(std::ranges::all_of(keys, [&](auto& key) { return both_have(key, key); }), "a member has four values");
    plain.leave(asio::detached);
    need(std::ranges::all_of(keys,
                             [&](auto& key) {
                                 net::node const& heir = order(key, "12")[0] == '1' ? one : two;
                                 return until(loop, [&] { return entry(heir, "m/" + key) == entry_of(late, key); });
                             }),
         "when it leaves, the owner of each key among the users of the map takes it over, with the same bytes");
    second.reset();
    need(until(loop, [&] { return !entry(two, "m"); }), "a member that leaves the map erases its empty entry");
    net::shared_map const again{two, "m"};
    need(again.get("a") == "a", "a new map reads the entries that are there");
}
