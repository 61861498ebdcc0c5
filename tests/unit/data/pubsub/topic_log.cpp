// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the publisher's retransmission queue.
#include <peerkit/data/pubsub/topic_log.hpp>

#include <doctest/doctest.h>

#include <string>

using peerkit::data::detail::topic_log;

TEST_CASE("subscribers at different positions in a chunk get batches with the same end") {
    topic_log log{{}};
    std::string const payload(1'000, 'p');
    log.append("a", peerkit::as_bytes(payload), {});
    auto const second = log.end();
    for (int i = 0; i < 100; ++i) log.append("a", peerkit::as_bytes(payload), {});
    CHECK(log.batch_at({}).end < log.end());
    CHECK(log.batch_at(second).end == log.batch_at({}).end);
}

TEST_CASE("a batch begins after evicted messages") {
    topic_log log{{5, 50}};
    log.append("", {}, {});
    log.drop_oldest();
    CHECK(log.batch_at({5, 50}).begin.sequence == 6);
    CHECK(log.size() == 0);
}
