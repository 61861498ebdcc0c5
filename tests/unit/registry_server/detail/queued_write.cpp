// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the stored form of writes that a replica forwards to the root.
#include <peerkit/registry_server/detail/queued_write.hpp>

#include "support/registrants.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit;
using namespace peerkit::registry;
using tests::full_registration;
using tests::registrant;

TEST_CASE("a registration survives being stored, but for what was only needed to check it") {
    registration asked = full_registration();
    registrant{1}.prove(asked, challenge_bytes{std::byte{1}});
    asked.name = "node1";
    queued_write const write{3, asked};
    auto const read = queued_write::decode(3, write.encode());
    REQUIRE(read);
    auto const& back = std::get<registration>(read->what);
    CHECK(back.record == asked.record);
    CHECK(back.domain == asked.domain);
    CHECK(back.registry == asked.registry);
    CHECK(back.found_by == asked.found_by);
    CHECK(back.lease == asked.lease);
    CHECK_FALSE(back.challenge);
    CHECK(back.proof.empty());
    CHECK(read->number == 3);
}

TEST_CASE("a deregistration survives being stored") {
    queued_write const write{4, deregistration{registrant{2}.id(), tests::lease_number(9)}};
    auto const read = queued_write::decode(4, write.encode());
    REQUIRE(read);
    CHECK(read->id() == registrant{2}.id());
    CHECK(read->lease() == tests::lease_number(9));
}

TEST_CASE("cut or longer bytes are refused") {
    for (queued_write const& write :
         {queued_write{1, full_registration()}, queued_write{2, deregistration{registrant{2}.id(), {}}}}) {
        auto const bytes = write.encode();
        for (std::size_t size = 0; size < bytes.size(); ++size) {
            CAPTURE(size);
            auto const read = queued_write::decode(1, byte_view{bytes}.first(size));
            REQUIRE_FALSE(read);
            CHECK(read.error() == registry_error::malformed);
        }
        auto longer = bytes;
        longer.push_back({});
        CHECK_FALSE(queued_write::decode(1, longer));
        auto other = bytes;
        other[0] = std::byte{9};
        CHECK_FALSE(queued_write::decode(1, other));
    }
}

TEST_CASE("stored texts longer than a registration may have are refused") {
    auto const stored = [](std::size_t domain, std::size_t registry, std::size_t found_by) {
        registration asked = full_registration();
        asked.domain.assign(domain, 'd');
        asked.registry.assign(registry, 'r');
        asked.found_by.assign(found_by, 'f');
        return queued_write{1, asked}.encode();
    };
    CHECK(queued_write::decode(1, stored(max_domain, max_registry_text, max_found_by)));
    CHECK_FALSE(queued_write::decode(1, stored(max_domain + 1, 0, 0)));
    CHECK_FALSE(queued_write::decode(1, stored(0, max_registry_text + 1, 0)));
    CHECK_FALSE(queued_write::decode(1, stored(0, 0, max_found_by + 1)));
}
