// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Choosing the seeds of a simulation, and replaying one of them.
#ifndef PEERKIT_SIMNET_SEEDS_HPP
#define PEERKIT_SIMNET_SEEDS_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Returns the seeds 1 to `count`, or only the one in the environment variable `PEERKIT_SEED`. Throws
/// `std::invalid_argument` if that is neither empty nor a decimal number.
///
/// @par Example
/// @code
/// for (std::uint64_t const seed : sim::seeds(100)) {
///     sim::cluster cluster{seed};
/// }
/// @endcode
[[nodiscard]] PEERKIT_DECL std::vector<std::uint64_t> seeds(std::size_t count);

/// Returns a POSIX shell command that runs this program again with `PEERKIT_SEED` set. On systems other than Linux, a
/// placeholder stands for the program and its arguments.
[[nodiscard]] PEERKIT_DECL std::string replay_command(std::uint64_t seed);

} // namespace sim
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/simnet/detail/seeds.ipp>
#endif

#endif
