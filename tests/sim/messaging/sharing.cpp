// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of random_sharing.hpp.
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/shared_map.hpp>

#include "../random_sharing.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include <support/sharing_promises.hpp>

#include "entry_recorder.hpp"
#include "workload.hpp"

namespace sweep {
namespace messaging {

/// One run of an application that uses the shared map "m" and listens to broadcasts.
class map_client {
public:
    map_client(net::node_base& node, node_index machine, duration now)
        : started{now}, node_{node}, map_{node, "m"}, user_{.node = machine} {
        map_.on_change(
            [this](std::string_view key, std::optional<std::string> const& value) { see(std::string{key}, value); });
        node.on_topic("all",
                      [this](gossip::incoming const& message) { broadcasts.insert(tests::serial_of(message.text())); });
        node.on_notice([this](peerkit::discovery::notice const& notice) {
            std::istringstream words{to_string(notice)};
            for (std::string word; words >> word;) {
                if (word.starts_with("m/")) user_.reported.insert(std::to_string(tests::serial_of(word.substr(2))));
            }
        });
    }

    /// Sets a key, or erases it.
    void write(std::string const& key, std::optional<std::string> const& value, entry_recorder& recorder) {
        constexpr std::size_t header = peerkit::limits::entry_value - net::shared_map::most_value;
        bool const writes_entry = value || map_.get(key);
        auto const outcome = value ? map_.set(key, *value) : map_.erase(key);
        recorder.record("m/" + key, header + (value ? value->size() : 0), outcome, map_.get(key) == value);
        if (!outcome || !writes_entry) return;
        see(key, value);
        if (auto const entry = node_.get(node_.id(), "m/" + key)) written_[key] = timestamp_of(*entry);
    }

    [[nodiscard]] tests::map_user snapshot() const {
        tests::map_user user = user_;
        user.values = map_.values();
        for (std::string const& key : map_.unkept()) user.unkept.insert(key);
        std::map<std::string, std::uint64_t> newest;
        for (net::entry_info const& entry : node_.entries_with("m/")) {
            std::string const key = entry.key.substr(2);
            if (entry.owner == node_.id()) user.entries.insert(key);
            newest[key] = std::max(newest[key], timestamp_of(entry.value));
        }
        // Manual (docs/reference/delivery.md): "If none has capacity, the key is reported to `on_notice` and listed by
        // `unkept()` until one does."
        for (auto const& [key, timestamp] : written_)
            user.own_writes_stand[key] = newest[key] >= timestamp || user.unkept.contains(key);
        return user;
    }

    duration started;
    std::set<std::size_t> broadcasts; ///< the serial numbers received

private:
    [[nodiscard]] static std::uint64_t timestamp_of(std::vector<std::byte> const& entry) {
        return peerkit::load_big<std::uint64_t>(entry.data());
    }
    void see(std::string const& key, std::optional<std::string> const& value) {
        if (value)
            user_.seen[key] = *value;
        else
            user_.seen.erase(key);
    }

    net::node_base& node_;
    net::shared_map map_;
    tests::map_user user_;
    std::map<std::string, std::uint64_t> written_; ///< the timestamp of this run's latest write to each key
};

class sharing_workload final : public workload {
public:
    sharing_workload(sim::cluster& cluster, sim::app_options const& options)
        : workload{cluster, 0x73686172696e67ULL},
          apps_{cluster.deploy(
              0, [this](net::node_base& node, node_index machine) { return start(node, machine); }, options)} {}

private:
    /// What a flush covers, and the state of the cluster when it began.
    struct flush_scope {
        std::map<std::string, std::uint64_t> versions;
        std::set<std::size_t> broadcasts;
        std::vector<duration> clock_offsets;
        std::size_t ended_runs = 0;
    };

    std::unique_ptr<map_client> start(net::node_base& node, node_index machine) {
        cluster_.set_wall_clock_offset(machine, std::chrono::seconds{machine % 3 * 20});
        ++started_runs_;
        auto client = std::make_unique<map_client>(node, machine, cluster_.elapsed());
        net::or_throw(node.start());
        if (cluster_.node(machine).incarnation() <= cluster_.minted(machine))
            clock_went_back_.insert(current_run(cluster_, machine));
        return client;
    }

    void schedule_load() override {
        keys_ = draw(3) == 0 ? 200 * std::uint64_t{initial_nodes_} : 10 + draw(100);
        if (cluster_.seed() % 5 == 3) keys_ = 10 * peerkit::limits::own_entries * initial_nodes_; // fills every member
        value_size_ = draw(4) == 0 ? 700 : 10;
        for (int i = 0; i < 12; ++i) {
            std::uint64_t const writes = draw(2) == 0 ? 1 + draw(5) : draw(2 * keys_) % 2'400;
            std::uint64_t const broadcasts = draw(20);
            at_random_time({}, [=, this] { burst(initial_machine(), writes, broadcasts); });
        }
    }
    void probe(node_index machine) override { burst(machine, 1, 1); }

