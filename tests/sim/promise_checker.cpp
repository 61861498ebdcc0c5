// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the checker of histories: it notices the breach of each promise, and names that one alone.
#include <support/promises.hpp>
#include <support/sharing_promises.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <iterator>
#include <map>
#include <string_view>

using namespace std::chrono_literals;
using peerkit::gossip::gossip_error;

namespace {

/// A request that was answered, and three of four broadcasts with the report of the missing one.
struct good_history : tests::history {
    good_history() {
        lasting = {{0, 1}, {1, 1}};
        calls.push_back({.from = {0, 1}, .to = 1, .handler_runs = 1, .handler_ended = 1s, .results = 1, .ended = 2s});
        broadcasts.assign(4, {.from = {0, 1}});
        got() = {.sequences = {{7, {1, 2, 4}}}, .first = 0, .last_sender = {0, 1}, .reported_lost = 1};
    }
    [[nodiscard]] tests::recorded_call& call() { return calls.front(); }
    [[nodiscard]] tests::received_broadcasts& got() { return received[{{1, 1}, 0}]; }
};

std::map<std::string_view, std::function<void(good_history&)>> const breaches{
    {"a message is handled at most once", [](auto& h) { h.call().handler_runs = 2; }},
    {"a message arrives unchanged at its receiver", [](auto& h) { h.call().arrived_changed = true; }},
    {"an answer arrives unchanged", [](auto& h) { h.call().answer_changed = true; }},
    {"success means that the handler has completed", [](auto& h) { h.call().handler_ended = 3s; }},
    {"what is reported as not handled is never handled", [](auto& h) { h.call().error = gossip_error::request_busy; }},
    {"request_failed means that the handler has failed",
     [](auto& h) { h.call().error = gossip_error::request_failed; }},
    {"request_answer_lost means that the handler has run",
     [](auto& h) {
         h.call().error = gossip_error::request_answer_lost;
         h.call().handler_runs = 0;
     }},
    {"every call has one result", [](auto& h) { h.call().results = 0; }},
    {"a call ends by its timeout", [](auto& h) { h.call().ended = 6s; }},
    {"a call does not time out early", [](auto& h) { h.call().error = gossip_error::request_timed_out; }},
    {"a broadcast arrives at most once in each run", [](auto& h) { h.got().sequences[7] = {1, 2, 2, 4}; }},
    {"a broadcast arrives unchanged", [](auto& h) { h.got().arrived_changed = true; }},
    {"a broadcast leaves out its sender", [](auto& h) { h.received[{{0, 1}, 0}].sequences[7] = {1}; }},
    {"every gap in the broadcasts of a member is reported", [](auto& h) { h.got().reported_lost = 0; }},
    {"while its sender runs, each broadcast arrives or is reported as lost", [](auto& h) { h.got().owed = 5; }},
    {"no broadcast that arrives is reported as lost", [](auto& h) { h.got().sequences[7].insert(3); }},
};

/// Two users of a map with one key, which the first one has set and flushed.
struct good_sharing : tests::sharing_history {
    good_sharing() {
        written = {{"key", {"old", "new"}}};
        users.assign(2, {.values = {{"key", "new"}}, .seen = {{"key", "new"}}});
        users[0].entries = {"key"};
        users[0].own_writes_stand = {{"key", true}};
        flushes = {{.holders = 1}};
    }
};

std::map<std::string_view, std::function<void(good_sharing&)>> const sharing_breaches{
    {"all copies of a map become equal", [](auto& h) { h.users[1].values = h.users[1].seen = {{"key", "old"}}; }},
    {"a map has only values that were set", [](auto& h) { h.written["key"].erase("new"); }},
    {"only a newer change replaces a change", [](auto& h) { h.users[0].own_writes_stand["key"] = false; }},
    {"the application has seen every value", [](auto& h) { h.users[1].seen.clear(); }},
    {"a live member keeps each value, or it is listed as unkept", [](auto& h) { h.users[0].entries.clear(); }},
    {"each unkept value was reported", [](auto& h) { h.users[1].unkept = {"key"}; }},
    {"at most one member holds room for a key", [](auto& h) { h.users[1].entries = {"key"}; }},
    {tests::promises::about_flushes, [](auto& h) { h.flushes[0].holders = 0; }},
};

template <typename History>
void check_breaches(std::map<std::string_view, std::function<void(History&)>> const& all) {
    for (auto const& [promise, breach] : all) {
        History history;
        breach(history);
        auto const found = tests::broken_promises(history);
        REQUIRE(found.size() == 1);
        CHECK(found.front().promise == promise);
    }
}

} // namespace

TEST_CASE("the checker accepts a history in which all promises hold") {
    CHECK(tests::describe_broken_promises(good_history{}) == "");
    CHECK(tests::describe_broken_promises(good_sharing{}) == "");
}

TEST_CASE("the checker notices the breach of each promise") {
    CHECK(breaches.size() == std::size(tests::promises::calls) + std::size(tests::promises::broadcasts));
    check_breaches(breaches);
    CHECK(sharing_breaches.size() == std::size(tests::promises::maps) + 1);
    check_breaches(sharing_breaches);
}
