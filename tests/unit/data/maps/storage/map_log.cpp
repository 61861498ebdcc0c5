// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the order of changes in a log's frames.
#include <peerkit/data/maps/storage/map_log.hpp>

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit::data::detail;

TEST_CASE("a version vector entry follows its records, precedes a mark and does not outlive a release") {
    map_log log{{}, 0};
    log.append({change_kind::raise_version, 0, {.writer = 1, .sequence = 1}}, 1);
    log.append({change_kind::raise_version, 1, {.writer = 1, .sequence = 1}}, 2);
    log.append({change_kind::release_partition, 1}, 3);
    log.append({change_kind::raise_floor, 0}, 4);
    log.append({change_kind::mark_complete, 0}, 5);

    disk_write const first = log.take(1).value();
    CHECK(first.log_position == 4);
    std::vector<change_kind> kinds;
    for (peerkit::byte_reader in{frame_at(first.frames, 0, first.offset).value()}; in.remaining() != 0;)
        kinds.push_back(log_change::read(in).value().kind);
    CHECK(kinds == std::vector{change_kind::release_partition, change_kind::raise_floor, change_kind::raise_version});
    CHECK(log.take(1).value().log_position == 5);
    CHECK(log.queued_bytes() == 0);
    CHECK_FALSE(log.take(1));
}
