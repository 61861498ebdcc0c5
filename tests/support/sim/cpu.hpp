// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The CPU model of a simulated cluster: what a node's work costs, and how long it waits for a processor.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_CPU_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_CPU_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/detail/virtual_time.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/sim/world.hpp>
#include <support/sim/world_extension.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The CPU time that each operation of a node costs. It delays nodes only after `cpu_model::set_limit` or
/// `cpu_model::set_host_limit` has set a limit.
///
/// @par Example
/// @code
/// sim::cpu_of(world, {.signature_check = 200us}); // a slower processor
/// @endcode
struct cpu_costs {
    duration input = std::chrono::microseconds{30};           ///< any call into a node
    duration packet = std::chrono::microseconds{15};          ///< sending a datagram or a stream frame
    duration signature_check = std::chrono::microseconds{88}; ///< for nodes that have `counters()`
    /// The first datagram to or from each run of a peer. Charged only while the node has a CPU limit.
    duration key_agreement = std::chrono::microseconds{60};
    duration handshake = std::chrono::microseconds{300}; ///< each side of a new stream
    duration slice = std::chrono::milliseconds{3};       ///< how far a node runs ahead of its share before it waits
};

namespace detail {

/// Decides which machines wait for a processor. Work is done at once and paid for afterwards: a machine that owes a
/// whole time slice, to the host or to its own limit, waits until it has paid both.
///
/// The host uses processor sharing, with at most one core per machine. As in fair queueing, a virtual clock counts the
/// service that each indebted machine has received, and a debt is the reading at which it is paid. Every operation
/// therefore takes O(log n). Time must not go backwards. Not thread safe.
class cpu_scheduler {
public:
    /// Creates a scheduler without machines or limits.
    explicit cpu_scheduler(duration slice) noexcept : slice_{slice} {}

    /// Adds a machine without a limit.
    void add() {
        machines_.emplace_back();
        host_debts_.add();
        wakeups_.add();
    }
    /// Returns true if the machine or the host has a limit.
    [[nodiscard]] bool is_limited(node_index i) const noexcept {
        return host_millicores_ != 0 || (own_limits_ != 0 && machines_[i].millicores != 0);
    }

    /// Sets the limit that all machines share; 0 lifts it. Debts are paid at the new rate from now on.
    void set_host_limit(std::uint32_t millicores, time_point now) noexcept {
        advance(now);
        host_millicores_ = millicores;
        while (millicores == 0 && debtors_ != 0) settle_with_host(host_debts_.next(), now);
    }
    /// Sets the limit of one machine; 0 lifts it. Its debt is paid at the new rate from now on.
    void set_limit(node_index i, std::uint32_t millicores, time_point now) noexcept {
        advance(now);
        machine& m = machines_[i];
        duration const debt = own_debt(m, now);
        if (m.millicores != 0) --own_limits_;
        if (millicores != 0) ++own_limits_;
        m.millicores = millicores;
        m.paid_at = now + time_to_pay(m, debt);
        if (m.waits && host_debts_.at(i) == never) wakeups_.set(i, m.paid_at);
    }

    /// Charges a machine for work. Returns true if it has to wait until `take_runnable` returns it.
    [[nodiscard]] bool charge(node_index i, duration work, time_point now) noexcept {
        advance(now);
        machine& m = machines_[i];
        m.paid_at = std::max(m.paid_at, now) + time_to_pay(m, work);
        if (host_millicores_ != 0) {
            bool const was_idle = host_debts_.at(i) == never;
            if (was_idle) ++debtors_;
            host_debts_.set(i, (was_idle ? service_ : host_debts_.at(i)) + work);
            m.waits = m.waits || host_debts_.at(i) - service_ >= slice_;
        }
        m.waits = m.waits || own_debt(m, now) >= slice_;
        if (m.waits) wakeups_.set(i, host_debts_.at(i) == never ? m.paid_at : never);
        return m.waits;
    }
    /// Cancels the debts of a process that has ended, and forgets its key agreements.
    void end_run(node_index i, time_point now) noexcept {
        advance(now);
        machine& m = machines_[i];
        m.waits = false;
        m.paid_at = now;
        wakeups_.set(i, never);
        if (host_debts_.at(i) != never) settle_with_host(i, now);
        if (!has_agreements_) return;
        m.peers.clear();
        for (machine& other : machines_) {
            if (i < other.peers.size()) other.peers[i] = false;
        }
    }
    /// Returns true the first time that it is called for the present runs of a machine and a peer.
    [[nodiscard]] bool agrees_key(node_index i, node_index peer) {
        std::vector<bool>& peers = machines_[i].peers;
        if (peers.size() <= peer) peers.resize(machines_.size());
        if (peers[peer]) return false;
        peers[peer] = true;
        has_agreements_ = true;
        return true;
    }

