// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the clients of a map observed, and the faults that were injected meanwhile.
#ifndef PEERKIT_TESTS_SIM_MAPS_HISTORY_HPP
#define PEERKIT_TESTS_SIM_MAPS_HISTORY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/data/map.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace maps {

using namespace std::chrono_literals;
using peerkit::duration;

/// Virtual time since the start of the simulation. Calls and events never share an instant.
using instant = duration;
/// Later than any run, but safe to add to.
inline constexpr instant never = 500'000h;

struct interval {
    instant start{}, end = never;

    [[nodiscard]] bool overlaps(interval other) const { return start <= other.end && other.start <= end; }
    [[nodiscard]] bool contains(instant time) const { return start <= time && time <= end; }
};

/// No two writes set the same value, so a read identifies its write.
using maybe_value = std::optional<std::string>;
using contents = std::map<std::string, std::string>;
/// An index into `history::processes`.
using process_id = std::size_t;

enum class map_kind { replicated, partitioned };

struct map_settings {
    map_kind kind = map_kind::partitioned;
    peerkit::data::partition_options partitioning{};
    peerkit::data::map_options storage{};
    /// How long connected nodes may take to replicate the whole map. This is the checker's bound on "eventually".
    duration repair_time = 10s;

    [[nodiscard]] bool is_replicated() const { return kind == map_kind::replicated; }
    [[nodiscard]] bool is_persistent() const { return !storage.directory.empty(); }
};

/// One run of the application.
struct process {
    std::string machine{}; ///< a replacement keeps the name
    interval life{};
    instant asked_to_stop = never;
    instant synced = never;        ///< when a replicated map reported that it was ready
    instant disk_reopened = never; ///< when another process started from this one's map files
    bool has_left = false;         ///< it exited by itself after it was asked to stop
    bool is_relay = false;
    bool is_blank = false; ///< it started without map files

    [[nodiscard]] interval serving() const { return {life.start, std::min(asked_to_stop, life.end)}; }
};

enum class method { set, erase, get, list, add, count, confirm, ready };

struct call {
    method kind{};
    process_id caller = 0;
    std::string key{};   ///< or the counter, or the prefix of a listing
    maybe_value value{}; ///< written or read
    peerkit::data::value_options lifetime{};
    std::int64_t number = 0; ///< the amount added, the count read, or the number of replicas to confirm
    duration timeout{};
    interval time{};
    std::string error{};
    contents listing{};
    maybe_value replaced{};              ///< what the caller read from its replicated map just before this write
    std::optional<std::size_t> copies{}; ///< how many replicas had the write when it was acknowledged, if measured
    std::size_t audit = 0;               ///< which round of final reads this belongs to, from 1

    [[nodiscard]] bool succeeded() const { return time.end != never && error.empty(); }
    [[nodiscard]] bool is_write() const { return kind == method::set || kind == method::erase; }
    [[nodiscard]] bool has_ttl() const { return lifetime.time_to_live != duration{}; }
};

struct watcher_event {
    process_id watcher = 0;
    instant time{};
    std::string key{};
    maybe_value value{};
};

/// What `status()` and `owners()` returned during the first round of final reads.
struct share_report {
    process_id reporter = 0;
    std::size_t stored_keys = 0;
    std::uint64_t lag = 0;
    std::set<std::string> owned_keys{}; ///< among all keys that were ever written
};

enum class fault_kind {
    isolation, ///< `machine` loses some or all of its traffic
    pause,     ///< `machine` is suspended
    cut,       ///< the link from `machine` to `peer` is down
    split,     ///< any nodes may be unable to reach each other
    full_disk, ///< on `machine`
    rollback,  ///< a backup was taken at the start and restored at the end
    reshuffle, ///< the same, if its nodes were stopped in turn and returned with another identity, weight or zone
    lone_seed, ///< `machine` restarts with neither seeds nor stored peers
    loss,      ///< the connected nodes lacked replicas throughout, and the operator accepted that at the end
};

/// Crashes and graceful stops are recorded in `process` instead.
struct fault {
    fault_kind kind{};
    interval time{};
    std::string machine{}, peer{};
    bool is_partial = false; ///< the machine may answer probes although it cannot serve calls
};

/// A change in how far a wall clock is off.
struct clock_error {
    instant since{};
    std::string machine{};
    duration offset{};
};

struct history {
    map_settings settings{};
    std::vector<process> processes{};
    std::deque<call> calls{}; ///< in order of their start
    std::vector<watcher_event> events{};
    std::vector<share_report> shares{};
    std::vector<fault> faults{};
    std::vector<clock_error> clock_errors{};
    std::vector<interval> disagreements{}; ///< while some member list differed from the set of running nodes
    std::vector<instant> in_sync{};        ///< when the status of every node told the operator to proceed
    instant end{};
};

/// Return one line for a failure report.
/// @{
[[nodiscard]] std::string describe(map_settings const& settings);
[[nodiscard]] std::string describe(history const& run, call const& made);
[[nodiscard]] std::string describe(history const& run, watcher_event const& event);
/// @}
/// Returns a line for each process and each fault.
[[nodiscard]] std::string describe_faults(history const& run);

} // namespace maps

#endif
