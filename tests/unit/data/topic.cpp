// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of pub/sub limits.
#include <peerkit/data/topic.hpp>

#include <doctest/doctest.h>

#include <string>

#include <support/data_clusters.hpp>

TEST_CASE("a maximum-size message with a maximum-length topic is delivered") {
    tests::topic_cluster c{2};
    std::string const& payload = c.next_payload(peerkit::data::most_message);
    REQUIRE(c.topics(0).publish_now("t/" + std::string(61, 'x'), payload));
    CHECK(c.has_all(1));
}
