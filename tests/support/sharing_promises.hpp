// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a history against the `shared_map` and `flush` guarantees in docs/reference/delivery.md.
#ifndef PEERKIT_TESTS_SUPPORT_SHARING_PROMISES_HPP
#define PEERKIT_TESTS_SUPPORT_SHARING_PROMISES_HPP

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <support/promises.hpp>
#include <support/sharing_history.hpp>

namespace tests {
namespace promises {

/// One key at one user of the map.
struct key_at {
    map_user const& user;
    std::string const& key;

    [[nodiscard]] bool has_value() const { return user.values.contains(key); }
    [[nodiscard]] bool agrees_with(map_values const& other) const {
        return other.contains(key) ? has_value() && other.at(key) == user.values.at(key) : !has_value();
    }
};
[[nodiscard]] inline std::ptrdiff_t keepers(sharing_history const& all, key_at const& at) {
    return std::ranges::count_if(all.users, [&](map_user const& one) { return one.entries.contains(at.key); });
}
[[nodiscard]] inline bool is_unkept(sharing_history const& all, key_at const& at) {
    return std::ranges::any_of(all.users, [&](map_user const& one) { return one.unkept.contains(at.key); });
}

inline constexpr guarantee<sharing_history, key_at> maps[]{
    {"all copies of a map become equal",
     [](auto const& all, auto const& at) {
         // Manual (docs/reference/delivery.md): "Existing members can still read it, but members that join after the
         // writer has been forgotten do not receive it."
         return at.agrees_with(all.users.front().values) || is_unkept(all, at);
     }},
    {"a map has only values that were set",
     [](auto const& all, auto const& at) {
         return !at.has_value() || all.written.at(at.key).contains(at.user.values.at(at.key));
     }},
    {"only a newer change replaces a change",
     [](auto const&, auto const& at) {
         return !at.user.own_writes_stand.contains(at.key) || at.user.own_writes_stand.at(at.key);
     }},
    {"the application has seen every value", [](auto const&, auto const& at) { return at.agrees_with(at.user.seen); }},
    {"a live member keeps each value, or it is listed as unkept",
     [](auto const& all, auto const& at) {
         return !at.has_value() || keepers(all, at) != 0 || at.user.unkept.contains(at.key);
     }},
    {"each unkept value was reported",
     [](auto const&, auto const& at) { return !at.user.unkept.contains(at.key) || at.user.reported.contains(at.key); }},
    {"at most one member holds room for a key", [](auto const& all, auto const& at) { return keepers(all, at) <= 1; }},
};
inline constexpr guarantee<sharing_history, entry_write> shared_writes[]{
    {"a shared_map write within the limits takes effect",
     [](auto const&, auto const& write) { return took_effect_if_allowed(write); }},
};

inline constexpr guarantee<sharing_history, recorded_flush> flushes[]{
    {"after a flush another member has all entries and broadcasts",
     [](auto const&, auto const& flush) {
         // Manual (docs/reference/delivery.md): "Only members that the node sees as alive count towards the three, but
         // it needs at least one."
         std::size_t const needed = std::clamp<std::size_t>(flush.live_peers, 1, 3);
         // Manual (docs/reference/delivery.md): "A confirmation stands even if that member stops afterwards."
         return !flush.succeeded() || !flush.has_data || flush.holders + flush.ended_runs >= needed;
     }},
    {"a flush ends by its timeout",
     [](auto const&, auto const& flush) { return has_one_result(flush) && !ended_late(flush); }},
    {"a flush succeeds in a stable cluster",
     [](auto const& all, auto const& flush) {
         // Manual (docs/reference/delivery.md): "Only members that the node sees as alive count towards the three, but
         // it needs at least one."
         if (flush.error && flush.live_peers == 0) return true;
         // Manual (docs/reference/delivery.md): "If the clock has gone backwards, members reject the node's broadcasts
         // until it learns of its earlier session from them, and `flush` reports those broadcasts as undelivered."
         if (flush.error && flush.clock_went_back && flush.error->field() == "broadcasts") return true;
         return flush.succeeded() || !all.stable.cover(flush.began, recorded_flush::timeout);
     }},
};

} // namespace promises

/// Returns the promises that do not hold, each once.
[[nodiscard]] inline std::vector<broken_promise> broken_promises(sharing_history const& all) {
    std::vector<promises::key_at> keys;
    for (map_user const& user : all.users) {
        for (auto const& [key, values] : all.written) keys.push_back({user, key});
    }
    auto const describe_key = [](promises::key_at const& at) {
        return "key " + at.key + " at node " + std::to_string(at.user.node);
    };
    auto const describe_flush = [](recorded_flush const& flush) {
        return "a flush at node " + std::to_string(flush.node) + ", with " + std::to_string(flush.holders) +
               " copies among " + std::to_string(flush.live_peers) + " peers, " + promises::describe_outcome(flush);
    };
    std::vector<broken_promise> found;
    check_each(promises::maps, all, keys, describe_key, found);
    check_each(promises::shared_writes, all, all.writes, promises::describe_entry_write, found);
    check_each(promises::flushes, all, all.flushes, describe_flush, found);
    return found;
}

} // namespace tests

#endif
