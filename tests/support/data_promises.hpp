// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What topics and maps promise, and the histories that are held against that.
#ifndef PEERKIT_TESTS_SUPPORT_DATA_PROMISES_HPP
#define PEERKIT_TESTS_SUPPORT_DATA_PROMISES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <support/promises.hpp>

namespace tests {

/// A call that waits.
struct timed_call {
    peerkit::duration timeout{};
    std::optional<peerkit::duration> took{}; ///< less what the process was paused
    bool run_lasts = false;

    [[nodiscard]] bool ends_in_time() const { return took ? *took <= timeout + std::chrono::seconds{1} : !run_lasts; }
};

/// What one subscription has got from one run of a publisher.
struct topic_stream {
    struct arrival {
        std::size_t place = 0;         ///< among the publisher's messages with the prefix
        std::uint64_t lost_before = 0; ///< as reported since the arrival before
    };
    std::string name{};
    std::vector<arrival> arrivals{};
    std::uint64_t lost_after = 0;
    std::size_t published = 0;               ///< with the prefix
    std::optional<std::size_t> first_owed{}; ///< the publisher knew of the subscription from this place on
    bool has_foreign_message = false;        ///< that was changed, refused, or has another prefix
    bool both_last = false;
};

struct topic_history {
    std::vector<topic_stream> streams;
    std::vector<timed_call> calls;
};

/// One key of a replicated map, after the faults.
struct replicated_key {
    struct write {
        std::optional<std::string> value{};
        bool is_safe = false;    ///< its run lasts, or it was confirmed by a holder whose run lasts or that has a disk
        bool may_vanish = false; ///< it has a time to live, or is leased by a run that has ended
        bool must_vanish = false;
        std::optional<std::size_t> replaces{}; ///< the write that its holder had
    };
    std::string name{};
    std::vector<write> writes{};
    std::vector<std::optional<std::string>> values{}, watched{}; ///< at each holder

