// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of pruning: how the flag spreads, when the member is removed, and what can bring it back.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstdint>

#include "../joining.hpp"

using namespace peerkit;
using namespace tests;

namespace {

constexpr std::uint8_t prune_flags = wire::dead_flags::forced_out | wire::dead_flags::pruned;

struct pruning_stage : stage {
    pruning_stage() : stage{quiet()} {
        announce(subject);
        announce(peer);
        forget();
    }
    puppet &subject = add(1), &peer = add(2);

    result<void> prune() {
        return call([&](auto& e, auto now, auto& out) { return e.prune(subject.id(), now, out); });
    }
    void prune_and_wait() {
        REQUIRE(prune());
        advance(40s);
        REQUIRE_FALSE(state_of(subject));
        forget();
    }
    void receive_death(std::uint8_t flags) {
        deliver(peer, [&](auto& packet) {
            packet.accuse(message_type::dead, subject.key(), subject.incarnation, std::array{peer.key()}, flags);
        });
    }
    [[nodiscard]] bool has_sent_flag() const {
        return std::ranges::any_of(sent_to(peer), [&](sent_datagram const& datagram) {
            auto const* const dead = datagram.find(message_type::dead, subject.key());
            return dead != nullptr && dead->flags == prune_flags;
        });
    }
};

} // namespace

TEST_CASE("a pruned member is gossiped, and removed once it has had time to refute") {
    pruning_stage s;
    SUBCASE("pruned here") { REQUIRE(s.prune()); }
    SUBCASE("pruned by another member") { s.receive_death(prune_flags); }
    SUBCASE("pruned after a plain forced leave") {
        s.receive_death(wire::dead_flags::forced_out);
        s.receive_death(prune_flags);
    }
    s.advance(20s);
    CHECK(s.has_sent_flag());
    CHECK(s.state_of(s.subject) == member_state::left);
    s.advance(20s);
    CHECK_FALSE(s.state_of(s.subject));
    REQUIRE(s.count(event_kind::member_removed) == 1);
    CHECK(s.last(event_kind::member_removed)->why == cause::requested);
    CHECK(s.fault.empty());
}

TEST_CASE("a forced leave that lacks the pruned flag is answered with it") {
    pruning_stage s;
    REQUIRE(s.prune());
    s.advance(20s);
    s.forget();
    s.receive_death(wire::dead_flags::forced_out);
    CHECK(s.has_sent_flag());
}

TEST_CASE("a member that refutes its pruning is not removed") {
    pruning_stage s;
    REQUIRE(s.prune());
    ++s.subject.incarnation;
    s.announce(s.subject);
    s.advance(1min);
    CHECK(s.state_of(s.subject) == member_state::alive);
}

TEST_CASE("other members can bring a pruned member back only with a newer record") {
    pruning_stage s;
    s.prune_and_wait();
    auto const forward_record = [&] { s.deliver(s.peer, [&](auto& packet) { packet.announce(s.subject.record()); }); };
    forward_record();
    CHECK_FALSE(s.state_of(s.subject));
    CHECK(s.call([&](auto& e, auto now, auto& out) { return e.introduce(s.subject.record(), now, out); }));
    CHECK_FALSE(s.state_of(s.subject));
    ++s.subject.incarnation;
    forward_record();
    CHECK(s.state_of(s.subject) == member_state::alive);
}

TEST_CASE("a node does not ask for the record of an unknown member that is being pruned") {
    pruning_stage s;
    s.prune_and_wait();
    s.receive_death(prune_flags);
    CHECK(s.sent_count(message_type::want) == 0);
    s.receive_death(0);
    CHECK(s.sent_count(message_type::want) == 1);
}
