// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a type needs in order to be shared, and the options for sharing it.
#ifndef PEERKIT_DATA_SHARED_STATE_HPP
#define PEERKIT_DATA_SHARED_STATE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// A type has `std::string local_state() const`.
template <typename State>
concept HasLocalState = requires(State const& state) {
    { state.local_state() } -> std::convertible_to<std::string>;
};
/// A type has `void merge(byte_view)`.
template <typename State>
concept HasMerge = requires(State& state, byte_view bytes) {
    { state.merge(bytes) } -> std::same_as<void>;
};

/// A state-based CRDT, which `net::shared_state` replicates.
///
/// - `local_state()` serialises the whole state. Equal states must give equal bytes, so sort their contents. Otherwise
///   replicas still converge, but transfer their states in every round.
/// - `merge(bytes)` takes an update or another replica's whole state. It must be idempotent and commutative, because
///   these arrive in any order and any number of times. It may throw to reject them.
template <typename State>
concept MergeableState = HasLocalState<State> && HasMerge<State>;

/// Fails to compile if `State` is not a `MergeableState`, and names what it lacks.
template <typename State>
consteval bool check_mergeable_state() {
    static_assert(HasLocalState<State>, "peerkit: a shared state needs `std::string local_state() const`");
    static_assert(HasMerge<State>, "peerkit: a shared state needs `void merge(byte_view update_or_state)`");
    return MergeableState<State>;
}

/// Limits and timing of a `net::shared_state`.
struct shared_state_options {
    /// The time between anti-entropy rounds; at least one second. A large state waits a second for each megabyte
    /// instead, if that is longer.
    duration sync_period = std::chrono::seconds{30};
    /// The largest state that this node sends or receives.
    std::size_t max_state_bytes = std::size_t{256} << 20U;
    /// Memory for unsent updates, each of which counts with its key and 128 bytes; at least 64 KiB. As much again
    /// holds sent updates until other replicas have confirmed them.
    std::size_t max_queue_bytes = std::size_t{16} << 20U;
};

} // namespace data
PEERKIT_END_NAMESPACE

#endif
