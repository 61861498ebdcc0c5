// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep with a shared map: the faults of a plan, and meanwhile changes of the map beyond its limits, and flushes.
#ifndef PEERKIT_TESTS_SIM_RANDOM_SHARING_HPP
#define PEERKIT_TESTS_SIM_RANDOM_SHARING_HPP

#include <peerkit/node/detail/flush.hpp>
#include <peerkit/sim/plan.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <support/sharing_promises.hpp>

#include "checked_run.hpp"
#include "map_application.hpp"

namespace sweep {

/// Takes the handlers `on_deliver` and `on_event` of the cluster, and must live as long as that runs.
class random_sharing {
public:
    using duration = peerkit::duration;
    using node_index = peerkit::sim::node_index;

    random_sharing(peerkit::sim::default_world& world, peerkit::sim::plan const& plan)
        : world_{world}, dice_{plan.seed ^ 0x73686172696e67ULL},
          clocks_leap_{plan.has(peerkit::sim::incident_kind::leap)} {
        world_.on_event([this](node_index at, peerkit::gossip::event const& e) { run_of(at).map.note(e); });
        world_.on_deliver([this](node_index at, auto const& what, auto payload) { on_delivery(at, what, payload); });
        keys_ = draw(3) == 0 ? 200 * std::uint64_t{plan.nodes} : 10 + draw(100);
        if (plan.seed % 5 == 3) keys_ = 10 * peerkit::limits::own_entries * plan.nodes; // all members become full
        value_size_ = draw(4) == 0 ? 700 : 10;
        for (int i = 0; i < 12; ++i) {
            world_.at(plan.join_within + peerkit::uniform(dice_, plan.faults - plan.join_within),
                      [this, at = static_cast<node_index>(draw(plan.nodes))] { write_and_flush(at); });
        }
        serve();
    }

    /// The history with the nodes that run now.
    [[nodiscard]] tests::sharing_history result() {
        tests::sharing_history made = history_;
        for (node_index i = 0; i < world_.size(); ++i) {
            if (world_.up(i)) made.users.push_back(run_of(i).map.result());
        }
        return made;
    }

private:
    using flush = peerkit::node::flush;

    struct open_flush {
        flush waits;
        duration began;
        std::uint64_t runs_then;
        std::map<std::string, std::uint64_t> versions; ///< of the entries that this run has put
        std::set<peerkit::gossip::request_id> questions{};
    };
    struct run {
        run(peerkit::sim::default_world const& world, node_index at, duration clock_error)
            : map{world, at, clock_error}, began{world.elapsed()} {}

        scenario::map_application map;
        duration began;
        std::set<std::size_t> broadcasts{}; ///< that it has got, by their index in `sent_`
        std::optional<open_flush> flushing{};
        peerkit::time_point now{};
    };
    struct sent_broadcast {
        tests::node_run from;
        duration when;
    };

    [[nodiscard]] std::uint64_t draw(std::uint64_t below) { return peerkit::uniform(dice_, below); }
    [[nodiscard]] run& run_of(node_index at) {
        duration const clock_error = std::chrono::seconds{at % 3 * 20};
        return runs_.try_emplace({at, world_.life(at)}, world_, at, clock_error).first->second;
    }
    /// Changes whenever a run begins or ends.
    [[nodiscard]] std::uint64_t runs_so_far() const { return 2 * runs_.size() - world_.running(); }

    void serve() {
        for (node_index i = 0; i < world_.size(); ++i) {
            if (!world_.up(i) || (!run_of(i).map.has_work() && !run_of(i).flushing)) continue;
            world_.call(i, [&](auto& node, peerkit::time_point now, peerkit::gossip::outbox& out) {
                run_of(i).map.enter(node, now);
                if (run_of(i).flushing) go_on_flushing(i, node, now, out);
            });
        }
        world_.after(std::chrono::milliseconds{50}, [this] { serve(); });
    }

