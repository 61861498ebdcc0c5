// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The CPU time of peerkit-node's routes, commands, DNS server and log as its cluster and its maps grow.
// alone: it defines a function of the namespace bench
#include "growth.hpp"

#include "support/crowd.hpp"
#include "support/measure.hpp"
#include "support/running_daemon.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace bench {
namespace {

using namespace std::chrono_literals;

constexpr char const* minimal = "Prefer: return=minimal\r\n";

live::running_daemon start_daemon(std::vector<std::string> flags) {
    flags.insert(flags.end(), {"--log-level", "error"});
    return {PEERKIT_BENCH_DAEMON, "07" + std::string(62, '0'), std::move(flags)}; // with crowd::test_key
}

/// The client's CPU time plus the daemon's, as the median of five runs.
double command_seconds(live::running_daemon const& daemon, std::vector<std::string> const& words,
                       std::function<void()> const& between_runs) {
    return at_reference_speed(5, [&] {
        between_runs();
        double const before = daemon.cpu_seconds();
        double const client = daemon.run(words);
        return client + daemon.cpu_seconds() - before;
    });
}

/// A lone daemon whose maps grow, because the crowd's members do not take part in maps.
void measure_data_routes(growth& table, std::array<std::size_t, 3> const& sizes) {
    live::running_daemon daemon = start_daemon({"--store", "memory", "--map", "replicated,partitioned=1"});
    for (int tries = 0; daemon.request("GET /health").find(R"("ready":false)") != std::string::npos; ++tries) {
        live::require(tries < 600, "the daemon's maps do not become ready");
        std::this_thread::sleep_for(100ms);
    }
    std::string const value(100, 'v');
    std::size_t stored = 0;
    for (std::size_t const size : sizes) {
        auto const time = [&](std::string const& feature, std::string const& line, std::size_t items = 1) {
            std::string const body = line.starts_with("GET") ? "" : value;
            double const seconds =
                cpu_seconds_per_call([&] { daemon.request(line, body); }, [&] { return daemon.cpu_seconds(); });
            table.record("daemon.http." + feature, size, seconds / static_cast<double>(items));
        };
        for (std::string const map : {"replicated", "partitioned"}) {
            std::string const route = "/maps/" + map, key = route + '/' + crowd::name_of(5);
            for (std::size_t i = stored; i < size; ++i) daemon.request("PUT " + route + '/' + crowd::name_of(i), value);
            time(map + "_get", "GET " + key);
            time(map + "_put", "PUT " + key);
            time(map + "_list", "GET " + route, size);
            table.record("daemon.command." + map + "_get", size,
                         command_seconds(daemon, {"get", map, crowd::name_of(5)}, [] {}));
        }
        stored = size;
        time("ready_with_maps", "GET /ready");
        time("metrics_with_maps", "GET /metrics");
    }
}

class cluster_benchmark {
public:
    explicit cluster_benchmark(growth& table) : table_{table} {}

    /// Grows the cluster to this size, and measures everything.
    void measure_at(std::size_t size) {
        grow_to(size);
        measure_probes();
        measure_lists();
        measure_commands();
        measure_changes();
        time_write("publish", "POST /topics/orders");
        time_write("entry_put", "PUT /entries/shard");
        time_get("entries_by_prefix", "/entries?prefix=shard");
        time("dns.node", [&] { daemon_.resolve({crowd::name_of(5), "node", "peerkit"}); });
        time("dns.service", [&] { daemon_.resolve({"tasks", "service", "peerkit"}); });
        live::require(has_all_members(), "the daemon has lost members");
    }

private:
    [[nodiscard]] bool has_all_members() {
        std::string const count = R"("alive":)" + std::to_string(crowd_.size() + 1) + ',';
        return daemon_.request("GET /health", {}, minimal).find(count) != std::string::npos;
    }
    void serve_for(live::clock::duration span) {
        for (auto const end = live::clock::now() + span; live::clock::now() < end;) crowd_.serve(1);
    }
    void grow_to(std::size_t size) {
        while (crowd_.size() < size) crowd_.grow_to(std::min(size, crowd_.size() + 16));
        for (int seconds = 0; seconds == 0 || !has_all_members(); ++seconds) {
            live::require(seconds < 60, "the crowd has not joined the daemon");
            serve_for(1s);
        }
    }

