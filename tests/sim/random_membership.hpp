// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Random plans that attack the four membership guarantees, under `sim::guarantee_audit`.
#ifndef PEERKIT_TESTS_SIM_RANDOM_MEMBERSHIP_HPP
#define PEERKIT_TESTS_SIM_RANDOM_MEMBERSHIP_HPP

#include <peerkit/sim/scenarios.hpp>
#include <support/default_world.hpp>
#include <support/sim/guarantee_audit.hpp>
#include <support/sim/hosts.hpp>
#include <support/sim/plan.hpp>
#include <support/sim/stress.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace sweep {

using namespace peerkit;
using namespace std::chrono_literals;

/// One seed's cluster. It first lives beside a sick minority, then through a storm of overlapping faults, while its
/// members broadcast and change entries. Node 0 is the seed and the operator's node, and never fails.
class membership_run {
public:
    membership_run(std::uint64_t seed, std::uint32_t max_nodes)
        : dice_{seed}, size_{min_nodes + draw(std::max(max_nodes, min_nodes) - min_nodes + 1)}, nodes_{nodes(seed)},
          world_{options(seed), nodes_} {}

    /// The verdict's report lists the faults.
    [[nodiscard]] sim::verdict run() {
        world_.spawn_many(size_);
        world_.run_for(40s);
        audit_.expect_broadcasts();
        sicken_minority();
        recover();
        storm();
        recover();
        check_detection();
        audit_.check_accounting();

        world_.check_all();
        sim::verdict found;
        found.broken = audit_.broken();
        found.what = audit_.complaint();
        found.report = log_;
        if (found.fine() && world_.violation_count() != 0) {
            found.broken = world_.violations().front().broken;
            found.what = world_.violations().front().text();
        }
        found.seconds = size_ * static_cast<std::uint64_t>(world_.elapsed() / 1s);
        found.trace_hash = world_.trace_hash();
        return found;
    }

private:
    using node_index = sim::node_index;
    using node_list = std::vector<node_index>;
    static constexpr std::uint32_t min_nodes = 8;
    static constexpr std::uint32_t late_joiners = 10;
    static constexpr duration storm_length = 4min;

    /// One cluster in six has room for the members that stay, but not for all workers or their tombstones.
    [[nodiscard]] sim::default_nodes nodes(std::uint64_t seed) const {
        sim::default_nodes chosen;
        if (seed % 6 == 0) chosen.tunables.max_members = size_ + late_joiners + 1 + seed / 6 % 8;
        return chosen;
    }
    [[nodiscard]] sim::world_options options(std::uint64_t seed) const {
        auto chosen = sim::options_for(nodes_, seed);
        chosen.invariants = sim::invariants_with_user_data(nodes_.tunables);
        chosen.invariants.views_per_call = 1;
        return chosen;
    }

    [[nodiscard]] std::uint32_t draw(std::size_t choices) {
        return static_cast<std::uint32_t>(uniform(dice_, std::uint64_t{choices}));
    }
    [[nodiscard]] duration draw(duration least, duration most) { return least + uniform(dice_, most - least); }

    /// Nodes remember only `max_members` departures. Two faults share them, beside three failures.
    [[nodiscard]] std::uint32_t limit_departures(std::uint32_t count) const {
        return std::min(count, static_cast<std::uint32_t>(nodes_.tunables.max_members - 3) / 2);
    }

    /// Up to `count` of the original members that still run, never the seed.
    [[nodiscard]] node_list draw_members(std::size_t count) {
        node_list members = sim::detail::live_nodes(world_);
        std::erase_if(members, [this](node_index i) { return i == 0 || i >= size_; });
        shuffle(std::span{members}, dice_);
        members.resize(std::min(count, members.size()));
        return members;
    }

    void note(std::string const& fault, node_list const& members, duration lasts) {
        log_ += sim::trace::seconds(world_.elapsed()) + " s, for " + sim::trace::seconds(lasts) + " s: " + fault;
        for (node_index const i : members) log_ += " " + std::to_string(i);
        log_ += "\n";
    }
    void sicken(std::string const& fault, node_list const& members, duration lasts) {
        note(fault, members, lasts);
        sick_.insert(members.begin(), members.end());
    }
    [[nodiscard]] node_list healthy() const {
        node_list members = sim::detail::live_nodes(world_);
        std::erase_if(members, [this](node_index i) { return sick_.contains(i); });
        return members;
    }

    // ---- Faults -----------------------------------------------------------------------------------------------------

