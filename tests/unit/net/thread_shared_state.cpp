// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A shared state on nodes that have their own threads.
#include <peerkit/net/thread_shared_state.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "unit/net/threads.hpp"

using namespace net_test;
using peerkit::net::thread_shared_state;

namespace {

struct high_score {
    std::atomic<int> best = 0;

    [[nodiscard]] std::string local_state() const { return std::to_string(best); }
    void merge(peerkit::byte_view other) {
        best = std::max<int>(best, std::stoi(std::string{peerkit::as_text(other)}));
    }
};

} // namespace

TEST_CASE("replicas on node threads sync and publish without poll, and outlive their nodes") {
    high_score first, second;
    first.best = 7;
    auto s = std::make_unique<pair_of_threads>();
    auto a = thread_shared_state::open(s->a, "score", first).value();
    REQUIRE(a.wait_ready(patience));
    auto b = thread_shared_state::open(s->b, "score", std::ref(second)).value();
    REQUIRE(b.wait_ready(patience));
    CHECK(second.best == 7);
    CHECK(b.publish("best", "9"));
    CHECK(becomes_true([&] { return first.best == 9; }));
    s.reset();
    CHECK(a.publish("best", "10").error() == peerkit::net::net_error::stopped);
}
