// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a node that finds out that it is hidden, and keeps relays.
#include <peerkit/gossip/detail/nat/own_relays.hpp>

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

/// A node with the usual periods, whose members answer its pings.
struct among_relays : stage {
    explicit among_relays(std::uint64_t relays) {
        polite = false;
        for (std::uint64_t seed = 1; seed <= 3; ++seed) {
            puppet& p = add(seed);
            if (seed <= relays) p.self.capabilities = {std::string{gossip::relay_capability}};
            announce(p);
            prove(p);
            members.push_back(&p);
        }
    }
    void run_for(duration lasts) {
        for (time_point const end = now() + lasts; now() < end;) {
            sent.clear();
            REQUIRE(advance(10ms));
            for (sent_datagram const& one : std::vector{sent}) answer(one);
        }
    }
    void answer(sent_datagram const& asked) {
        heard const* const ping = asked.find(message_type::ping);
        for (puppet* const p : members) {
            if (ping == nullptr || asked.to != p->where || p->key() == silent) continue;
            deliver(*p, [&](auto& packet) {
                packet.ack(ping->nonce, 1);
                if (seen_at) packet.observed(seen_at);
            });
        }
    }
    /// Runs until the node asks helpers. `sent` then holds what it has sent in that moment.
    void run_until_helpers_are_asked() {
        auto const asks = [](sent_datagram const& one) { return one.find(message_type::indirect_ping) != nullptr; };
        for (int step = 0; step < 10'000; ++step) {
            run_for(10ms);
            if (std::any_of(sent.begin(), sent.end(), asks)) return;
        }
        FAIL("the node asks no helper");
    }
    [[nodiscard]] bool has_pinged(puppet const& p) const {
        auto const is_ping = [&](sent_datagram const& one) {
            return one.to == p.where && one.find(message_type::ping) != nullptr;
        };
        return std::any_of(sent.begin(), sent.end(), is_ping);
    }
    [[nodiscard]] std::optional<hidden_block> announced() const {
        return hidden_block::find(machine().find(machine().id())->record().blocks());
    }

    std::vector<puppet*> members;
    ip_endpoint seen_at = outer_address(7);
    short_id silent{};
};

} // namespace

TEST_CASE("a node behind address translation announces two of three relays in one record") {
    among_relays s{3};
    s.run_for(5s);
    REQUIRE(s.announced());
    CHECK_FALSE(s.announced()->names(short_id{}));
    CHECK(s.announced()->relays[0] != s.announced()->relays[1]);
    CHECK(s->incarnation() == 2);
}

TEST_CASE("a hidden node replaces a relay that does not answer within two seconds") {
    among_relays s{3};
    s.run_for(5s);
    s.silent = s.announced().value().relays[0];
    s.run_for(2'100ms);
    CHECK_FALSE(s.announced().value().names(s.silent));
    CHECK_FALSE(s.announced().value().names(short_id{}));
}

TEST_CASE("a node announces nothing without translation, or while translation does no harm and there is no relay") {
    for (std::uint64_t const relays : {0U, 3U}) {
        among_relays s{relays};
        if (relays != 0) s.seen_at = {};
        s.run_for(10s);
        CHECK(s->incarnation() == 1);
    }
}

TEST_CASE("a node pings a relay when a member does not answer a probe, at most once in a period") {
    among_relays s{1};
    s.seen_at = {};
    s.silent = s.members[1]->key();
    s.run_until_helpers_are_asked();
    CHECK(s.has_pinged(*s.members[0]));
    s.sent.clear();
    REQUIRE(s.advance(400ms)); // the same probe looks for other helpers
    CHECK_FALSE(s.has_pinged(*s.members[0]));
}

TEST_CASE("a node is not hidden any more when members have not seen it elsewhere for ten minutes") {
    among_relays s{1};
    s.run_for(5s);
    REQUIRE(s.announced());
    s.seen_at = {};
    s.run_for(10min + 3s);
    CHECK_FALSE(s.announced());
}

TEST_CASE("a node that was reached through a helper is hidden if a relay answers it and does not connect") {
    among_relays s{1};
    s.seen_at = {};
    bool is_hidden = true;
    s.deliver(*s.members[1], [&](auto& packet) {
        packet.ping(1, 1);
        packet.prove_to(2, s.members[2]->key());
    });
    s.run_for(100ms);
    SUBCASE("the relay does not connect") {}
    SUBCASE("the relay connects") {
        is_hidden = false;
        s.members[0]->lasting = true;
        puppet_stream stream{*s.members[0], puppet_stream::side::dialer};
        s.frame(s.accept(s.members[0]->where).value(),
                stream.frame([&](auto& packet) { packet.connect(s->id().short_id()); }));
    }
    s.run_for(6s);
    CHECK(s.announced().has_value() == is_hidden);
}
