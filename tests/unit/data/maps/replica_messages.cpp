// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the anti-entropy and acknowledgement messages against docs/internals/wire.md.
#include <peerkit/data/maps/replica_messages.hpp>

#include <peerkit/core/limits.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

using namespace peerkit::wire::detail;
using peerkit::byte_sink;
using peerkit::byte_view;
using peerkit::to_hex;

namespace {

using words = std::vector<std::uint64_t>;

/// The hex form of a `u64` below 16.
std::string word(char digit) { return std::string(15, '0') + digit; }
/// The hex form of `subrange_sums{9}`.
std::string sums_hex() { return word('9') + std::string(240, '0'); }

std::vector<std::byte> encode(auto const& message) {
    byte_sink out;
    message.write(out);
    return out.take();
}

/// Checks the bytes, a round trip, and that a truncated message parses only at `valid_sizes`.
template <typename Message, typename... Context>
void check_layout(Message const& message, std::string const& hex, std::set<std::size_t> const& valid_sizes,
                  Context... context) {
    auto const encoded = encode(message);
    CHECK(to_hex(encoded) == hex);
    CHECK(to_hex(encode(Message::parse(encoded, context...).value())) == hex);
    for (std::size_t size = 0; size < encoded.size(); ++size) {
        CAPTURE(size);
        CHECK(Message::parse(byte_view{encoded}.first(size), context...).has_value() == valid_sizes.contains(size));
    }
}

} // namespace

TEST_CASE("open_sync messages have the documented layout") {
    check_layout(open_sync_request{300, 1, 2, 3, {4}}, "ac02" + word('1') + word('2') + "03" + word('4'), {});

    std::vector<bool> differs(9);
    differs[1] = differs[8] = true;
    open_sync_response const response{{.is_catching_up = true}, 1, 2, 3, 4, 5, 6, differs, {{7, 8}}, subrange_sums{9}};
    std::string const required =
        "02" + word('1') + word('2') + "03" + word('4') + "0506" + "0201" + "01" + word('7') + "08";
    check_layout(response, required + sums_hex(), {required.size() / 2}, differs.size());
}

TEST_CASE("an open_sync request has at most 1,024 buckets") {
    CHECK(open_sync_request::parse(encode(open_sync_request{.bucket_sums = words(1'024)})));
    CHECK_FALSE(open_sync_request::parse(encode(open_sync_request{.bucket_sums = words(1'025)})));
}

TEST_CASE("a sync_ranges request has the documented layout") {
    sync_ranges_request const request{1, 2, {{.wants_sums = true}, {.range = hash_range{}.subrange(3), .ids = {5}}}};
    check_layout(request, "01" + word('2') + "000000" + "30c00102" + word('5'), {9, 12});
}

TEST_CASE("a sync_ranges request is limited in its ranges, ids and queries") {
    auto const parse = [](range_query const& query, std::size_t count = 1) {
        return sync_ranges_request::parse(encode(sync_ranges_request{.queries = std::vector(count, query)}));
    };
    CHECK_FALSE(parse({.range = {2, 1}}));
    CHECK(parse({.range = {0, 255}, .wants_sums = true}));
    CHECK_FALSE(parse({.range = {0, 254}, .wants_sums = true}));
    CHECK(parse({.ids = words(511)}));
    CHECK_FALSE(parse({.ids = words(512)}));
    CHECK(parse({}, 257).value().queries.size() == 256);
}

TEST_CASE("a sync_ranges response has the documented layout") {
    std::vector<range_query> const queries{{.wants_sums = true}, {.ids = {1, 2}}};
    map_record const version{{"k"}, "v", 1, 2, 3};
    std::vector<bool> const server_has{false, true};
    byte_sink out;
    sync_ranges_builder builder{out, 5};
    builder.add_sums({9});
    std::size_t const first_result_end = out.size();
    REQUIRE(builder.add_record(queries[1], version));
    builder.end_records(7, server_has);
    CHECK(to_hex(out.bytes()) == "05" + sums_hex() + to_hex(encode(version)) + "ff00" + word('7') + "02");

    auto const response = sync_ranges_response::parse(out.bytes(), queries).value();
    CHECK(response.floor == 5);
    CHECK(response.results.at(0).sums == subrange_sums{9});
    CHECK(response.results.at(1).records.at(0).id() == version.id());
    CHECK(response.results.at(1).resume_at == 7U);
    CHECK(response.results.at(1).server_has == server_has);
    for (std::size_t size = 0; size < out.size(); ++size)
        CHECK(sync_ranges_response::parse(out.bytes().first(size), queries).has_value() == (size == first_result_end));
}

TEST_CASE("a sync_ranges response must make progress and resume within the range") {
    std::vector<range_query> const queries{{.range = {10, 20}}};
    for (std::uint64_t const resume_at : {9U, 10U, 11U, 20U, 21U}) {
        byte_sink out;
        sync_ranges_builder{out, 0}.end_records(resume_at, {});
        CHECK(sync_ranges_response::parse(out.bytes(), queries).has_value() == (resume_at == 11 || resume_at == 20));
    }
}

TEST_CASE("a full sync_ranges response fits in a payload") {
    range_query const query{.ids = words(range_query::max_ids)};
    byte_sink out;
    sync_ranges_builder builder{out, 0};
    while (builder.add_record(query, {{"k"}, "v", 1, 2, 3})) REQUIRE(out.size() < peerkit::limits::payload);
    builder.end_records(1, std::vector<bool>(query.ids.size()));
    CHECK(out.size() <= peerkit::limits::payload);
    CHECK_FALSE(builder.has_room());
}

TEST_CASE("ack_writes messages have the documented layout") {
    check_layout(ack_writes_request{7, 300}, word('7') + "ac02", {});
    check_layout(ack_writes_response{300}, "ac02", {});
}