    void record(std::string const& feature, double seconds) {
        table_.record("daemon." + feature, crowd_.size(), seconds);
    }
    void time(std::string const& feature, std::function<void()> const& call, std::size_t items = 1) {
        auto const call_and_answer_probes = [&] {
            call();
            crowd_.serve(0);
        };
        double const seconds = cpu_seconds_per_call(call_and_answer_probes, [&] { return daemon_.cpu_seconds(); });
        record(feature, seconds / static_cast<double>(items));
    }
    void time_get(std::string const& feature, std::string const& target, std::size_t items = 1) {
        time("http." + feature, [&] { daemon_.request("GET " + target); }, items);
    }
    void time_write(std::string const& feature, std::string const& line) {
        time("http." + feature, [&] { daemon_.request(line, std::string(100, 'v')); });
    }
    void time_command(std::string const& feature, std::vector<std::string> const& words, std::size_t items = 1) {
        record("command." + feature,
               command_seconds(daemon_, words, [&] { crowd_.serve(0); }) / static_cast<double>(items));
    }

    void measure_probes() {
        for (std::string const route : {"live", "ready", "metrics", "keys"}) time_get(route, "/" + route);
        time("http.health_minimal", [&] { daemon_.request("GET /health", {}, minimal); });
        time_get("members_by_name", "/members?name=" + crowd::name_of(5));
        time_get("members_by_id", "/members?id=" + crowd_.id(5).to_string().substr(0, 16));
        time_get("members_by_role", "/members?role=db");
        time_get("members_by_state", "/members?state=dead");
        time_get("explain", "/members?explain=" + crowd_.id(5).to_string());
        time_get("services_by_name", "/services?service=web");
    }
    void measure_lists() {
        for (std::string const route : {"members", "services", "sd", "health", "changes", "probes"})
            time_get(route, "/" + route, crowd_.size());
        time_get("nearest", "/members?nearest=3", crowd_.size());
    }
    void measure_commands() {
        time_command("info", {"info"});
        time_command("status", {"status", "--format", "text"});
        time_command("set_label", {"set-label", "size=" + std::to_string(crowd_.size())});
        time_command("explain", {"explain", crowd::name_of(5)});
        time_command("rtt", {"rtt", crowd::name_of(5)});
        time_command("members_by_name", {"members", "--name", crowd::name_of(5)});
        time_command("services_by_name", {"services", "web"});
        time_command("event", {"event", "deploy", "now"});
        time_command("members", {"members"}, crowd_.size());
    }
    [[nodiscard]] static std::string cursor_in(std::string const& response) {
        std::size_t const end = response.rfind('"'), begin = response.rfind('"', end - 1) + 1;
        return response.substr(begin, end - begin);
    }
    /// What one member's new label adds to the JSON log and to the dashboard's next read.
    void measure_changes() {
        constexpr std::size_t changes = 8;
        serve_for(300ms);
        auto const logged_before = daemon_.output_bytes();
        std::string cursor = cursor_in(daemon_.request("GET /changes"));
        std::size_t fetched = 0;
        for (std::size_t i = 0; i < changes; ++i) {
            crowd_.relabel(i);
            serve_for(250ms); // longer than the log batches changes
            std::string const& response = daemon_.request("GET /changes?since=" + cursor);
            fetched += response.size();
            cursor = cursor_in(response);
        }
        time("http.changes_since", [&] { cursor = cursor_in(daemon_.request("GET /changes?since=" + cursor)); });
        auto const logged = daemon_.output_bytes() - logged_before;
        live::require(logged != 0, "the daemon has logged no change");
        report_bytes("json_log", static_cast<double>(logged) / changes, first_logged_);
        report_bytes("dashboard", static_cast<double>(fetched) / changes, first_fetched_);
    }
    void report_bytes(std::string const& feature, double bytes, double& at_first_size) {
        if (at_first_size == 0) at_first_size = bytes;
        table_.ratio("daemon." + feature + ".bytes_per_change." + std::to_string(crowd_.size()), bytes);
        live::require(bytes <= growth::max_growth * at_first_size,
                      feature + ": a change's size grows with the cluster");
    }

    growth& table_;
    live::running_daemon daemon_ = start_daemon({"--format", "json"});
    crowd::members crowd_{daemon_.gossip_port()};
    double first_logged_ = 0, first_fetched_ = 0;
};

} // namespace

void measure_daemon(growth& table) {
    std::array<std::size_t, 3> const sizes{50, 1000, measure::quick() ? 5000U : 10'000U};
    measure_data_routes(table, sizes);
    cluster_benchmark cluster{table};
    for (std::size_t const size : sizes) cluster.measure_at(size);
}

} // namespace bench
