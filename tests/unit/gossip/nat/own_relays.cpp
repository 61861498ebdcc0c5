// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of NAT and firewall detection, and of keepalives to relays.
#include <peerkit/gossip/nat/own_relays.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;
using wire::detail::hidden_block;

namespace {

/// A node with default timing and three members that acknowledge its pings. The first `relays` of them are relays.
struct relayed_node : stage {
    explicit relayed_node(std::uint64_t relays) {
        polite = false;
        for (std::uint64_t seed = 1; seed <= 3; ++seed) {
            puppet& p = add(seed);
            if (seed <= relays) p.self.capabilities = {std::string{gossip::relay_capability}};
            announce(p);
            prove(p);
            members.push_back(&p);
        }
    }
    void run_for(duration span) {
        for (time_point const end = now() + span; now() < end;) {
            sent.clear();
            REQUIRE(advance(10ms));
            for (sent_datagram const& datagram : std::vector{sent}) acknowledge(datagram);
        }
    }
    void acknowledge(sent_datagram const& datagram) {
        heard const* const ping = datagram.find(message_type::ping);
        for (puppet* const p : members) {
            if (ping == nullptr || datagram.to != p->where || p->key() == silent) continue;
            deliver(*p, [&](auto& packet) {
                packet.ack(ping->nonce, 1);
                if (observed_at) packet.observed(observed_at);
            });
        }
    }
    /// Afterwards `sent` holds the datagrams of the last step.
    void run_until_indirect_ping() {
        auto const is_indirect = [](sent_datagram const& datagram) {
            return datagram.find(message_type::indirect_ping) != nullptr;
        };
        for (int step = 0; step < 10'000; ++step) {
            run_for(10ms);
            if (std::any_of(sent.begin(), sent.end(), is_indirect)) return;
        }
        FAIL("the node sent no indirect ping");
    }
    [[nodiscard]] bool has_pinged(puppet const& p) const {
        auto const is_ping = [&](sent_datagram const& datagram) {
            return datagram.to == p.where && datagram.find(message_type::ping) != nullptr;
        };
        return std::any_of(sent.begin(), sent.end(), is_ping);
    }
    [[nodiscard]] std::optional<hidden_block> announced() const {
        return hidden_block::find(machine().find(machine().id())->record().blocks());
    }

    std::vector<puppet*> members;
    ip_endpoint observed_at = public_address(7);
    short_id silent{};
};

} // namespace

TEST_CASE("a node behind NAT announces two of three relays in a single record") {
    relayed_node s{3};
    s.run_for(5s);
    REQUIRE(s.announced());
    CHECK_FALSE(s.announced()->names(short_id{}));
    CHECK(s.announced()->relays[0] != s.announced()->relays[1]);
    CHECK(s->incarnation() == 2);
}

TEST_CASE("a node behind NAT replaces an unresponsive relay within two seconds") {
    relayed_node s{3};
    s.run_for(5s);
    s.silent = s.announced().value().relays[0];
    s.run_for(2'100ms);
    CHECK_FALSE(s.announced().value().names(s.silent));
    CHECK_FALSE(s.announced().value().names(short_id{}));
}

TEST_CASE("a node announces nothing without NAT, or if NAT causes no failure and there is no relay") {
    for (std::uint64_t const relays : {0U, 3U}) {
        relayed_node s{relays};
        if (relays != 0) s.observed_at = {};
        s.run_for(10s);
        CHECK(s->incarnation() == 1);
    }
}

TEST_CASE("a probe timeout pings a relay, at most once per probe period") {
    relayed_node s{1};
    s.observed_at = {};
    s.silent = s.members[1]->key();
    s.run_until_indirect_ping();
    CHECK(s.has_pinged(*s.members[0]));
    s.sent.clear();
    REQUIRE(s.advance(400ms)); // the same probe looks for other helpers
    CHECK_FALSE(s.has_pinged(*s.members[0]));
}

TEST_CASE("a node stops announcing NAT ten minutes after it was last observed") {
    relayed_node s{1};
    s.run_for(5s);
    REQUIRE(s.announced());
    s.observed_at = {};
    s.run_for(10min + 3s);
    CHECK_FALSE(s.announced());
}

TEST_CASE("after an indirect ping, a node assumes a firewall if a relay acknowledges pings but cannot connect") {
    relayed_node s{1};
    s.observed_at = {};
    bool is_firewalled = true;
    s.deliver(*s.members[1], [&](auto& packet) {
        packet.ping(1, 1);
        packet.prove_to(2, s.members[2]->key());
    });
    s.run_for(100ms);
    SUBCASE("the relay does not connect") {}
    SUBCASE("the relay connects") {
        is_firewalled = false;
        puppet_stream stream{*s.members[0], puppet_stream::side::dialer};
        s.frame(s.accept(s.members[0]->where).value(),
                stream.frame([&](auto& packet) { packet.connect(s->id().short_id()); }));
    }
    s.run_for(6s);
    CHECK(s.announced().has_value() == is_firewalled);
}
