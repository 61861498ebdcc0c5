// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// For each guarantee, the checkers reject a subtle bug and an implementation that does nothing.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <support/entry_promises.hpp>
#include <support/helper_promises.hpp>
#include <support/promises.hpp>
#include <support/sharing_promises.hpp>
#include <support/topic_promises.hpp>

using namespace std::chrono_literals;
using peerkit::gossip::gossip_error;
namespace promises = tests::promises;

namespace {

/// The ways to do nothing. No handler runs and nothing is delivered in any of them.
enum class idle { stalls, refuses, claims_success };

tests::stable_periods const always_stable{{{0s, 1h}}};
tests::call_outcome const success{.ended = 2s, .waited = 2s, .results = 1};

void replace_outcome(tests::call_outcome& call, idle mode) {
    call = success;
    if (mode == idle::stalls) call = {.timer_fired = 5s};
    if (mode == idle::refuses) call.error = gossip_error::request_refused;
}
void ignore_calls(tests::history& history, idle mode) {
    history.stable = always_stable;
    for (tests::recorded_call& call : history.calls) {
        call = {};
        replace_outcome(call, mode);
    }
}
tests::recorded_call served_call() {
    tests::recorded_call call{success};
    call.handler_runs = 1;
    call.handler_ended = 1s;
    return call;
}
tests::entry_write ignored_write(idle mode) {
    return mode == idle::refuses ? tests::entry_write{.error = gossip_error::too_many_entries} : tests::entry_write{};
}

template <typename History>
struct subtle_bug {
    std::string_view guarantee;
    void (*inject)(History&);
};

/// Each bug violates its guarantee and no other, and each guarantee in `tables` has a bug.
template <typename History>
void check_bugs(std::vector<subtle_bug<History>> const& bugs, auto const&... tables) {
    CHECK(tests::describe_broken_promises(History{}) == "");
    std::set<std::string_view> covered;
    for (subtle_bug<History> const& bug : bugs) {
        History history;
        bug.inject(history);
        INFO(std::string{bug.guarantee} << ", but the checker says:\n" << tests::describe_broken_promises(history));
        auto const found = tests::broken_promises(history);
        CHECK((found.size() == 1 && found.front().promise == bug.guarantee));
        covered.insert(bug.guarantee);
    }
    CHECK(covered.size() == (std::size(tables) + ...));
}

/// Doing nothing satisfies most safety properties, so each subject has a liveness guarantee that must reject it.
template <typename History>
void check_rejects_idle(std::string_view guarantee,
                        std::vector<idle> const& modes = {idle::stalls, idle::refuses, idle::claims_success}) {
    for (idle const mode : modes) {
        INFO(std::string{guarantee} << ", mode " << static_cast<int>(mode));
        History history;
        history.do_nothing(mode);
        CHECK(std::ranges::count(tests::broken_promises(history), guarantee, &tests::broken_promise::promise) == 1);
    }
}

/// An answered request, and four broadcasts of which one is reported as lost.
struct message_example : tests::history {
    message_example() {
        lasting = {{0, 1}, {1, 1}};
        calls = {served_call()};
        broadcasts.assign(4, {.from = {0, 1}, .recipients = 1, .timely_deliveries = 1});
        got() = {
            .sequences = {{7, {1, 2, 4}}}, .first = 0, .last_sender = {0, 1}, .last_session = 7, .reported_lost = 1};
    }
    void do_nothing(idle mode) {
        ignore_calls(*this, mode);
        broadcasts.assign(4, {.from = {0, 1}, .recipients = 1});
        got() = {.last_sender = {0, 1}, .owed = 4};
        if (mode == idle::refuses) broadcasts.swap(refused_broadcasts);
    }
    [[nodiscard]] tests::recorded_call& call() { return calls.front(); }
    [[nodiscard]] tests::received_broadcasts& got() { return received[{{1, 1}, 0}]; }
};

/// A group request that both members have handled.
struct helper_example : tests::helper_history {
    helper_example() {
        calls.assign(2, served_call());
        groups = {{.calls = {0, 1}, .members = {1, 2}, .outcomes = {1, 2}, .has_ended = true}};
        inbox_arrived = inbox_handled = 5;
    }
    void do_nothing(idle mode) {
        ignore_calls(*this, mode);
        groups = {{.calls = {0, 1}, .members = {1, 2}, .has_ended = mode != idle::stalls, .error = calls[0].error}};
        keys_without_owner = runs_without_hand_over = 1;
        inbox_handled = 0;
    }
};

/// Four messages, of which the third is reported as a gap.
struct topic_example : tests::topic_history {
    topic_example() {
        streams = {{.arrivals = {{0, 0}, {1, 0}, {3, 1}}, .published = 4, .first_owed = 0, .both_running = true}};
        publishes = {{success, 0, 5s}};
        publishes[0].recipients = publishes[0].timely_deliveries = 2;
        stable = always_stable;
    }
    void do_nothing(idle mode) {
        streams[0].arrivals.clear();
        replace_outcome(publishes[0], mode);
        publishes[0].timely_deliveries = 0;
    }
};

/// An entry that its owner has overwritten, and another member's copy.
struct entry_example : tests::entry_history {
    entry_example() {
        writes = {{.is_visible = true}};
        owners[0] = {.put = {{"key", "old"}, {"key", "new"}}, .changes = {{"key", "new"}}, .values = {{"key", "new"}}};
        copies = {{.node = 1, .values = owners[0].values, .reported = owners[0].values}};
    }
    void do_nothing(idle mode) {
        copies = {{.node = 1}};
        if (mode == idle::stalls) return; // the write stays local
        writes = {ignored_write(mode)};
        owners[0].values.clear();
    }
};

/// Two users of a map with one key, which the first has set and flushed.
struct sharing_example : tests::sharing_history {
    sharing_example() {
        written = {{"key", {"old", "new"}}};
        writes = {{.is_visible = true}};
        users.assign(2, {.values = {{"key", "new"}}, .seen = {{"key", "new"}}});
        users[0].entries = {"key"};
        users[0].own_writes_stand = {{"key", true}};
        flushes = {{success}};
        flushes[0].live_peers = flushes[0].holders = 3;
        stable = always_stable;
    }
    void do_nothing(idle mode) {
        users[1] = {};
        replace_outcome(flushes[0], mode);
        flushes[0].holders = 0;
        if (mode == idle::stalls) return; // the write stays local
        writes = {ignored_write(mode)};
        users[0] = {};
    }
};

} // namespace

