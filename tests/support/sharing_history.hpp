// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the applications of a cluster wrote into a shared map and flushed, and what their nodes have in the end.
#ifndef PEERKIT_TESTS_SUPPORT_SHARING_HISTORY_HPP
#define PEERKIT_TESTS_SUPPORT_SHARING_HISTORY_HPP

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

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

/// A flush that has succeeded while all nodes kept their memory.
struct recorded_flush {
    std::uint32_t node = 0;
    std::size_t holders = 0; ///< other members that had all entries and broadcasts at its end
};

struct sharing_history {
    std::vector<map_user> users;
    std::map<std::string, std::set<std::string>> written; ///< all values of each key
    std::vector<recorded_flush> flushes;
};

} // namespace tests

#endif
