// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Operations and plans, as an application observes them.
#include <peerkit/simnet/operations.hpp>

#include <peerkit/net/replicated_map.hpp>
#include <peerkit/simnet/detail/inventory.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

using kind = sim::operation_kind;
using machine_list = std::vector<sim::node_index>;
constexpr duration forever = sim::operation::forever;

struct lifecycle {
    std::string events; ///< "+0" for a start, "t0" for SIGTERM and "-0" for an exit
    duration warm_up = 3s;
};

struct service {
    service(net::node_base& node, sim::node_index index, lifecycle& shared) : self{node}, machine{index}, life{shared} {
        note('+');
        self.on_topic("echo", [](gossip::incoming const&) { return std::string{}; });
    }
    service(service const&) = delete;
    ~service() { note('-'); }

    [[nodiscard]] bool ready() const { return self.now() - started >= life.warm_up; }
    asio::awaitable<void> shutdown() {
        note('t');
        static_cast<void>(co_await self.sleep(2s));
    }
    void note(char event) { life.events += event + std::to_string(machine); }

    net::node_base& self;
    sim::node_index machine;
    lifecycle& life;
    time_point started = self.now();
    net::replicated_map map = net::or_throw(net::replicated_map::open(self, "data", {.directory = "state"}));
};

struct fleet : lifecycle {
    explicit fleet(sim::cluster_setup const& setup = {.stored_identities = true})
        : apps{cluster.deploy(
              setup.nodes,
              [this](net::node_base& self, sim::node_index machine) {
                  return std::make_unique<service>(self, machine, *this);
              },
              setup.apply(cluster))} {
        cluster.run_until_ready();
        events.clear();
    }
    sim::operation_record perform(sim::operation const& step) { return sim::perform(cluster, step, hooks); }
    std::vector<sim::operation_record> run(std::vector<sim::operation> const& steps) {
        return sim::operations_plan{.operations = steps}.run(cluster, hooks);
    }
    [[nodiscard]] bool commit(sim::node_index machine, std::string const& value) {
        return apps[machine].map.set("key", value) && cluster.run(machine, apps[machine].map.confirm(0, 5s));
    }
    [[nodiscard]] bool answers(sim::node_index client, sim::node_index server) {
        return cluster.run(client, cluster[client].request(cluster[server].id(), "echo", "")).has_value();
    }
    [[nodiscard]] duration clock_error(sim::node_index machine) const {
        return std::chrono::round<std::chrono::seconds>(cluster[machine].wall_time() - sim::cluster::start_time -
                                                        cluster.elapsed());
    }

    sim::operation_hooks hooks;
    sim::cluster cluster{1};
    sim::deployment<service> apps;
};

} // namespace

TEST_CASE_FIXTURE(fleet, "a rolling restart stops the next machine only when the last is ready") {
    node_id const id = cluster[1].id();
    auto const record = perform({.kind = kind::rolling_restart, .length = 500ms, .gap = 1s});
    CHECK(events == "t0-0+0t1-1+1t2-2+2");
    CHECK(cluster[1].id() == id);
    CHECK(cluster.ready(2));
    CHECK(record.machines == machine_list{0, 1, 2});
    CHECK(record.end == cluster.elapsed());
    sim::downtime const first = record.downtimes.at(0);
    CHECK_FALSE(first.killed);
    CHECK(first.exited - first.signalled >= 2s);
    CHECK(first.restarted == first.exited + 500ms);
    CHECK(record.downtimes.at(1).signalled == first.restarted.value() + warm_up + 1s);
}

TEST_CASE_FIXTURE(fleet, "a process is killed after the grace period, or at once in a crash") {
    auto const record = perform({.machines = {1}, .grace_period = 1s});
    CHECK(record.downtimes.at(0).killed);
    CHECK(record.downtimes.at(0).exited == record.start + 1s);
    perform({.machines = {2, 0}, .stop = sim::stop_mode::crash});
    CHECK(events == "t1-1+1-2+2-0+0");
}

TEST_CASE_FIXTURE(fleet, "a rollout is abandoned when its gate times out") {
    sim::operation rollout{.timeout = 10s};
    SUBCASE("because of the readiness probe") { warm_up = 1h; }
    SUBCASE("because the application is not in sync") {
        rollout.gate = sim::readiness_gate::recovered;
        hooks.in_sync = [] { return false; };
    }
    auto const record = run({rollout}).at(0);
    CHECK(record.gate_timed_out);
    CHECK_FALSE(record.recovered);
    CHECK(record.text().find("readiness gate timed out") != std::string::npos);
    CHECK(events == "t0-0+0");
}

