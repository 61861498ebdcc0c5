// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the message with the number of a node's broadcasts.
#include <peerkit/wire/detail/tally.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

using namespace peerkit;
using wire::wire_error;
using wire::detail::tally;

namespace {

std::vector<std::byte> body_of(tally const& what) {
    std::vector<std::byte> room(wire::message_head + tally::size);
    wire::packet_writer packet{room};
    what.write(packet);
    return {room.begin() + wire::message_head, room.end()};
}

} // namespace

TEST_CASE("a tally is read as it was written, also with fields of a later version") {
    seeded_rng rng{1};
    for (std::size_t added = 0; added < 100; ++added) {
        std::uint64_t const last = 1 + rng() / 4;
        tally const written{rng(), 1 + rng() / 4, uniform(rng, last + 1), last};
        auto body = body_of(written);
        body.resize(body.size() + added);
        CHECK(tally::parse(body).value() == written);
    }
}

TEST_CASE("a tally that no node can have made is refused") {
    auto const problem = [](byte_view body) {
        auto const read = tally::parse(body);
        REQUIRE_FALSE(read);
        return read.error();
    };
    CHECK(problem(std::vector<std::byte>(tally::size - 1)) == wire_error::truncated);
    CHECK(problem(body_of({.session = 0, .last = 1})) == wire_error::reserved_incarnation);
    CHECK(problem(body_of({.session = 1, .last = limits::incarnation})) == wire_error::reserved_incarnation);
    CHECK(problem(body_of({.session = 1, .before = 2, .last = 1})) == wire_error::not_canonical);
}
