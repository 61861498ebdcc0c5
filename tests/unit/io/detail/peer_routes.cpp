// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the choice of source addresses and zones.
#include <peerkit/io/detail/peer_routes.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace {

using peerkit::ip_address;
using peerkit::ip_endpoint;
using peerkit::net::interface_address;
using peerkit::net::detail::peer_routes;
using zone_list = std::vector<std::uint32_t>;

ip_address address(char const* text) { return ip_address::parse(text).value(); }

interface_address own(char const* text, char const* name = "eth0", std::uint32_t zone = 0) {
    interface_address result{address(text), name};
    result.zone = zone;
    return result;
}

peer_routes routes_of(std::vector<interface_address> const& interfaces) {
    return peer_routes::for_socket({}, interfaces, {});
}

zone_list zones_for(peer_routes& routes, ip_endpoint const& peer) {
    zone_list zones;
    routes.for_each_route(peer, [&](peerkit::sys::packet_info const& route) { zones.push_back(route.nic); });
    return zones;
}

ip_endpoint const client{address("10.0.0.50"), 9000};
ip_endpoint const neighbour{address("fe80::50"), 9000};

} // namespace

TEST_CASE("a machine with one address per family and one link learns nothing, and still knows the zone") {
    auto routes = routes_of({own("127.0.0.1", "lo"), own("10.0.0.1"), own("fd00::1"), own("fe80::1", "eth0", 2)});
    CHECK_FALSE(routes.is_learning());
    CHECK(zones_for(routes, client) == zone_list{0});
    CHECK(zones_for(routes, neighbour) == zone_list{2});
}

TEST_CASE("the source address is the one that the peer last sent to, until it expires or is removed") {
    auto routes = routes_of({own("10.0.0.1"), own("10.0.0.2"), own("10.0.0.3")});
    auto const now = peer_routes::clock::now();
    routes.learn(client, {address("10.0.0.2"), 2}, now);
    routes.learn(client, {address("10.0.0.3"), 2}, now);
    CHECK(routes.find(client, now).local == address("10.0.0.3"));
    CHECK_FALSE(routes.find({client.address, 9001}, now).local);
    CHECK_FALSE(routes.find(client, now + peer_routes::source_ttl).local);
    routes.set_interfaces({own("10.0.0.1"), own("10.0.0.3")}, {});
    CHECK(routes.find(client, now).local == address("10.0.0.3"));
    routes.set_interfaces({own("10.0.0.1")}, {});
    CHECK_FALSE(routes.find(client, now).local);
}

TEST_CASE("a full cache keeps the most recent peers") {
    auto routes = routes_of({own("10.0.0.1"), own("10.0.0.2")});
    auto const now = peer_routes::clock::now();
    auto const peer = [](int i) {
        return ip_endpoint{ip_address::v4(10, 1, static_cast<std::uint8_t>(i / 256), static_cast<std::uint8_t>(i)),
                           9000};
    };
    constexpr int peers = 10'000, recent = 1000;
    for (int i = 0; i < peers; ++i)
        routes.learn(peer(i), {address("10.0.0.2"), 2}, now + peer_routes::clock::duration{i});
    auto const known_from = [&](int first) {
        std::size_t known = 0;
        for (int i = first; i < peers; ++i) known += routes.find(peer(i), now).local ? 1U : 0U;
        return known;
    };
    CHECK(known_from(0) <= peer_routes::capacity);
    CHECK(known_from(peers - recent) >= recent * 99 / 100);
}

TEST_CASE("a link-local peer is sought on every connected link until it is heard on one") {
    interface_address unplugged = own("fe80::5", "eth2", 5);
    unplugged.running = false;
    auto routes =
        routes_of({own("fe80::4", "docker0", 4), own("fe80::2", "wlan0", 2), own("fe80::3", "eth0", 3), unplugged});
    auto const now = peer_routes::clock::now();
    CHECK(zones_for(routes, neighbour) == zone_list{2, 3, 4});
    for (std::uint32_t const zone : {2U, 3U, 4U, 2U}) CHECK(routes.for_connection(neighbour).nic == zone);
    CHECK(zones_for(routes, {address("fe80::3"), 9001}) == zone_list{3}); // another node on this machine

    routes.learn({neighbour.address, 40000}, {address("fe80::3"), 3}, now + std::chrono::hours{1});
    CHECK(zones_for(routes, neighbour) == zone_list{3});

    routes.learn(neighbour, {address("fe80::3"), 3}, now - peer_routes::zone_ttl);
    CHECK(zones_for(routes, neighbour) == zone_list{2, 3, 4});
    CHECK(routes.for_connection(neighbour).nic == 3);
}