TEST_CASE("the message checker rejects a subtle bug against each guarantee") {
    std::vector<subtle_bug<message_example>> const bugs{
        {"a message is handled at most once", [](auto& h) { h.call().handler_runs = 2; }},
        {"a message arrives unchanged at its receiver", [](auto& h) { h.call().arrived_changed = true; }},
        {"an answer arrives unchanged", [](auto& h) { h.call().answer_changed = true; }},
        {"success means that the handler has completed", [](auto& h) { h.call().handler_ended = 3s; }},
        {"what is reported as not handled is never handled",
         [](auto& h) { h.call().error = gossip_error::request_busy; }},
        {"request_failed means that the handler has failed",
         [](auto& h) { h.call().error = gossip_error::request_failed; }},
        {"request_answer_lost means that the handler has run",
         [](auto& h) {
             h.call().error = gossip_error::request_answer_lost;
             h.call().handler_runs = 0;
         }},
        {"every call has one result", [](auto& h) { h.call().results = 2; }},
        {"a call ends by its timeout", [](auto& h) { h.call().timer_fired = h.call().ended - 1ns; }},
        {"a call does not time out early",
         [](auto& h) {
             h.call().error = gossip_error::request_timed_out;
             h.call().waited = 5s - 1ns;
         }},
        {"a broadcast arrives at most once in each run", [](auto& h) { h.got().sequences[7] = {1, 2, 2, 4}; }},
        {"a broadcast arrives unchanged", [](auto& h) { h.got().arrived_changed = true; }},
        {"a broadcast leaves out its sender", [](auto& h) { h.received[{{0, 1}, 0}].sequences[7] = {1}; }},
        {"every gap in the broadcasts of a member is reported", [](auto& h) { h.got().reported_lost = 0; }},
        {"while its sender runs, each broadcast arrives or is reported as lost", [](auto& h) { h.got().owed = 5; }},
        {"no broadcast that arrives is reported as lost", [](auto& h) { h.got().sequences[7].insert(3); }},

        {"a stable cluster serves every call",
         [](auto& h) {
             h.stable = always_stable;
             h.call().error = gossip_error::not_reachable;
         }},
        {"a stable cluster accepts every broadcast",
         [](auto& h) {
             h.stable = always_stable;
             h.refused_broadcasts.emplace_back();
         }},
        {"a stable cluster delivers every broadcast",
         [](auto& h) {
             h.stable = always_stable;
             h.broadcasts[2].timely_deliveries = 0;
         }},
    };
    check_bugs(bugs, promises::calls, promises::broadcasts, promises::accepted_broadcasts,
               promises::refused_broadcasts);
}

