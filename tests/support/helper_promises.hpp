// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a history against the manual's guarantees for group requests, `key_owners` and `node_thread`.
#ifndef PEERKIT_TESTS_SUPPORT_HELPER_PROMISES_HPP
#define PEERKIT_TESTS_SUPPORT_HELPER_PROMISES_HPP

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <support/promises.hpp>

namespace tests {

enum class group_kind : std::uint8_t { all, first_answer, owner_at_most_once, owner_at_least_once };

/// A request that may reach several members.
struct recorded_group {
    group_kind kind = group_kind::all;
    std::vector<std::size_t> calls{};        ///< in `history::calls`: one for each member that it may reach
    std::set<std::uint32_t> members{};       ///< that matched the query both at its start and at its end
    std::multiset<std::uint32_t> outcomes{}; ///< the members whose answer or error the caller got
    bool has_ended = false;
    std::optional<peerkit::error> error{};

    [[nodiscard]] bool succeeded() const { return has_ended && !error; }
    [[nodiscard]] bool asks_owners() const { return kind >= group_kind::owner_at_most_once; }
};

/// Recorded on real sockets, because `node_thread` cannot be simulated.
struct helper_history : history {
    std::deque<recorded_group> groups;
    unsigned keys_with_two_owners = 0; ///< at members that knew the same members
    unsigned keys_without_owner = 0;
    unsigned keys_owned_before_join = 0;
    unsigned runs_without_hand_over = 0; ///< that `on_moved` has not named
    unsigned handlers_on_other_threads = 0;
    std::size_t inbox_arrived = 0, inbox_handled = 0, inbox_reported = 0; ///< messages without a result
};

namespace promises {

[[nodiscard]] inline std::ptrdiff_t handlers(history const& all, recorded_group const& group) {
    return std::ranges::count_if(group.calls, [&](std::size_t serial) { return was_handled(all.calls[serial]); });
}

inline constexpr guarantee<history, recorded_group> groups[]{
    {"request_all has one outcome for each member",
     [](auto const&, auto const& group) {
         auto const has_one = [&](std::uint32_t member) { return group.outcomes.count(member) == 1; };
         return group.kind != group_kind::all || !group.succeeded() || std::ranges::all_of(group.members, has_one);
     }},
    {"request_each ends when its function returns false",
     [](auto const&, auto const& group) {
         return group.kind != group_kind::first_answer || group.outcomes.size() <= 1;
     }},
    {"with at_most_once, at most one owner handles a request",
     [](auto const& all, auto const& group) {
         return group.kind != group_kind::owner_at_most_once || handlers(all, group) <= 1;
     }},
    {"what key_owners reports as not handled, no owner handles",
     [](auto const& all, auto const& group) {
         return !says_not_handled({.error = group.error}) || handlers(all, group) == 0;
     }},
    {"success of key_owners means that an owner has completed the request",
     [](auto const& all, auto const& group) {
         auto const completed = [&](std::size_t serial) {
             return handler_had_ended(all.calls[serial], handler_end::completes);
         };
         return !group.asks_owners() || !group.succeeded() || std::ranges::any_of(group.calls, completed);
     }},
    {"a stable cluster serves every group request",
     [](auto const& all, auto const& group) {
         auto const must_complete = [&](std::size_t serial) {
             recorded_call const& call = all.calls[serial];
             return call.shape.end == handler_end::completes && must_be_served(all, call);
         };
         if (!std::ranges::all_of(group.calls, must_complete)) return true;
         return group.succeeded() && handlers(all, group) != 0 && (group.asks_owners() || !group.outcomes.empty());
     }},
};

struct about_helpers {
    std::string_view text;
    bool (*holds)(helper_history const&);
};
inline constexpr about_helpers helpers[]{
    {"members that know the same members name the same owners",
     [](auto const& all) { return all.keys_with_two_owners == 0; }},
    {"every key has an owner after the join", [](auto const& all) { return all.keys_without_owner == 0; }},
    {"a node owns no key before it has joined", [](auto const& all) { return all.keys_owned_before_join == 0; }},
    {"on_moved names each new run of an owner", [](auto const& all) { return all.runs_without_hand_over == 0; }},
    {"the handlers of a node_thread run on the thread that polls",
     [](auto const& all) { return all.handlers_on_other_threads == 0; }},
    {"a node_thread reports each message that it drops",
     [](auto const& all) { return all.inbox_handled + all.inbox_reported == all.inbox_arrived; }},
};

} // namespace promises

/// Returns the promises that do not hold, each once. Those about single calls are among them.
[[nodiscard]] inline std::vector<broken_promise> broken_promises(helper_history const& all) {
    auto found = broken_promises(static_cast<history const&>(all));
    for (auto const& promise : promises::groups) {
        auto const group = std::ranges::find_if(all.groups, [&](auto const& one) { return !promise.holds(all, one); });
        if (group == all.groups.end()) continue;
        found.push_back({promise.text, "request " + std::to_string(group - all.groups.begin()) + " ended with " +
                                           (group->error ? group->error->message() : "success")});
    }
    for (auto const& promise : promises::helpers) {
        if (!promise.holds(all)) found.push_back({promise.text, "at least once"});
    }
    return found;
}

} // namespace tests

#endif
