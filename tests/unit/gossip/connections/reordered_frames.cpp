// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of frames that a faster path has overtaken.
#include <peerkit/gossip/connections/reordered_frames.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;
using namespace std::chrono_literals;
using gossip::gossip_error;
using gossip::detail::reordered_frames;

namespace {

constexpr short_id watched{7};

reordered_frames watching_after(std::uint64_t counter) {
    reordered_frames made;
    made.watch(watched, {.session = 5, .highest = counter}, time_point{});
    return made;
}

/// A member behind NAT that switches from its relay to a direct path.
struct after_a_change : relay_stage {
    puppet& relay = add_relay(1);
    puppet& sender = add_behind_nat(2, relay, {{relay.key()}});

    after_a_change() { deliver_through(relay, sender, write_other); }

    static void write_other(wire::packet_writer& packet) { packet.want(short_id{99}, 0); }
    bytes other_frame() { return sender.datagram(machine().id(), write_other); }
    void overtake(std::size_t count) {
        for (std::size_t i = 1; i < count; ++i) (void)other_frame(); // for other members
        deliver_raw(other_frame(), sender.where);
    }
    bool accepts_through_relay(bytes const& frame) {
        std::uint64_t const before = refused(gossip_error::replayed);
        deliver_raw(relay.datagram_of(machine().id(), wrapped(machine().id().short_id(), frame)), relay.where);
        return refused(gossip_error::replayed) == before;
    }
};

} // namespace

TEST_CASE("a frame is new once, if it is among the last 4,096 and was sent after the watch began") {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        seeded_rng random{seed};
        std::uint64_t const first = random() % 10'000;
        reordered_frames frames = watching_after(first);
        std::set<std::uint64_t> noted{first};
        for (int i = 0; i < 3'000; ++i) {
            std::uint64_t const highest = *noted.rbegin(), reach = std::uint64_t{1} << random() % 14;
            std::uint64_t const step = random() % 2 == 0 ? random() % reach : reach - random() % 2;
            std::uint64_t const counter = random() % 4 == 0 ? highest + step : highest - std::min(highest, step);
            bool const is_new = noted.insert(counter).second && counter > first && counter + 4'096 > highest;
            INFO("seed " << seed << ", counter " << counter << ", highest " << highest);
            REQUIRE(frames.note(watched, 5, counter) == is_new);
        }
    }
}

TEST_CASE("a frame of a later session makes all frames of the earlier one stale") {
    reordered_frames frames = watching_after(100);
    REQUIRE(frames.note(watched, 6, 10));
    CHECK_FALSE(frames.note(watched, 5, 200));
    CHECK(frames.note(watched, 6, 11));
}

TEST_CASE("only watched senders have a window, and each has its own") {
    reordered_frames frames = watching_after(0);
    frames.watch(short_id{3}, {.session = 5}, time_point{});
    CHECK(frames.note(watched, 5, 1));
    CHECK(frames.note(short_id{3}, 5, 1));
    CHECK_FALSE(frames.note(short_id{4}, 5, 2));
}

TEST_CASE("a window expires 15 seconds after the last watch") {
    reordered_frames frames = watching_after(0);
    frames.watch(watched, {}, time_point{10s});
    frames.expire(time_point{24s});
    CHECK_FALSE(frames.empty());
    frames.expire(time_point{25s});
    CHECK(frames.empty());
}

TEST_CASE("a node accepts a relayed frame once after a thousand later ones") {
    after_a_change s;
    bytes const slow = s.other_frame();
    s.overtake(1'000);
    CHECK(s.accepts_through_relay(slow));
    CHECK_FALSE(s.accepts_through_relay(slow));
}

TEST_CASE("a node accepts a datagram of a relay once after a thousand later ones") {
    after_a_change s;
    bytes const slow = s.relay.datagram_of(s->id(), wrapped(s->id().short_id(), s.other_frame()));
    for (int i = 0; i < 1'000; ++i) (void)s.relay.datagram(s->id(), s.write_other); // for other members
    s.deliver_through(s.relay, s.sender, s.write_other);
    s.deliver_raw(slow, s.relay.where);
    CHECK(s.refused(gossip_error::replayed) == 0);
    s.deliver_raw(slow, s.relay.where);
    CHECK(s.refused(gossip_error::replayed) == 1);
}

TEST_CASE("a relay cannot replay a frame that arrived on the direct path") {
    after_a_change s;
    auto const write_ping = [&](auto& packet) { packet.ping(5, s.sender.incarnation); };
    s.prove(s.sender);
    s.polite = true;
    s.advance(60s);
    s.deliver_through(s.relay, s.sender, s.write_other);
    s.deliver(s.sender, write_ping); // there is no news, so the next ping takes the short way
    bytes const ping = s.sender.datagram(s->id(), write_ping);
    for (bytes const& frame : {ping, s.other_frame()}) {
        s.deliver_raw(frame, s.sender.where);
        s.overtake(100);
        CHECK_FALSE(s.accepts_through_relay(frame));
    }
}