TEST_CASE_FIXTURE(fleet, "a full restart staggers the starts in random order, and can wipe the disks") {
    REQUIRE(commit(0, "kept"));
    node_id const id = cluster[0].id();
    std::set<std::string> orders;
    for (int round = 0; round < 4; ++round) {
        auto const record = perform({.kind = kind::full_restart, .gap = 2s, .stop = sim::stop_mode::power_off});
        CHECK(events.rfind('-') < events.find('+'));
        CHECK(record.downtimes.at(2).restarted == record.start + 5s);
        orders.insert(std::exchange(events, {}));
    }
    CHECK(orders.size() > 1);
    CHECK(apps[0].map.get("key") == "kept");
    run({{.kind = kind::full_restart, .wipe_disks = true}});
    CHECK_FALSE(apps[0].map.get("key"));
    CHECK(cluster[0].id() != id);
}

TEST_CASE_FIXTURE(fleet, "scaling adds machines, and removes them in turn or together") {
    auto const added = perform({.kind = kind::scale_out, .count = 2});
    CHECK(added.machines == machine_list{3, 4});
    CHECK(added.end - added.start == 2 * warm_up);
    CHECK(answers(0, 4));
    perform({.kind = kind::scale_in, .machines = {3, 0}});
    perform({.kind = kind::scale_in, .machines = {1, 2}, .gate = sim::readiness_gate::none});
    CHECK(events.starts_with("+3+4t3-3t0-0t1t2-"));
    CHECK(perform({.kind = kind::rolling_restart}).machines == machine_list{4});
}

TEST_CASE_FIXTURE(fleet, "a plan skips operations on machines that were never added") {
    auto const records =
        run({{.kind = kind::scale_out, .count = 2, .timeout = 1s}, {.kind = kind::outage, .machines = {4}}});
    CHECK(events == "+3");
    CHECK(records.at(0).machines == machine_list{3});
    CHECK(records.at(1).gate_timed_out);
}

TEST_CASE_FIXTURE(fleet, "a restore brings back the backup and discards later writes") {
    sim::operation backup{.kind = kind::live_backup_restore, .length = 5s};
    std::string stops;
    SUBCASE("from running machines") {}
    SUBCASE("from stopped machines") {
        backup.kind = kind::offline_backup_restore;
        stops = "t0-0+0t1-1+1t2-2+2";
    }
    REQUIRE(commit(0, "before"));
    bool overwritten = false;
    hooks.on_progress = [&](sim::operation_record const& record) {
        if (record.restored && record.end == forever) CHECK(cluster.running() == 0);
        if (!record.backup_end || record.restored) return;
        CHECK(events == stops);
        overwritten = apps[0].map.set("key", "after").has_value();
    };
    auto const record = run({backup}).at(0);
    CHECK(overwritten);
    CHECK(record.restored >= record.backup_end.value() + 5s);
    for (sim::node_index const machine : record.machines) CHECK(apps[machine].map.get("key") == "before");
}

TEST_CASE_FIXTURE(fleet, "a live backup starts over after a membership change, and avoids compactions") {
    auto const records = run({{.kind = kind::outage, .machines = {0}, .delay = 1s, .background = true},
                              {.kind = kind::live_backup_restore, .gap = 1s}});
    CHECK(records.at(1).backup_start > records.at(0).end);
    cluster.disk_of(1).files["state/other.shards-next"] = "";
    auto const stalled = perform({.kind = kind::live_backup_restore, .timeout = 5s});
    CHECK(stalled.gate_timed_out);
    CHECK_FALSE(stalled.restored);
}

TEST_CASE_FIXTURE(fleet, "crashed machines come back unless the crash lasts forever") {
    auto const record = perform({.kind = kind::successive_crashes, .gap = 1s});
    CHECK(record.end - record.start == 5s);
    perform({.kind = kind::outage, .machines = {0, 1}});
    perform({.kind = kind::successive_crashes, .machines = {2}, .length = forever});
    auto const last = perform({.kind = kind::outage, .machines = {1}, .length = forever});
    CHECK(last.end == last.start);
    perform({.kind = kind::full_restart});
    CHECK(events == "-0+0-1+1-2+2-0-1+0+1-2-1t0-0+0");
}

