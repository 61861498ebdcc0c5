// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Real nodes that break a promise to their hosts, and a liar that is believed: all are noticed and named.
#include "sweep.hpp"

#include <peerkit/gossip/plain_swim.hpp>

#include <doctest/doctest.h>

#include <string_view>

using namespace sweep;

namespace {

/// Says yes to its host and does nothing of it.
struct forsworn : sim::default_node {
    using sim::default_node::default_node;
    static inline sim::property broken = sim::property::none;

    result<std::uint64_t> broadcast(std::string_view topic, byte_view payload, time_point now) {
        if (broken == sim::property::broadcasts_arrive) return 1;
        return sim::default_node::broadcast(topic, payload, now);
    }
    result<gossip::request_id> request(node_id const& to, std::string_view topic, byte_view payload, duration patience,
                                       time_point now, gossip::outbox& out) {
        if (broken == sim::property::requests_end) return gossip::request_id{~0ULL};
        return sim::default_node::request(to, topic, payload, patience, now, out);
    }
    result<void> put(std::string_view key, byte_view value, time_point now) {
        if (broken == sim::property::entries_agree) return {};
        return sim::default_node::put(key, value, now);
    }
};

sim::plan with(sim::incident_kind what) {
    sim::plan p;
    p.nodes = 8;
    p.faults = 3min;
    p.hosts = true;
    p.incidents = {{what, 1min, 5s, 1, 0, 1000}};
    return p;
}

} // namespace

TEST_CASE("a node that does not do what its host asks of it is caught, and named") {
    using sim::property;
    struct promise {
        property broken;
        sim::incident_kind by;
    };
    for (promise const& p : {promise{property::broadcasts_arrive, sim::incident_kind::speak},
                             promise{property::requests_end, sim::incident_kind::ask},
                             promise{property::entries_agree, sim::incident_kind::change_entries}}) {
        forsworn::broken = p.broken;
        auto const v = run<forsworn>(with(p.by), sim::default_nodes{});
        INFO(v.what);
        CHECK(v.broken == p.broken);
        forsworn::broken = property::none;
        CHECK(run<forsworn>(with(p.by), sim::default_nodes{}).what == "");
    }
}

TEST_CASE("a liar that brings somebody down is noticed: plain SWIM believes hearsay") {
    using hearsay = sim::default_policies::with_detector<gossip::plain_swim>;
    auto const v = run<sim::insider<hearsay>>(with(sim::incident_kind::lie), sim::basic_nodes<hearsay>{});
    CHECK(v.broken == sim::property::liars_bring_down_nobody);
}

TEST_CASE("a node that its host moves is at its other address for all, and back at the first") {
    sim::default_nodes const nodes;
    sim::default_world world{sim::options_for(nodes, 7), nodes};
    sim::hosts hosts{world};
    world.spawn_many(6);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 1min));
    auto const at_first = [&] {
        int seen = 0;
        for (sim::node_index i = 0; i < world.size(); ++i)
            seen += i != 2 && world.node(i).find(world.id_of(2))->endpoint() == world.endpoint_of(2) ? 1 : 0;
        return seen;
    };
    CHECK(at_first() == 5);
    hosts.move(2, 20s);
    CHECK(world.run_until([&] { return at_first() == 0; }, 10s));
    world.run_for(15s);
    CHECK(world.all_see_all());
    CHECK(world.run_until([&] { return at_first() == 5; }, 20s));
    CHECK(world.statistics().count(gossip::event_kind::member_dead) == 0);
    CHECK(world.violation_count() == 0);
}

TEST_CASE("a node that begins another life while its host is elsewhere is reached there") {
    sim::default_nodes const nodes;
    sim::default_world world{sim::options_for(nodes, 7), nodes};
    sim::hosts hosts{world};
    world.spawn_many(6);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 1min));
    hosts.move(2, 2min);
    world.run_for(5s);
    sim::crash_for(world, 2, 5s, sim::memory::lost);
    world.run_for(20s);
    REQUIRE(world.all_see_all());
    for (sim::node_index i = 0; i < world.size(); ++i) {
        if (i != 2) CHECK(world.node(i).find(world.id_of(2))->endpoint() != world.endpoint_of(2));
    }
    CHECK(world.violation_count() == 0);
}
