// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: allow lists, bans, announcement policies and forced leaves.
#include "support.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include <peerkit/core/description_edit.hpp>
#include <peerkit/gossip/access_lists.hpp>

using namespace scenario;

namespace {

constexpr node_index removed = 5;

void set_access(default_world& world, node_index i, peerkit::gossip::access_lists lists) {
    REQUIRE(world.call(i, [&](auto& node, auto now, auto& out) { node.set_access(std::move(lists), now, out); }));
}

/// Rolls out an allow list of `members` to all nodes except `removed`, one node at a time.
void allow_only(default_world& world, std::vector<node_index> const& members) {
    std::vector<peerkit::node_id> ids;
    for (node_index const i : members) ids.push_back(world.id_of(i));
    for (node_index i = 0; i < world.size(); ++i) {
        if (i == removed) continue;
        peerkit::gossip::access_lists lists;
        lists.allow_only(ids);
        set_access(world, i, std::move(lists));
        world.run_for(500ms);
    }
}

/// Refuses the node with this id.
struct refusing_policy {
    peerkit::node_id refused{};

    [[nodiscard]] bool admits(peerkit::node_id const& id) const noexcept { return id != refused; }
    [[nodiscard]] peerkit::gossip::verdict on_announcement(
        peerkit::wire::record_view const&, peerkit::gossip::announcement_context const&) const noexcept {
        return peerkit::gossip::verdict::accept;
    }
};
using refusing_policies = peerkit::sim::default_policies::with_announcements<refusing_policy>;
using refusing_node = peerkit::node::node_logic<refusing_policies>;

/// Creates nodes that refuse `removed`.
struct refusing_nodes : peerkit::sim::basic_nodes<refusing_policies> {
    std::shared_ptr<peerkit::node_id> refused = std::make_shared<peerkit::node_id>();

    std::unique_ptr<refusing_node> operator()(peerkit::sim::birth const& b) const {
        peerkit::crypto::fake_identity const identity{b.identity_seed};
        if (b.index == removed) *refused = identity.id();
        auto created = std::make_unique<refusing_node>(identity, peerkit::crypto::fake_sealing{network_key},
                                                       peerkit::seeded_rng{b.rng_seed}, options_for(b));
        created->handler().refused = *refused;
        return created;
    }
};

/// Accepts nodes whose "site" label is "a" or missing.
struct site_policy {
    static constexpr bool admits_all = true;
    [[nodiscard]] bool admits(peerkit::node_id const&) const noexcept { return true; }
    [[nodiscard]] peerkit::gossip::verdict on_announcement(
        peerkit::wire::record_view const& record, peerkit::gossip::announcement_context const&) const noexcept {
        return record.label_value("site").value_or("a") == "a" ? peerkit::gossip::verdict::accept
                                                               : peerkit::gossip::verdict::refuse;
    }
};

} // namespace

TEST_CASE("members drop a node with a label that they reject, and readmit it when the label changes") {
    using policies = peerkit::sim::default_policies::with_announcements<site_policy>;
    peerkit::sim::basic_nodes<policies> const nodes;
    for (node_index const count : {2U, 8U}) {
        peerkit::sim::world<peerkit::node::node_logic<policies>> world{peerkit::sim::options_for(nodes, 75), nodes};
        world.spawn_many(count);
        REQUIRE(world.run_until([&] { return world.all_see_all(); }, 60s));
        auto const move_to = [&](std::string_view site) {
            world.call(1, [&](auto& node, auto now, auto& out) {
                peerkit::description changed = node.engine().self();
                REQUIRE(peerkit::set_label(changed, "site", site));
                REQUIRE(node.update(std::move(changed), now, out));
            });
        };
        move_to("b");
        CHECK(world.run_until([&] { return world.gone(1); }, 30s));
        world.run_for(60s);
        CHECK(world.gone(1));
        move_to("a");
        auto const took = world.run_until([&] { return world.all_see_all(); }, 2min);
        INFO(world.report());
        REQUIRE(took);
        MESSAGE(count << " nodes: back after " << peerkit::sim::trace::seconds(*took) << " s");
    }
}

TEST_CASE("a cluster forms without the node that its policy rejects, despite packet loss") {
    refusing_nodes const nodes;
    peerkit::sim::world<refusing_node> world{peerkit::sim::options_for(nodes, 74), nodes};
    world.net().set_default({.loss = percent(10)});
    world.spawn_many(24);
    auto const complete = [&] {
        for (node_index i = 0; i < 24; ++i) {
            if (i != removed && world.node(i).alive_count() < 23) return false;
        }
        return true;
    };
    auto const took = world.run_until(complete, 5min);
    REQUIRE(took);
    MESSAGE("complete after " << peerkit::sim::trace::seconds(*took) << " s");
    CHECK(*took < 30s);
    world.run_for(2min);
    CHECK(complete());
    for (node_index i = 6; i < 24; ++i) CHECK_FALSE(world.node(i).find(world.id_of(removed)));
}