    void stall(node_list const& members, std::uint32_t max_percent, duration lasts) {
        duration const cycle = draw(600ms, draw(2) == 0 ? 5s : 20s);
        duration const stopped = cycle * (20 + draw(max_percent - 19)) / 100;
        sicken("stalls of " + sim::trace::seconds(stopped) + " s in " + sim::trace::seconds(cycle) + " s on", members,
               lasts);
        for (node_index const i : members) {
            world_.after(draw(0s, cycle), [this, i, cycle, stopped, lasts] {
                sim::detail::alternate(world_, cycle, lasts - 2 * cycle,
                                       [this, i, stopped](std::uint32_t) { world_.pause_for(i, stopped); });
            });
        }
    }

    /// The members reach each other and the seed, but nobody else; or only their packets to the others are lost.
    void bridge(node_list const& members, duration lasts) {
        bool const is_one_way = draw(3) == 0;
        sicken(is_one_way ? "only the seed hears" : "only the seed reaches", members, lasts);
        for (node_index const inside : members) {
            for (node_index outside = 1; outside < world_.size(); ++outside) {
                if (std::ranges::find(members, outside) != members.end()) continue;
                sim::cut_for(world_, inside, outside, lasts);
                if (!is_one_way) sim::cut_for(world_, outside, inside, lasts);
            }
        }
    }

    void lose_packets(node_index member, duration lasts) {
        std::uint32_t const loss = 50 + draw(41);
        bool const is_inbound = draw(2) == 0;
        sicken(std::to_string(loss) + (is_inbound ? "% inbound loss on" : "% outbound loss on"), {member}, lasts);
        if (is_inbound) return sim::deafen_for(world_, member, sim::percent(loss), lasts);
        sim::silence_for(world_, member, sim::percent(loss), lasts);
    }

    /// Splits the cluster in two or three. Only a side with a majority stays healthy.
    void split(duration lasts) {
        node_list const away = draw_members(1 + draw(size_ - 2));
        std::uint32_t const sides = 1 + draw(2);
        sicken("a split, into " + std::to_string(sides) + " more sides, of", away, lasts);
        for (node_index const i : away) world_.net().set_group(i, 1 + i % sides);
        split_off_.insert(away.begin(), away.end()); // overlapping splits add up
        if (2 * split_off_.size() + 1 >= size_) sicken("and so a minority of", sim::detail::live_nodes(world_), lasts);
        world_.after(lasts, [this, away] {
            for (node_index const i : away) {
                world_.net().set_group(i, 0);
                split_off_.erase(i);
            }
        });
    }

    void pause(duration lasts) {
        node_list const members = draw_members(1 + draw(3));
        sicken("pauses, one after the other, of", members, lasts);
        duration start{};
        for (node_index const i : members) {
            world_.after(start, [this, i, length = lasts - start] { world_.pause_for(i, length); });
            start += (lasts - start) / 2;
        }
        world_.after(lasts / 4, [this, lasts] { pause_speaker(std::min<duration>(lasts / 4, 15s)); });
    }

    void pause_speaker(duration lasts) {
        sicken("a pause of the sender", {speaker_}, lasts);
        world_.pause_for(speaker_, lasts);
    }

    void leap(duration ahead) {
        node_list const members = draw_members(1);
        sicken("a clock leap on", members, ahead);
        world_.leap_clock(members.front(), ahead);
    }

    /// A member restarts while it is cut off, and erases its entries before it has joined.
    void restart_and_erase(duration lasts) {
        node_index const member = draw_members(1).front();
        if (member == speaker_ || !world_.crash(member) || !world_.restart(member)) return;
        sicken("a restart in isolation of", {member}, lasts);
        sim::isolate_for(world_, member, lasts);
        for (std::string const key : {"a", "b"}) audit_.set_entry(member, key, "");
    }

    /// A worker changes its entries and ends, and the operator may then force it out or prune it.
    void run_worker(duration stay) {
        node_index const worker = world_.spawn();
        bool const leaves = draw(2) == 0;
        std::uint32_t const aftermath = draw(4);
        duration const delay = draw(10s, 40s);
        note(leaves ? "a worker that leaves:" : "a worker that fails:", {worker}, stay);
        world_.after(1s, [this, worker] {
            for (std::string const key : {"a", "b"}) audit_.set_entry(worker, key, "first");
        });
        world_.after(stay - 2s, [this, worker] { audit_.set_entry(worker, worker % 2 == 0 ? "a" : "c", ""); });
        world_.after(stay, [this, worker, leaves] { leaves ? world_.leave(worker) : world_.power_off(worker); });
        world_.after(stay + 6s, [this, worker] { world_.retire(worker); });
        if (aftermath < 2)
            world_.after(stay + delay, [this, worker, aftermath] { audit_.force_leave(0, worker, aftermath == 0); });
    }

