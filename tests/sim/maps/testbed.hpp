// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs the map workload on every machine of a simulated cluster.
#ifndef PEERKIT_TESTS_SIM_MAPS_TESTBED_HPP
#define PEERKIT_TESTS_SIM_MAPS_TESTBED_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client.hpp"
#include "history.hpp"
#include "workload.hpp"

namespace maps {

namespace sim = peerkit::sim;

inline constexpr char const* map_directory = "maps";

class testbed {
public:
    using map_opener = std::function<client(peerkit::net::node_base&)>;

    /// Records into `run`, whose settings must be final.
    testbed(history& run, sim::world_options const& options, workload_size size)
        : run_{run}, rng_{options.seed ^ 0x74657374626564U},
          workload_{run,
                    size,
                    rng_(),
                    {[this] { return cluster_.elapsed(); },
                     [this](std::string const& text) { return disks_containing(text); }}},
          cluster_{options} {
        sample();
        watch_for_loss();
    }
    testbed(testbed const&) = delete;
    testbed& operator=(testbed const&) = delete;
    ~testbed() {
        run_.end = workload_.timestamp();
        is_over_ = true;
    }

    [[nodiscard]] sim::cluster& cluster() { return cluster_; }

    void deploy(std::size_t count, sim::app_options options, map_opener open) {
        cluster_.deploy(
            count,
            [this, open = std::move(open)](peerkit::net::node_base& node, sim::node_index machine) {
                return std::make_unique<application>(*this, node, machine, open);
            },
            std::move(options));
    }

    /// Preloads the map and then keeps calling it on random ready nodes, like clients behind a load balancer.
    void start_load(duration max_gap) {
        is_loading_ = true;
        if (auto const id = random_ready()) workload_.preload(*id);
        keep_loading(max_gap);
    }
    void stop_load() { is_loading_ = false; }
    /// Starts a round of final reads on every node.
    void audit(std::size_t round) {
        for (auto const& [machine, id] : running_) workload_.audit(id, round);
    }
    void wait_for_calls() {
        // The checker reports the calls that never end.
        static_cast<void>(cluster_.run_until([this] { return !workload_.is_waiting(); }, 3min, 250ms));
    }
    /// Lets the operator deal with a loss, if any node reports one, and the map recover from that.
    void wait_for_operator() {
        if (lacking_since_ == never && cluster_.elapsed() >= loss_repaired_at_) return;
        static_cast<void>(cluster_.run_until([this] { return lacking_since_ == never; }, 5min, 250ms));
        cluster_.run_for(run_.settings.repair_time + 1s);
    }
    /// Polls at most once per `sample_period`, because a partitioned map's status scans all its partitions.
    [[nodiscard]] bool in_sync() {
        if (cluster_.elapsed() < next_poll_) return false;
        next_poll_ = cluster_.elapsed() + sample_period;
        if (!workload_.in_sync()) return false;
        run_.in_sync.push_back(workload_.timestamp());
        return true;
    }

private:
    /// Behaves like peerkit-node: it is ready whenever its node is, and relies on `leave` for the handoff.
    class application {
    public:
        application(testbed& owner, peerkit::net::node_base& node, sim::node_index machine, map_opener const& open)
            : owner_{owner}, machine_{machine}, id_{owner.record_start(machine)} {
            node.on_event([this](peerkit::gossip::event const& event) {
                if (event.kind == peerkit::gossip::event_kind::self_left) record().has_left = true;
            });
            client map = open(node);
            peerkit::net::or_throw(node.start());
            owner.running_[machine] = id_;
            owner.workload_.attach(id_, std::move(map));
        }
        application(application const&) = delete;
        application& operator=(application const&) = delete;
        ~application() {
            if (!owner_.is_over_) record().life.end = owner_.workload_.timestamp();
            owner_.running_.erase(machine_);
            owner_.workload_.detach(id_);
        }

        asio::awaitable<void> shutdown() {
            record().asked_to_stop = owner_.workload_.timestamp();
            co_return;
        }

    private:
        [[nodiscard]] process& record() const { return owner_.run_.processes[id_]; }

        testbed& owner_;
        sim::node_index machine_;
        process_id id_;
    };

    static constexpr duration sample_period = 250ms, operator_period = 1s;

    process_id record_start(sim::node_index machine) {
        instant const now = workload_.timestamp();
        std::string const& name = cluster_.name_of(machine);
        sim::disk const& disk = cluster_.disk_of(machine);
        auto const previous =
            std::ranges::find(run_.processes.rbegin(), run_.processes.rend(), name, &process::machine);
        bool const has_map_files =
            std::ranges::any_of(disk.files, [](auto const& file) { return file.first.starts_with(map_directory); });
        if (previous != run_.processes.rend()) {
            if (has_map_files) previous->disk_reopened = now;
            if (!disk.node_state && cluster_.seed_endpoints() == std::vector{cluster_.endpoint_of(machine)})
                run_.faults.push_back({fault_kind::lone_seed, {now, now}, name});
        }
        record_missing_seed(machine, now, has_map_files && !run_.settings.is_replicated());
        run_.processes.push_back(
            {.machine = name, .life = {now}, .is_relay = cluster_.is_relay(machine), .is_blank = !has_map_files});
        return run_.processes.size() - 1;
    }