TEST_CASE_FIXTURE(fleet, "a fault affects its machines until it ends") {
    for (duration const length : {duration{5s}, forever}) {
        bool const is_over = length != forever;
        perform({.kind = kind::full_disk, .machines = {0}, .length = length});
        CHECK(commit(0, "value") == is_over);
        perform({.kind = kind::wrong_clock, .machines = {1}, .length = length, .clock_offset = -1h});
        CHECK(clock_error(1) == (is_over ? 0h : -1h));
        run({{.kind = kind::pause, .machines = {2}, .length = length, .timeout = 20s}});
        CHECK(answers(0, 2) == is_over);
    }
}

TEST_CASE("a partition keeps its machines connected to each other, and isolation does not") {
    for (kind const fault : {kind::partition, kind::isolation}) {
        fleet test;
        test.run({{.kind = fault, .machines = {0, 1}, .length = 5s}});
        CHECK(test.answers(0, 2));
        test.perform({.kind = fault, .machines = {0, 1}, .length = forever});
        CHECK(test.answers(0, 1) == (fault == kind::partition));
        CHECK_FALSE(test.answers(0, 2));
    }
}

TEST_CASE("a one-way cut lets a request through but not its response") {
    std::set<sim::node_index> reached;
    fleet test{{.nodes = 2}};
    test.cluster.on_deliver([&](sim::node_index machine, gossip::delivery const&, byte_view payload) {
        if (as_text(payload) == "probe") reached.insert(machine);
    });
    test.perform({.kind = kind::one_way_cut, .machines = {0, 1}, .length = forever});
    CHECK_FALSE(test.cluster.run(1, test.cluster[1].request(test.cluster[0].id(), "echo", "probe")));
    CHECK(reached == std::set<sim::node_index>{0});
}

TEST_CASE_FIXTURE(fleet, "overlapping faults last until the later one ends") {
    auto const is_healthy = [&] {
        return cluster.ready(0) && cluster.disk_of(0).available() != 0 && !cluster.net().is_cut(0, 1) &&
               clock_error(0) == 0s;
    };
    for (kind const fault : {kind::outage, kind::full_disk, kind::isolation, kind::pause, kind::wrong_clock}) {
        CAPTURE(to_string(fault));
        bool was_healthy = true;
        cluster.after(7s, [&] { was_healthy = is_healthy(); });
        run({{.kind = fault, .machines = {0}, .length = 8s, .clock_offset = 1min, .background = true},
             {.kind = fault, .machines = {0}, .delay = 1s, .clock_offset = 2min}});
        CHECK_FALSE(was_healthy);
        CHECK(is_healthy());
    }
}

TEST_CASE_FIXTURE(fleet, "isolation extends to machines that are added meanwhile") {
    cluster.after(4s, [&] { CHECK_FALSE(cluster.counts(0, 3)); });
    run({{.kind = kind::isolation, .machines = {0}, .length = 5s, .background = true}, {.kind = kind::scale_out}});
    CHECK(answers(0, 3));
}

TEST_CASE_FIXTURE(fleet, "an exception cancels the rest of a plan") {
    cluster.after(1s, [] { throw std::runtime_error{"a check failed"}; });
    CHECK_THROWS_WITH(run({{.kind = kind::outage, .machines = {0}, .delay = 2s}}), "a check failed");
    cluster.run_for(5s);
    CHECK(events.empty());
}

TEST_CASE_FIXTURE(fleet, "invalid operations are rejected before anything happens") {
    auto const rejects = [&](sim::operation const& step, char const* reason) {
        CHECK_THROWS_WITH_AS(run({{.kind = kind::scale_in, .machines = {2}}, step}), doctest::Contains{reason},
                             sim::test_failure);
    };
    rejects({.machines = {3}}, "machine 3 does not exist");
    rejects({.machines = {2}}, "machine 2 is retired");
    rejects({.machines = {1, 1}}, "listed twice");
    rejects({.gap = -1s}, "between zero and one year");
    rejects({.timeout = forever}, "between zero and one year");
    rejects({.length = forever}, "can last forever");
    rejects({.background = true}, "only faults");
    rejects({.kind = kind::scale_out, .count = 0}, "count must be");
    rejects({.kind = kind::scale_out, .machines = {0}}, "set count");
    rejects({.kind = kind::scale_in}, "at least one machine");
    rejects({.kind = kind::one_way_cut, .machines = {0}}, "at least one receiver");
    rejects({.kind = kind::partition, .machines = {0, 1}}, "only one side");
    rejects({.kind = kind::wrong_clock, .machines = {0}}, "set a clock_offset");
    CHECK_THROWS_AS(perform({.kind = kind::pause, .machines = {0}, .background = true}), sim::test_failure);
    CHECK(events.empty());
    for (auto const& bounds : {sim::operations_bounds{.min_nodes = 1},
                               {.min_nodes = 9},
                               {.max_operations = 1},
                               {.mode = sim::plan_mode::overlapping, .kinds = {kind::scale_in}}})
        CHECK_THROWS_AS(static_cast<void>(sim::operations_plan::draw(1, bounds)), sim::test_failure);
}