    /// Returns the earliest time at which a machine may stop waiting; `never` if no machine has debts.
    [[nodiscard]] time_point next_time() const noexcept { return std::min(wakeups_.next_time(), next_payoff()); }
    /// Ends the wait of one machine that has paid, and returns it; `nobody` if there is none.
    [[nodiscard]] node_index take_runnable(time_point now) noexcept {
        advance(now);
        if (wakeups_.next_time() > now) return nobody;
        node_index const i = wakeups_.next();
        wakeups_.set(i, never);
        machines_[i].waits = false;
        return i;
    }

private:
    static constexpr std::int64_t core = 1000; // in millicores

    struct machine {
        std::uint32_t millicores = 0;
        bool waits = false;
        time_point paid_at{};    ///< when its own limit has paid for its work
        std::vector<bool> peers; ///< with which it has agreed on a key
    };

    [[nodiscard]] static duration own_debt(machine const& m, time_point now) noexcept {
        return std::max(m.paid_at - now, duration::zero()) * m.millicores / core;
    }
    [[nodiscard]] static duration time_to_pay(machine const& m, duration work) noexcept {
        return m.millicores == 0 ? duration::zero() : work * core / m.millicores;
    }
    [[nodiscard]] std::int64_t millicores_in_use() const noexcept {
        return std::min(std::int64_t{host_millicores_}, debtors_ * core);
    }
    /// When the smallest debt to the host is paid, unless more work arrives.
    [[nodiscard]] time_point next_payoff() const noexcept {
        if (debtors_ == 0) return never;
        std::int64_t const owed = (host_debts_.next_time() - service_).count() * debtors_ * core - remainder_;
        std::int64_t const rate = millicores_in_use();
        return updated_ + duration{(std::max(owed, std::int64_t{0}) + rate - 1) / rate};
    }
    void advance(time_point now) noexcept {
        while (debtors_ != 0) {
            time_point const payoff = next_payoff();
            if (payoff > now) {
                remainder_ += (now - updated_).count() * millicores_in_use();
                service_ += duration{remainder_ / (debtors_ * core)};
                remainder_ %= debtors_ * core;
                break;
            }
            updated_ = payoff;
            service_ = host_debts_.next_time();
            settle_with_host(host_debts_.next(), payoff);
        }
        updated_ = now;
    }
    void settle_with_host(node_index i, time_point now) noexcept {
        host_debts_.set(i, never);
        --debtors_;
        remainder_ = 0;
        if (machines_[i].waits) wakeups_.set(i, std::max(now, machines_[i].paid_at));
    }

    duration slice_;
    std::vector<machine> machines_;
    std::size_t own_limits_ = 0;
    bool has_agreements_ = false;
    std::uint32_t host_millicores_ = 0;
    timer_queue host_debts_; ///< on the virtual clock
    timer_queue wakeups_;    ///< of waiting machines that owe the host nothing
    std::int64_t debtors_ = 0;
    time_point service_{};       ///< the virtual clock
    std::int64_t remainder_ = 0; ///< nanoseconds times millicores that are too few to share out
    time_point updated_{};
};

} // namespace detail

/// Charges the nodes of a world for their work, and suspends those that wait for the CPU; see `cpu_of`.
template <SimulatedNode Node>
class cpu_model final : public detail::world_extension<Node> {
public:
    cpu_model(world<Node>& extended, cpu_costs const& costs)
        : detail::world_extension<Node>{extended}, costs_{costs}, scheduler_{costs.slice} {}

