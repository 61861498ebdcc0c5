// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated machine's disk, identity, keys, policies and discovery services.
#include <peerkit/simnet/cluster.hpp>

#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/store/file_store.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <variant>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct ledger {
    explicit ledger(net::node_base& self)
        : map{net::or_throw(net::replicated_map::open(self, "ledger", {.directory = "simulated-state"}))} {}

    net::replicated_map map;
};

void keep_state(net::node_config& config, sim::node_index) {
    config.identity_file = "simulated-state/node.key";
    config.store = store::file_store{"simulated-state"};
}

struct one_ledger {
    one_ledger() { cluster.run_for(5s); }
    [[nodiscard]] bool commit(std::string const& value) {
        return apps[0].map.set("key", value) && cluster.run(0, apps[0].map.confirm(0, 5s));
    }
    void reboot() {
        cluster.crash(0);
        cluster.restart(0);
        cluster.run_for(1s);
    }

    sim::cluster cluster{1};
    sim::deployment<ledger> apps = cluster.deploy<ledger>(1, {keep_state});
};

} // namespace

TEST_CASE_FIXTURE(one_ledger, "a disk survives a crash, and can be wiped or restored on another machine") {
    node_id const id = cluster[0].id();
    REQUIRE(commit("saved"));
    reboot();
    CHECK(apps[0].map.get("key") == "saved");
    CHECK(cluster[0].id() == id);
    CHECK_FALSE(std::filesystem::exists("simulated-state"));

    cluster.crash(0);
    cluster.disk_of(1) = std::exchange(cluster.disk_of(0), {});
    reboot();
    CHECK_FALSE(apps[0].map.get("key"));
    CHECK(cluster[0].id() != id);
    CHECK(apps[cluster.spawn()].map.get("key") == "saved");
    CHECK(cluster[1].id() == id);
    cluster.run_until_ready();
    cluster.check_all();
    CHECK_MESSAGE(cluster.violations().empty(), cluster.report());
}

TEST_CASE_FIXTURE(one_ledger, "a crash loses, tears or completes the write in flight") {
    std::string const value(1000, 'v');
    std::set<std::string> outcomes;
    for (int round = 0; round < 30; ++round) {
        REQUIRE(commit("old"));
        std::size_t const before = cluster.disk_of(0).used();
        REQUIRE(apps[0].map.set("key", value));
        cluster.crash(0);
        std::string const damage = cluster.disk_of(0).used() > before ? "torn" : "lost";
        reboot();
        outcomes.insert(apps[0].map.get("key") == "old" ? damage : apps[0].map.get("key").value_or("missing"));
    }
    CHECK(outcomes == std::set<std::string>{"lost", "torn", value});
}

TEST_CASE_FIXTURE(one_ledger, "writes take the disk's latency, and fail while it is full") {
    cluster.disk_of(0).latency = 300ms;
    duration const start = cluster.elapsed();
    REQUIRE(commit("slow"));
    CHECK(cluster.elapsed() - start == 300ms);

    cluster.disk_of(0).fill();
    CHECK_FALSE(commit("rejected"));
    CHECK(apps[0].map.status().disk == store::store_error::full);
    cluster.disk_of(0).capacity = sim::disk::unlimited;
    cluster.run_for(1min);
    CHECK(commit("accepted"));
}

TEST_CASE("only a node with stored state remembers its identity and peers") {
    sim::cluster cluster{1};
    cluster.deploy<ledger>(2, {keep_state});
    cluster.deploy<ledger>(1);
    cluster.run_for(10s);
    for (sim::node_index const i : {1U, 2U}) {
        node_id const id = cluster[i].id();
        cluster.crash(i);
        cluster.restart(i);
        CHECK((cluster[i].id() == id) == (i == 1));
        CHECK(cluster[i].memory().recalled == (i == 1 ? 2 : 0));
    }
    cluster.crash(0);
    cluster.restart(0, sim::memory::lost);
    CHECK(cluster[0].memory().recalled == 0);
}

TEST_CASE("a node with another network key or a closed policy stays alone") {
    sim::cluster cluster{1};
    cluster.deploy<ledger>(2);
    auto const other_key = [](net::node_config& config, sim::node_index) {
        config.key = crypto::network_key::parse(std::string(32, 'a') + "0123456789abcdef0123456789abcdef").value();
    };
    cluster.deploy<ledger>(1, {other_key});
    cluster.run_for(1min);
    CHECK(cluster[0].alive_count() == 2);
    CHECK(cluster.ready(0));
    CHECK_FALSE(cluster.ready(2));

    using closed = sim::default_policies::with_announcements<gossip::allow_list>;
    auto const create = [](sim::node_parts parts) {
        gossip::allow_list only_itself{{parts.identity.id()}};
        return sim::create_node<closed>(std::move(parts), std::move(only_itself));
    };
    cluster.deploy<ledger>(1, {.create = create});
    cluster.run_for(10s);
    CHECK(cluster[3].alive_count() == 1);
}

TEST_CASE("composed strategies query simulated services in virtual time") {
    sim::cluster cluster{1};
    cluster.deploy<ledger>(2, {[](net::node_config& config, sim::node_index) { config.discovery = {}; }});
    sim::app_options options;
    options.configure = [](net::node_config& config, sim::node_index) {
        config.discovery = discovery::all_of{discovery::static_list::create("n0").value(),
                                             discovery::static_list::create("slow.test").value()};
    };
    options.services = [&](discovery::effect const& effect, sim::node_index) -> std::optional<sim::effect_reply> {
        auto const* const query = std::get_if<discovery::resolve_name>(&effect);
        if (query == nullptr || query->host != "slow.test") return std::nullopt;
        return sim::effect_reply{discovery::resolved{{cluster.endpoint_of(1).address}}, 3s};
    };
    cluster.deploy<ledger>(1, options);
    cluster.run_for(2900ms);
    CHECK(cluster.counts(2, 0));
    CHECK_FALSE(cluster.counts(2, 1));
    cluster.run_until_ready(1min);
}
