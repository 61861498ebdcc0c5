// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Describes an operation or fault, and its outcome. See operations.hpp for performing one.
#ifndef PEERKIT_SIMNET_OPERATION_HPP
#define PEERKIT_SIMNET_OPERATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/trace.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What an `operation` does; the names in the descriptions are its members. The kinds before `outage` are procedures,
/// which take several steps. The rest are faults, which affect all their machines at once and last for `length`.
enum class operation_kind : std::uint8_t {
    /// Each machine in turn stops, starts again after `length`, and passes the `gate`. The next follows after `gap`.
    rolling_restart,
    /// The machines stop together. After `length` they start `gap` apart, in random order if none are listed.
    full_restart,
    /// `count` new machines start `gap` apart, each passing the `gate`.
    scale_out,
    /// The machines stop for good: together with `readiness_gate::none`, or else in turn, with the remaining machines
    /// passing the `gate` and `gap` elapsing in between.
    scale_in,
    /// A rolling restart without downtime that copies each disk while its machine is stopped. After `length`, the
    /// machines crash and start from the copies.
    offline_backup_restore,
    /// Once the cluster has recovered, the files of the running machines are copied `gap` apart, avoiding compactions
    /// and starting over if membership changes. After `length`, the machines stop and start with the copied files.
    live_backup_restore,
    /// The machines go down `gap` apart, regardless of readiness, each as in an `outage`. A machine that comes back
    /// does so before the `gap` begins.
    successive_crashes,
    outage,      ///< The machines crash, or lose power with `stop_mode::power_off`, and start again after `length`.
    full_disk,   ///< The disks have no free space.
    one_way_cut, ///< Nothing gets from the first machine to the other listed ones.
    isolation,   ///< Each machine loses its link to all others.
    partition,   ///< The machines reach only each other.
    pause,       ///< The processes are suspended.
    wrong_clock, ///< The wall clocks jump to an error of `clock_offset`, and back to the correct time after `length`.
};

/// Returns the enumerator's name.
[[nodiscard]] PEERKIT_DECL std::string_view to_string(operation_kind kind) noexcept;
/// Returns true for faults and false for procedures.
[[nodiscard]] constexpr bool is_fault(operation_kind kind) noexcept { return kind >= operation_kind::outage; }

/// How an operation stops a process.
enum class stop_mode : std::uint8_t {
    graceful,  ///< like SIGTERM, followed by SIGKILL after `operation::grace_period`
    crash,     ///< like SIGKILL: the machine resets connections
    power_off, ///< the machine stops answering
};

/// What a procedure waits for before it moves on to the next machine.
enum class readiness_gate : std::uint8_t {
    none,      ///< nothing
    ready,     ///< `cluster::ready` on the machine that has just started, like a readiness probe
    recovered, ///< all running machines are ready and see each other, and `operation_hooks::in_sync` holds
};

/// One thing that an operator or a fault does to a cluster. Each kind ignores the members that it has no use for.
///
/// @par Example
/// @code
/// sim::operation const rollout{.kind = sim::operation_kind::rolling_restart, .wipe_disks = true};
/// sim::operation const split{.kind = sim::operation_kind::partition, .machines = {0, 1}, .length = 30s};
/// log(rollout.code(), split.code());
/// @endcode
struct operation {
    /// The `length` of a fault that never ends, or of crashes whose machines never come back.
    static constexpr duration forever = duration::max();

    operation_kind kind = operation_kind::rolling_restart; ///< what happens
    /// The machines, in order. For restarts, backups and successive crashes, empty means all that are not retired.
    std::vector<node_index> machines{};
    std::uint32_t count = 1;                          ///< how many machines `scale_out` adds
    duration delay{};                                 ///< before the operation starts
    duration length = std::chrono::seconds{1};        ///< of the fault or downtime, or from backup to restore
    duration gap{};                                   ///< between one machine and the next
    stop_mode stop = stop_mode::graceful;             ///< outages and successive crashes treat `graceful` as `crash`
    duration grace_period = std::chrono::seconds{30}; ///< until a graceful stop becomes a kill
    bool wipe_disks = false;                          ///< restarts and crashes erase the disk, identity included
    readiness_gate gate = readiness_gate::ready;      ///< polled every 10 ms
    duration timeout = std::chrono::minutes{3};       ///< of each gate, and of the wait for recovery in a plan
    duration clock_offset{};                          ///< for `wrong_clock`; negative is behind
    bool background = false;                          ///< a plan moves on at once, even during `delay`; faults only

    /// Returns the operation as a C++ initialiser, without the members that have their default values.
    [[nodiscard]] PEERKIT_DECL std::string code() const;
    [[nodiscard]] friend bool operator==(operation const&, operation const&) = default;
};

/// A period in which an operation had a machine stopping or down. Times are those of `cluster::elapsed`.
///
/// @par Example
/// @code
/// auto const shutdown_time = [](sim::downtime const& down) { return down.exited - down.signalled; };
/// log(shutdown_time({}));
/// @endcode
struct downtime {
    node_index machine = nobody;         ///< the machine that was stopped
    duration signalled{};                ///< when it was told to stop
    duration exited{};                   ///< when its process ended
    std::optional<duration> restarted{}; ///< when it started again
    bool killed = false;                 ///< the process did not exit by itself
};

/// What happened during an operation. Times are those of `cluster::elapsed`.
///
/// @par Example
/// @code
/// sim::operation_record const record = sim::perform(cluster, {.kind = sim::operation_kind::rolling_restart});
/// cluster.check(!record.gate_timed_out, "the rollout stalled");
/// @endcode
struct operation_record {
    operation performed{};                  ///< as it was requested
    std::vector<node_index> machines{};     ///< that it applied to, in order; for `scale_out`, the new ones
    duration start{};                       ///< after the `delay`
    duration end = operation::forever;      ///< `forever` while in effect; a permanent outage ends at once
    std::vector<downtime> downtimes{};      ///< in the order in which the machines were told to stop
    bool gate_timed_out = false;            ///< the procedure was abandoned at that gate, like a stalled rollout
    std::optional<duration> backup_start{}; ///< when the backup began; it should contain all earlier writes
    std::optional<duration> backup_end{};   ///< when the last disk was copied; it contains no later writes
    std::optional<duration> restored{};     ///< when the disks were replaced, with all the machines down
    std::optional<duration> recovered{};    ///< in a plan, when `readiness_gate::recovered` held; none on timeout

    /// Returns a one-line summary for a failure report.
    [[nodiscard]] PEERKIT_DECL std::string text() const;
};

/// Optional callbacks from an operation to the test. They must not advance time.
///
/// @par Example
/// @code
/// sim::operation_hooks hooks;
/// hooks.on_progress = [](sim::operation_record const& record) { log(record.text()); };
/// @endcode
struct operation_hooks {
    /// The application's part of `readiness_gate::recovered`, such as "no replica lags".
    std::function<bool()> in_sync{};
    /// Called when an operation starts, completes its backup, restores it, ends, and has been recovered from.
    std::function<void(operation_record const&)> on_progress{};
};

} // namespace sim
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/simnet/detail/operation.ipp>
#endif

#endif
