// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A slow source does not delay the others, in any combinator.
#include <peerkit/discovery/detail/nested.hpp>

#include "support/scripted_strategy.hpp"

#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/filtered.hpp>
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/keep_last_good.hpp>
#include <peerkit/discovery/with_retry.hpp>
#include <peerkit/discovery/with_timeout.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace {

namespace discovery = peerkit::discovery;
using discovery::all_of;
using discovery::any_strategy;
using discovery::discovery_error;
using discovery::first_of;
using peerkit::time_point;
using namespace std::chrono_literals;
using namespace peerkit_test;

scripted_strategy hanging() { return scripted("hanging", {fails(discovery_error::timed_out, 1min)}); }
scripted_strategy quick() { return scripted("quick", {finds({somebody("near", 1)})}); }
scripted_strategy slow() { return scripted("slow", {finds({somebody("far", 2)}, 2s)}); }

/// Runs a strategy and lists its answers with their times in milliseconds: "250 near; 2000 far".
template <typename Strategy>
std::string timeline(Strategy&& strategy, world const& environment = silence) {
    run_report const report = run(strategy, environment);
    auto const describe = [](peerkit::duration after, std::vector<discovery::candidate> const& found) {
        std::string text = std::to_string(after / 1ms);
        for (auto const& peer : found) text.append(" ").append(peer.name.view());
        return text;
    };
    std::string text;
    for (auto const& partial : report.partial_answers) text += describe(partial.after, partial.found) + "; ";
    return text + (report.answer ? describe(report.took, *report.answer) : "failed");
}

TEST_CASE("first_of offers the fallback early and still ends with the preferred answer") {
    CHECK(timeline(first_of{slow(), quick()}) == "250 near; 2000 far");
    CHECK(timeline(first_of{hanging(), slow(), quick()}) == "500 near; 2250 far; 60000 far");
}

TEST_CASE("first_of does not wait for a fallback that it no longer needs") {
    first_of sources{slow(), hanging()};
    CHECK(timeline(sources) == "2000 far");
    CHECK(sources.get<1>().begun == 1);
    CHECK(sources.attempts()[1].state == discovery::attempt::outcome_kind::not_tried);
}

TEST_CASE("a slow source that worked last time gets a longer head start, up to five seconds") {
    auto const peer = somebody("far", 2);
    first_of sources{scripted("slow", {finds({peer}, 2s), finds({peer}, 3s), fails(discovery_error::timed_out, 9s)}),
                     quick()};
    CHECK(timeline(sources) == "250 near; 2000 far");
    CHECK(timeline(sources) == "3000 far");
    CHECK(timeline(sources) == "5000 near; 9000 near");
    CHECK(timeline(sources) == "250 near; 9000 near");
}

TEST_CASE("all_of offers peers as they arrive, unless the whole run is quick") {
    CHECK(timeline(all_of{hanging(), slow(), quick()}) == "250 near; 2000 far near; 60000 far near");
    CHECK(timeline(all_of{quick(), scripted("brief", {finds({}, 100ms)})}) == "100 near");
}

TEST_CASE("partial answers pass through nested lists and wrappers") {
    auto const inner = [] { return any_strategy{first_of{hanging(), quick()}}; };
    std::string const expected = "250 near; 60000 near";
    CHECK(timeline(all_of{inner(), hanging()}) == expected);
    CHECK(timeline(first_of{inner(), slow()}) == expected);
    CHECK(timeline(first_of{any_strategy{all_of{hanging(), hanging()}}, quick()}) == expected);
    CHECK(timeline(discovery::keep_last_good{inner()}) == expected);
    CHECK(timeline(discovery::with_retry{inner(), {}, peerkit::seeded_rng{1}}) == expected);
    CHECK(timeline(discovery::with_timeout{inner(), 1h}) == expected);
}

TEST_CASE("a timeout around a list keeps the peers of that run only") {
    auto const works_once = scripted("once", {finds({somebody("near", 1)}), fails(discovery_error::unavailable)});
    discovery::with_timeout limited{any_strategy{all_of{hanging(), works_once}}, 3s};
    CHECK(timeline(limited) == "250 near; 3000 near");
    CHECK(timeline(limited) == "failed");
}

TEST_CASE("a filter applies to partial answers") {
    discovery::by_name const only_far{discovery::name_pattern::parse("far").value()};
    CHECK(timeline(discovery::filtered{all_of{hanging(), slow(), quick()}, only_far}) == "2000 far; 60000 far");
}

TEST_CASE("partial answers do not bypass an application's wrapper that is unaware of them") {
    struct rejects_all {
        any_strategy inner;
        static discovery::step filter(discovery::step next) {
            if (next.ended()) next.answer().value().clear();
            return next;
        }
        [[nodiscard]] std::string_view name() const noexcept { return inner.name(); }
        discovery::step begin(time_point now) { return filter(inner.begin(now)); }
        discovery::step resume(discovery::ticket id, discovery::outcome outcome, time_point now) {
            return filter(inner.resume(id, std::move(outcome), now));
        }
    };
    CHECK(timeline(all_of{any_strategy{rejects_all{all_of{hanging(), quick()}}}, slow()}) == "2000 far; 60000 far");
}

TEST_CASE("a source that failed is retried while another one hangs") {
    auto const late = scripted("late", {fails(discovery_error::unavailable), finds({somebody("near", 1)})});
    CHECK(timeline(all_of{late, hanging()}) == "15000 near; 60000 near");
    CHECK(timeline(first_of{late, hanging()}) == "15000 near");
}

TEST_CASE("a source's watches stay active while another one hangs") {
    scripted_run watching = finds({});
    watching.watches = {discovery::watch_file{.path = "peers"}};
    auto const file = scripted("file", {watching, finds({somebody("near", 1)})});
    auto const changes = [](auto const&, time_point) { return std::optional{reply{discovery::file_changed{}, 3s}}; };
    CHECK(timeline(all_of{file, hanging()}, changes) == "4000 near; 60000 near");
    auto const breaks = [](auto const&, time_point) {
        return std::optional{reply{peerkit::error{discovery_error::unsupported}}};
    };
    CHECK(timeline(all_of{file, hanging()}, breaks) == "15000 near; 60000 near");
}

TEST_CASE("a watch that always fires reruns its source once per second") {
    scripted_run restless = finds({});
    restless.watches = {discovery::wait_until{time_point{}}};
    all_of sources{scripted("restless", {restless}), hanging()};
    CHECK(timeline(sources) == "60000");
    CHECK(sources.get<0>().begun == 60);
}

} // namespace
