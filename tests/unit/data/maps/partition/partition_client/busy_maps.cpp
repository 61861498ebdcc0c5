// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Several busy maps share a node's request slots.
#include <peerkit/data/maps/partition/partition_client.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using namespace peerkit;

TEST_CASE("the writes of ten busy maps leave room for their own replication") {
    using maps = std::vector<net::partitioned_map>;
    tests::data_cluster<maps> c{3, [](net::node_base& self, tests::node_index) {
                                    auto opened = std::make_unique<maps>();
                                    for (int i = 0; i < 10; ++i)
                                        opened->push_back(
                                            net::or_throw(net::partitioned_map::open(self, std::to_string(i))));
                                    return opened;
                                }};
    std::string const value(17'000, 'v'); // too large to share a batch
    std::size_t started = 0, succeeded = 0;
    for (tests::node_index i = 0; i < 3; ++i) {
        for (net::partitioned_map& map : c.apps[i]) {
            for (int key = 0; key < 60; ++key, ++started)
                map.set(std::to_string(key), value, [&](result<void> outcome) { succeeded += outcome ? 1U : 0U; });
        }
    }
    CHECK(c.eventually([&] { return succeeded == started; }, 4s));
}