TEST_CASE("a member removed from the allow lists is dropped by all and receives nothing until it is added again") {
    default_nodes const nodes;
    default_world world{peerkit::sim::options_for(nodes, 71), nodes};
    world.spawn_many(12);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 60s));
    world.run_for(30s);
    std::vector<node_index> others, all;
    for (node_index i = 0; i < 12; ++i) {
        if (i != removed) others.push_back(i);
        all.push_back(i);
    }
    allow_only(world, others);
    int seen = 0, false_deaths = 0;
    world.on_event([&](node_index observer, peerkit::gossip::event const& e) {
        if (observer == removed) return;
        if (e.subject == world.id_of(removed)) ++seen;
        if (e.kind == event_kind::member_dead) ++false_deaths;
    });
    REQUIRE(world.call(3, [](auto& node, auto now, auto&) { CHECK(node.put("secret", peerkit::as_bytes("x"), now)); }));
    for (int check = 0; check < 60; ++check) {
        world.run_for(5s);
        for (node_index const i : others) REQUIRE_FALSE(world.node(i).find(world.id_of(removed)));
    }
    CHECK(seen == 0);
    CHECK(false_deaths == 0);
    for (node_index const i : others) {
        CHECK(world.node(i).alive_count() == 11);
        CHECK(world.node(i).get(world.id_of(3), "secret"));
    }
    REQUIRE(world.up(removed)); // it was running all the time
    CHECK_FALSE(world.node(removed).get(world.id_of(3), "secret"));

    allow_only(world, all);
    auto const took = world.run_until([&] { return world.all_see_all(); }, 5min);
    REQUIRE(took);
    MESSAGE("one cluster again after " << peerkit::sim::trace::seconds(*took) << " s");
    CHECK(*took < 2min);
}

TEST_CASE("a member banned by one node stays in the others' member lists, and nobody is declared dead") {
    default_nodes const nodes;
    default_world world{peerkit::sim::options_for(nodes, 72), nodes};
    world.spawn_many(12);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 60s));
    world.run_for(30s);
    peerkit::gossip::access_lists lists;
    lists.ban(world.id_of(removed));
    set_access(world, 0, std::move(lists));
    std::uint64_t const before = deaths(world);
    world.run_for(10min);
    CHECK(deaths(world) == before);
    for (node_index i = 1; i < 12; ++i) CHECK(world.node(i).alive_count() == 12);
    CHECK(world.node(0).alive_count() == 11);
}

TEST_CASE("force_leave removes a crashed member everywhere within seconds, but a live member stays") {
    default_nodes const nodes;
    default_world world{peerkit::sim::options_for(nodes, 73), nodes};
    world.spawn_many(12);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 60s));
    world.run_for(30s);
    auto const force_leave = [&](node_index i) {
        REQUIRE(
            world.call(0, [&](auto& node, auto now, auto& out) { CHECK(node.force_leave(world.id_of(i), now, out)); }));
    };
    auto const has_left_for_all = [&] {
        for (node_index i = 0; i < 12; ++i) {
            if (i != removed && !world.sees(i, removed, member_state::left)) return false;
        }
        return true;
    };
    SUBCASE("dead for an hour") {
        world.crash(removed);
        world.run_for(1h);
        REQUIRE(world.sees(1, removed, member_state::dead));
        force_leave(removed);
        CHECK(world.run_until(has_left_for_all, 5s));
    }
    SUBCASE("crashed") {
        world.crash(removed);
        force_leave(removed);
        CHECK(world.sees(0, removed, member_state::left));
        auto const took = world.run_until(has_left_for_all, 60s);
        REQUIRE(took);
        MESSAGE("left for all after " << peerkit::sim::trace::seconds(*took) << " s");
        CHECK(*took < 5s);
    }
    SUBCASE("alive") {
        force_leave(removed);
        auto const took = world.run_until([&] { return world.all_see_all(); }, 60s);
        REQUIRE(took);
        CHECK(*took < 2s);
        std::uint64_t const before = deaths(world);
        world.run_for(2min);
        CHECK(deaths(world) == before);
        CHECK(world.all_see_all());
    }
}
