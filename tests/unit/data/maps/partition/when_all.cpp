// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of joining completions.
#include <peerkit/data/maps/partition/when_all.hpp>

#include <peerkit/data/error.hpp>

#include <doctest/doctest.h>

#include <vector>

TEST_CASE("joined calls complete once, after the last, and with any error") {
    using peerkit::result;
    std::vector<result<void>> outcomes;
    auto const on_done = peerkit::data::detail::when_all(2, [&](result<void> outcome) { outcomes.push_back(outcome); });
    on_done(result<int>{peerkit::fail(peerkit::data::data_error::map_full)});
    CHECK(outcomes.empty());
    on_done(result<void>{});
    REQUIRE(outcomes.size() == 1);
    CHECK(outcomes.front().error() == peerkit::data::data_error::map_full);
}