TEST_CASE("the message checker rejects a node that does nothing") {
    check_rejects_idle<message_example>("a stable cluster serves every call");
    check_rejects_idle<message_example>("every call has one result", {idle::stalls});
    check_rejects_idle<message_example>("success means that the handler has completed", {idle::claims_success});
    check_rejects_idle<message_example>("a stable cluster accepts every broadcast", {idle::refuses});
    check_rejects_idle<message_example>("a stable cluster delivers every broadcast", {idle::claims_success});
    check_rejects_idle<message_example>("while its sender runs, each broadcast arrives or is reported as lost",
                                        {idle::claims_success});
}

TEST_CASE("the group checker rejects a subtle bug against each guarantee") {
    using tests::group_kind;
    std::vector<subtle_bug<helper_example>> const bugs{
        {"request_all has one outcome for each member", [](auto& h) { h.groups[0].outcomes = {1, 1}; }},
        {"request_each ends when its function returns false",
         [](auto& h) { h.groups[0].kind = group_kind::first_answer; }},
        {"with at_most_once, at most one owner handles a request",
         [](auto& h) { h.groups[0].kind = group_kind::owner_at_most_once; }},
        {"what key_owners reports as not handled, no owner handles",
         [](auto& h) { h.groups[0].error = gossip_error::request_busy; }},
        {"success of key_owners means that an owner has completed the request",
         [](auto& h) {
             h.groups[0].kind = group_kind::owner_at_least_once;
             for (auto& call : h.calls) {
                 call.shape.end = tests::handler_end::fails;
                 call.error = gossip_error::request_failed;
             }
         }},
        {"a stable cluster serves every group request",
         [](auto& h) {
             h.stable = always_stable;
             h.groups[0].error = gossip_error::not_reachable;
         }},
        {"members that know the same members name the same owners", [](auto& h) { h.keys_with_two_owners = 1; }},
        {"every key has an owner after the join", [](auto& h) { h.keys_without_owner = 1; }},
        {"a node owns no key before it has joined", [](auto& h) { h.keys_owned_before_join = 1; }},
        {"on_moved names each new run of an owner", [](auto& h) { h.runs_without_hand_over = 1; }},
        {"the handlers of a node_thread run on the thread that polls",
         [](auto& h) { h.handlers_on_other_threads = 1; }},
        {"a node_thread reports each message that it drops", [](auto& h) { --h.inbox_handled; }},
    };
    check_bugs(bugs, promises::groups, promises::helpers);
}

TEST_CASE("the group checker rejects a node that does nothing") {
    check_rejects_idle<helper_example>("a stable cluster serves every group request");
    check_rejects_idle<helper_example>("every key has an owner after the join");
    check_rejects_idle<helper_example>("on_moved names each new run of an owner");
    check_rejects_idle<helper_example>("a node_thread reports each message that it drops");
}

TEST_CASE("the pub/sub checker rejects a subtle bug against each guarantee") {
    std::vector<subtle_bug<topic_example>> const bugs{
        {"a subscription gets only what was published with its prefix",
         [](auto& h) { h.streams[0].has_foreign_message = true; }},
        {"published messages arrive at most once and in their order",
         [](auto& h) { h.streams[0].arrivals.push_back({3, 0}); }},
        {"a gap has exactly the messages that are missing", [](auto& h) { ++h.streams[0].arrivals[2].lost_before; }},
        {"a gap has exactly the messages that are missing", [](auto& h) { h.streams[0].lost_after = 1; }},
        {"while both run, each published message arrives or is reported as lost",
         [](auto& h) { ++h.streams[0].published; }},
        {"while both run, each published message arrives or is reported as lost",
         [](auto& h) { h.streams[0].arrivals = {{1, 0}, {3, 1}}; }},
        {"a subscriber that stays alive gets every message that publish accepted",
         [](auto& h) { h.streams[0].reliable = {1, 2}; }},
        {"a publish ends by its timeout", [](auto& h) { h.publishes[0].timer_fired = 2s - 1ns; }},
        {"a publish fails only after waiting for a full queue",
         [](auto& h) {
             h.publishes[0].error = peerkit::data::data_error::queue_full;
             h.publishes[0].fits_queue = false;
             h.publishes[0].waited = 5s - 1ns;
         }},
        {"a stable cluster delivers every message that fits in the queue",
         [](auto& h) { --h.publishes[0].timely_deliveries; }},
    };
    check_bugs(bugs, promises::topics, promises::publishes);
}

