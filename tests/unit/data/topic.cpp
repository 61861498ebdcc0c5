// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the limits of topics.
#include <peerkit/data/topic.hpp>

#include <doctest/doctest.h>

#include <string>

#include <support/data_clusters.hpp>

TEST_CASE("a message of the greatest size arrives, with a topic of the greatest length") {
    tests::topic_cluster c{2};
    std::string const& payload = c.next(peerkit::data::most_message);
    c.runs.call(0, [&](auto& run) {
        REQUIRE(run.topics->publish_now("t/" + std::string(61, 'x'), peerkit::as_bytes(payload)));
    });
    CHECK(c.has_all(1));
}