    /// Without stored peers, the nodes that start before their only seed cannot find each other. A node with a
    /// stored roster needs no such excuse, because it waits for the nodes on it.
    void record_missing_seed(sim::node_index machine, instant now, bool has_roster) {
        if (cluster_.seed_endpoints() != std::vector{cluster_.endpoint_of(0)}) return;
        if (machine == 0) {
            for (std::size_t const index : std::exchange(awaiting_seed_, {})) run_.faults[index].time.end = now;
        } else if (!has_roster && !running_.contains(0) && !cluster_.disk_of(machine).node_state) {
            awaiting_seed_.push_back(run_.faults.size());
            run_.faults.push_back({fault_kind::isolation, {now}, cluster_.name_of(machine)});
        }
    }

    /// Acts as the operator, who accepts a loss once the connected nodes have reported it for longer than they wait.
    void watch_for_loss() {
        instant const now = cluster_.elapsed();
        cluster_.after(operator_period, [this] { watch_for_loss(); });
        auto const reporter = std::ranges::find_if(running_, [this](auto const& node) {
            return !cluster_.leaving(node.first) && workload_.client_of(node.second).lacks_replicas();
        });
        if (reporter == running_.end()) {
            lacking_since_ = stuck_since_ = never;
            return;
        }
        lacking_since_ = std::min(lacking_since_, now);
        stuck_since_ = cluster_.all_see_all() ? std::min(stuck_since_, now) : never;
        if (now < stuck_since_ + run_.settings.partitioning.wait_for_return + run_.settings.repair_time) return;
        instant const noticed = std::exchange(lacking_since_, now) - operator_period;
        run_.faults.push_back({fault_kind::loss, {noticed, workload_.timestamp()}, cluster_.name_of(reporter->first)});
        stuck_since_ = never;
        loss_repaired_at_ = now + run_.settings.repair_time;
        workload_.client_of(reporter->second).accept_loss();
    }

    void sample() {
        instant const now = cluster_.elapsed();
        if (!cluster_.all_see_all()) {
            if (run_.disagreements.empty() || run_.disagreements.back().end < now) run_.disagreements.push_back({now});
            run_.disagreements.back().end = now + sample_period;
        }
        sample_clocks();
        cluster_.after(sample_period, [this] { sample(); });
    }

    void sample_clocks() {
        for (auto const& [machine, id] : running_) {
            duration const offset = cluster_[machine].wall_time() - sim::cluster::start_time - cluster_.elapsed();
            if (std::chrono::abs(offset - clock_offsets_[machine]) < 500us) continue;
            clock_offsets_[machine] = offset;
            run_.clock_errors.push_back({cluster_.elapsed() - sample_period, cluster_.name_of(machine), offset});
        }
    }

    void keep_loading(duration max_gap) {
        if (!is_loading_) return;
        sample_clocks();
        if (auto const id = random_ready()) workload_.step(*id);
        cluster_.after(peerkit::uniform(rng_, max_gap), [this, max_gap] { keep_loading(max_gap); });
    }

    [[nodiscard]] std::optional<process_id> random_ready() {
        std::vector<process_id> ready;
        for (auto const& [machine, id] : running_) {
            if (cluster_.ready(machine)) ready.push_back(id);
        }
        if (ready.empty()) return std::nullopt;
        return ready[static_cast<std::size_t>(peerkit::uniform(rng_, std::uint64_t{ready.size()}))];
    }

    [[nodiscard]] std::size_t disks_containing(std::string const& text) {
        auto const has_text = [&](auto const& file) { return file.second.find(text) != std::string::npos; };
        std::size_t count = 0;
        for (sim::node_index machine = 0; machine < cluster_.size(); ++machine) {
            if (std::ranges::any_of(cluster_.disk_of(machine).files, has_text)) ++count;
        }
        return count;
    }

    history& run_;
    peerkit::seeded_rng rng_;
    workload workload_;
    std::map<sim::node_index, process_id> running_;
    std::map<sim::node_index, duration> clock_offsets_;
    std::vector<std::size_t> awaiting_seed_; ///< indexes into `history::faults`
    instant next_poll_{};
    instant loss_repaired_at_{};    ///< when watchers must have caught up with the latest accepted loss
    instant lacking_since_ = never; ///< some node has lacked replicas since then
    instant stuck_since_ = never;   ///< the same, while all nodes saw each other
    bool is_loading_ = false, is_over_ = false;
    sim::cluster cluster_; ///< last, because its applications use the other members
};

} // namespace maps

#endif
