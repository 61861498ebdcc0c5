// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a request that completes through a plain callback.
#include <peerkit/node/io/callback_operation.hpp>

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit;

TEST_CASE("the callback gets only the first outcome") {
    std::vector<net::member_answer> outcomes;
    net::detail::callback_operation request{node_id{},
                                            [&](net::member_answer const& outcome) { outcomes.push_back(outcome); }};
    request.cancel();
    request.finish({});
    REQUIRE(outcomes.size() == 1);
    CHECK(outcomes[0].answer.error() == net::net_error::cancelled);
}
