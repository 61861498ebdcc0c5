// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip/detail/contact_notes.hpp, and of what an engine notes of frames that are sealed for another network.
#include <peerkit/gossip/detail/contact_notes.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <optional>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;
using gossip::contact_error;
using gossip::contact_notes;

namespace {

constexpr auto say_hello = [](auto& packet) { packet.hello(5, 1, 0); };

/// Delivers a frame from `p`, and returns the error that the node notes for it.
std::optional<error> noted(stage& s, puppet const& p, bytes frame) {
    CHECK(s.deliver_raw(std::move(frame), p.where).empty());
    auto const* const note = s->other_networks().find(p.where, s.now());
    return note == nullptr ? std::nullopt : note->why;
}

} // namespace

TEST_CASE("a sender with a different network key is noted") {
    stage s{quiet()};
    puppet p{2};
    p.keys.sealing = crypto::fake_sealing{8};
    auto const why = noted(s, p, p.datagram({}, say_hello));
    REQUIRE(why);
    CHECK(*why == contact_error::other_network_key);
}

TEST_CASE("a sender with the same key but a different network name is noted") {
    stage s{quiet()};
    puppet p{2};
    p.keys.network.bytes[0] = std::byte{1};
    auto const why = noted(s, p, p.datagram({}, say_hello));
    REQUIRE(why);
    CHECK(*why == contact_error::other_network_name);
}

TEST_CASE("a node with a network key notes a node without one") {
    stage s{quiet()};
    puppet p{2};
    bytes frame = p.datagram({}, say_hello);
    frame[1] = std::byte{wire::suites::open};
    auto const why = noted(s, p, std::move(frame));
    REQUIRE(why);
    CHECK(*why == contact_error::other_is_open);
    CHECK(gossip::cause_of_unopened(wire::suites::open, *why, p.datagram({}, say_hello)) ==
          contact_error::other_is_closed);
}

TEST_CASE("a sender with the previous protocol version is noted") {
    stage s{quiet()};
    puppet p{2};
    bytes frame = p.datagram({}, say_hello);
    frame[0] = std::byte{1};
    auto const why = noted(s, p, std::move(frame));
    REQUIRE(why);
    CHECK(*why == contact_error::older_version);
}

TEST_CASE("a sender with a later protocol version is noted, with that version") {
    stage s{quiet()};
    puppet p{2};
    bytes frame = p.datagram({}, say_hello);
    frame[0] = std::byte{3};
    auto const why = noted(s, p, std::move(frame));
    REQUIRE(why);
    CHECK(*why == contact_error::newer_version);
    CHECK(why->position() == 3);
    CHECK(s->counters().refused(gossip_error::other_version) == 1);
    CHECK(s->counters().malformed == 0);
}

TEST_CASE("a member that has not yet noticed this node's downgrade is not noted") {
    stage s{quiet()};
    puppet p{2};
    bytes frame = p.datagram(s->id(), say_hello);
    frame[0] = std::byte{3};
    CHECK_FALSE(noted(s, p, std::move(frame)));
    CHECK(s->counters().refused(gossip_error::other_version) == 1);
}

TEST_CASE("bytes that do not begin with a plausible version are not noted") {
    stage s{quiet()};
    puppet p{2};
    for (int const first : {0, 16, 255}) {
        bytes frame = p.datagram({}, say_hello);
        frame[0] = static_cast<std::byte>(first);
        CHECK_FALSE(noted(s, p, std::move(frame)));
    }
    CHECK(s->counters().malformed == 3);
}

TEST_CASE("frames of another network change neither members nor timers") {
    stage s{quiet()};
    puppet p{2};
    p.keys.sealing = crypto::fake_sealing{8};
    auto const before = s.digest();
    CHECK(noted(s, p, p.datagram({}, say_hello)));
    CHECK(s.digest() == before);
    CHECK(s.events.empty());
}

TEST_CASE("a frame for an earlier identity at this address is not blamed on another network") {
    stage s{quiet()};
    puppet p{2};
    CHECK_FALSE(noted(s, p, p.datagram(puppet{77}.id(), say_hello)));
}

TEST_CASE("bytes that are not a frame are not noted") {
    stage s{quiet()};
    CHECK_FALSE(noted(s, puppet{2}, bytes(100, std::byte{0x47})));
}

