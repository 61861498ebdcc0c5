// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the listing and watch messages against docs/internals/wire.md.
#include <peerkit/data/maps/scan_messages.hpp>

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <support/golden_message.hpp>

using namespace peerkit::wire::detail;
using namespace tests::golden;

TEST_CASE("listing and watch requests have their specified encoding") {
    check_message(list_keys_request{7, "a", "ab", 300}, "0000000000000007 0161 026162 ac02");
    check_message(poll_changes_request{watch_step::poll, 3, 4}, "00 03 04");
    check_message(poll_changes_request{watch_step::open, 3, 4, 5, 6, "a"},
                  "01 03 04 0000000000000005 0000000000000006 0161");
    check_message(poll_changes_request{watch_step::close, 3, 4}, "02 03 04");
    check_message(wake_watcher_request{300}, "ac02");
}

TEST_CASE("listing and watch requests with out-of-range fields are rejected") {
    CHECK_FALSE(parses(list_keys_request{.limit = 0}));
    CHECK_FALSE(parses(poll_changes_request{watch_step{3}}));
    CHECK_FALSE(parses(poll_changes_request{.step = watch_step::open, .prefix = std::string(1'025, 'k')}));
}

TEST_CASE("a key page has its specified encoding") {
    key_page_builder builder{peerkit::byte_sink{}};
    REQUIRE(builder.add("a", "v"));
    REQUIRE(builder.add("b", std::nullopt));
    auto const bytes = builder.finish(true);
    CHECK(bytes == unhex("01 0161 0176 00 0162 01"));
    check_truncation<key_page>(bytes, {6}, "", ""); // at 6 bytes, the second entry's flag reads as `has_more`

    auto const page = key_page::parse(bytes, "", "").value();
    CHECK(page.entries.at(0).value == "v");
    CHECK(page.entries.at(1).key == "b");
    CHECK_FALSE(page.entries.at(1).value);
    CHECK(page.has_more);
}

TEST_CASE("the largest key and value fill a page") {
    std::string const key(1'024, 'k');
    std::string const value(60'000, 'v');
    peerkit::byte_sink envelope;
    response_envelope{}.write(envelope);
    key_page_builder builder{std::move(envelope)};
    REQUIRE(builder.add(key, value));
    CHECK_FALSE(builder.add(key, ""));
    auto const bytes = builder.finish(true);
    CHECK(key_page::parse(response_envelope::parse(bytes).value().body, "", "").value().entries.at(0).value == value);
}

TEST_CASE("a page that does not advance the scan or leaves its prefix is rejected") {
    auto const page_of = [](std::vector<std::string> const& keys, bool has_more = false) {
        key_page_builder builder{peerkit::byte_sink{}};
        for (std::string const& key : keys) REQUIRE(builder.add(key, std::nullopt));
        return key_page::parse(builder.finish(has_more), "a", "ab");
    };
    CHECK(page_of({"ab", "ac"}, true));
    CHECK_FALSE(page_of({}, true));
    CHECK_FALSE(page_of({"aa"}));
    CHECK_FALSE(page_of({"ac", "ac"}));
    CHECK_FALSE(page_of({"b"}));
}
