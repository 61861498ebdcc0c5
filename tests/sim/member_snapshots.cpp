// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a node's snapshot, and all that is derived from it, always agrees with its member table.
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/node/io/member_copies.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

using member_texts = std::map<node_id, std::string>;

/// Small tables are scanned, so fewer members would not reach the index.
constexpr sim::node_index cluster_size = 40;

std::string text_of(net::member_info const& m, bool with_link) {
    std::string text = m.name + ' ' + std::string{to_string(m.state)} + ' ' + std::to_string(m.incarnation) + ' ' +
                       std::string{to_string(m.impairment)} + (m.is_self ? " self " : " ") +
                       std::to_string(m.in_state.count());
    if (!with_link) return text;
    return text + ' ' + m.endpoint.to_string() + ' ' + std::string{to_string(m.path.kind)} + ' ' +
           to_string(m.path.relay) + ' ' + std::to_string(m.round_trip.value_or(-1ns).count()) + ' ' +
           std::to_string(m.heard_since.value_or(-1ns).count());
}

member_texts texts_of(net::node_base const& node, bool with_links) {
    member_texts texts;
    for (net::member_info const& m : node.members()) {
        texts[m.id] = text_of(m, with_links);
        for (net::entry_info const& entry : node.entries(m.id))
            texts[m.id].append(' ' + entry.key).append(entry.text());
    }
    return texts;
}

member_texts texts_of(gossip::member_snapshot const& snapshot, time_point now, bool with_links) {
    member_texts texts;
    for (gossip::member_view const& m : snapshot.members({.departed = true}))
        texts[m.id()] = text_of(net::detail::copy_member(m, m.snapshot_row()->path(), now), with_links);
    snapshot.for_each_entry("", {.departed = true}, [&](auto const& owner, std::string_view key, byte_view value) {
        texts[owner.id()].append(" ").append(key).append(as_text(value));
    });
    return texts;
}

std::vector<node_id> sorted(std::vector<node_id> ids) {
    std::ranges::sort(ids);
    return ids;
}

class churning_cluster {
public:
    explicit churning_cluster(std::uint64_t seed) : cluster_{seed}, rng_{seed} {
        sim::app_options options;
        options.configure = [](net::node_config& config, sim::node_index i) { config.relay = i == 1 || i == 2; };
        cluster_.deploy(cluster_size, [](net::node_base&) { return std::make_unique<int>(); }, std::move(options));
        for (sim::node_index i = 3; i < 9; ++i) cluster_.put_behind(i, cluster_.add_router());
        cluster_.run_for(5s);
        for (sim::node_index i = 0; i < cluster_size; ++i) announce(i);
    }

    [[nodiscard]] net::node_base& observer() { return cluster_[0]; }
    [[nodiscard]] time_point now() const { return cluster_.clock_of(0); }
    [[nodiscard]] std::string word() {
        return std::array{"a", "A", "b", "ab", "a.b", "c", "d", "e", "f", "g"}[draw(10)];
    }
    [[nodiscard]] unsigned draw(unsigned choices) { return static_cast<unsigned>(rng_() % choices); }

    void change() {
        sim::node_index const i = draw(cluster_size), other = 1 + draw(cluster_size - 1);
        switch (draw(10)) {
        case 0: cluster_.up(other) ? cluster_.crash(other) : cluster_.restart(other); break;
        case 1: cluster_.up(other) ? cluster_.leave(other) : cluster_.restart(other, sim::memory::lost); break;
        case 2: (void)cluster_.pause_for(other, 1s * draw(20)); break;
        case 3: remove_departed(); break;
        case 4:
        case 5: announce(i); break;
        default: change_entry(i); break;
        }
        cluster_.run_for(100ms * draw(30));
    }

private:
    void announce(sim::node_index i) {
        if (!cluster_.up(i) || cluster_.paused(i)) return;
        (void)cluster_[i].edit([this](description& self) {
            self.roles = {word()};
            self.capabilities = {word()};
            self.labels = {{"weight", std::to_string(draw(3))}, {"zone", word()}};
            self.services = {{word(), 80, "", draw(3) == 0 ? service_health::critical : service_health::passing}};
        });
    }
    void change_entry(sim::node_index i) {
        if (!cluster_.up(i) || cluster_.paused(i)) return;
        std::string const key = word(), value = word();
        unsigned const kind = draw(4);
        (void)(kind == 0   ? cluster_[i].erase(key)
               : kind == 1 ? cluster_[i].put_for_session(key, value)
                           : cluster_[i].put(key, value));
    }
    void remove_departed() {
        auto const departed = observer().ids({.departed = true, .where = [](auto const& m) { return !m.reachable(); }});
        if (departed.empty()) return;
        node_id const id = departed[rng_() % departed.size()];
        (void)(draw(2) == 0 ? observer().force_leave(id) : observer().prune(id));
    }

    sim::cluster cluster_;
    seeded_rng rng_;
};

