// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks a history against the message, request and broadcast guarantees in docs/reference/delivery.md.
#ifndef PEERKIT_TESTS_SUPPORT_PROMISES_HPP
#define PEERKIT_TESTS_SUPPORT_PROMISES_HPP

#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <support/history.hpp>

namespace tests {

struct broken_promise {
    std::string_view promise;
    std::string example; ///< the first call or receiver for which it was broken
};

namespace promises {

using peerkit::gossip::gossip_error;

/// A guarantee that must hold for each `Subject` in a history, such as each call.
template <typename History, typename Subject>
struct guarantee {
    std::string_view text;
    bool (*holds)(History const&, Subject const&);
};

/// Adds each violated guarantee to `broken`, with a description of its first counterexample.
template <typename Guarantees, typename History, typename Subjects, typename Describe>
void check_each(Guarantees const& guarantees, History const& all, Subjects const& subjects, Describe describe,
                std::vector<broken_promise>& broken) {
    for (auto const& rule : guarantees) {
        auto const example =
            std::ranges::find_if(subjects, [&](auto const& subject) { return !rule.holds(all, subject); });
        if (example != subjects.end()) broken.push_back({rule.text, describe(*example)});
    }
}

// Manual (docs/reference/delivery.md): "Like any timer, it fires late if the process is suspended or busy, and not at
// all if the process ends first."
[[nodiscard]] inline bool has_one_result(call_outcome const& call) {
    return call.results == 1 || (call.results == 0 && !call.timer_fired);
}
[[nodiscard]] inline bool ended_late(call_outcome const& call) {
    return call.results != 0 && call.timer_fired && call.ended > *call.timer_fired;
}

[[nodiscard]] inline bool was_handled(recorded_call const& call) {
    return call.handler_runs != 0 && call.shape.end != handler_end::declines;
}
[[nodiscard]] inline bool handler_had_ended(recorded_call const& call, handler_end how) {
    return call.shape.end == how && call.handler_ended && *call.handler_ended <= call.ended;
}
[[nodiscard]] inline bool says_not_handled(call_outcome const& call) {
    return call.failed_with(gossip_error::request_refused) || call.failed_with(gossip_error::request_busy) ||
           call.failed_with(gossip_error::too_many_requests) || call.failed_with(gossip_error::unknown_subject);
}
[[nodiscard]] inline bool must_be_served(history const& all, recorded_call const& call) {
    // Manual (docs/reference/delivery.md): "None of this holds while the traffic exceeds a [limit](#limits) or a link's
    // bandwidth."
    if (call.under_overload) return false;
    // Manual (docs/reference/delivery.md): "A request to a stopped member fails with `not_reachable` as soon as its
    // host or the cluster reports it gone."
    if (call.receiver_was_down) return false;
    // Manual (docs/reference/delivery.md): "Replay protection drops a datagram that is overtaken by one sent 64 or more
    // packets later, counting the sender's packets to all members."
    if (call.met_replay_filter) return false;
    // Manual (docs/reference/delivery.md): "While it stays stable, calls with a timeout of five seconds or more
    // succeed, provided that their handlers do."
    return call.shape.timeout >= std::chrono::seconds{5} && call.shape.work < call.shape.timeout &&
           all.stable.cover(call.began, call.shape.timeout);
}
/// Whether the handler ran and the caller learnt how it ended.
[[nodiscard]] inline bool was_served(recorded_call const& call) {
    if (call.handler_runs == 0) return false;
    if (call.shape.kind == call_kind::message || call.shape.end == handler_end::completes) return call.succeeded();
    return call.failed_with(call.shape.end == handler_end::fails ? gossip_error::request_failed
                                                                 : gossip_error::request_refused);
}

inline constexpr guarantee<history, recorded_call> calls[]{
    {"a message is handled at most once", [](auto const&, auto const& call) { return call.handler_runs <= 1; }},
    {"a message arrives unchanged at its receiver",
     [](auto const&, auto const& call) { return !call.arrived_changed; }},
    {"an answer arrives unchanged", [](auto const&, auto const& call) { return !call.answer_changed; }},
    {"success means that the handler has completed",
     [](auto const&, auto const& call) {
         // Manual (docs/messages.md): "The local node has accepted it"
         return call.shape.kind == call_kind::message || !call.succeeded() ||
                handler_had_ended(call, handler_end::completes);
     }},
    {"what is reported as not handled is never handled",
     [](auto const&, auto const& call) { return !says_not_handled(call) || !was_handled(call); }},
    {"request_failed means that the handler has failed",
     [](auto const&, auto const& call) {
         return !call.failed_with(gossip_error::request_failed) || handler_had_ended(call, handler_end::fails);
     }},
    {"request_answer_lost means that the handler has run",
     [](auto const&, auto const& call) {
         return !call.failed_with(gossip_error::request_answer_lost) || call.handler_runs != 0;
     }},
    {"every call has one result", [](auto const&, auto const& call) { return has_one_result(call); }},
    {"a call ends by its timeout", [](auto const&, auto const& call) { return !ended_late(call); }},
    {"a call does not time out early",
     [](auto const&, auto const& call) {
         bool const timed_out =
             call.failed_with(gossip_error::request_timed_out) || call.failed_with(gossip_error::no_path);
         // Manual (docs/reference/delivery.md): "A timeout runs on the caller's monotonic clock."
         return !timed_out || call.waited >= call.shape.timeout;
     }},
    {"a stable cluster serves every call",
     [](auto const& all, auto const& call) {
         return call.is_unused || !must_be_served(all, call) || was_served(call);
     }},
};

[[nodiscard]] inline bool must_spread(history const& all, recorded_broadcast const& broadcast) {
    // Manual (docs/reference/delivery.md): "None of this holds while the traffic exceeds a [limit](#limits) or a link's
    // bandwidth."
    return !broadcast.under_overload && all.stable.cover(broadcast.sent, stable_periods::delivery_time);
}
inline constexpr guarantee<history, recorded_broadcast> refused_broadcasts[]{
    {"a stable cluster accepts every broadcast",
     [](auto const& all, auto const& broadcast) { return !must_spread(all, broadcast); }},
};
inline constexpr guarantee<history, recorded_broadcast> accepted_broadcasts[]{
    {"a stable cluster delivers every broadcast",
     [](auto const& all, auto const& broadcast) {
         return !must_spread(all, broadcast) || broadcast.timely_deliveries >= broadcast.recipients;
     }},
};

/// How many broadcasts are missing between the first and the last one that arrived of each session.
[[nodiscard]] inline std::uint64_t missing(received_broadcasts const& got) {
    std::uint64_t count = 0;
    for (auto const& [session, sequences] : got.sequences) {
        std::uint64_t const all = *sequences.rbegin() - *sequences.begin() + 1;
        count += all - std::min<std::uint64_t>(all, sequences.size());
    }
    return count;
}

/// The broadcasts of one sender at one receiver.
struct reception {
    node_run receiver;
    std::uint32_t sender;
    received_broadcasts const& got;
};
[[nodiscard]] inline std::uint64_t arrived(received_broadcasts const& got) {
    std::uint64_t count = 0;
    for (auto const& [session, sequences] : got.sequences)
        count += std::set<std::uint64_t>{sequences.begin(), sequences.end()}.size();
    return count;
}
/// How many broadcasts the sender made during the run of the receiver, and that did not arrive.
[[nodiscard]] inline std::uint64_t missing_in_run(history const& all, reception const& at) {
    std::uint64_t sent = 0;
    for (std::size_t i = at.got.first; i < all.broadcasts.size(); ++i)
        sent += all.broadcasts[i].from.node == at.sender ? 1U : 0U;
    return sent - std::min(sent, arrived(at.got));
}

inline constexpr guarantee<history, reception> broadcasts[]{
    {"a broadcast arrives at most once in each run",
     [](auto const&, auto const& at) {
         return std::ranges::all_of(at.got.sequences, [](auto const& of_session) {
             return std::ranges::adjacent_find(of_session.second) == of_session.second.end();
         });
     }},
    {"a broadcast arrives unchanged", [](auto const&, auto const& at) { return !at.got.arrived_changed; }},
    {"a broadcast leaves out its sender", [](auto const&, auto const& at) { return at.receiver.node != at.sender; }},
    {"every gap in the broadcasts of a member is reported",
     [](auto const& all, auto const& at) {
         // Manual (docs/reference/delivery.md): "If the gap outlasts the retention period, the member emits
         // `broadcasts_lost` with the number missed."
         return !all.lasting.contains(at.receiver) || at.got.reported_lost >= missing(at.got);
     }},
    {"while its sender runs, each broadcast arrives or is reported as lost",
     [](auto const& all, auto const& at) {
         // Manual (docs/reference/delivery.md): "Two kinds of loss go unreported: the final broadcasts of a sender that
         // has stopped, and those sent before the sender knew of the member."
         if (!all.lasting.contains(at.receiver) || !all.lasting.contains(at.got.last_sender)) return true;
         // Manual (docs/reference/delivery.md): "If two sessions start at exactly the same clock time, members treat
         // their broadcasts as coming from one session."
         if (at.got.runs_share_a_session) return true;
         auto const latest = at.got.sequences.find(at.got.last_session);
         return (latest != at.got.sequences.end() ? latest->second.size() : 0) + at.got.reported_lost >= at.got.owed;
     }},
    {"no broadcast that arrives is reported as lost",
     [](auto const& all, auto const& at) {
         // Simulated nodes derive their keys from the session number, as an open network does.
         // Manual (docs/reference/delivery.md): "In an open network, the second session also reports the broadcasts
         // received by the first as lost."
         return at.got.runs_share_a_session || at.got.reported_lost <= missing_in_run(all, at);
     }},
};

[[nodiscard]] inline std::string in_milliseconds(peerkit::duration time) {
    return std::to_string(time / std::chrono::milliseconds{1}) + " ms";
}
[[nodiscard]] inline std::string describe_outcome(call_outcome const& call) {
    std::string text = "began at " + in_milliseconds(call.began);
    if (call.timer_fired) text += ", was due at " + in_milliseconds(*call.timer_fired);
    if (call.results == 0) return text + " and never ended";
    return text + " and ended at " + in_milliseconds(call.ended) + ": " +
           (call.error ? call.error->message() : "success");
}
[[nodiscard]] inline std::string describe_call(recorded_call const& call) {
    return "a call of " + std::to_string(call.shape.size) + " bytes from node " + std::to_string(call.from.node) +
           " to node " + std::to_string(call.to) + ", handled " + std::to_string(call.handler_runs) + " times, " +
           describe_outcome(call);
}
[[nodiscard]] inline std::string describe_broadcast(recorded_broadcast const& broadcast) {
    return std::to_string(broadcast.size) + " bytes from node " + std::to_string(broadcast.from.node) + " at " +
           in_milliseconds(broadcast.sent) + " reached " + std::to_string(broadcast.timely_deliveries) + " of " +
           std::to_string(broadcast.recipients) + " members";
}
[[nodiscard]] inline std::string describe_reception(reception const& at) {
    return "node " + std::to_string(at.receiver.node) + " got " + std::to_string(arrived(at.got)) +
           " broadcasts of node " + std::to_string(at.sender) + ", was owed " + std::to_string(at.got.owed) +
           ", and reported " + std::to_string(at.got.reported_lost) + " as lost";
}

} // namespace promises

/// Returns the promises that do not hold, each once.
[[nodiscard]] inline std::vector<broken_promise> broken_promises(history const& all) {
    std::vector<promises::reception> receptions;
    for (auto const& [between, got] : all.received) receptions.push_back({between.first, between.second, got});
    std::vector<broken_promise> found;
    check_each(promises::calls, all, all.calls, promises::describe_call, found);
    check_each(promises::refused_broadcasts, all, all.refused_broadcasts, promises::describe_broadcast, found);
    check_each(promises::accepted_broadcasts, all, all.broadcasts, promises::describe_broadcast, found);
    check_each(promises::broadcasts, all, receptions, promises::describe_reception, found);
    return found;
}

/// Returns a line for each broken promise; empty if all hold.
template <typename History>
[[nodiscard]] std::string describe_broken_promises(History const& all) {
    std::string text;
    for (broken_promise const& one : broken_promises(all))
        text.append("broken: ").append(one.promise).append(": ").append(one.example).append("\n");
    return text;
}

} // namespace tests

#endif
