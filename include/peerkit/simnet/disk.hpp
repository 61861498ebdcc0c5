// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated machine's disk.
#ifndef PEERKIT_SIMNET_DISK_HPP
#define PEERKIT_SIMNET_DISK_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/stored_state.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The disk of one machine in a `cluster`. It survives crashes and restarts. Copy it to take a backup, and assign to it
/// while the machine is down to restore or wipe it.
///
/// @par Example
/// @code
/// sim::cluster cluster{42};
/// sim::disk const backup = cluster.disk_of(0);
/// cluster.disk_of(0).fill();
/// cluster.disk_of(1) = {};
/// @endcode
struct disk {
    /// The `capacity` of a disk that never fills up.
    static constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

    std::map<std::string, std::string> files{};      ///< contents by path: map files, the identity file, and your own
    std::optional<store::stored_state> node_state{}; ///< what the node has saved in its `node_config::store`
    std::size_t capacity = unlimited;                ///< in bytes; a write beyond it fails with `store_error::full`
    duration latency = std::chrono::milliseconds{2}; ///< of a synced write; a crash during that time tears the write

    /// Returns the total size of the files.
    [[nodiscard]] std::size_t used() const noexcept {
        std::size_t total = 0;
        for (auto const& [path, content] : files) total += content.size();
        return total;
    }
    /// Returns the number of bytes that can still be written.
    [[nodiscard]] std::size_t available() const noexcept { return capacity - std::min(capacity, used()); }
    /// Takes away all free space. Set `capacity` to undo this.
    void fill() noexcept { capacity = used(); }
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
