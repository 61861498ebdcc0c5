// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a partial answer is combined with the previous run's answer.
#include <peerkit/discovery/detail/answers.hpp>

#include "support/scripted_strategy.hpp"

#include <doctest/doctest.h>

namespace {

using peerkit::discovery::detail::extend_answer;
using peerkit_test::crowd;

TEST_CASE("a partial answer adds peers and removes none") { CHECK(extend_answer(crowd(2), crowd(2, 2)) == crowd(3)); }

TEST_CASE("a partial answer without a new address is not delivered") {
    CHECK(extend_answer(crowd(3), crowd(2)).empty());
}

} // namespace
