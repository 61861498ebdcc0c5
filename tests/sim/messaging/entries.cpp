// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of random_entries.hpp.
#include "../random_entries.hpp"

#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "entry_recorder.hpp"
#include "workload.hpp"

namespace sweep {
namespace messaging {

class entries_workload final : public workload {
public:
    entries_workload(sim::cluster& cluster, sim::app_options const& options)
        : workload{cluster, 0x656e7472696573ULL},
          apps_{cluster.deploy(
              0, [this](net::node_base& node, node_index machine) { return start(node, machine); }, options)} {}

private:
    struct application {
        std::map<std::string, std::optional<std::string>> changes;
        std::map<node_index, tests::entry_copy> copies; ///< by owner
        // Manual (docs/reference/delivery.md): "Two sessions without a store can give the same version to different
        // values, and both may be reported."
        std::set<std::tuple<node_index, std::string, std::uint64_t, std::string>> reported_versions;
    };

    std::unique_ptr<application> start(net::node_base& node, node_index machine) {
        node.on_entry("", [=, this](net::entry_change const& change) { on_entry(machine, change); });
        node.on_event([=, this](gossip::event const& event) { on_event(machine, event); });
        return std::make_unique<application>();
    }

    void schedule_faults() override {
        // Only then does an earlier run have higher versions. Few plans have such a restart.
        if (draw(3) != 0) return;
        cluster_.at(load_end() - 5s,
                    [this] { sim::crash_for(cluster_, initial_machine(), 1s, sim::memory::lost_and_clock_wrong); });
    }
    void schedule_load() override {
        for (int i = 0; i < 24; ++i) at_random_time({}, [this] { random_burst(initial_machine()); });
    }
    void probe(node_index machine) override { burst(machine, 2); }

    void random_burst(node_index machine) { burst(machine, 1 + draw(draw(2) == 0 ? 5 : keys_)); }
    void burst(node_index machine, std::uint64_t count) {
        post_to(cluster_, machine, [=, this](net::node_base&) {
            entry_recorder recorder{cluster_, machine, history_.writes};
            for (std::uint64_t i = 0; i < count; ++i) {
                std::string const key = std::to_string(draw(keys_));
                if (draw(3) == 0)
                    erase(machine, key, recorder);
                else
                    put(machine, key, recorder);
            }
        });
    }
    void put(node_index machine, std::string const& key, entry_recorder& recorder) {
        net::node_base& node = cluster_[machine];
        std::string const value = tests::payload_of(history_.writes.size(), value_size_);
        auto const outcome = node.put(key, value);
        auto const stored = node.get(node.id(), key);
        recorder.record(key, value.size(), outcome, stored && peerkit::as_text(*stored) == value);
        if (!outcome) return;
        apps_[machine].changes[key] = copy_at(machine, machine).reported[key] = value;
        written_[machine].emplace(key, value);
    }
    void erase(node_index machine, std::string const& key, entry_recorder& recorder) {
        net::node_base& node = cluster_[machine];
        bool const existed = node.get(node.id(), key).has_value();
        auto const outcome = node.erase(key);
        if (existed) recorder.record(key, std::nullopt, outcome, !node.get(node.id(), key));
        if (!outcome) return;
        apps_[machine].changes[key].reset();
        copy_at(machine, machine).reported.erase(key);
    }

    void on_entry(node_index machine, net::entry_change const& change) {
        node_index const owner = cluster_.index_of(change.owner);
        tests::entry_copy& copy = copy_at(machine, owner);
        std::string const key{change.key};
        if (change.erased)
            copy.reported.erase(key);
        else
            copy.reported[key] = change.text();
        if (!apps_[machine].reported_versions.emplace(owner, key, change.version, change.text()).second)
            ++copy.repeated_events;
    }
    void on_event(node_index machine, gossip::event const& event) {
        if (event.kind == gossip::event_kind::member_dead || event.kind == gossip::event_kind::member_left) {
            node_index const owner = cluster_.index_of(event.subject);
            std::erase_if(apps_[machine].reported_versions,
                          [&](auto const& seen) { return std::get<0>(seen) == owner; });
        }
        if (cluster_.elapsed() < load_end()) {
            // Many applications put their entries at startup, before those of an earlier run have come back.
            if (event.kind == gossip::event_kind::listening && draw(2) == 0) random_burst(machine);
        } else if (event.kind == gossip::event_kind::member_suspected) {
            last_suspected_ = cluster_.index_of(event.subject);
            copy_at(machine, last_suspected_).at_death = read_all(machine, last_suspected_);
        }
    }

    /// Covers the running nodes, and the one that the plan crashes at its end.
    std::string violations() override {
        history_.copies.clear();
        for (node_index owner = 0; owner < cluster_.size(); ++owner) {
            if (!cluster_.up(owner) && owner != last_suspected_) continue;
            history_.owners[owner] = {
                .put = written_[owner], .runs = cluster_.up(owner), .may_overflow = may_overflow(owner)};
            if (cluster_.up(owner)) {
                history_.owners[owner].changes = apps_[owner].changes;
                history_.owners[owner].values = read_all(owner, owner);
            }
            for (node_index machine = 0; machine < cluster_.size(); ++machine) {
                if (cluster_.up(machine))
                    history_.copies.emplace_back(copy_at(machine, owner)).values = read_all(machine, owner);
            }
        }
        return tests::describe_broken_promises(history_);
    }
    [[nodiscard]] tests::entry_copy& copy_at(node_index machine, node_index owner) {
        return apps_[machine].copies.try_emplace(owner, tests::entry_copy{machine, owner}).first->second;
    }
    [[nodiscard]] tests::entry_values read_all(node_index machine, node_index owner) const {
        tests::entry_values values;
        for (net::entry_info const& entry : cluster_[machine].entries(cluster_.id_of(owner)))
            values.emplace(entry.key, entry.text());
        return values;
    }
    [[nodiscard]] bool may_overflow(node_index owner) {
        tests::entry_values const distinct{written_[owner].begin(), written_[owner].end()};
        std::size_t bytes = 0;
        for (auto const& [key, value] : distinct) bytes += peerkit::wire::entry_view::size_of(key, value.size());
        return distinct.size() > peerkit::limits::entries || bytes > peerkit::limits::entry_bytes;
    }

    sim::deployment<application> apps_;
    std::uint64_t keys_ = draw(4) == 0 ? 10 * peerkit::limits::own_entries : 1 + draw(60);
    std::size_t value_size_ = draw(4) == 0 ? peerkit::limits::entry_value : 10;
    node_index last_suspected_ = sim::nobody;
    std::map<node_index, std::set<std::pair<std::string, std::string>>> written_;
    tests::entry_history history_;
};

} // namespace messaging

peerkit::sim::verdict run_with_entries(peerkit::sim::plan const& plan) {
    return messaging::run_faults<messaging::entries_workload>(plan, peerkit::sim::property::entries_agree);
}

} // namespace sweep