    void burst(node_index machine, std::uint64_t writes, std::uint64_t broadcasts) {
        post_to(cluster_, machine, [=, this](net::node_base& node) {
            entry_recorder recorder{cluster_, machine, history_.writes};
            for (std::uint64_t i = 0; i < writes; ++i) {
                std::string const key = std::to_string(draw(keys_));
                std::optional<std::string> value;
                if (draw(5) != 0) {
                    value = tests::payload_of(history_.writes.size(), value_size_);
                    history_.written[key].insert(*value);
                }
                apps_[machine].write(key, value, recorder);
            }
            flush_scope scope;
            for (std::uint64_t i = 0; i < broadcasts; ++i) {
                if (node.broadcast("all", std::to_string(++broadcasts_))) scope.broadcasts.insert(broadcasts_);
            }
            flush(machine, std::move(scope));
        });
    }
    void flush(node_index machine, flush_scope scope) {
        // The map also writes entries by itself, and only the engine can tell those from an earlier run's.
        cluster_.node(machine).engine().for_each_own_entry([&](auto const& entry, bool of_this_run) {
            if (of_this_run && !entry.erased()) scope.versions[std::string{entry.key()}] = entry.version();
        });
        for (node_index member = 0; member < cluster_.size(); ++member)
            scope.clock_offsets.push_back(clock_offset(member));
        scope.ended_runs = ended_runs();

        tests::recorded_flush& record = history_.flushes.emplace_back();
        record.node = machine;
        record.has_data = !scope.versions.empty() || !scope.broadcasts.empty();
        record.clock_went_back = clock_went_back_.contains(current_run(cluster_, machine));
        // Manual (docs/reference/delivery.md): "Progress is checked every 5 ms, so `flush` can overrun its timeout by
        // that much."
        call_recorder const recorder{cluster_, machine, record, tests::recorded_flush::timeout + 5ms};
        auto on_result = [this, recorder, &record, scope = std::move(scope)](peerkit::result<void> const& outcome) {
            recorder.finish(error_of(outcome));
            record.ended_runs = ended_runs() - scope.ended_runs;
            for (node_index member = 0; member < cluster_.size(); ++member) {
                if (member == record.node) continue;
                if (cluster_.sees(record.node, member, peerkit::membership::member_state::alive)) ++record.live_peers;
                if (cluster_.up(member) && has_entries(member, record.node, scope) &&
                    has_broadcasts(member, record.began, scope))
                    ++record.holders;
            }
        };
        cluster_[machine].flush(tests::recorded_flush::timeout, std::move(on_result));
    }

    /// Whether a member has the flushed entries that their owner has not changed since.
    [[nodiscard]] bool has_entries(node_index member, node_index owner, flush_scope const& scope) const {
        std::map<std::string, std::uint64_t> held;
        for (net::entry_info const& entry : cluster_[member].entries(cluster_.id_of(owner)))
            held[entry.key] = entry.version;
        return std::ranges::all_of(cluster_[owner].entries(cluster_.id_of(owner)), [&](net::entry_info const& entry) {
            auto const flushed = scope.versions.find(entry.key);
            return flushed == scope.versions.end() || flushed->second != entry.version ||
                   held[entry.key] >= entry.version;
        });
    }
    [[nodiscard]] bool has_broadcasts(node_index member, duration sent, flush_scope const& scope) const {
        // Manual (docs/reference/delivery.md): "A broadcast ages by the monotonic clocks of the members that hold it,
        // so a clock that jumps ahead can make it seem older than a recently started node."
        for (node_index machine = 0; machine < scope.clock_offsets.size(); ++machine)
            sent -= std::chrono::abs(clock_offset(machine) - scope.clock_offsets[machine]);
        // Manual (docs/reference/delivery.md): "A restarted node does not receive broadcasts from before its start"
        return sent <= apps_[member].started || std::ranges::includes(apps_[member].broadcasts, scope.broadcasts);
    }
    [[nodiscard]] duration clock_offset(node_index machine) const {
        return cluster_.clock_of(machine).time_since_epoch() - cluster_.elapsed();
    }
    [[nodiscard]] std::size_t ended_runs() const { return started_runs_ - cluster_.running(); }

    std::string violations() override {
        history_.stable = stable();
        history_.users.clear();
        for (node_index machine = 0; machine < cluster_.size(); ++machine) {
            if (cluster_.up(machine)) history_.users.push_back(apps_[machine].snapshot());
        }
        return tests::describe_broken_promises(history_);
    }

    sim::deployment<map_client> apps_;
    std::uint64_t keys_ = 0;
    std::size_t value_size_ = 0, broadcasts_ = 0, started_runs_ = 0;
    std::set<tests::node_run> clock_went_back_;
    tests::sharing_history history_;
};

} // namespace messaging

peerkit::sim::verdict run_with_sharing(peerkit::sim::plan const& plan) {
    return messaging::run_faults<messaging::sharing_workload>(plan, peerkit::sim::property::entries_agree);
}

} // namespace sweep