gossip::member_query draw_query(churning_cluster& cluster, std::vector<gossip::member_view> const& all) {
    auto const name = [&] { return std::string{all[cluster.draw(static_cast<unsigned>(all.size()))].record().name()}; };
    gossip::member_query query{.passing = cluster.draw(4) == 0, .departed = cluster.draw(2) == 0};
    for (unsigned fields = 1 + cluster.draw(2); fields != 0; --fields) {
        std::string const word = cluster.word();
        switch (cluster.draw(8)) {
        case 0: query.name = name(); break;
        case 1: query.name = name().append(",").append(name()); break;
        case 2: query.role = word; break;
        case 3: query.role = word + "*"; break;
        case 4: query.capability = word + ',' + cluster.word(); break;
        case 5: query.service = word; break;
        case 6: query.entry = word; break;
        default: query.entry = word + '=' + cluster.word(); break;
        }
    }
    return query;
}

} // namespace

TEST_CASE("a snapshot agrees with the member table at every event, and never changes afterwards") {
    for (std::uint64_t seed = 1; seed <= 2; ++seed) {
        CAPTURE(seed);
        churning_cluster cluster{seed};
        net::node_base& node = cluster.observer();
        std::size_t events = 0, disagreements = 0;
        auto const listener = node.add_event_handler([&](gossip::event const&) {
            ++events;
            disagreements += texts_of(node.snapshot(), cluster.now(), false) != texts_of(node, false) ? 1U : 0U;
        });
        std::vector<std::pair<gossip::member_snapshot, member_texts>> earlier;
        for (int step = 0; step < 100; ++step) {
            cluster.change();
            REQUIRE(texts_of(node.snapshot(), cluster.now(), false) == texts_of(node, false));
            auto const snapshot = node.current_snapshot(gossip::snapshot_scope::links);
            REQUIRE(texts_of(snapshot, cluster.now(), true) == texts_of(node, true));
            earlier.emplace_back(snapshot, texts_of(snapshot, {}, true));
        }
        CHECK(events > 50);
        CHECK(disagreements == 0);
        for (auto const& [snapshot, texts] : earlier) REQUIRE(texts_of(snapshot, {}, true) == texts);
    }
}

TEST_CASE("the index finds exactly the members and entries that a scan finds") {
    churning_cluster cluster{3};
    net::node_base& node = cluster.observer();
    std::size_t indexed = 0;
    for (int step = 0; step < 100; ++step) {
        cluster.change();
        auto const snapshot = node.snapshot();
        auto const all = snapshot.members({.departed = true});
        REQUIRE(snapshot.size() == all.size());
        for (gossip::member_view const& m : all) {
            REQUIRE(snapshot.find(m.id()).value().id() == m.id());
            REQUIRE(std::cmp_equal(snapshot.count(m.state()),
                                   std::ranges::count(all, m.state(), &gossip::member_view::state)));
        }
        for (int i = 0; i < 20; ++i) {
            gossip::member_query const query = draw_query(cluster, all);
            std::string const prefix = cluster.word();
            std::vector<node_id> matching;
            std::multiset<std::string> keys, found;
            for (gossip::member_view const& m : all) {
                if (!query.matches(m)) continue;
                matching.push_back(m.id());
                for (net::entry_info const& entry : node.entries(m.id())) {
                    if (entry.key.starts_with(prefix)) keys.insert(entry.key);
                }
            }
            indexed += snapshot.index().candidates(query) && !matching.empty() ? 1U : 0U;
            REQUIRE(snapshot.ids(query) == matching);
            REQUIRE(node.ids(query) == matching);
            snapshot.for_each_entry(prefix, query,
                                    [&](auto const&, std::string_view key, auto) { found.emplace(key); });
            REQUIRE(found == keys);
            REQUIRE(node.entries_with(prefix, query).size() == keys.size());
        }
    }
    CHECK(indexed > 300);
}

TEST_CASE("key owners and member lists that follow changes equal those that are built afresh") {
    churning_cluster cluster{4};
    net::node_base& node = cluster.observer();
    std::vector<std::pair<gossip::member_query, net::owner_options>> const setups{
        {{}, {.weight_label = "weight", .zone_label = "zone"}},
        {{.role = "a*,b", .stable = true}, {.by_name = true}},
        {{.entry = "a"}, {.zone_label = "zone", .by_name = true}}};
    std::vector<net::key_owners> followers;
    followers.reserve(setups.size());
    for (auto const& [query, options] : setups) followers.emplace_back(node, query, options);
    auto const copies = std::make_shared<net::detail::member_copies>();
    std::shared_ptr<std::vector<net::member_info> const> held;

    for (int step = 0; step < 150; ++step) {
        cluster.change();
        if (cluster.draw(3) == 0) continue; // so that changes add up
        for (std::size_t i = 0; i < setups.size(); ++i) {
            net::key_owners const fresh{node, setups[i].first, setups[i].second};
            REQUIRE(followers[i].of("key", cluster_size) == fresh.of("key", cluster_size));
        }
        auto const list = copies->of(node.snapshot(), cluster.now());
        std::vector<node_id> ids;
        for (net::member_info const& copy : *list) {
            net::member_info const current = node.find(ids.emplace_back(copy.id)).value();
            REQUIRE(copy.about == current.about);
            REQUIRE(copy.state == current.state);
            REQUIRE(copy.in_state <= current.in_state);
            REQUIRE(copy.in_state + 1s > current.in_state);
        }
        REQUIRE(sorted(ids) == sorted(node.ids({.departed = true})));
        held = cluster.draw(2) == 0 ? list : nullptr;
    }
}
