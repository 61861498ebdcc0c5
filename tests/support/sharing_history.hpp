// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the applications of a cluster wrote into a shared map and flushed, and what their nodes have in the end.
#ifndef PEERKIT_TESTS_SUPPORT_SHARING_HISTORY_HPP
#define PEERKIT_TESTS_SUPPORT_SHARING_HISTORY_HPP

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <support/entry_promises.hpp>
#include <support/history.hpp>

namespace tests {

using map_values = std::map<std::string, std::string>;

/// A member that has used the map since the faults ended.
struct map_user {
    std::uint32_t node = 0;
    map_values values{};              ///< its copy
    map_values seen{};                ///< by its application: what it has set, and what it was told
    std::set<std::string> entries{};  ///< the keys for which it has an entry
    std::set<std::string> unkept{};   ///< what it lists as such
    std::set<std::string> reported{}; ///< as unkept, at any time
    /// For each key that its application has set or erased: whether its copy still has that, or something newer.
    std::map<std::string, bool> own_writes_stand{};
};

struct recorded_flush : call_outcome {
    static constexpr peerkit::duration timeout = std::chrono::seconds{20};

    std::uint32_t node = 0;
    bool has_data = true;         ///< the run had written entries, or has just sent broadcasts
    bool clock_went_back = false; ///< between the node's previous run and this one
    std::size_t live_peers = 0;   ///< in the node's member list when the flush ended
    std::size_t holders = 0;      ///< other members that then had all the entries and broadcasts
    std::size_t ended_runs = 0;   ///< of other members, during the flush
};

struct sharing_history {
    std::vector<map_user> users;
    std::map<std::string, std::set<std::string>> written; ///< all values of each key
    std::vector<entry_write> writes;
    std::deque<recorded_flush> flushes;
    stable_periods stable;
};

} // namespace tests

#endif
