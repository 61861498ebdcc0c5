// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the snapshot that is read without a lock.
#include <peerkit/node/io/atomic_snapshot.hpp>

#include <doctest/doctest.h>

#include <memory>
#include <thread>
#include <utility>

TEST_CASE("a loaded snapshot is unaffected by later stores") {
    peerkit::net::detail::atomic_snapshot<int> value;
    auto const before = value.load();
    value.store(std::make_shared<int const>(7));
    CHECK(*before == 0);
    CHECK(*value.load() == 7);
}

TEST_CASE("a reader on another thread sees snapshots in the order they were stored") {
    constexpr int last = 20'000;
    peerkit::net::detail::atomic_snapshot<int> value;
    std::jthread const writer{[&] {
        for (int next = 1; next <= last; ++next) value.store(std::make_shared<int const>(next));
    }};
    bool in_order = true;
    for (int seen = 0; seen != last;) {
        int const now = *value.load();
        if (now < std::exchange(seen, now)) in_order = false;
    }
    CHECK(in_order);
}
