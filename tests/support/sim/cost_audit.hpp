// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Measures what a single fault costs a healthy cluster, and checks that against a bound.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_COST_AUDIT_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_COST_AUDIT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/detail/property.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <peerkit/sim/statistics.hpp>
#include <peerkit/sim/trace.hpp>
#include <support/sim/cpu.hpp>
#include <support/sim/hosts.hpp>
#include <support/sim/snapshots.hpp>
#include <support/sim/stress.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Checks what faults cost. A cost can only be attributed to a fault that occurs alone, so each check waits for the
/// cluster to settle, causes one fault and runs the simulation until it is over. Call them between runs, not from a
/// handler or a scheduled function, and while there are no other faults.
///
/// The bounds suit `gossip::lan()` and about 20 nodes or more.
///
/// @par Example
/// @code
/// sim::hosts hosts{world};
/// sim::cost_audit costs{world, hosts};
/// costs.check_containment(3, 1, 1min, [&] { sim::isolate_for(world, 3, 1min); });
/// if (!costs.complaint().empty()) log(costs.complaint());
/// @endcode
template <typename World>
class cost_audit {
public:
    /// Creates the checks for `world` and its host programs. Both must outlive this object.
    cost_audit(World& world, hosts<World>& programs) : world_{world}, hosts_{programs} {}

    /// Returns a line for each broken bound; empty if there is none.
    [[nodiscard]] std::string const& complaint() const noexcept { return complaint_; }
    /// Returns the property that the first line of `complaint()` is about.
    [[nodiscard]] property broken() const noexcept { return broken_; }

