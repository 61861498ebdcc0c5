// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the map record format.
#include <peerkit/data/maps/map_record.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

using peerkit::wire::detail::map_record;

namespace {

std::vector<std::byte> encoded(map_record const& version) {
    peerkit::byte_sink out;
    version.write(out);
    return out.take();
}
bool is_readable(peerkit::byte_view bytes) { return map_record::parse(bytes).has_value(); }

} // namespace

TEST_CASE("a map record has the documented layout") {
    map_record const version{{"k"}, "v", 2, 3, 300, 4, false, true};
    CHECK(peerkit::to_hex(encoded(version)) == "0a00000000000000020000000000000003ac020000000000000004016b0176");
}

TEST_CASE("a truncated map record is rejected") {
    auto const bytes = encoded({{"key"}, "value", 2, 3, 4, 5});
    REQUIRE(is_readable(bytes));
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK_FALSE(is_readable(peerkit::byte_view{bytes}.first(size)));
}

TEST_CASE("a map record with inconsistent or out-of-range fields is rejected") {
    CHECK_FALSE(is_readable(encoded({{"no sequence"}, "", 1, 1, 0})));
    CHECK_FALSE(is_readable(encoded({{"max timestamp"}, "", ~std::uint64_t{0}, 1, 1})));
    CHECK_FALSE(is_readable(encoded({{"erased"}, "with a value", 1, 1, 1, 1, true})));
    CHECK_FALSE(is_readable(encoded({{"short", true}, "12345678", 1, 1, 1})));
}
