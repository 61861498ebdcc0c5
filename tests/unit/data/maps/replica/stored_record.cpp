// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of records in memory.
#include <peerkit/data/maps/replica/stored_record.hpp>

#include <doctest/doctest.h>

#include <string>

TEST_CASE("a stored record has its own copy of key and value") {
    std::string key = "key", value = "value";
    auto const stored = peerkit::data::detail::stored_record::copy_of({{key}, value, 1, 2, 3, 4, false, true});
    key = value = "...";
    auto const view = stored->view();
    CHECK(view.key.text == "key");
    CHECK(view.value == "value");
    CHECK(view.deadline == 4);
    CHECK(view.is_ephemeral);
}