    /// Calls `fault()`, which must give node `faulty` at most `outages` outages within `lasts`. No other member may
    /// refute or be accused by a third. Each outage, and each full minute, may cost the average member five
    /// signature checks, including those of stream handshakes, and 40 kB. Clears the world's `on_event` handler.
    template <typename Fault>
    void check_containment(node_index faulty, std::uint64_t outages, duration lasts, Fault const& fault) {
        if (!settle() || !world_.up(faulty)) return;
        std::vector<node_index> healthy = detail::live_nodes(world_);
        std::erase(healthy, faulty);
        if (healthy.empty()) return;
        std::uint64_t const idle_bytes = sum(usage(healthy, bytes_sent, [this] { world_.run_for(window); }));

        std::uint64_t refutations = 0;
        std::uint64_t accusations = 0;
        world_.on_event([&](node_index observer, gossip::event const& e) {
            if (observer == faulty) return;
            bool const accuses =
                e.kind == gossip::event_kind::member_suspected || e.kind == gossip::event_kind::member_dead;
            if (accuses && e.subject != world_.id_of(faulty)) ++accusations;
            if (e.kind == gossip::event_kind::self_refuted) ++refutations;
        });
        std::uint64_t checks = 0;
        std::uint64_t const bytes = sum(usage(healthy, bytes_sent, [&] {
            checks = sum(usage(healthy, signature_checks, [&] {
                fault();
                world_.run_for(lasts + window);
            }));
        }));
        world_.on_event({});

        std::string const cause = "the outages of node " + std::to_string(faulty);
        if (refutations != 0 || accusations != 0) {
            complain(property::faults_are_contained,
                     cause + " made healthy members sign " + std::to_string(refutations) +
                         " refutations and accuse each other " + std::to_string(accusations) + " times");
        }
        std::uint64_t const allowance = outages + whole_seconds(lasts) / 60;
        limit(property::faults_are_cheap, "signature checks per member after " + cause, checks / healthy.size(),
              5 * allowance);
        std::uint64_t const idle = idle_bytes * whole_seconds(lasts + window) / whole_seconds(window);
        limit(property::faults_are_cheap, "extra bytes per member after " + cause,
              (bytes - std::min(bytes, idle)) / healthy.size(), 40'000 * allowance);
    }

    /// Calls `overload()`, which must end within `lasts`. On a host with nine times the CPU that the idle cluster
    /// needs, all must then see each other within four minutes, and use at most twice the idle CPU two minutes later.
    template <typename Overload>
    void check_recovery(duration lasts, Overload const& overload) {
        if (!settle()) return;
        std::uint64_t const idle = microcores_used();
        overload();
        world_.run_for(lasts);
        recover(9, idle, "an overload ended");
    }

    /// Restarts all nodes within two seconds, without their state, on a host with five times the CPU that the idle
    /// cluster needs. They must recover as in `check_recovery`.
    void check_mass_start() {
        if (!settle()) return;
        std::uint64_t const idle = microcores_used();
        restart_all();
        recover(5, idle, "a mass start");
    }

    /// Ends 95% of the nodes at once. The survivors must know within 20 s, or proportionally later if there were over
    /// 84 nodes. All nodes are restarted beforehand, since a member that has flapped may be given longer.
    void check_mass_failure(failure_mode mode) {
        if (!settle()) return;
        restart_all();
        if (!settle()) return;
        std::vector<node_index> victims = detail::live_nodes(world_);
        std::size_t const members = victims.size();
        duration const bound =
            std::chrono::seconds{20} * static_cast<duration::rep>(std::max<std::size_t>(members, 84)) / 84;
        fail_most(world_, mode, bound + poll);
        std::erase_if(victims, [this](node_index i) { return world_.up(i); });
        world_.run_for(bound);
        auto const listed = std::ranges::count_if(victims, [this](node_index i) { return !world_.gone(i); });
        if (listed != 0) {
            complain(property::mass_failure_is_detected, std::to_string(victims.size()) + " of " +
                                                             std::to_string(members) + " nodes failed, and " +
                                                             std::to_string(listed) + " are still listed after " +
                                                             std::to_string(whole_seconds(bound)) + " s");
        }
        world_.run_for(poll);
    }

    /// Makes the members change a label in turn. None may receive over 1.5 times its share of the datagrams.
    void check_spread() {
        if (!settle()) return;
        std::vector<node_index> const live = detail::live_nodes(world_);
        auto const received = usage(live, datagrams_received, [&] {
            constexpr std::size_t updates = 60;
            for (std::size_t k = 0; k < updates; ++k) {
                hosts_.relabel(live[k % live.size()], "update " + std::to_string(k));
                world_.run_for(std::chrono::seconds{1});
            }
        });
        limit(property::gossip_is_even, "datagrams to the busiest of " + std::to_string(live.size()) + " members",
              std::ranges::max(received), sum(received) * 3 / 2 / live.size());
    }

    /// Adds a node. It may check one signature for each live member, and 200 more; two more for each in a cluster of
    /// over 100.
    void check_join() {
        if (!settle()) return;
        node_index const joiner = world_.spawn();
        world_.run_for(window);
        std::uint64_t const live = world_.running();
        limit(property::joining_is_cheap, "signature checks to join " + std::to_string(live - 1) + " members",
              world_.statistics(joiner).signature_checks, live + std::max<std::uint64_t>(200, 2 * live));
    }

    /// Restarts a node, takes a snapshot, and reverts to it after the node has sent broadcasts and requests for
    /// `lasts`. From five seconds later on, its broadcasts must reach all members, and requests from and to it must
    /// succeed.
    void check_revert(node_index node, revert_clock clock, duration lasts) {
        if (!NodeServesHosts<typename World::node_type> || !settle() || world_.running() < 2) return;
        snapshots_of(world_).allow(node);
        if (!world_.crash(node) || !world_.restart(node) || !settle()) return;
        std::vector<node_index> others = detail::live_nodes(world_);
        std::erase(others, node);
        auto const talk = [this, node, peer = others.front()](std::uint32_t) {
            hosts_.say(node, 100);
            hosts_.ask_node(node, peer, true);
            hosts_.ask_node(peer, node, true);
        };
        constexpr duration gap = std::chrono::seconds{1};
        constexpr duration grace = std::chrono::seconds{5};
        revert_after(world_, node, clock, lasts);
        detail::alternate(world_, gap, lasts - gap, talk);
        world_.run_for(lasts + grace);

        constexpr std::uint32_t rounds = 5;
        std::uint64_t const broadcasts = hosts_.broadcasts_delivered();
        std::uint64_t const responses = hosts_.responses_delivered();
        detail::alternate(world_, gap, gap * rounds, talk);
        world_.run_for(window);
        std::string const cause = " after node " + std::to_string(node) + " was reverted";
        auto const expect = [&](char const* unit, std::uint64_t delivered, std::uint64_t expected) {
            if (delivered >= expected) return;
            complain(property::reverts_lose_nothing, "only " + std::to_string(delivered) + " of " +
                                                         std::to_string(expected) + unit + " arrived" + cause);
        };
        expect(" broadcast deliveries", hosts_.broadcasts_delivered() - broadcasts, rounds * others.size());
        expect(" responses", hosts_.responses_delivered() - responses, std::uint64_t{2} * rounds);
    }

private:
    static constexpr duration window = std::chrono::seconds{30};
    static constexpr duration poll = std::chrono::milliseconds{500};
    static constexpr duration patience = std::chrono::minutes{4};

    using counter = std::uint64_t (*)(node_statistics const&);
    static std::uint64_t bytes_sent(node_statistics const& s) { return s.datagram_bytes_sent + s.frame_bytes_sent; }
    static std::uint64_t signature_checks(node_statistics const& s) { return s.signature_checks; }
    static std::uint64_t datagrams_received(node_statistics const& s) { return s.datagrams_received; }
    static std::uint64_t whole_seconds(duration d) { return static_cast<std::uint64_t>(d / std::chrono::seconds{1}); }
    static std::uint64_t sum(std::vector<std::uint64_t> const& counts) {
        return std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
    }

    /// Returns by how much a counter of each of the nodes grows during `run()`.
    template <typename Run>
    [[nodiscard]] std::vector<std::uint64_t> usage(std::vector<node_index> const& nodes, counter read, Run const& run) {
        std::vector<std::uint64_t> counts(nodes.size());
        for (std::size_t k = 0; k < nodes.size(); ++k) counts[k] = read(world_.statistics(nodes[k]));
        run();
        for (std::size_t k = 0; k < nodes.size(); ++k) counts[k] = read(world_.statistics(nodes[k])) - counts[k];
        return counts;
    }
    [[nodiscard]] std::uint64_t microcores_used() {
        duration const before = cpu_of(world_).time_used();
        world_.run_for(window);
        return static_cast<std::uint64_t>((cpu_of(world_).time_used() - before) / (window / 1'000'000));
    }

    [[nodiscard]] bool converges(std::size_t members) {
        return world_.run_until([&] { return world_.running() >= members && world_.all_see_all(); }, patience, poll)
            .has_value();
    }
    /// Returns false if the next check cannot run.
    [[nodiscard]] bool settle() {
        bool const has_converged = converges(members_);
        if (!has_converged) complain(property::convergence, "the member lists have not converged between two checks");
        world_.run_for(2 * window);
        members_ = world_.running();
        return has_converged && members_ != 0;
    }
    void restart_all() { cold_start(world_, std::chrono::seconds{2}, percent(100)); }
    void recover(std::uint64_t headroom, std::uint64_t idle, std::string const& cause) {
        auto const millicores = static_cast<std::uint32_t>(headroom * idle / 1000 + 1);
        std::string const setting = cause + " on " + std::to_string(millicores) + " millicores, " +
                                    std::to_string(headroom) + " times the idle load";
        cpu_of(world_).set_host_limit(millicores);
        if (converges(members_)) {
            world_.run_for(std::chrono::minutes{2});
            limit(property::overload_ends, "microcores in use after " + setting, microcores_used(), 2 * idle);
        } else {
            complain(property::overload_ends, std::to_string(members_) + " nodes have not converged " +
                                                  std::to_string(whole_seconds(patience)) + " s after " + setting);
        }
        cpu_of(world_).set_host_limit(0);
    }

    void limit(property bounded, std::string const& quantity, std::uint64_t measured, std::uint64_t most) {
        if (measured > most)
            complain(bounded, std::to_string(measured) + " " + quantity + "; the limit is " + std::to_string(most));
    }
    void complain(property violated, std::string const& sentence) {
        if (complaint_.empty()) {
            broken_ = violated;
        } else {
            complaint_ += '\n';
        }
        complaint_ += trace::seconds(world_.elapsed()) + " " + std::string{to_string(violated)} + ": " + sentence;
    }

    World& world_;
    hosts<World>& hosts_;
    std::size_t members_ = 0; ///< when the cluster last settled
    std::string complaint_;
    property broken_ = property::none;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
