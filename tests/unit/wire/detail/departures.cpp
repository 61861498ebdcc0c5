// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The encoding of `departures` messages.
#include <peerkit/wire/detail/departures.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

using namespace peerkit;
using wire::detail::departed_member;
using wire::detail::departures_view;
using wire::detail::id_range;

namespace {

std::vector<std::byte> body_of(id_range range, std::vector<departed_member> const& members) {
    std::array<std::byte, 2000> buffer{};
    wire::packet_writer packet{buffer};
    REQUIRE(departures_view::write(packet, departures_view::kind::question, range, members));
    byte_view const body = packet.written().subspan(wire::message_head);
    return {body.begin(), body.end()};
}

} // namespace

TEST_CASE("departed members and range sums are read as they were written") {
    auto const body = body_of({8, 0xab}, {{short_id{7}, 9, 5, 3600, 0xdeadbeef}});
    auto const list = departures_view::parse(body);
    REQUIRE(list);
    REQUIRE(list->size() == 1);
    CHECK(list->range().bits == 8);
    CHECK(list->range().prefix == 0xab);
    departed_member const member = (*list)[0];
    CHECK((member.key == short_id{7} && member.incarnation == 9 && member.flags == 5));
    CHECK((member.age == 3600 && member.entries == 0xdeadbeef));

    std::array<std::byte, 100> buffer{};
    wire::packet_writer packet{buffer};
    REQUIRE(departures_view::write(packet, {}, {1, 2, 3}));
    auto const sums = departures_view::parse(packet.written().subspan(wire::message_head));
    REQUIRE(sums);
    CHECK((sums->size() == 0 && sums->sum(2) == 3 && sums->sum(15) == 0));
    CHECK_FALSE(departures_view::write(packet, {}, {}));
}

TEST_CASE("a malformed list of departed members is refused") {
    departed_member const valid{short_id{7}, 9};
    CHECK_FALSE(departures_view::parse(body_of({3, 0}, {valid})));
    CHECK_FALSE(departures_view::parse(body_of({36, 0}, {valid})));
    CHECK_FALSE(departures_view::parse(body_of({4, 16}, {valid})));
    CHECK_FALSE(departures_view::parse(body_of({}, {{short_id{7}, 0}})));
    CHECK_FALSE(departures_view::parse(body_of({}, {{short_id{7}, limits::last_incarnation}})));
    CHECK_FALSE(departures_view::parse(body_of({}, std::vector(departures_view::max_members + 1, valid))));
    auto const body = body_of({}, {valid});
    for (std::size_t size = 0; size < body.size(); ++size)
        CHECK(departures_view::parse(byte_view{body}.first(size)).has_value() == (size == departures_view::head));
}

TEST_CASE("each id in a range lies in exactly one of its parts") {
    seeded_rng rng{1};
    for (int round = 0; round < 200; ++round) {
        short_id const key{rng()};
        for (id_range range; range.bits < id_range::max_bits; range = range.part(range.part_of(key))) {
            for (unsigned part = 0; part < id_range::parts; ++part)
                REQUIRE(range.part(part).contains(key) == (part == range.part_of(key)));
        }
    }
}
