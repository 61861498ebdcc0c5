// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of questions to many members; unit/http_api/node_api.cpp has those with answers.
#include <peerkit/http_api/detail/member_survey.hpp>

#include "unit/net/http_bench.hpp"

#include <doctest/doctest.h>

#include <memory>

using namespace net_test;

TEST_CASE("a question to no member ends at once") {
    http_bench b;
    http_client one{b};
    one.ask("/stream");
    REQUIRE(one.sees("begin|"));
    auto const by = std::make_shared<peerkit::net::node_ref>();
    std::make_shared<peerkit::net::member_survey>(by, peerkit::gossip::member_snapshot{}, peerkit::net::member_choice{},
                                                  peerkit::net::member_survey::question{"t", "", 1s},
                                                  std::move(b.streams.front()))
        ->begin();
    CHECK(one.sees_end());
    CHECK(one.got.ends_with("{\"asked\":0,\"answered\":0}\n\r\n0\r\n\r\n"));
}