    /// The writes that no safe write has replaced, directly or through others.
    [[nodiscard]] std::vector<write> standing() const {
        std::vector<bool> is_replaced(writes.size());
        std::vector<write> found;
        for (std::size_t i = writes.size(); i-- > 0;) {
            if (writes[i].replaces && (writes[i].is_safe || is_replaced[i])) is_replaced[*writes[i].replaces] = true;
            if (!is_replaced[i]) found.push_back(writes[i]);
        }
        return found;
    }
};

struct replicated_history {
    std::vector<replicated_key> keys;
    std::vector<std::int64_t> counts;             ///< of one counter, at each holder
    std::int64_t added = 0, added_by_lasting = 0; ///< all amounts are positive
    std::size_t false_confirmations = 0;
    std::vector<timed_call> calls;
};

/// One key of a partitioned map, which one application writes at a time.
struct partitioned_key {
    std::string name{};
    std::set<std::optional<std::string>> written{std::nullopt};
    std::set<std::optional<std::string>> possible{
        std::nullopt}; ///< the last write that has succeeded, and all that failed
    std::set<std::optional<std::string>> read{};
    std::set<std::optional<std::string>> at_owners{}; ///< after the faults
    bool is_elsewhere = false;
    bool succeeded_too_early = false;
    std::set<std::optional<std::string>> listed{}, watched{}; ///< after the faults, by all holders
};

/// A value `with_writer` that one run has set in a partitioned map, after the faults.
struct partitioned_lease {
    bool has_succeeded = false, run_lasts = false, is_listed = false;
};

struct partitioned_history {
    std::vector<partitioned_key> keys;
    std::vector<timed_call> calls;
    bool clocks_leap = false;
    std::vector<partitioned_lease> leases{};
    std::set<std::int64_t> counts{};          ///< of one counter, as the holders read it after the faults
    std::int64_t added = 0, acknowledged = 0; ///< all amounts are positive
};

namespace promises {

template <typename History, typename Part>
struct about_data {
    std::string_view text;
    bool (*holds)(History const&, Part const&);
};

inline constexpr about_data<topic_history, topic_stream> topics[]{
    {"a subscription gets only what was published with its prefix",
     [](auto const&, auto const& one) { return !one.has_foreign_message; }},
    {"published messages arrive at most once and in their order",
     [](auto const&, auto const& one) {
         return std::ranges::adjacent_find(one.arrivals, std::greater_equal{}, &topic_stream::arrival::place) ==
                one.arrivals.end();
     }},
    {"a gap has exactly the messages that are missing",
     [](auto const&, auto const& one) {
         return std::ranges::adjacent_find(one.arrivals, [](auto const& before, auto const& next) {
                    return next.place > before.place && next.place - before.place - 1 != next.lost_before;
                }) == one.arrivals.end();
     }},
    {"while both run, each published message arrives or is reported as lost",
     [](auto const&, auto const& one) {
         std::uint64_t accounted = one.lost_after;
         for (auto const& arrival : one.arrivals) accounted += 1 + arrival.lost_before;
         return !one.both_last || accounted >= one.published - one.first_owed.value_or(one.published);
     }},
};

inline constexpr about_data<replicated_history, replicated_key> replicated[]{
    {"all holders of a replicated map end with the same values",
     [](auto const&, auto const& key) {
         return std::ranges::count(key.values, key.values.front()) == std::ssize(key.values);
     }},
    {"a value that was replaced or erased does not come back",
     [](auto const&, auto const& key) {
         auto const standing = key.standing();
         return !key.values.front() ||
                std::ranges::count(standing, key.values.front(), &replicated_key::write::value) != 0;
     }},
    {"a replicated map loses no write that a holder still has",
     [](auto const&, auto const& key) {
         return key.values.front() || std::ranges::none_of(key.writes, &replicated_key::write::is_safe) ||
                std::ranges::any_of(key.standing(), [](auto const& one) { return !one.value || one.may_vanish; });
     }},
    {"a value ends with its time to live or its writer",
     [](auto const&, auto const& key) {
         return std::ranges::none_of(
             key.writes, [&](auto const& one) { return one.must_vanish && one.value == key.values.front(); });
     }},
    {"a watcher learns the latest value of each key",
     [](auto const&, auto const& key) { return key.watched == key.values; }},
    {"a counter has each amount once",
     [](auto const& all, auto const&) {
         return std::ranges::all_of(all.counts,
                                    [&](std::int64_t sum) { return sum >= all.added_by_lasting && sum <= all.added; });
     }},
    {"writes are confirmed only when so many holders have them",
     [](auto const& all, auto const&) { return all.false_confirmations == 0; }},
};

inline constexpr about_data<partitioned_history, partitioned_key> partitioned[]{
    {"a read of a partitioned map gets a value that was written",
     [](auto const&, auto const& key) { return std::ranges::includes(key.written, key.read); }},
    {"a write succeeds only when so many owners have it",
     [](auto const&, auto const& key) { return !key.succeeded_too_early; }},
    {"owners with disks end with the last write that has succeeded",
     [](auto const& all, auto const& key) {
         return key.at_owners.size() <= 1 && (all.clocks_leap || std::ranges::includes(key.possible, key.at_owners));
     }},
    {"in the end only its owners hold a key", [](auto const&, auto const& key) { return !key.is_elsewhere; }},
    {"a list has the values of the owners", [](auto const&, auto const& key) { return key.listed == key.at_owners; }},
    {"a watcher of a partitioned map learns the values of the owners",
     [](auto const&, auto const& key) { return key.watched == key.at_owners; }},
    {"a value of a partitioned map lives as long as its writer",
     [](auto const& all, auto const&) {
         return std::ranges::all_of(all.leases, [](partitioned_lease const& one) {
             return one.run_lasts ? one.is_listed || !one.has_succeeded : !one.is_listed;
         });
     }},
    {"a counter of a partitioned map has each acknowledged amount once",
     [](auto const& all, auto const&) {
         return std::ranges::all_of(all.counts, [&](std::int64_t sum) {
             return sum <= all.added && (sum >= all.acknowledged || all.clocks_leap);
         });
     }},
};

inline constexpr std::string_view data_calls_end = "a call of topics or a map ends by its time";

template <typename History, typename Part, std::size_t Count>
[[nodiscard]] std::vector<broken_promise> broken(about_data<History, Part> const (&list)[Count], History const& all,
                                                 std::vector<Part> const& parts) {
    std::vector<broken_promise> found;
    for (auto const& promise : list) {
        auto const part = std::ranges::find_if(parts, [&](Part const& one) { return !promise.holds(all, one); });
        if (part != parts.end()) found.push_back({promise.text, part->name});
    }
    if (auto const late = std::ranges::find_if_not(all.calls, &timed_call::ends_in_time); late != all.calls.end()) {
        auto const text = [](peerkit::duration time) {
            return std::to_string(time / std::chrono::milliseconds{1}) + " ms";
        };
        found.push_back(
            {data_calls_end, (late->took ? text(*late->took) : "no end") + " for a timeout of " + text(late->timeout)});
    }
    return found;
}

} // namespace promises

/// Return the promises that do not hold, each once.
/// @{
[[nodiscard]] inline std::vector<broken_promise> broken_promises(topic_history const& all) {
    return promises::broken(promises::topics, all, all.streams);
}
[[nodiscard]] inline std::vector<broken_promise> broken_promises(replicated_history const& all) {
    return promises::broken(promises::replicated, all, all.keys);
}
[[nodiscard]] inline std::vector<broken_promise> broken_promises(partitioned_history const& all) {
    return promises::broken(promises::partitioned, all, all.keys);
}
/// @}

} // namespace tests

#endif
