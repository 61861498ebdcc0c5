// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which move constructors a policy may have.
#include <peerkit/core/detail/moves_safely.hpp>

#include <doctest/doctest.h>

#include <list>
#include <map>
#include <mutex>

TEST_CASE("a policy may contain a map or a list with every standard library, but must be movable") {
    struct with_containers {
        std::map<int, int> map;
        std::list<int> list;
    };
    CHECK(peerkit::detail::moves_safely<with_containers>);
    CHECK_FALSE(peerkit::detail::moves_safely<std::mutex>);
}
