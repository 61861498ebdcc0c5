// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Derives from the fault log when a map faced more failures than it is designed to mask.
#ifndef PEERKIT_TESTS_SIM_MAPS_TIMELINE_HPP
#define PEERKIT_TESTS_SIM_MAPS_TIMELINE_HPP

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "history.hpp"

namespace maps {

using intervals = std::vector<interval>;

[[nodiscard]] bool overlaps(intervals const& periods, interval time);

/// A failure lasts until its fault has ended and the member lists have then agreed for `repair_time`. Failures that
/// overlap form an *episode*. An episode becomes an *outage* once the network splits or as many machines have failed as
/// the write quorum (two for a replicated map). A graceful stop counts as a failure only during an episode.
/// A crash is over sooner if every node reports that the map is in sync.
class timeline {
public:
    struct episode {
        interval time{};
        std::set<std::string> failed{}, wiped{}; ///< machines; a wiped one never brings its data back
        instant outage_start = never, loss_start = never, blackout_start = never;
    };

    explicit timeline(history const& run);

    /// Returns the end of the first `repair_time` after `from` that overlaps none of the obstacles.
    [[nodiscard]] instant repaired(instant from, intervals const& obstacles) const;
    /// Returns when the member lists have first agreed for `repair_time` after `from`.
    [[nodiscard]] instant recovered(instant from) const { return repaired(from, run_.disagreements); }
    /// Returns the outages, and the failures of the process's own machine and links.
    [[nodiscard]] intervals const& disconnections(process_id id) const { return disconnections_[id]; }
    /// Returns the smallest number of processes that were serving at any point of the interval.
    [[nodiscard]] std::size_t fewest_serving(interval time) const;
    /// Return how far any wall clock has been ahead or behind, up to that time.
    /// @{
    [[nodiscard]] duration max_clock_lead(instant until) const;
    [[nodiscard]] duration max_clock_lag(instant until) const;
    /// @}

    std::vector<episode> episodes;
    intervals shutdowns;   ///< from when no process is serving until the cluster has recovered
    intervals unhealthy;   ///< episodes and shutdowns
    intervals rebalancing; ///< from each start or stop until the cluster has recovered
    intervals wipeouts;    ///< in which every replica of a key may have been destroyed
    intervals blackouts;   ///< the wipeouts that no participant survived

private:
    struct failure {
        interval time{};
        std::string machine{};
        bool splits_network = false, wipes_data = false, is_graceful = false;
    };

    [[nodiscard]] std::size_t quorum() const;
    [[nodiscard]] instant next_start(instant after, std::string const& machine = {}) const;
    [[nodiscard]] failure exit_of(process const& node) const;
    [[nodiscard]] bool has_lost_everyone(episode const& current) const;
    void add_to_episode(failure const& next);
    void add_shutdown(instant start);

    history const& run_;
    intervals outages_;
    std::vector<intervals> disconnections_;
};

} // namespace maps

#endif
