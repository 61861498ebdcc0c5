// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of changes that wait for a disk: the same sum, and no more than it takes.
#include <peerkit/registry_server/detail/change_backlog.hpp>

#include <peerkit/core/rng.hpp>

#include "support/registrants.hpp"
#include "support/registry_disk.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

using namespace peerkit;
using namespace peerkit::registry;
using tests::registrant;
using tests::registry_disk;

namespace {

constexpr std::uint64_t nodes = 20;

/// What a registry may tell its disk next, of few nodes.
struct storyteller {
    seeded_rng rng{1};
    std::uint64_t epoch = 1, version = 0, floor = 0, write = 0;
    std::vector<node_row> rows{};

    storyteller() {
        for (std::uint64_t n = 0; n < nodes; ++n) rows.push_back(registrant{n}.row());
    }
    durable_change next() {
        node_row row = rows[rng() % nodes];
        switch (rng() % 64) {
        case 0: return version = floor = 0, table_reset{++epoch};
        case 1: return floor = version, table_at{epoch, version, floor, epoch % 2 == 0};
        case 2: return table_at{epoch, version, floor};
        case 3: return write_queued{++write, {std::byte{1}}};
        case 4: return write_queued{write, {std::byte{2}}};
        case 6: return port_moved{static_cast<std::uint16_t>(rng() % 5)};
        case 5: return write_done{write > 3 ? write - rng() % 3 : write};
        default: break;
        }
        if (rng() % 4 == 0) return row_touched{row.id, static_cast<std::int64_t>(rng() % 1'000), 1, 1};
        row.version = ++version;
        if (rng() % 2 == 0) return row_put{std::move(row)};
        tombstone gone = tombstone::of(row, 5);
        gone.version = version;
        return row_removed{std::move(gone)};
    }
};

bool same(registry_disk const& a, registry_disk const& b) {
    auto const same_writes = [](auto const& x, auto const& y) {
        return x.first == y.first && x.second.bytes == y.second.bytes;
    };
    return a.epoch == b.epoch && a.version == b.version && a.floor == b.floor && a.follows == b.follows &&
           a.port == b.port && a.rows == b.rows && a.removed == b.removed &&
           std::equal(a.queue.begin(), a.queue.end(), b.queue.begin(), b.queue.end(), same_writes);
}

} // namespace

TEST_CASE("whatever a registry does while its disk is away, it is told no more than it needs, and ends up the same") {
    storyteller story;
    registry_disk told, there;
    for (int round = 0; round < 20; ++round) {
        change_backlog backlog;
        for (std::uint64_t i = 0, end = story.rng() % 20'000; i < end; ++i) {
            durable_change change = story.next();
            told.store(change);
            if (i % 3 == 0) {
                change_backlog more;
                more.add(std::move(change));
                backlog.add(std::move(more));
            } else {
                backlog.add(std::move(change));
            }
            REQUIRE(backlog.all().size() <= change_backlog::least);
        }
        for (durable_change const& change : backlog.all()) there.store(change);
        REQUIRE(same(told, there));
    }
}

TEST_CASE("few changes are kept as they came") {
    change_backlog backlog;
    for (int i = 0; i < 100; ++i) backlog.add(write_done{1});
    CHECK(backlog.all().size() == 100);
    backlog.clear();
    CHECK(backlog.empty());
}