    /// Makes all machines share that many thousandths of a core fairly; 0 lifts the limit. A node that has used more
    /// than its share waits for the CPU: its timers and packets wait as if it were paused, but `world::call` still
    /// works and its kernel completes TCP handshakes. See `cpu_costs`.
    void set_host_limit(std::uint32_t millicores) {
        scheduler().set_host_limit(millicores, this->now());
        schedule_wakeup();
    }
    /// Limits one machine to that many thousandths of a core, for all its runs and in addition to the limit of the
    /// host; 0 lifts the limit. The node must exist.
    void set_limit(node_index i, std::uint32_t millicores) {
        scheduler().set_limit(i, millicores, this->now());
        schedule_wakeup();
    }

    /// Returns true if the machine of the node or the host has a CPU limit.
    [[nodiscard]] bool is_limited(node_index i) { return scheduler().is_limited(i); }
    /// Returns true if the node is waiting for the CPU. This is independent of `world::paused`.
    [[nodiscard]] bool is_waiting(node_index i) const noexcept { return this->resident_of(i).waits_for_cpu; }
    /// Returns the CPU time that all nodes, or one of them, have used since this model was attached.
    /// @{
    [[nodiscard]] duration time_used() const noexcept { return total_used_; }
    [[nodiscard]] duration time_used(node_index i) const noexcept { return i < used_.size() ? used_[i] : duration{}; }
    /// @}

private:
    /// Returns the scheduler, after adding the machines that are new.
    [[nodiscard]] detail::cpu_scheduler& scheduler() {
        while (used_.size() < this->owner().size()) {
            used_.emplace_back();
            scheduler_.add();
        }
        return scheduler_;
    }

    void on_send(node_index i, node_index to) override {
        work_ += costs_.packet;
        charge_key_agreement(i, to);
    }
    void before_datagram(node_index i, node_index from, ip_endpoint const&, byte_view, bool) override {
        charge_key_agreement(i, from);
    }
    void on_handshake(node_index, gossip::stream_id, bool) override { work_ += costs_.handshake; }
    /// Charges a node for the call that has just ended, and suspends it if it has to wait for the CPU.
    void after_call(node_index i, std::uint64_t signature_checks) override {
        detail::cpu_scheduler& cpu = scheduler();
        duration const work = std::exchange(work_, {}) + costs_.input +
                              costs_.signature_check * static_cast<duration::rep>(signature_checks);
        used_[i] += work;
        total_used_ += work;
        if (!cpu.is_limited(i) || !cpu.charge(i, work, this->now())) return;
        this->resident_of(i).waits_for_cpu = true;
        this->disarm(i);
        this->world_audit().disturb();
        this->world_audit().impair();
        schedule_wakeup();
    }
    void on_end(node_index i) override {
        scheduler().end_run(i, this->now());
        if (wakeup_ != never) schedule_wakeup();
    }

    void charge_key_agreement(node_index i, node_index peer) {
        if (is_limited(i) && peer != nobody && scheduler_.agrees_key(i, peer)) work_ += costs_.key_agreement;
    }
    void schedule_wakeup() {
        // New work only postpones wake-ups, so an earlier event that is already scheduled will do.
        time_point const next = std::max(this->now(), scheduler_.next_time());
        if (next >= wakeup_) return;
        wakeup_ = next;
        this->owner().at(next.time_since_epoch(), [this] { wake_up(); });
    }
    void wake_up() {
        time_point const due = this->now();
        if (due != wakeup_) return;
        for (node_index i = scheduler_.take_runnable(due); i != nobody; i = scheduler_.take_runnable(due)) {
            this->resident_of(i).waits_for_cpu = false;
            this->catch_up(i);
        }
        wakeup_ = never;
        schedule_wakeup();
    }

    cpu_costs costs_;
    detail::cpu_scheduler scheduler_;
    time_point wakeup_ = never;  ///< when `wake_up` is due
    duration work_{};            ///< of the present call, so far
    std::vector<duration> used_; ///< by node
    duration total_used_{};
};

/// Returns the CPU model of a world. The first call attaches it, and only that call's `costs` count.
template <SimulatedNode Node>
cpu_model<Node>& cpu_of(world<Node>& extended, cpu_costs costs = {}) {
    return detail::world_extension<Node>::template attach<cpu_model<Node>>(extended, costs);
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
