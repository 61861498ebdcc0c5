// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the owners of keys.
#include <peerkit/core/detail/rendezvous.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

using peerkit::node_id;
using peerkit::rendezvous;

namespace {

node_id node(unsigned number) {
    peerkit::seeded_rng rng{number};
    node_id id;
    for (std::byte& b : id.bytes) b = static_cast<std::byte>(rng());
    return id;
}

rendezvous nodes(unsigned count, unsigned without = ~0U) {
    rendezvous made;
    for (unsigned i = 0; i < count; ++i) {
        if (i != without) made.add(node(i));
    }
    return made;
}

std::string key(unsigned number) { return "user:" + std::to_string(number); }

} // namespace

TEST_CASE("the owners of a key are the same in every release") {
    rendezvous const ten = nodes(10);
    std::string found;
    for (std::string const text : {"", "a", "user:17", "a key with more than thirty-two bytes in it"}) {
        for (node_id const& id : ten.of(text, 3)) found += to_string(id.short_id()).substr(0, 4) + ' ';
    }
    CHECK(found == "0099 5af8 aff4 3601 0099 d71c 0099 ed89 d71c 3601 ce42 aff4 ");
}

TEST_CASE("nodes own equal shares of the keys") {
    rendezvous const ten = nodes(10);
    std::map<node_id, double> owned;
    for (unsigned i = 0; i < 100'000; ++i) ++owned[ten.of(key(i)).front()];
    REQUIRE(owned.size() == 10);
    for (auto const& [id, keys] : owned) CHECK(std::abs(keys - 10'000) < 400); // four standard deviations
}

TEST_CASE("if a node goes, its keys go to their next owners, and no others move") {
    rendezvous const before = nodes(10), after = nodes(10, 3);
    std::map<node_id, unsigned> heirs;
    for (unsigned i = 0; i < 10'000; ++i) {
        auto const owners = before.of(key(i), 2);
        bool const gone = owners.front() == node(3);
        REQUIRE(after.of(key(i)).front() == owners[gone ? 1 : 0]);
        if (gone) ++heirs[owners[1]];
    }
    CHECK(heirs.size() == 9);
}

TEST_CASE("a node that may have failed comes last for every key") {
    rendezvous some;
    some.add(node(1));
    some.add(node(2), true);
    some.add(node(3));
    for (unsigned i = 0; i < 100; ++i) REQUIRE(some.of(key(i), 3).back() == node(2));
}

TEST_CASE("a key has as many owners as there are nodes, at most") {
    CHECK(rendezvous{}.of("a", 3).empty());
    CHECK(nodes(2).of("a", 3).size() == 2);
    CHECK(nodes(2).of("a", 0).empty());
    rendezvous one;
    one.add(node(1), true);
    CHECK(one.of("a") == std::vector{node(1)});
}

TEST_CASE("equal weights and zones change no owner") {
    rendezvous labelled;
    for (unsigned i = 0; i < 10; ++i) labelled.add(node(i), 1, "zone");
    for (int key = 0; key < 100; ++key)
        CHECK(labelled.of(std::to_string(key), 3) == nodes(10).of(std::to_string(key), 3));
}

TEST_CASE("the order of a key takes the zones in turn") {
    rendezvous zoned;
    std::map<node_id, unsigned> zone_of;
    for (unsigned i = 0; i < 9; ++i) zoned.add(node(i), 1, std::to_string(zone_of[node(i)] = i % 3));
    for (int key = 0; key < 100; ++key) {
        std::map<unsigned, int> places;
        for (node_id const& owner : zoned.of(std::to_string(key), 6)) ++places[zone_of[owner]];
        CHECK(places == std::map<unsigned, int>{{0, 2}, {1, 2}, {2, 2}});
    }
}

TEST_CASE("with any zones, each place goes to the best node of the zones that have the fewest places so far") {
    for (unsigned seed = 0; seed < 300; ++seed) {
        CAPTURE(seed);
        peerkit::seeded_rng rng{seed};
        auto const draw = [&](unsigned choices) { return static_cast<unsigned>(rng() % choices); };
        unsigned const count = 1 + draw(40), zones = 1 + draw(12), owners = draw(2) == 0 ? 1 + draw(4) : 1 + draw(45);
        rendezvous zoned, plain;
        std::map<node_id, std::string> zone_of;
        for (unsigned i = 0; i < count; ++i) {
            unsigned const zone = std::min(draw(zones), draw(zones)), weight = 1 + draw(3);
            zoned.add(node(i), weight, zone_of[node(i)] = zone == seed % 5 ? "" : std::to_string(zone));
            plain.add(node(i), weight, "");
        }
        std::vector<node_id> remaining = plain.of(key(seed), count), expected;
        std::map<std::string, unsigned> places;
        while (!remaining.empty() && expected.size() < owners) {
            auto const next =
                std::ranges::min_element(remaining, {}, [&](auto const& id) { return places[zone_of[id]]; });
            if (!zone_of[*next].empty()) ++places[zone_of[*next]];
            expected.push_back(*next);
            remaining.erase(next);
        }
        REQUIRE(zoned.of(key(seed), owners) == expected);
    }
}

TEST_CASE("removing a node is the same as never adding it") {
    rendezvous changed = nodes(10);
    changed.add(node(10), 2, "zone", true);
    changed.remove(node(10), "zone");
    changed.remove(node(3));
    changed.remove(node(11));
    CHECK(changed == nodes(10, 3));
}