TEST_CASE("the setup decides latency, identities and seeds") {
    fleet test{{.links = sim::link_profile::intercontinental, .single_seed = true}};
    duration const start = test.cluster.elapsed();
    REQUIRE(test.answers(1, 2));
    CHECK(test.cluster.elapsed() - start >= 98ms);
    node_id const id = test.cluster[1].id();
    test.perform({.machines = {1}});
    CHECK(test.cluster[1].id() != id);
    test.perform({.kind = kind::scale_in, .machines = {0}});
    CHECK(
        test.perform({.kind = kind::scale_out, .gate = sim::readiness_gate::recovered, .timeout = 15s}).gate_timed_out);
}

TEST_CASE("drawn plans are valid, cover every kind and are the same with every compiler") {
    std::string printed;
    for (auto const mode : {sim::plan_mode::single, sim::plan_mode::sequential, sim::plan_mode::overlapping}) {
        std::set<kind> kinds;
        for (std::uint64_t seed = 1; seed <= 300; ++seed) {
            auto const plan = sim::operations_plan::draw(seed, {.mode = mode});
            sim::detail::inventory machines{plan.setup.nodes};
            REQUIRE(machines.validate(plan.operations) == "");
            REQUIRE((machines.in_service().at(0) == 0 || !plan.setup.single_seed));
            REQUIRE((plan.operations.size() == 1) == (mode == sim::plan_mode::single));
            REQUIRE(plan.operations.front().background == (mode == sim::plan_mode::overlapping));
            for (sim::operation const& step : plan.operations) kinds.insert(step.kind);
            printed += plan.code();
        }
        CHECK(kinds.size() == 14);
    }
    // If this changes, recorded seeds no longer reproduce their plans.
    CHECK(sim::hash_bytes(as_bytes(printed)) == 15516062904104223743U);
}

TEST_CASE("drawn plans recover, overlap only if asked to, and replay exactly") {
    for (std::uint64_t const seed : sim::seeds(4)) {
        auto const mode = seed % 2 == 0 ? sim::plan_mode::sequential : sim::plan_mode::overlapping;
        auto const plan = sim::operations_plan::draw(seed, {.mode = mode, .max_nodes = 4});
        INFO(plan.code());
        fleet first{plan.setup}, second{plan.setup};
        auto const records = plan.run(first.cluster);
        plan.run(second.cluster);
        CHECK(first.cluster.trace_hash() == second.cluster.trace_hash());
        CHECK_MESSAGE(first.cluster.violations().empty(), first.cluster.report());
        for (auto const& record : records) CHECK_MESSAGE(record.recovered, record.text());
        auto const& next = *std::find_if(records.begin() + 1, records.end(),
                                         [](auto const& record) { return !record.performed.background; });
        CHECK((next.start <= records[0].end && records[0].start <= next.end) == (mode == sim::plan_mode::overlapping));
    }
}

TEST_CASE("shrinking keeps what causes the failure, and the result prints as C++") {
    sim::operations_plan const plan{
        7,
        {.nodes = 4, .links = sim::link_profile::home, .disks = true},
        {{.kind = kind::scale_out},
         {.kind = kind::pause, .machines = {4}},
         {.kind = kind::full_restart, .delay = 3s, .length = 9s, .gap = 1500ms, .wipe_disks = true}}};
    std::size_t runs = 0;
    auto const loses_data = [&runs](sim::operations_plan const& candidate) {
        ++runs;
        fleet test{candidate.setup};
        REQUIRE(test.commit(0, "value"));
        candidate.run(test.cluster);
        return !test.apps[0].map.get("key");
    };
    CHECK(plan.shrink(loses_data, 2).operations.size() == 2);
    CHECK(runs == 2);
    CHECK(plan.shrink(loses_data).code() == R"(sim::operations_plan{
    .seed = 7U,
    .setup = {.nodes = 2, .links = sim::link_profile::lan, .disks = true},
    .operations = {
        {.kind = sim::operation_kind::full_restart, .wipe_disks = true},
    }})");
}
