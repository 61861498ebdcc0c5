// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The map checker accepts the real maps, and rejects a blatant and a subtle bug for each anomaly.
#include <peerkit/simnet/operations.hpp>

#include <doctest/doctest.h>

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "maps/run.hpp"

namespace {

using namespace maps;
namespace sim = peerkit::sim;

constexpr map_kind both_kinds[]{map_kind::replicated, map_kind::partitioned};

outcome run_wrapped(map_kind kind, decorator const& decorate) {
    sim::operation const add_node{.kind = sim::operation_kind::scale_out, .delay = 40s};
    return run(kind, sim::operations_plan{21, {.nodes = 2, .disks = true}, {add_node}}, decorate);
}

void expect(std::vector<std::string_view> const& anomalies, decorator const& bug) {
    for (map_kind const kind : both_kinds) {
        outcome const result = run_wrapped(kind, bug);
        for (std::string_view const name : anomalies) {
            INFO(describe(result.recorded.settings) << ": expected " << std::string{name} << "\n"
                                                    << result.verdict.what);
            CHECK(result.anomalies.contains(name));
        }
    }
}

// In these three, each process gets its own copy of the function and its state.

decorator on_call(std::function<void(client const&, request, response_handler const&)> const& intercept) {
    return [intercept](client map) {
        map.send = [intercept, real = map](request const& next, response_handler const& done) {
            intercept(real, next, done);
        };
        return map;
    };
}

using response_editor = std::function<void(request const&, response&)>;
decorator on_response(response_editor const& editor) {
    return [editor](client map) {
        map.send = [edit = std::make_shared<response_editor>(editor), send = map.send](request const& next,
                                                                                       response_handler const& done) {
            send(next, [edit, next, done](response reply) {
                (*edit)(next, reply);
                done(std::move(reply));
            });
        };
        return map;
    };
}

decorator on_event(std::function<void(std::string const&, maybe_value const&, change_handler const&)> const& filter) {
    return [filter](client map) {
        map.watch = [filter, watch = map.watch](change_handler const& report) {
            watch([filter, report](std::string const& key, maybe_value const& value) { filter(key, value, report); });
        };
        return map;
    };
}

/// Reports success for the chosen calls without making them.
decorator ignoring(std::function<bool(request const&)> const& is_ignored) {
    return on_call([is_ignored](client const& map, request const& next, response_handler const& done) {
        is_ignored(next) ? done({}) : map.send(next, done);
    });
}

decorator editing_requests(std::function<void(request&)> const& edit) {
    return on_call([edit](client const& map, request next, response_handler const& done) {
        edit(next);
        map.send(next, done);
    });
}

/// Two acknowledged writes to one key, 20 s apart, of which the first prevails.
history reverted_write() {
    history run{.processes = {{"n0"}, {"n1"}, {"n2"}, {"n3"}}, .end = 200s};
    run.calls = {{.kind = method::set, .caller = 0, .key = "k", .value = "old", .timeout = 10s, .time = {20s, 21s}},
                 {.kind = method::set, .caller = 2, .key = "k", .value = "new", .timeout = 10s, .time = {41s, 42s}},
                 {.kind = method::list, .timeout = 10s, .time = {190s, 191s}, .listing = {{"k", "old"}}, .audit = 1}};
    run.events = {{0, 22s, "k", "old"}};
    return run;
}

} // namespace

TEST_CASE("the real maps pass, and a seed gives one trace") {
    for (map_kind const kind : both_kinds) {
        outcome const result = run_wrapped(kind, {});
        CHECK(result.verdict.what == "");
        CHECK(result.verdict.trace_hash == run_wrapped(kind, {}).verdict.trace_hash);
    }
}

TEST_CASE("a map that does nothing is rejected") {
    expect({anomaly::missing_read, anomaly::lost_write, anomaly::wrong_count, anomaly::early_ack},
           ignoring([](request const&) { return true; }));
}

