// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of requests for network keys and their answers.
#include <peerkit/wire/detail/key_message.hpp>

#include <peerkit/core/limits.hpp>
#include <peerkit/wire/detail/user_message.hpp>
#include <peerkit/wire/error.hpp>

#include <doctest/doctest.h>

#include <array>
#include <vector>

using namespace peerkit;
using wire::key_answer;
using wire::key_ids;
using wire::key_request;
using wire::key_status;

namespace {

std::vector<std::byte> written(key_request const& request) {
    std::array<std::byte, key_request::most> room{};
    byte_writer to{room};
    request.write(to);
    REQUIRE(to);
    return {to.written().begin(), to.written().end()};
}

key_answer const sample{key_status::changed_since, true, {7, 8}, {std::byte{9}}};

} // namespace

TEST_CASE("a request and an answer survive the way, and bytes of later versions are ignored") {
    std::array<std::byte, 255> const sealed{std::byte{1}};
    auto bytes = written({sealed, {3, 4}});
    CHECK(bytes.size() == key_request::most);
    bytes.push_back(std::byte{5});
    auto const request = key_request::parse(bytes);
    REQUIRE(request);
    CHECK(equal(request->keys, sealed));
    CHECK(request->held == key_ids{3, 4});

    auto const encoded = sample.encode();
    std::vector<std::byte> longer{encoded.begin(), encoded.end()};
    longer[0] = std::byte{2};
    longer.push_back(std::byte{5});
    auto const answer = key_answer::parse(longer);
    REQUIRE(answer);
    CHECK(answer->status == sample.status);
    CHECK(answer->stored);
    CHECK(answer->held == sample.held);
    CHECK(answer->address == sample.address);
}

TEST_CASE("requests and answers that end too early, or have no version, are refused") {
    auto request = written({{}, {3, 4}});
    auto answer = sample.encode();
    for (std::size_t size = 0; size < request.size(); ++size)
        CHECK(key_request::parse(byte_view{request}.first(size)).error() == wire::wire_error::truncated);
    for (std::size_t size = 0; size < answer.size(); ++size)
        CHECK(key_answer::parse(byte_view{answer}.first(size)).error() == wire::wire_error::truncated);
    request[0] = answer[0] = std::byte{0};
    CHECK(key_request::parse(request).error() == wire::wire_error::bad_version);
    CHECK(key_answer::parse(answer).error() == wire::wire_error::bad_version);
}

TEST_CASE("a node takes keys that share one with its own, if the operator knew what it had") {
    CHECK(wire::judge({1, 1}, {{}, {1, 1}}, {1, 2}) == key_status::done);
    CHECK(wire::judge({1, 2}, {{}, {1, 2}}, {2, 2}) == key_status::done);
    CHECK(wire::judge({1, 1}, {{}, {1, 1}}, {2, 2}) == key_status::nothing_in_common);
    CHECK(wire::judge({2, 1}, {{}, {1, 1}}, {1, 2}) == key_status::changed_since); // delayed, and overtaken
    CHECK(wire::judge({2, 1}, {{}, {1, 2}}, {2, 1}) == key_status::done);          // repeated
}

TEST_CASE("requests and answers fit datagrams, under a topic that may be used") {
    CHECK(wire::check_topic(wire::keys_topic));
    CHECK(key_request::most <= limits::datagram_payload);
    CHECK(key_answer::size <= limits::datagram_payload);
}
