// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of simulated routers: what they translate, and what they let in.
#include <peerkit/sim/routers.hpp>

#include <doctest/doctest.h>

#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;
using sim::port_choice;

namespace {

/// Machines 0 and 1 are in the open network.
struct routed_machines {
    [[nodiscard]] static ip_endpoint own(sim::node_index machine) {
        return {ip_address::v4(10, 0, 0, static_cast<std::uint8_t>(machine)), 9000};
    }
    sim::routers::arrival send(sim::node_index from, ip_endpoint const& to) {
        return all.pass(from, {to, own(from)}, now, [](ip_endpoint const& where) {
            return std::to_integer<sim::node_index>(where.address.bytes()[3]);
        });
    }

    sim::routers all{1};
    time_point now{1h};
};

} // namespace

TEST_CASE("a router lets in only answers, and only until its mapping expires") {
    for (port_choice const ports : {port_choice::kept, port_choice::random, port_choice::untranslated}) {
        CAPTURE(ports);
        routed_machines n;
        n.all.put(2, n.all.add({.ports = ports, .mapping_lasts = 20s}));
        CHECK_FALSE(n.send(0, n.own(2)).where);
        ip_endpoint const outer = n.send(2, n.own(0)).source;
        CHECK((outer == n.own(2)) == (ports == port_choice::untranslated));
        CHECK_FALSE(n.send(1, outer).where);
        n.now += 19s;
        CHECK(n.send(0, outer).where == n.own(2));
        n.now += 1s;
        CHECK_FALSE(n.send(0, outer).where);
    }
}

TEST_CASE("a router keeps one port for all destinations, or draws one for each") {
    routed_machines n;
    n.all.put(2, n.all.add({}));
    n.all.put(3, n.all.add({.ports = port_choice::random}));
    for (sim::node_index const to : {0U, 1U})
        CHECK(n.send(2, n.own(to)).source == ip_endpoint{sim::routers::address_of(0), 9000});
    CHECK(n.send(3, n.own(0)).source == n.send(3, n.own(0)).source);
    CHECK(n.send(3, n.own(0)).source != n.send(3, n.own(1)).source);
}

TEST_CASE("two machines behind one router get different ports, and reach each other only at their own addresses") {
    routed_machines n;
    n.all.put(2, n.all.add({}));
    n.all.put(3, 0);
    ip_endpoint const one = n.send(2, n.own(0)).source, two = n.send(3, n.own(0)).source;
    CHECK(one != two);
    CHECK(n.send(0, two).where == n.own(3));
    CHECK(n.send(2, n.own(3)).source == n.own(2));
    CHECK_FALSE(n.send(2, two).where);
}

TEST_CASE("an answer passes two routers in a row, until they forget their mappings") {
    routed_machines n;
    n.all.put(2, n.all.add({.behind = n.all.add({.ports = port_choice::random})}));
    ip_endpoint const outer = n.send(2, n.own(0)).source;
    CHECK(outer.address == sim::routers::address_of(0));
    CHECK(n.send(0, outer).where == n.own(2));
    n.all.forget_mappings(2);
    CHECK_FALSE(n.send(0, outer).where);
}

TEST_CASE("connections pass a router only on their way out") {
    routed_machines n;
    n.all.put(2, n.all.add({}));
    n.all.put(3, n.all.add({.ports = port_choice::untranslated}));
    CHECK(n.all.connect(2, n.own(2).address, 0) == sim::routers::address_of(0));
    CHECK(n.all.connect(3, n.own(3).address, 0) == n.own(3).address);
    CHECK_FALSE(n.all.connect(0, n.own(0).address, 2));
    CHECK_FALSE(n.all.connect(2, n.own(2).address, 3));
}