TEST_CASE("reads that miss keys are rejected") {
    expect({anomaly::missing_read, anomaly::divergence},
           ignoring([](request const& next) { return next.kind == method::get; }));
    expect({anomaly::missing_read}, ignoring([reads = 0](request const& next) mutable {
               return next.kind == method::get && next.key.starts_with("cold/") && next.timeout != 0s && ++reads == 30;
           }));
}

TEST_CASE("one lost write is rejected") {
    expect({anomaly::lost_write}, ignoring([](request const& next) { return next.key == "cold/7"; }));
}

TEST_CASE("invented values are rejected") {
    expect({anomaly::phantom_value}, on_response([](request const&, response& reply) { reply.value = ""; }));
    expect({anomaly::phantom_value}, editing_requests([](request& next) {
               if (next.kind == method::set && next.key == "cold/7") next.value += '.';
           }));
}

TEST_CASE("old values are rejected") {
    expect({anomaly::stale_read, anomaly::reverted_write},
           ignoring([written = std::set<std::string>{}](request const& next) mutable {
               bool const is_permanent = !next.lifetime.with_writer && next.lifetime.time_to_live == 0s;
               return next.kind == method::erase ||
                      (next.kind == method::set && (!is_permanent || !written.insert(next.key).second));
           }));
    // Each hot key is read one version behind.
    using versions = std::pair<maybe_value, maybe_value>;
    expect({anomaly::stale_read, anomaly::reverted_write},
           on_response([seen = std::map<std::string, versions>{}](request const& next, response& reply) mutable {
               if (next.kind != method::get || !reply.value) return;
               auto& [previous, latest] = seen[next.key];
               if (latest != reply.value) previous = std::exchange(latest, reply.value);
               if (previous) reply.value = previous;
           }));
}

TEST_CASE("values that expire at the wrong time are rejected") {
    expect({anomaly::late_expiry}, editing_requests([](request& next) { next.lifetime = {}; }));
    expect({anomaly::late_expiry}, editing_requests([](request& next) { next.lifetime.time_to_live *= 2; }));
    expect({anomaly::false_deletion},
           editing_requests([](request& next) { next.lifetime.time_to_live -= next.lifetime.time_to_live / 10; }));
}

TEST_CASE("a listing that skips one key is rejected") {
    expect({anomaly::divergence}, on_response([listings = 0](request const& next, response& reply) mutable {
               if (next.kind == method::list && next.key.empty() && ++listings == 2)
                   reply.listing.erase(reply.listing.begin());
           }));
}

TEST_CASE("watchers that miss changes are rejected") {
    expect({anomaly::watcher_behind}, on_event([](auto const&, auto const&, auto const&) {}));
    expect({anomaly::watcher_behind}, on_event([](auto const& key, auto const& value, auto const& report) {
               if (value) report(key, value);
           }));
}

TEST_CASE("false deletions are rejected") {
    expect({anomaly::false_deletion},
           on_event([](auto const& key, auto const&, auto const& report) { report(key, std::nullopt); }));
    expect({anomaly::false_deletion}, on_event([](auto const& key, auto const& value, auto const& report) {
               report(key, value);
               if (key != "cold/7") return;
               report(key, std::nullopt);
               report(key, value);
           }));
}

TEST_CASE("watchers that go back in time are rejected") {
    expect({anomaly::watcher_order},
           on_event([first = contents{}](auto const& key, auto const& value, auto const& report) mutable {
               if (value) report(key, first.emplace(key, *value).first->second);
           }));
    expect({anomaly::watcher_order}, on_event([last = std::map<std::string, maybe_value>{}](
                                                  auto const& key, auto const& value, auto const& report) mutable {
               report(key, value);
               if (maybe_value const previous = std::exchange(last[key], value)) report(key, previous);
               report(key, value);
           }));
}

TEST_CASE("a counter that is off by one is rejected") {
    for (int const error : {-1, 1}) {
        expect({anomaly::wrong_count}, editing_requests([error, additions = 0](request& next) mutable {
                   if (next.kind == method::add && ++additions == 10) next.number += error;
               }));
    }
}