TEST_CASE("a TCP connection with a different network key is noted without its port") {
    stage s{quiet()};
    puppet p{2};
    p.keys.sealing = crypto::fake_sealing{8};
    wire::frame_binding binding;
    auto const id = s.accept({p.where.address, 41234});
    REQUIRE(id);
    s.frame(*id, p.seal({}, &binding, limits::datagram, say_hello));
    CHECK(s->other_networks().find({p.where.address, 0}, s.now()) != nullptr);
    CHECK(noted(s, p, p.datagram({}, say_hello))); // the same node, now with its port
    CHECK(s->other_networks().find({p.where.address, 0}, s.now()) == nullptr);
}

TEST_CASE("an address is reported at once and again after ten minutes") {
    contact_notes notes;
    time_point const start{1h};
    for (int second = 0; second < 600; ++second)
        notes.add(address_of(2), contact_error::other_network_key, start + std::chrono::seconds{second});
    CHECK(notes.last_report() == start);
    notes.add(address_of(2), contact_error::other_network_key, start + 10min);
    CHECK(notes.last_report() == start + 10min);
}

TEST_CASE("an address that was reported without its port is reported again as soon as that is known") {
    contact_notes notes;
    ip_endpoint const where{ip_address::v4(192, 0, 2, 1), 9100};
    time_point now{1h};
    notes.add({where.address, 0}, contact_error::other_network_key, now);
    CHECK(notes.last_report() == now);
    for (ip_endpoint const& from : {where, where, ip_endpoint{where.address, 0}}) {
        now += 1s;
        notes.add(from, contact_error::other_network_key, now);
    }
    CHECK(notes.last_report() == now - 2s);
    REQUIRE(notes.find(where, now) != nullptr);
    CHECK(notes.find(where, now)->times == 4);
}

TEST_CASE("nodes on one host keep their own errors, although their TCP connections have no port") {
    contact_notes notes;
    ip_address const host = ip_address::v4(192, 0, 2, 1);
    time_point const now{1h};
    auto const connect = [&](std::uint16_t port, contact_error why) {
        notes.add({host, 0}, why, now);
        notes.add({host, port}, why, now);
    };
    auto const error_at = [&](std::uint16_t port) {
        auto const* const note = notes.find({host, port}, now);
        return note == nullptr ? std::nullopt : note->why;
    };
    connect(9001, contact_error::other_network_key);
    connect(9002, contact_error::other_network_name);
    CHECK(error_at(9001) == error{contact_error::other_network_key});
    CHECK(error_at(9002) == error{contact_error::other_network_name});
    connect(9001, contact_error::other_is_open);
    CHECK(error_at(9001) == error{contact_error::other_is_open});
    CHECK_FALSE(error_at(0));
}

TEST_CASE("an address is reported only after the minimum number of failures") {
    contact_notes notes;
    for (int i = 1; i <= 3; ++i) {
        CHECK(notes.last_report() == time_point{});
        notes.add(address_of(2), contact_error::refused, time_point{1h + std::chrono::seconds{i}}, 3);
    }
    CHECK(notes.last_report() == time_point{1h + 3s});
}

TEST_CASE("a flood of forged addresses is reported a few times a minute") {
    contact_notes notes;
    int reports = 0;
    for (std::uint64_t i = 0; i < 60'000; ++i) {
        time_point const now{1h + std::chrono::milliseconds{i * 10}};
        notes.add(address_of(i), contact_error::other_network_key, now);
        reports += notes.last_report() == now ? 1 : 0;
    }
    CHECK(reports == contact_notes::burst + 9); // in ten minutes
}

TEST_CASE("a note expires after five minutes, or when it is erased") {
    contact_notes notes;
    notes.add(address_of(2), contact_error::refused, time_point{1h});
    notes.add(address_of(3), contact_error::refused, time_point{1h});
    CHECK(notes.find(address_of(2), time_point{1h + 4min}) != nullptr);
    CHECK(notes.find(address_of(2), time_point{1h + 5min}) == nullptr);
    notes.erase(address_of(3));
    CHECK(notes.find(address_of(3), time_point{1h}) == nullptr);
}

TEST_CASE("a new address evicts the least recently noted one") {
    contact_notes notes;
    for (std::uint64_t i = 0; i <= contact_notes::most; ++i)
        notes.add(address_of(i), contact_error::refused, time_point{1h + std::chrono::seconds{i}});
    CHECK(notes.find(address_of(0), time_point{1h + 1min}) == nullptr);
    CHECK(notes.find(address_of(1), time_point{1h + 1min}) != nullptr);
    int held = 0;
    notes.for_each(time_point{1h + 1min}, [&](contact_notes::note const&) { ++held; });
    CHECK(held == contact_notes::most);
}
