// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the base class of strategies that run one other strategy.
#include <peerkit/discovery/detail/nested.hpp>

#include "support/run_strategy.hpp"
#include "support/scripted_strategy.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace discovery = peerkit::discovery;
using discovery::discovery_error;
using discovery::nested_end;
using discovery::step;
using peerkit::time_point;
using namespace std::chrono_literals;
using namespace peerkit_test;

namespace {

/// Runs its strategy a second time, a second after the first run has ended.
class twice : public discovery::detail::wrapper<twice, scripted_strategy> {
public:
    explicit twice(scripted_strategy inner) : wrapper{std::move(inner)} {}

private:
    friend wrapper;

    [[nodiscard]] step go_on(std::optional<nested_end> ended, time_point now, step out) {
        if (!ended) return out;
        if (inner().begun % 2 == 0) return end(std::move(*ended), std::move(out));
        wake_at(now + 1s, out);
        return out;
    }
    [[nodiscard]] std::optional<nested_end> wake(time_point now, step& out) { return begin_inner(now, out); }
};
static_assert(discovery::check_strategy<twice>());

TEST_CASE("a wrapper decides what follows the run of its strategy, and ends as the last one") {
    auto last = finds({somebody("one", 1)}, 3s);
    last.watches = {discovery::watch_file{.path = "peers"}};
    twice source{scripted("a", {fails(discovery_error::server_failed, 2s), last})};
    CHECK(source.name() == "a");
    auto const report = run(source, silence);
    CHECK(source.inner().begun == 2);
    CHECK(report.took == 6s);
    CHECK(report.watches.size() == 1);
    CHECK(names(report) == std::vector<std::string>{"one"});
}

TEST_CASE("a wrapper passes on the last run when the node leaves") {
    auto polite = scripted("a", {finds({}, 2s)});
    polite.parting = fails(discovery_error::timed_out, 4s);
    twice source{std::move(polite)};
    CHECK(run_farewell(source, silence).answer.error() == discovery_error::timed_out);
    CHECK(source.inner().farewells == 1);
}

} // namespace