TEST_CASE("acknowledging a write before it is replicated is rejected") {
    expect({anomaly::early_ack}, on_call([](client const& map, request next, response_handler const& done) {
               if (next.kind == method::confirm && next.number > 0) --next.number;
               if (next.kind != method::set) return map.send(next, done);
               map.send(next, [](response const&) {});
               done({});
           }));
}

TEST_CASE("a node that stores nothing or never finishes a handoff is rejected") {
    for (bool const stores_nothing : {true, false}) {
        for (map_kind const kind : both_kinds) {
            history run = run_wrapped(kind, {}).recorded;
            if (stores_nothing)
                run.shares.at(0).stored_keys = 0;
            else
                run.shares.at(0).lag = 1;
            CHECK(check(run).contains(anomaly::misplaced_keys));
        }
    }
}

TEST_CASE("calls that fail in a healthy cluster are rejected") {
    expect({anomaly::failed_call}, on_call([](auto const&, auto const&, auto const& done) { done({"refused"}); }));
    expect({anomaly::failed_call}, on_response([](request const& next, response& reply) {
               if (next.kind == method::set && next.key == "cold/7") reply.error = "refused";
           }));
}

TEST_CASE("calls that stall are rejected") {
    expect({anomaly::stalled_call}, on_call([](auto const&, auto const&, auto const&) {}));
    history run = reverted_write();
    CHECK(!check(run).contains(anomaly::stalled_call));
    run.calls[0].time.end += 5s;
    CHECK(check(run).contains(anomaly::stalled_call));
}

TEST_CASE("a clock jump excuses a lost update only across a split, and only within the skew") {
    auto const is_accepted = [](bool is_split, duration jump) {
        history run = reverted_write();
        if (is_split) run.faults = {{fault_kind::split, {15s, 60s}}};
        run.clock_errors = {{10s, "n0", jump}};
        return check(run).empty();
    };
    CHECK(is_accepted(true, 21s));
    CHECK(!is_accepted(true, 19s));
    CHECK(!is_accepted(false, 1h));
}

TEST_CASE("a split excuses a missing key only if it was written shortly before or during the split") {
    for (map_kind const kind : both_kinds) {
        auto const is_accepted = [kind](instant split) {
            history run = reverted_write();
            run.settings.kind = kind;
            for (process& node : run.processes) node.synced = 1s;
            run.calls[1] = {.kind = method::get, .caller = 2, .key = "k", .timeout = 10s, .time = {50s, 51s}};
            run.faults = {{fault_kind::split, {split, 60s}}};
            return check(run).empty();
        };
        CHECK(is_accepted(15s));
        CHECK(!is_accepted(35s));
    }
}

TEST_CASE("a map that needs its operator after a mere split is rejected") {
    history run = reverted_write();
    run.faults = {{fault_kind::split, {60s, 70s}}, {fault_kind::loss, {65s, 140s}, "n0"}};
    CHECK(check(run).contains(anomaly::needless_loss));
}

TEST_CASE("two stops excuse a lost write only if they wipe the data in quick succession, and the loss is accepted") {
    auto const is_accepted = [](duration gap, bool is_graceful, bool keeps_disks, bool has_operator = true) {
        history run = reverted_write();
        if (has_operator) run.faults = {{fault_kind::loss, {65s + gap, 140s}, "n0"}};
        for (process_id const id : {1U, 2U}) {
            process& node = run.processes[id];
            instant const stop = id == 1 ? 60s : 60s + gap;
            node.life.end = stop;
            node.has_left = is_graceful;
            if (keeps_disks) node.disk_reopened = stop + 1s;
            run.processes.push_back({node.machine, {stop + 1s}});
        }
        findings found = check(run);
        found.erase(anomaly::needless_loss);
        return found.empty();
    };
    CHECK(is_accepted(5s, false, false));
    CHECK(!is_accepted(5s, false, false, false));
    CHECK(!is_accepted(20s, false, false));
    CHECK(!is_accepted(5s, true, false));
    CHECK(!is_accepted(5s, false, true));
}
