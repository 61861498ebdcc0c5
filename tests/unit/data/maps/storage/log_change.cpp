// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the log change format against docs/reference/storage.md.
#include <peerkit/data/maps/storage/log_change.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>

using namespace peerkit::data::detail;

namespace {

std::optional<log_change> decode(peerkit::byte_view encoded) {
    peerkit::byte_reader in{encoded};
    return log_change::read(in);
}

void check_layout(log_change const& change, std::string const& hex) {
    CAPTURE(hex);
    peerkit::byte_sink encoded, round_trip;
    change.write(encoded);
    CHECK(peerkit::to_hex(encoded.bytes()) == hex);
    decode(encoded.bytes()).value().write(round_trip);
    CHECK(peerkit::to_hex(round_trip.bytes()) == hex);
    for (std::size_t size = 0; size < encoded.size(); ++size) CHECK_FALSE(decode(encoded.bytes().first(size)));
}

} // namespace

TEST_CASE("each log change has the documented layout and is rejected if truncated") {
    check_layout({change_kind::store, 1, {{"k"}, "v", 2, 3, 4}}, "0101000000000000000002000000000000000304016b0176");
    check_layout({change_kind::drop, 300, {.key = {"k", true}}}, "02ac0201016b");
    check_layout({change_kind::raise_version, 1, {.writer = 7, .sequence = 300}}, "03010000000000000007ac02");
    check_layout({change_kind::raise_floor, 1, {.timestamp = 9}}, "04010000000000000009");
    check_layout({change_kind::release_partition, 1}, "0501");
    check_layout({change_kind::begin_snapshot}, "0600");
    check_layout({change_kind::end_snapshot}, "0700");
}

TEST_CASE("a log change with an unknown kind or an oversized partition is rejected") {
    CHECK_FALSE(decode(peerkit::as_bytes("\x0b\x01")));
    CHECK_FALSE(decode(peerkit::as_bytes("\x05\x80\x80\x04"))); // 65,536 must not wrap to partition 0
}
