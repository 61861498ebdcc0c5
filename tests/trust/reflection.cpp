// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a dishonest member makes a node send to an address that is not its own.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

ip_endpoint const victim{ip_address::v4(192, 0, 2, 9), 443};

/// A node with twelve members and many broadcasts, and a member that announces the address of the victim too.
struct reflector : stage {
    reflector() {
        for (std::uint64_t i = 1; i <= 12; ++i) add_member(i);
        liar.self.addresses.push_back({victim.address, victim.port, address_kind::global});
        announce(liar);
        prove(liar);
        for (int i = 0; i < 40; ++i) {
            REQUIRE_MESSAGE((**this).broadcast("news", as_bytes(std::string(80, 'm')), now()).has_value(),
                            "a broadcast is sent");
            advance(50ms);
        }
        advance(40s);
        forget();
    }
    /// Hands in a datagram with as many messages as fit, which seems to come from the victim. @returns how many times
    /// its bytes the victim gets.
    template <typename Write>
    double factor(Write&& write) {
        bytes const datagram = liar.datagram((**this).id(), [&](wire::packet_writer& packet) {
            for (std::uint64_t i = 1; write(packet, i);) ++i;
        });
        deliver_raw(datagram, victim);
        for (handed_over const& one : std::exchange(delivered, {})) {
            if (one.what.kind != gossip::delivery_kind::request) continue;
            call([&](auto& engine, time_point at, auto& out) {
                return engine.respond(one.what.request, as_bytes(std::string(100, 'r')), at, out).has_value();
            });
        }
        advance(2s);
        std::size_t all = 0;
        for (sent_datagram const& one : sent) all += one.to == victim ? one.frame.size() : 0;
        return static_cast<double>(all) / static_cast<double>(datagram.size());
    }
    puppet& liar = add(77);
};

} // namespace

TEST_CASE("an address gets at most three times what came from it, however many pings one datagram asks for") {
    reflector node;
    double const factor = node.factor(
        [](wire::packet_writer& packet, std::uint64_t i) { return packet.indirect_ping(i, puppet{1 + i % 12}.key()); });
    CHECK(factor > 0);
    CHECK(factor <= 3);
}

TEST_CASE("an address gets at most three times what came from it, however many broadcasts one datagram asks for") {
    reflector node;
    double const factor = node.factor([&](wire::packet_writer& packet, std::uint64_t i) {
        wire::broadcast_range const one{node->id().short_id(), 1, 1 + i % 40, 1, false};
        return wire::range_list_view::write(packet, message_type::fetch, std::span{&one, 1});
    });
    CHECK(factor > 0);
    CHECK(factor <= 3);
}

TEST_CASE("an address gets at most three times what came from it, however many requests one datagram holds") {
    reflector node;
    node.liar.self.addresses = {{victim.address, victim.port, address_kind::global}};
    ++node.liar.incarnation;
    node.announce(node.liar);
    node.advance(1min);
    node.forget();
    double const factor = node.factor([&](wire::packet_writer& packet, std::uint64_t i) {
        wire::request_view one;
        one.life = node->incarnation();
        one.id = i;
        one.flags = wire::request_view::numbered;
        one.patience = 5000;
        one.topic = "t";
        return one.write(packet);
    });
    CHECK(factor > 0);
    CHECK(factor <= 3);
}

TEST_CASE("one datagram makes a node ping one member that has not answered at its address") {
    stage node;
    puppet& asker = node.add_member(1);
    std::uint64_t const others = 40;
    for (std::uint64_t i = 2; i < 2 + others; ++i) node.announce(node.add(i));
    node.polite = false;
    auto const answers = node.deliver(asker, [&](wire::packet_writer& packet) {
        for (std::uint64_t i = 2; i < 2 + others; ++i) (void)packet.indirect_ping(i, puppet{i}.key());
    });
    std::size_t pings = 0;
    for (sent_datagram const& one : answers) pings += one.find(message_type::prove_to) != nullptr ? 1 : 0;
    CHECK(pings == 1);
}
