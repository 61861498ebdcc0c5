// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a map's history against its guarantees.
#ifndef PEERKIT_TESTS_SIM_MAPS_CHECKER_HPP
#define PEERKIT_TESTS_SIM_MAPS_CHECKER_HPP

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "history.hpp"

namespace maps {

/// The ways in which a history can violate a guarantee. exemptions.hpp says when they are allowed.
namespace anomaly {
/// A read or a watcher returned a value that nobody had written to the key.
inline constexpr std::string_view phantom_value = "phantom-value";
/// A read returned a value that had been overwritten or erased.
inline constexpr std::string_view stale_read = "stale-read";
/// A read or listing missed a key that exists.
inline constexpr std::string_view missing_read = "missing-read";
/// A key was still missing after the faults.
inline constexpr std::string_view lost_write = "lost-write";
/// An overwritten or erased value was back after the faults.
inline constexpr std::string_view reverted_write = "reverted-write";
/// A value outlived its TTL, or an ephemeral key its writer.
inline constexpr std::string_view late_expiry = "late-expiry";
/// Nodes, replicas, or `get` and `list` disagreed after the faults.
inline constexpr std::string_view divergence = "divergence";
/// A watcher reported the deletion of a key that exists.
inline constexpr std::string_view false_deletion = "false-deletion";
/// A watcher went back to an older value.
inline constexpr std::string_view watcher_order = "watcher-order";
/// A watcher had not reported a key's latest state after the faults.
inline constexpr std::string_view watcher_behind = "watcher-behind";
/// A counter missed an acknowledged addition, or counted one twice.
inline constexpr std::string_view wrong_count = "wrong-count";
/// A write was acknowledged or confirmed before enough replicas had it.
inline constexpr std::string_view early_ack = "early-ack";
/// After the faults, a node lacked keys that it owns or stored others.
inline constexpr std::string_view misplaced_keys = "misplaced-keys";
/// A call failed although the replicas that it needs were available.
inline constexpr std::string_view failed_call = "failed-call";
/// A call exceeded its timeout, or took half of it in a stable cluster.
inline constexpr std::string_view stalled_call = "stalled-call";
/// An operator had to accept a loss although every write still had a running replica.
inline constexpr std::string_view needless_loss = "needless-loss";
} // namespace anomaly

struct finding {
    std::size_t count = 0;
    std::string evidence{}; ///< the calls involved in the first occurrence
};
/// By anomaly.
using findings = std::map<std::string_view, finding>;

/// Treats each key as a regular register (Lamport 1986): a read must return a write that had begun, and that was not
/// superseded by one which the reader was bound to see.
[[nodiscard]] findings check(history const& run);

} // namespace maps

#endif
