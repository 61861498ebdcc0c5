// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a history against the entry guarantees in docs/use.md and docs/reference/delivery.md.
#ifndef PEERKIT_TESTS_SUPPORT_ENTRY_PROMISES_HPP
#define PEERKIT_TESTS_SUPPORT_ENTRY_PROMISES_HPP

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <support/promises.hpp>

namespace tests {

using entry_values = std::map<std::string, std::string>;

/// What the application of one member did with its entries.
struct entry_owner {
    std::set<std::pair<std::string, std::string>> put{};         ///< keys and values, by all of its runs
    std::map<std::string, std::optional<std::string>> changes{}; ///< the last of each key in its latest run
    entry_values values{};                                       ///< what its node has
    bool runs = true;
    bool may_overflow = false; ///< all keys that it has ever put are more than a member stores
};

/// The entries of one owner at a member that runs.
struct entry_copy {
    std::uint32_t node = 0;
    std::uint32_t owner = 0;
    entry_values values{};
    entry_values reported{};      ///< by events
    unsigned repeated_events = 0; ///< not counting those with a death of the owner in between
    entry_values at_death{};      ///< the values when this member last suspected the owner
};

/// A write or erasure of an entry, or of a `shared_map` key.
struct entry_write {
    std::uint32_t node = 0;
    std::string key{};
    std::optional<peerkit::error> error{};
    bool is_visible = false;     ///< a local read straight afterwards returned what the call asked for
    bool exceeds_limits = false; ///< judging by the entries that the node lists
    bool while_leaving = false;
};

struct entry_history {
    std::vector<entry_write> writes;
    std::map<std::uint32_t, entry_owner> owners;
    std::vector<entry_copy> copies;
};

namespace promises {

[[nodiscard]] inline bool took_effect_if_allowed(entry_write const& write) {
    // Manual (docs/reference/delivery.md): "240 keys or 60 KiB, including signatures"
    if (write.error == peerkit::error{gossip_error::too_many_entries}) return write.exceeds_limits;
    // Manual (docs/reference/delivery.md): "While `leave` is flushing, new sends, broadcasts and entry changes fail
    // with `not_running`."
    if (write.error == peerkit::error{gossip_error::not_running}) return write.while_leaving;
    return !write.error && write.is_visible;
}
[[nodiscard]] inline std::string describe_entry_write(entry_write const& write) {
    return "key " + write.key + " at node " + std::to_string(write.node) + ": " +
           (write.error ? write.error->message() : "no effect");
}
inline constexpr guarantee<entry_history, entry_write> entry_writes[]{
    {"an entry change within the limits takes effect",
     [](auto const&, auto const& write) { return took_effect_if_allowed(write); }},
};

struct about_entries {
    std::string_view text;
    bool (*holds)(entry_owner const&, entry_copy const&);
};
inline constexpr about_entries entries[]{
    {"all copies of a member's entries become equal",
     [](auto const& owner, auto const& copy) { return !owner.runs || copy.values == owner.values; }},
    {"an entry has only values that its owner has put",
     [](auto const& owner, auto const& copy) {
         return std::ranges::all_of(copy.values, [&](auto const& entry) { return owner.put.contains(entry); });
     }},
    {"no entry of an earlier run replaces what a node has put",
     [](auto const& owner, auto const&) {
         return std::ranges::all_of(owner.changes, [&](auto const& change) {
             auto const held = owner.values.find(change.first);
             return !change.second || (held != owner.values.end() && held->second == *change.second);
         });
     }},
    {"an erased key stays erased",
     [](auto const& owner, auto const&) {
         return std::ranges::all_of(
             owner.changes, [&](auto const& change) { return change.second || !owner.values.contains(change.first); });
     }},
    {"each version of an entry is reported at most once",
     [](auto const& owner, auto const& copy) {
         // Manual (docs/reference/delivery.md): "The exceptions are an entry evicted under memory pressure and one
         // whose owner was declared dead, which are reported again if they return."
         return owner.may_overflow || copy.repeated_events == 0;
     }},
    {"the latest version of an entry is reported",
     [](auto const& owner, auto const& copy) {
         if (!owner.runs) return true; // see the next promise
         // Manual (docs/reference/delivery.md): "If the two sessions together exceed 256 entries or 64 KiB, the oldest
         // entries of the previous session are dropped without an event."
         return owner.may_overflow ? std::ranges::includes(copy.reported, copy.values) : copy.reported == copy.values;
     }},
    {"the entries of a dead member are reported as erased",
     [](auto const& owner, auto const& copy) {
         return owner.runs || std::ranges::none_of(copy.reported, [&](auto const& entry) {
                    return !owner.may_overflow || copy.values.contains(entry.first);
                });
     }},
    {"the entries of a dead member stay",
     [](auto const& owner, auto const& copy) { return owner.runs || copy.values == copy.at_death; }},
};

} // namespace promises

/// Returns the promises that do not hold, each once.
[[nodiscard]] inline std::vector<broken_promise> broken_promises(entry_history const& all) {
    std::vector<broken_promise> found;
    check_each(promises::entry_writes, all, all.writes, promises::describe_entry_write, found);
    for (auto const& promise : promises::entries) {
        auto const copy = std::ranges::find_if(
            all.copies, [&](entry_copy const& one) { return !promise.holds(all.owners.at(one.owner), one); });
        if (copy == all.copies.end()) continue;
        found.push_back({promise.text,
                         "entries of node " + std::to_string(copy->owner) + " at node " + std::to_string(copy->node)});
    }
    return found;
}

} // namespace tests

#endif