TEST_CASE("the pub/sub checker rejects a node that does nothing") {
    check_rejects_idle<topic_example>("a stable cluster delivers every message that fits in the queue");
    check_rejects_idle<topic_example>("a publish ends by its timeout", {idle::stalls});
    check_rejects_idle<topic_example>("a publish fails only after waiting for a full queue", {idle::refuses});
    check_rejects_idle<topic_example>("while both run, each published message arrives or is reported as lost",
                                      {idle::claims_success});
}

TEST_CASE("the entry checker rejects a subtle bug against each guarantee") {
    std::vector<subtle_bug<entry_example>> const bugs{
        {"an entry change within the limits takes effect",
         [](auto& h) { h.writes[0].error = gossip_error::not_running; }},
        {"all copies of a member's entries become equal",
         [](auto& h) { h.copies[0].values["key"] = h.copies[0].reported["key"] = "old"; }},
        {"an entry has only values that its owner has put", [](auto& h) { h.owners[0].put.erase({"key", "new"}); }},
        {"no entry of an earlier run replaces what a node has put",
         [](auto& h) { h.owners[0].changes["key"] = "newer"; }},
        {"an erased key stays erased", [](auto& h) { h.owners[0].changes["key"].reset(); }},
        {"each version of an entry is reported at most once", [](auto& h) { h.copies[0].repeated_events = 1; }},
        {"the latest version of an entry is reported", [](auto& h) { h.copies[0].reported["key"] = "old"; }},
        {"the latest version of an entry is reported", [](auto& h) { h.copies[0].reported["erased"] = "old"; }},
        {"the entries of a dead member are reported as erased",
         [](auto& h) {
             h.owners[0].runs = false;
             h.copies[0].at_death = h.copies[0].values;
         }},
        {"the entries of a dead member stay",
         [](auto& h) {
             h.owners[0].runs = false;
             h.copies[0].reported.clear();
             h.copies[0].at_death = {{"key", "new"}, {"other", "new"}};
         }},
    };
    check_bugs(bugs, promises::entries, promises::entry_writes);
}

TEST_CASE("the entry checker rejects a node that does nothing") {
    check_rejects_idle<entry_example>("an entry change within the limits takes effect",
                                      {idle::refuses, idle::claims_success});
    check_rejects_idle<entry_example>("all copies of a member's entries become equal", {idle::stalls});
}

TEST_CASE("the shared map checker rejects a subtle bug against each guarantee") {
    std::vector<subtle_bug<sharing_example>> const bugs{
        {"all copies of a map become equal", [](auto& h) { h.users[1].values = h.users[1].seen = {{"key", "old"}}; }},
        {"a map has only values that were set", [](auto& h) { h.written["key"].erase("new"); }},
        {"only a newer change replaces a change", [](auto& h) { h.users[0].own_writes_stand["key"] = false; }},
        {"the application has seen every value", [](auto& h) { h.users[1].seen.clear(); }},
        {"a live member keeps each value, or it is listed as unkept", [](auto& h) { h.users[0].entries.clear(); }},
        {"each unkept value was reported", [](auto& h) { h.users[1].unkept = {"key"}; }},
        {"at most one member holds room for a key", [](auto& h) { h.users[1].entries = {"key"}; }},
        {"a shared_map write within the limits takes effect", [](auto& h) { h.writes[0].is_visible = false; }},
        {"after a flush another member has all entries and broadcasts", [](auto& h) { h.flushes[0].holders = 2; }},
        {"a flush ends by its timeout", [](auto& h) { h.flushes[0].timer_fired = 2s - 1ns; }},
        {"a flush succeeds in a stable cluster",
         [](auto& h) {
             h.flushes[0].clock_went_back = true;
             h.flushes[0].error = peerkit::error{gossip_error::request_timed_out, 1, "entries"};
         }},
    };
    check_bugs(bugs, promises::maps, promises::shared_writes, promises::flushes);
}

TEST_CASE("the shared map checker rejects a node that does nothing") {
    check_rejects_idle<sharing_example>("a shared_map write within the limits takes effect",
                                        {idle::refuses, idle::claims_success});
    check_rejects_idle<sharing_example>("all copies of a map become equal", {idle::stalls});
    check_rejects_idle<sharing_example>("a flush succeeds in a stable cluster", {idle::stalls, idle::refuses});
    check_rejects_idle<sharing_example>("a flush ends by its timeout", {idle::stalls});
    check_rejects_idle<sharing_example>("after a flush another member has all entries and broadcasts",
                                        {idle::claims_success});
}
