// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the indexes of gossip::detail::connection_table.
#include <peerkit/gossip/connections/connection_table.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>

#include <support/part_stage.hpp>

using namespace peerkit;
using gossip::detail::stream_state;

TEST_CASE("lookups and the next deadline agree with a scan while hundreds of connections open and close") {
    tests::part_stage<> s;
    REQUIRE(s.started);
    seeded_rng rng{1};
    auto const random_partner = [&] { return static_cast<short_id>(1 + rng() % 300); };
    s.use([&](auto& node) {
        auto& table = node.connections();
        for (int step = 0; step < 2000; ++step) {
            stream_state& added = table.add(node, {}, std::chrono::milliseconds{1 + rng() % 100'000});
            added.partner = random_partner();
            if (rng() % 4 != 0) table.share(added);
            if (rng() % 2 == 0) {
                gossip::stream_id const closed = table.all()[rng() % table.all().size()].id;
                table.drop(node, closed, std::nullopt, false);
                REQUIRE(table.find(closed) == nullptr);
            }

            short_id const partner = random_partner();
            stream_state const* newest = nullptr;
            time_point earliest = never;
            for (stream_state const& open : table.all()) {
                if (open.is_shared() && open.partner == partner && (newest == nullptr || open.id > newest->id))
                    newest = &open;
                earliest = std::min(earliest, open.deadline);
            }
            REQUIRE(table.shared_with(partner) == newest);
            REQUIRE(table.next() == earliest);
        }
        REQUIRE(table.all().size() > 768);
        for (stream_state const& open : table.all()) REQUIRE(table.find(open.id) == &open);
        while (!table.all().empty()) table.drop(node, table.all()[0].id, std::nullopt, false);
        CHECK(table.next() == never);
    });
}
