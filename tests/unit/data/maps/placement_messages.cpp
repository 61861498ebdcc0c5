// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the placement and handoff messages against docs/internals/wire.md.
#include <peerkit/data/maps/placement_messages.hpp>

#include <doctest/doctest.h>

#include <vector>

#include <support/golden_message.hpp>

using namespace peerkit::wire::detail;
using namespace tests::golden;

TEST_CASE("placement messages have their specified encoding") {
    check_message(placement_entry{8, 2, 100, true, "z"}, "08 02 64 01 017a");
    check_message(survey_request{7, 5, {{1'023, 9}}}, "0000000000000007 0000000000000005 ff07 0000000000000009", {16});
    static_assert(static_cast<int>(survey_request::kind) == 14);
}

TEST_CASE("placement messages with out-of-range fields are rejected") {
    CHECK_FALSE(parses(placement_entry{.replication_factor = 9, .write_quorum = 1}));
    CHECK_FALSE(parses(placement_entry{.replication_factor = 2, .write_quorum = 0}));
    CHECK_FALSE(parses(placement_entry{.replication_factor = 2, .write_quorum = 3}));
    CHECK_FALSE(parses(placement_entry{.replication_factor = 2, .write_quorum = 2, .weight = 101}));
    CHECK_FALSE(parses(survey_request{.merged = {{partition_count, 1}}}));
    CHECK(parses(survey_request{.merged = std::vector<partition_fingerprint>(partition_count)}));
    CHECK_FALSE(parses(survey_request{.merged = std::vector<partition_fingerprint>(partition_count + 1)}));
}
