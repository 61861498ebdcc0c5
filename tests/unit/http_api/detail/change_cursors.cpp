// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the cursors of GET /changes.
#include <peerkit/http_api/detail/change_cursors.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>

using peerkit::net::detail::change_cursors;

TEST_CASE("clients share a cursor while nothing changes, and it lives as long as they ask for it") {
    change_cursors cursors{1};
    peerkit::time_point const start{};
    std::string const cursor = cursors.issue({}, start);
    CHECK(cursors.issue({}, start + change_cursors::lifetime) == cursor);
    cursors.expire(start + (2 * change_cursors::lifetime));
    CHECK(cursors.find(cursor) != nullptr);
    cursors.expire(start + (3 * change_cursors::lifetime));
    CHECK(cursors.find(cursor) == nullptr);
}

TEST_CASE("the oldest cursor gives way at the limit, and those of another run are unknown") {
    change_cursors cursors{1};
    std::string const first = cursors.issue({}, {});
    CHECK(cursors.find(change_cursors{2}.issue({}, {})) == nullptr);
    for (std::size_t i = 1; i <= change_cursors::capacity; ++i) {
        CHECK(cursors.find(first) != nullptr);
        (void)cursors.issue({.members = {}, .candidates_hash = i}, {});
    }
    CHECK(cursors.find(first) == nullptr);
}
