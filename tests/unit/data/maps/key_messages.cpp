// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the single-key messages against docs/internals/wire.md.
#include <peerkit/data/maps/key_messages.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <support/golden_message.hpp>

using namespace peerkit::wire::detail;
using namespace tests::golden;

TEST_CASE("single-key messages have their specified encoding") {
    check_message(read_key_request{"k", true}, "01 016b");
    check_message(read_key_response{}, "00");
    check_message(read_key_response{"v"}, "01 76", {1});
    check_message(write_key_request{7, {"k"}, "v", peerkit::duration{300}}, "0000000000000007 00 ac02 016b 0176");
    check_message(write_key_request{.is_erase = true}, "0000000000000000 01 00 00 00");
    check_message(write_key_request{.allow_fewer = true}, "0000000000000000 02 00 00 00");
    check_message(write_key_request{.is_ephemeral = true}, "0000000000000000 08 00 00 00");
    check_message(write_key_request{0, {"0123456789", true}, "01234567"},
                  "0000000000000000 04 00 0a30313233343536373839 083031323334353637");

    map_record const record{.key = {"k"}, .value = "v", .timestamp = 1, .writer = 2, .sequence = 3};
    std::string const record_hex = "00 0000000000000001 0000000000000002 03 016b 0176";
    check_message(record, record_hex);
    check_message(fetch_record_request{{"k"}}, "00 016b");
    check_message(fetch_record_response{}, "00 00");
    check_message(fetch_record_response{record, {{2, 3}}}, "01" + record_hex + "01 0000000000000002 03");
}

TEST_CASE("single-key requests with out-of-range fields are rejected") {
    std::string const longest_key(map_key::max_size, 'k');
    CHECK(parses(read_key_request{longest_key}));
    CHECK_FALSE(parses(read_key_request{longest_key + 'k'}));
    CHECK_FALSE(parses(fetch_record_request{{"too short", true}}));
    CHECK_FALSE(parses(write_key_request{.ttl = peerkit::duration{-1}}));
    CHECK_FALSE(parses(write_key_request{.value = std::string(map_record::max_value_size + 1, 'v')}));
}

TEST_CASE("a fetched record displaces a version vector that does not fit") {
    std::string const value(map_record::max_value_size, 'v');
    fetch_record_response response{map_record{.value = value, .sequence = 1}};
    for (std::uint64_t writer = 1; writer <= 1'000; ++writer) response.versions[writer] = 1;
    auto const bytes = encode(response);
    auto const parsed = fetch_record_response::parse(bytes).value();
    CHECK(parsed.record.value().value == value);
    CHECK(parsed.versions.empty());
}

TEST_CASE("a batch has 1 to 128 calls, which are parsed independently") {
    peerkit::byte_sink out;
    call_batch_request::append(out, unhex("00"));
    call_batch_request::append(out, encode(read_key_request{"k"}));
    auto const bytes = out.take();
    CHECK(bytes == unhex("01 00 03 00016b"));
    check_truncation<call_batch_request>(bytes, {2});

    std::vector<bool> is_valid;
    call_batch_request::parse(bytes).value().for_each<read_key_request>(
        [&](std::size_t, auto const& call) { is_valid.push_back(call.has_value()); });
    CHECK(is_valid == std::vector{false, true});
    CHECK(call_batch_request::parse(std::vector<std::byte>(128)));
    CHECK_FALSE(call_batch_request::parse(std::vector<std::byte>(129)));
}

TEST_CASE("a batch response has at most one result per call") {
    peerkit::byte_sink out;
    call_batch_response::append(out, 1, read_key_response{"v"});
    call_batch_response::append_envelope(out, 0, encode(response_envelope{.status = 14}));
    auto const bytes = out.take();
    CHECK(bytes == unhex("01 03 000176 00 02 0e00"));
    check_truncation<call_batch_response>(bytes, {0, 5}, 2U);
    CHECK(call_batch_response::parse(bytes, 2));
    CHECK_FALSE(call_batch_response::parse(bytes, 1));
    CHECK_FALSE(call_batch_response::parse(unhex("00 01 00 00 01 00"), 2));
}

TEST_CASE("the messages about a counter's totals have the documented encoding") {
    std::string const version = "0000000000000001 0000000000000002 0000000000000003";
    check_message(write_key_request{.base = total_version{1, 2, 3}}, "0000000000000000 10 00 00 00" + version);
    check_message(list_totals_request{"k", 7, 8}, "016b 0000000000000007 0008");
    CHECK_FALSE(parses(list_totals_request{.limit = list_totals_request::max_limit + 1}));
    CHECK(encode(list_totals_response{{{7, 8, true, {1, 2, 3}}}}) ==
          unhex("0000000000000007 0000000000000008 01" + version));
    CHECK_FALSE(list_totals_response::parse(unhex(version)));
    CHECK(total_response::parse(unhex("00" + version)).stored.value().sequence == 3);
    CHECK(total_response::parse(encode(total_response{.is_base_erased = true})).is_base_erased);
    CHECK_FALSE(total_response::parse({}).is_base_erased); // from release 0.2
}
