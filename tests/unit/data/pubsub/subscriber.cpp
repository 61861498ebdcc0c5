// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of batch deduplication, validation and forwarding.
#include <peerkit/data/pubsub/subscriber.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <support/lone_host.hpp>

using namespace peerkit::data::detail;
using peerkit::data::data_error;

namespace {

struct lone_subscriber {
    lone_subscriber() { REQUIRE(receiver.add("t/")); }

    /// Messages with the topic "t/a", whose payload is their number.
    [[nodiscard]] static bytes messages(std::uint64_t first, std::uint64_t count, std::string_view suffix = "a") {
        peerkit::byte_sink encoded;
        for (std::uint64_t i = first; i < first + count; ++i)
            msg::write_message(encoded, suffix, peerkit::as_bytes(std::to_string(i)));
        return encoded.take();
    }
    void receive(msg::batch_request batch, bytes const& body) {
        batch.messages = body;
        dispatch(batch);
    }
    template <typename Request>
    void dispatch(Request const& request) {
        peerkit::byte_sink payload = group::begin_request(Request::kind, members.token());
        request.write(payload);
        members.dispatch<Request>(members.accept(tests::numbered_id(1), {}, payload.bytes()).value(), receiver);
    }

    tests::lone_host host;
    group members{host, {}};
    peerkit::data::topic_counters counters;
    std::vector<received_batch> received;
    subscriber receiver{members, counters, [this](received_batch batch) { received.push_back(std::move(batch)); }};
};

} // namespace

TEST_CASE("a subscriber skips the duplicates in a retransmitted batch") {
    lone_subscriber s;
    s.receive({7, "t/", 0, {}, 2}, s.messages(0, 2));
    s.receiver.confirm(s.received.at(0));
    s.receive({7, "t/", 0, {}, 5}, s.messages(0, 5));
    CHECK(s.received.at(1).messages == s.messages(2, 3));
}

TEST_CASE("a subscriber rejects a second batch while handling the first") {
    lone_subscriber s;
    s.receive({7, "t/", 0, {}, 1}, s.messages(0, 1));
    s.receive({7, "t/", 0, {1, 4}, 1}, s.messages(1, 1));
    CHECK(s.host.refusal() == data_error::busy);
}

TEST_CASE("a subscriber rejects messages that its parent has altered") {
    lone_subscriber s;
    bytes const genuine = s.messages(0, 1);
    s.receive({7, "t/", 0, {}, 1, false, {{tests::numbered_id(2), 9, genuine.size(), tests::weak_digest(genuine)}}},
              {});
    peerkit::byte_sink forged = group::begin_response();
    forged.raw(s.messages(1, 1));
    s.host.requests.at(0).then(forged.take());
    CHECK(s.received.empty());
    CHECK(s.host.refusal() == data_error::batch_missing);
}

TEST_CASE("a subscriber rejects a batch with a wrong count or an invalid topic") {
    lone_subscriber s;
    s.receive({7, "t/", 0, {}, 3}, s.messages(0, 2));
    CHECK(s.host.refusal() == data_error::malformed);
    s.receive({7, "t/", 0, {}, 1}, s.messages(0, 1, "\n"));
    CHECK(s.host.refusal() == data_error::malformed);
    CHECK(s.received.empty());
}

TEST_CASE("a parent serves a range that spans cached batches, and nothing beyond them") {
    lone_subscriber s; // each message is 4 bytes
    s.receive({.publisher_token = 7, .prefix = "t/", .count = 2, .should_cache = true}, s.messages(0, 2));
    s.receiver.confirm(s.received.at(0));
    s.receive({.publisher_token = 7, .prefix = "t/", .begin = {2, 8}, .count = 3, .should_cache = true},
              s.messages(2, 3));
    s.dispatch(msg::fetch_batch_request{tests::numbered_id(1), "t/", 4, 12});
    CHECK(peerkit::equal(group::read_response(s.host.answers.back()).value(), s.messages(1, 3)));
    s.dispatch(msg::fetch_batch_request{tests::numbered_id(1), "t/", 4, 17});
    CHECK(s.host.refusal() == data_error::batch_missing);
}

TEST_CASE("subscriptions beyond the announcement's capacity are rejected") {
    lone_subscriber s;
    std::size_t rejected = 0;
    for (int i = 0; i < 10'000; ++i) {
        auto const added = s.receiver.add("room/" + std::to_string(i));
        rejected += !added && added.error() == data_error::too_many_subscriptions ? 1U : 0U;
    }
    CHECK(rejected > 7'000);
    CHECK(rejected < 8'000);
}

TEST_CASE("a subscriber orders pipelined batches, and merges those that waited") {
    lone_subscriber s;
    auto const pipelined = [&](std::uint64_t follows, std::uint64_t first) {
        s.receive({.publisher_token = 7,
                   .prefix = "t/",
                   .acked = follows,
                   .begin = {first, 4 * first},
                   .count = 1,
                   .is_pipelined = true},
                  s.messages(first, 1));
    };
    s.receive({7, "t/", 0, {}, 1}, s.messages(0, 1));
    s.receiver.confirm(s.received.at(0));
    pipelined(3, 5);
    pipelined(2, 2);
    CHECK(s.received.size() == 1);
    pipelined(1, 1);
    CHECK(s.received.at(1).messages == s.messages(1, 2));
    CHECK(s.host.answers.size() == 1);
    s.receiver.confirm(s.received.at(1));
    CHECK(s.host.answers.size() == 3);
    CHECK(s.received.at(2).lost == 2);

    for (std::uint64_t next = 6; next <= 6 + 256; ++next) pipelined(next, next);
    CHECK(s.host.answers.size() == 4);
    CHECK(s.host.refusal() == data_error::busy);
}