    void write_and_flush(node_index at) {
        world_.call(at, [&](auto& node, peerkit::time_point now, peerkit::gossip::outbox&) {
            run& own = run_of(at);
            own.map.enter(node, now);
            for (std::uint64_t left = draw(2) == 0 ? 1 + draw(5) : draw(2 * keys_) % 2'400; left != 0; --left) {
                std::string const key = std::to_string(draw(keys_));
                std::string const value = tests::payload_of(++writes_, value_size_);
                history_.written[key].insert(value);
                own.map.write(key, draw(5) == 0 ? std::nullopt : std::optional{value});
            }
            for (std::uint64_t left = draw(20); left != 0; --left) {
                if (node.broadcast("all", peerkit::as_bytes(std::to_string(sent_.size())), now))
                    sent_.push_back({{at, world_.life(at)}, world_.elapsed()});
            }
            own.flushing.emplace(open_flush{flush{node.engine(), now}, world_.elapsed(), runs_so_far(), {}});
            node.engine().for_each_own_entry([&](auto const& entry, bool of_this_run) {
                if (of_this_run && !entry.erased()) own.flushing->versions[std::string{entry.key()}] = entry.version();
            });
        });
    }
    void go_on_flushing(node_index at, peerkit::sim::default_node& node, peerkit::time_point now,
                        peerkit::gossip::outbox& out) {
        run& own = run_of(at);
        open_flush& open = *own.flushing;
        own.now = now;
        for (auto const& asked : open.waits.step(node.engine(), now)) {
            auto const id =
                node.request(asked.to, peerkit::wire::flush_topic, asked.payload, flush::question_timeout, now, out);
            if (id)
                open.questions.insert(*id);
            else
                open.waits.on_answer(asked.to, peerkit::fail(id.error()), now);
        }
        bool const confirmed = open.waits.current() == flush::state::confirmed;
        if (confirmed && open.waits.broadcasts_left() == 0 && open.runs_then == runs_so_far() &&
            !open.versions.empty()) {
            history_.flushes.push_back({at, 0});
            for (node_index i = 0; i < world_.size(); ++i)
                history_.flushes.back().holders += i != at && world_.up(i) && has_all(i, at) ? 1U : 0U;
        }
        if (confirmed || world_.elapsed() - open.began > std::chrono::seconds{20}) own.flushing.reset();
    }
    /// Whether a member has what the open flush of a node covers, or newer versions.
    [[nodiscard]] bool has_all(node_index member, node_index of) {
        using namespace std::chrono_literals;
        open_flush const& open = *run_of(of).flushing;
        for (auto const& [key, version] : open.versions) {
            auto const held = world_.node(member).get(world_.id_of(of), key);
            auto const own = world_.node(of).get(world_.id_of(of), key);
            if (own && own->version() == version && (!held || held->version() < version)) return false;
        }
        if (clocks_leap_) return true; // a broadcast may then seem older than the member's run
        for (std::size_t i = 0; i < sent_.size(); ++i) {
            bool const covered = sent_[i].from == tests::node_run{of, world_.life(of)} && sent_[i].when == open.began;
            if (covered && sent_[i].when > run_of(member).began + 1s && !run_of(member).broadcasts.contains(i))
                return false;
        }
        return true;
    }
    void on_delivery(node_index at, peerkit::gossip::delivery const& what, peerkit::byte_view payload) {
        run& own = run_of(at);
        if (what.kind == peerkit::gossip::delivery_kind::broadcast)
            own.broadcasts.insert(tests::serial_of(peerkit::as_text(payload)));
        if (!own.flushing || own.flushing->questions.erase(what.request) == 0) return;
        peerkit::result<std::vector<std::byte>> outcome = std::vector<std::byte>{payload.begin(), payload.end()};
        if (what.why) outcome = peerkit::fail(*what.why);
        own.flushing->waits.on_answer(what.from, outcome, own.now);
    }

    peerkit::sim::default_world& world_;
    peerkit::seeded_rng dice_;
    bool clocks_leap_;
    std::uint64_t keys_ = 0;
    std::size_t value_size_ = 0, writes_ = 0;
    std::map<tests::node_run, run> runs_;
    std::vector<sent_broadcast> sent_;
    tests::sharing_history history_;
};

/// Runs a plan of `plan_for_traffic` with a shared map, and checks the history besides all that `live_through` checks.
[[nodiscard]] inline peerkit::sim::verdict run_with_sharing(peerkit::sim::plan const& plan) {
    return run_with<random_sharing>(plan, peerkit::sim::property::entries_agree);
}

} // namespace sweep

#endif
