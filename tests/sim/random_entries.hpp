// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep with entries: the faults of a plan, and meanwhile changes of entries up to ten times beyond the limits.
#ifndef PEERKIT_TESTS_SIM_RANDOM_ENTRIES_HPP
#define PEERKIT_TESTS_SIM_RANDOM_ENTRIES_HPP

#include <peerkit/sim/plan.hpp>
#include <peerkit/sim/scenarios.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include <support/entry_promises.hpp>

#include "checked_run.hpp"

namespace sweep {

/// Takes the handler `on_event` of the cluster, and must live as long as that runs.
class random_entries {
public:
    using node_index = peerkit::sim::node_index;

    random_entries(peerkit::sim::default_world& world, peerkit::sim::plan const& plan)
        : world_{world}, dice_{plan.seed ^ 0x656e7472696573ULL}, faults_end_{plan.faults} {
        world_.on_event([this](node_index at, peerkit::gossip::event const& e) { on_event(at, e); });
        keys_ = draw(4) == 0 ? 10 * peerkit::limits::own_entries : 1 + draw(60);
        value_size_ = draw(4) == 0 ? peerkit::limits::entry_value : 10;
        for (int i = 0; i < 24; ++i) {
            world_.at(plan.join_within + peerkit::uniform(dice_, plan.faults - plan.join_within),
                      [this, at = static_cast<node_index>(draw(plan.nodes))] { change_some(at); });
        }
        // Only then does an earlier run have higher versions. Few plans have such a restart.
        if (draw(3) != 0) return;
        world_.at(plan.faults - std::chrono::seconds{5}, [this, at = static_cast<node_index>(draw(plan.nodes))] {
            peerkit::sim::crash_for(world_, at, std::chrono::seconds{1}, peerkit::sim::memory::lost_and_clock_wrong);
        });
    }

    /// The history with the nodes that run now, and the one that the plan crashes in the end.
    [[nodiscard]] tests::entry_history result() {
        tests::entry_history made;
        for (node_index owner = 0; owner < world_.size(); ++owner) {
            if (!world_.up(owner) && owner != last_suspected_) continue;
            made.owners[owner] = {.put = put_[owner], .runs = world_.up(owner), .may_overflow = may_overflow(owner)};
            if (world_.up(owner)) {
                made.owners[owner].changes = run_of(owner).changes;
                made.owners[owner].values = values_at(owner, owner);
            }
            for (node_index at = 0; at < world_.size(); ++at) {
                if (!world_.up(at)) continue;
                made.copies.push_back(copy_at(at, owner));
                made.copies.back().values = values_at(at, owner);
            }
        }
        return made;
    }

private:
    struct run {
        std::map<std::string, std::optional<std::string>> changes;
        std::map<node_index, tests::entry_copy> copies;
        /// Two runs without a store may give one version to two values, so the value is a part of this.
        std::set<std::tuple<node_index, std::string, std::uint64_t, std::string>> versions;
    };

    [[nodiscard]] std::uint64_t draw(std::uint64_t below) { return peerkit::uniform(dice_, below); }
    [[nodiscard]] run& run_of(node_index at) { return runs_[{at, world_.life(at)}]; }
    [[nodiscard]] tests::entry_copy& copy_at(node_index at, node_index owner) {
        return run_of(at).copies.try_emplace(owner, tests::entry_copy{at, owner}).first->second;
    }
    [[nodiscard]] tests::entry_values values_at(node_index at, node_index owner) const {
        tests::entry_values values;
        world_.node(at).for_each_entry(world_.id_of(owner), [&](auto const& entry) {
            values.emplace(entry.key(), peerkit::as_text(entry.value()));
        });
        return values;
    }
    [[nodiscard]] bool may_overflow(node_index owner) {
        tests::entry_values const distinct{put_[owner].begin(), put_[owner].end()};
        std::size_t bytes = 0;
        for (auto const& [key, value] : distinct) bytes += peerkit::wire::entry_view::size_of(key, value.size());
        return distinct.size() > peerkit::limits::entries || bytes > peerkit::limits::entry_bytes;
    }

    void change_some(node_index at) {
        world_.call(at, [&](auto& node, peerkit::time_point now, peerkit::gossip::outbox&) {
            for (std::uint64_t left = 1 + draw(draw(2) == 0 ? 5 : keys_); left != 0; --left) {
                std::string const key = std::to_string(draw(keys_));
                if (draw(3) == 0) {
                    if (node.erase(key, now)) run_of(at).changes[key].reset();
                    continue;
                }
                std::string const value = tests::payload_of(++writes_, value_size_);
                if (!node.put(key, peerkit::as_bytes(value), now)) continue;
                run_of(at).changes[key] = copy_at(at, at).reported[key] = value;
                put_[at].emplace(key, value);
            }
        });
    }
    void on_event(node_index at, peerkit::gossip::event const& e) {
        using enum peerkit::gossip::event_kind;
        // Many applications put their entries when they start, before those of an earlier run have come back.
        if (e.kind == listening && world_.elapsed() < faults_end_ && draw(2) == 0)
            world_.after({}, [this, at] { change_some(at); });
        if (e.kind != member_suspected && e.kind != entry_changed && e.kind != entry_erased) return;
        node_index const owner = world_.index_of(e.subject);
        if (e.kind == member_suspected) {
            if (world_.elapsed() < faults_end_) return;
            last_suspected_ = owner;
            copy_at(at, owner).at_death = values_at(at, owner);
            return;
        }
        std::string const key{e.key.view()};
        auto const held = world_.node(at).get(e.subject, key);
        std::string const value{held ? peerkit::as_text(held->value()) : ""};
        copy_at(at, owner).reported[key] = value;
        if (!run_of(at).versions.emplace(owner, key, e.version, value).second) ++copy_at(at, owner).repeated_events;
    }

    peerkit::sim::default_world& world_;
    peerkit::seeded_rng dice_;
    peerkit::duration faults_end_;
    std::uint64_t keys_ = 0;
    std::size_t value_size_ = 0, writes_ = 0;
    std::optional<node_index> last_suspected_;
    std::map<tests::node_run, run> runs_;
    std::map<node_index, std::set<std::pair<std::string, std::string>>> put_;
};

/// Runs a plan of `plan_for_traffic` with random changes of entries.
[[nodiscard]] inline peerkit::sim::verdict run_with_entries(peerkit::sim::plan const& plan) {
    return run_with<random_entries>(plan, peerkit::sim::property::entries_agree);
}

} // namespace sweep

#endif
