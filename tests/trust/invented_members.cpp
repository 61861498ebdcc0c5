// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What one holder of the network key can use up by inventing members.
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_entry.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

TEST_CASE("entries of invented members do not keep a node from putting its own") {
    auto numbers = quiet();
    numbers.max_entry_bytes = std::size_t{64} << 10U;
    stage node{numbers};
    puppet& liar = node.add_member(1);
    std::string const value(limits::entry_value, 'x');
    for (std::uint64_t invented = 100; invented < 300; ++invented) {
        puppet const member{invented};
        bytes entry(wire::entry_view::most);
        crypto::signing_room room;
        auto const made =
            crypto::sign_entry(member.identity, member.keys.network, 1, "key", as_bytes(value), false, room, entry);
        REQUIRE_MESSAGE(made.has_value(), "an entry that fits");
        node.sleep(100ms);
        node.deliver(liar, [&](wire::packet_writer& packet) { packet.announce(member.record()); });
        node.deliver(liar, [&](wire::packet_writer& packet) {
            copy_bytes(made->bytes(), packet.body(message_type::entry, made->bytes().size()));
        });
    }
    REQUIRE_MESSAGE(node->entry_count() > 10, "entries of others are held");
    CHECK(node->put("key", as_bytes(value), node.now()).has_value());
}

TEST_CASE("one source does not take all places for streams") {
    stage node;
    puppet& member = node.add_member(1);
    puppet& other = node.add_member(2);
    for (int i = 0; i < 1000; ++i) {
        auto const id = node.accept(other.where);
        if (!id) break;
        puppet_stream stream{other, puppet_stream::side::dialer};
        node.frame(*id, stream.frame([](wire::packet_writer& packet) { packet.ping(9, 1); }));
    }
    node.forget();
    auto const id = node.accept(member.where);
    REQUIRE_MESSAGE(id.has_value(), "the stream is accepted");
    puppet_stream stream{member, puppet_stream::side::dialer};
    node.frame(*id, stream.frame([](wire::packet_writer& packet) { packet.ping(10, 1); }));
    CHECK(node.frames.size() == 1);
}

TEST_CASE("one member does not make a node send everything again and again") {
    auto numbers = quiet();
    numbers.max_members = 20'000;
    stage node{numbers};
    puppet& member = node.add_member(1);
    for (std::uint64_t i = 100; i < 1200; ++i) {
        puppet known{i};
        for (char key = 'a'; key < 'h'; ++key)
            known.self.labels.push_back({std::string(1, key), std::string(120, 'x')});
        bytes const record = known.record();
        REQUIRE(node.call([&](auto& engine, time_point now, auto& out) { return engine.introduce(record, now, out); }));
    }
    auto const bytes_for = [&](puppet& from) {
        auto const id = node.accept(from.where);
        REQUIRE(id.has_value());
        node.frames.clear();
        puppet_stream stream{from, puppet_stream::side::dialer};
        node.frame(*id, stream.frame([&](wire::packet_writer& packet) {
            packet.exchange_begin(wire::exchange_flags::join);
            packet.announce(from.record());
            packet.exchange_end(1);
        }));
        std::size_t all = 0;
        for (sent_frame const& one : node.frames) all += one.frame.size();
        return all;
    };
    std::size_t const whole = bytes_for(member);
    REQUIRE(whole > 1'000'000);
    std::size_t all = whole;
    for (int i = 0; i < 40; ++i) all += bytes_for(member);
    CHECK(all < (std::size_t{32} << 20U) + whole);
    CHECK(bytes_for(member) < 1000);
    CHECK(node.refused(gossip_error::exchange_over_budget) > 0);
    CHECK(bytes_for(node.add(2)) >= whole);
}
