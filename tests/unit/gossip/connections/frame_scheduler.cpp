// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of interleaving and reassembling large messages.
#include <peerkit/gossip/connections/frame_scheduler.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

using namespace peerkit;
using gossip::detail::fragment_assembler;
using gossip::detail::frame_scheduler;
using gossip::detail::lane;

namespace {

using payload = std::vector<std::byte>;

/// A scheduler whose frames go straight to an assembler.
struct loopback {
    void push(lane kind, std::uint64_t id, payload const& content) {
        scheduler.push(kind, id, content.size(), [&](wire::packet_writer& packet) {
            CHECK(wire::response_view{id, wire::response_status::answered, content}.write(packet));
        });
    }
    void transfer(std::size_t max_size) {
        wire::packet_writer packet{frame};
        std::size_t const before = received.size();
        bool const is_last = scheduler.write_next(packet, max_size);
        CHECK(packet.size() <= wire::message_head + 1 + max_size);
        receive(packet.written());
        CHECK(is_last == (received.size() != before));
    }
    void receive(byte_view plain) {
        wire::message message;
        REQUIRE(wire::packet_view::parse(plain).value().messages().next(message));
        if (message.type == wire::message_type::fragment) {
            ++fragments;
            payload const whole = assembler.add(message.record).value();
            if (whole.empty()) return;
            return receive(whole);
        }
        auto const response = wire::response_view::parse(message.record).value();
        received[response.id].assign(response.payload.begin(), response.payload.end());
    }

    frame_scheduler scheduler;
    fragment_assembler assembler;
    payload frame = payload(limits::stream_frame);
    std::map<std::uint64_t, payload> received;
    std::size_t fragments = 0;
};

} // namespace

TEST_CASE("messages of any size arrive intact, however frames of any size interleave them") {
    seeded_rng rng{1};
    loopback link;
    std::map<std::uint64_t, payload> sent;
    while (sent.size() < 200 || !link.scheduler.empty()) {
        auto const kind = static_cast<lane>(rng() % gossip::detail::lane_count);
        if (sent.size() < 200 && link.scheduler.is_free(kind)) {
            std::uint64_t const id = sent.size();
            payload& content = sent[id] = payload(id == 0 ? limits::payload : rng() % 8'000);
            for (std::byte& value : content) value = static_cast<std::byte>(rng());
            link.push(kind, id, content);
            CHECK(link.scheduler.holds(kind, id));
        }
        link.transfer(1 + rng() % 3'000);
    }
    CHECK((link.received == sent));
}

TEST_CASE("lanes take turns, so a short message overtakes a long one") {
    loopback link;
    link.push(lane::bulk_requests, 1, payload(60'000));
    link.transfer(1'400);
    link.push(lane::requests, 2, payload(4'000));
    for (int i = 0; i < 6; ++i) link.transfer(1'400);
    CHECK(link.received.contains(2));
    CHECK(link.scheduler.holds(lane::bulk_requests, 1));
    CHECK(link.fragments == 7);
}

TEST_CASE("a message that fits into a frame is written whole") {
    loopback link;
    link.push(lane::responses, 1, payload(limits::payload));
    link.transfer(limits::stream_frame);
    CHECK(link.received.at(1).size() == limits::payload);
    CHECK(link.fragments == 0);
}

TEST_CASE("an unknown lane and an endless message are refused") {
    fragment_assembler assembler;
    CHECK(assembler.add(payload(2, std::byte{4})).error() == wire::wire_error::bad_flags);
    CHECK(assembler.add(payload(40'000)));
    CHECK(assembler.add(payload(40'000)).error() == wire::wire_error::bad_length);
}
