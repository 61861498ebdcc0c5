// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the strategy that writes down how another one fared.
#include <discover/traced.hpp>

#include <support/run_strategy.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <utility>
#include <variant>

#include <peerkit/discovery/static_list.hpp>

namespace discovery = peerkit::discovery;
using namespace std::chrono_literals;

TEST_CASE("a run shows the peers whose names were slow, too") {
    auto list = discovery::static_list::create("192.0.2.1 slow.example");
    REQUIRE(list);
    discover_program::provider_log log;
    discover_program::traced traced{std::move(*list), log};
    bool known = false; // by the resolver, which keeps a late answer
    auto const report = peerkit_test::run(traced, [&](discovery::effect const& wanted, peerkit::time_point) {
        REQUIRE(std::holds_alternative<discovery::resolve_name>(wanted));
        auto const after = std::exchange(known, true) ? 1ms : 4s;
        return std::optional{
            peerkit_test::reply{discovery::resolved{{peerkit::ip_address::v4(192, 0, 2, 2)}, {}}, after}};
    });
    REQUIRE(report.answer);
    CHECK(report.answer->size() == 2);
    CHECK(log.notices.empty());
    CHECK(log.begun == 1);
}

TEST_CASE("a name that has no answer at all is reported after it was waited for once") {
    auto list = discovery::static_list::create("192.0.2.1 dead.example");
    REQUIRE(list);
    discover_program::provider_log log;
    discover_program::traced traced{std::move(*list), log};
    auto const report = peerkit_test::run(traced, [](discovery::effect const& wanted, peerkit::time_point) {
        auto const& name = std::get<discovery::resolve_name>(wanted);
        return std::optional{
            peerkit_test::reply{peerkit::error{discovery::discovery_error::timed_out, 5000}, name.timeout}};
    });
    REQUIRE(report.answer);
    CHECK(report.answer->size() == 1);
    CHECK(log.notices.size() == 1);
    CHECK(report.took < 10s);
}