    /// A member sleeps while more workers leave than a state exchange has room for, and then new nodes join.
    void sleep_through_departures() {
        auto const first = static_cast<node_index>(world_.size());
        node_index const count = limit_departures(70 + draw(20)), sleeper = draw_members(1).front();
        sicken("departures that are missed by", {sleeper}, storm_length);
        for (node_index k = 0; k < count; ++k) world_.spawn();
        world_.after(10s, [this, sleeper] { world_.pause_for(sleeper, storm_length - 20s); });
        for (node_index worker = first; worker < first + count; ++worker) {
            world_.after(55s + 100ms * (worker - first), [this, worker] { world_.leave(worker); });
            world_.after(75s, [this, worker] { world_.retire(worker); });
        }
        world_.after(storm_length - 40s, [this] { world_.spawn_many(late_joiners, 10s); });
    }

    void fail_member() {
        node_index const victim = draw_members(1).front();
        if (victim == speaker_) return;
        note("the failure of", {victim}, {});
        world_.power_off(victim);
        world_.retire(victim);
    }

    // ---- Phases -----------------------------------------------------------------------------------------------------

    void sicken_minority() {
        constexpr duration lasts = 3min;
        duration const end = world_.elapsed() + lasts;
        node_list const members = draw_members(1 + draw((size_ - 2) / 3));
        switch (draw(4)) {
        case 0: stall(members, 90, lasts); break;
        case 1: bridge(members, lasts); break;
        case 2: lose_packets(members.front(), lasts); break;
        default: split(draw(5s, 40s)); break;
        }
        world_.run_for(70s);
        audit_.check_idleness(healthy());
        check_detection();
        world_.run_for(end - world_.elapsed());
    }

    void check_detection() {
        node_list observers = healthy();
        std::erase(observers, speaker_);
        if (observers.size() < 2) return;
        node_index const victim = observers.back();
        observers.pop_back();
        note("the timed failure of", {victim}, {});
        audit_.check_detection(victim, observers);
        world_.retire(victim);
    }

    /// Each storm has only some kinds of fault, because a frequent kind can hide what a rare one causes.
    void storm() {
        speaker_ = draw_members(1).front();
        sim::detail::alternate(world_, 1s, storm_length, [this](std::uint32_t turn) {
            audit_.broadcast(speaker_);
            if (turn % 4 != 0) return;
            std::string const key = draw(2) == 0 ? "a" : "b";
            audit_.set_entry(draw_members(1).front(), key, draw(3) == 0 ? "" : std::to_string(turn));
        });
        auto const maybe = [this](std::uint32_t times, duration longest, auto fault) {
            for (std::uint32_t k = draw(3) == 0 ? 1 + draw(times) : 0; k-- > 0;) {
                duration const lasts = draw(8s, longest);
                world_.after(draw(0s, storm_length - lasts), [fault, lasts] { fault(lasts); });
            }
        };
        if (draw(8) == 0) sleep_through_departures();
        if (draw(4) == 0) stall(sim::detail::live_nodes(world_), 50, storm_length);
        maybe(3, 100s, [this](duration lasts) { split(lasts); });
        maybe(3, 100s, [this](duration lasts) { pause(lasts); });
        maybe(1, 100s, [this](duration lasts) { bridge(draw_members(1 + draw(size_ / 3)), lasts); });
        maybe(2, 100s, [this](duration lasts) { lose_packets(draw_members(1).front(), lasts); });
        maybe(2, 100s, [this](duration ahead) { leap(ahead); });
        maybe(2, 30s, [this](duration lasts) { restart_and_erase(lasts); });
        for (std::uint32_t k = draw(2) == 0 ? limit_departures(draw(30)) : 0; k-- > 0;)
            world_.after(draw(0s, storm_length - 110s), [this] { run_worker(draw(5s, 60s)); });
        world_.after(draw(30s, 100s), [this] { fail_member(); });
        world_.run_for(storm_length);
    }

    void recover() {
        world_.net().restore();
        audit_.check_convergence();
    }

    seeded_rng dice_;
    std::uint32_t size_;
    sim::default_nodes nodes_;
    sim::default_world world_;
    sim::guarantee_audit<sim::default_world> audit_{world_};
    node_index speaker_ = sim::nobody;
    std::set<node_index> sick_; ///< members that have had a fault of their own, and may have earned a flap penalty
    std::set<node_index> split_off_;
    std::string log_;
};

} // namespace sweep

#endif
