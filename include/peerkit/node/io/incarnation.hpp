// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The incarnation with which a node begins a run.
#ifndef PEERKIT_NODE_IO_INCARNATION_HPP
#define PEERKIT_NODE_IO_INCARNATION_HPP

#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Returns the wall clock in microseconds, which is the lowest incarnation that a node starts with.
[[nodiscard]] inline std::uint64_t wall_clock_incarnation(
    std::chrono::system_clock::time_point now = std::chrono::system_clock::now()) noexcept {
    auto const since = now.time_since_epoch();
    auto const micros = std::chrono::duration_cast<std::chrono::microseconds>(since).count();
    return micros > 0 ? static_cast<std::uint64_t>(micros) : 1;
}

/// Returns the incarnation to start with. It is higher than the stored one, also if the clock was set back.
[[nodiscard]] constexpr std::uint64_t next_incarnation(std::uint64_t stored, std::uint64_t clock) noexcept {
    return std::clamp<std::uint64_t>(std::max(stored + 1, clock), 1, limits::incarnation - 1);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
