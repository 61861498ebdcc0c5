// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Identities that were given up for good, and those that take their place.
#include <peerkit/crypto/revocation.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

bytes revocation_of(puppet const& p, node_id const& successor = {}) {
    auto const made = crypto::sign_revocation(p.identity, p.keys.network, successor);
    REQUIRE_MESSAGE(made.has_value(), "a revocation can be signed");
    return *made;
}

/// A node with the members 1 and 2.
struct cluster : stage {
    cluster() : stage{quiet()} {}
    puppet& first = add_member(1);
    puppet& second = add_member(2);

    void tell(bytes const& record) {
        deliver(second, [&](wire::packet_writer& packet) { packet.announce(record); });
    }
    void allow(std::vector<node_id> ids) {
        gossip::access_lists lists;
        lists.allow_only(std::move(ids));
        call([&](auto& node, time_point now, gossip::outbox& out) {
            node.set_access(std::move(lists), now, out);
            return true;
        });
    }
};

} // namespace

TEST_CASE("a member whose identity is revoked is reported once and never comes back") {
    cluster node;
    node.tell(revocation_of(node.first));
    REQUIRE(node.last(event_kind::member_left) != nullptr);
    CHECK(node.last(event_kind::member_left)->why == gossip::cause::revoked);
    node.first.incarnation = limits::last_incarnation - 1;
    node.tell(node.first.record());
    node.introduce(node.first);
    CHECK(node.state_of(node.first) == member_state::left);
}

TEST_CASE("a node remembers a revocation longer than it remembers members that left") {
    cluster node;
    node.tell(revocation_of(node.first));
    node.tell(node.second.record(2, true));
    node.advance(3000h);
    CHECK(node.state_of(node.first) == member_state::left);
    CHECK_FALSE(node.state_of(node.second));
}

TEST_CASE("a revocation outlasts the exclusion of its identity, whichever came first") {
    for (bool const is_excluded_first : {false, true}) {
        cluster node;
        if (is_excluded_first) node.allow({node.second.id()});
        node.tell(revocation_of(node.first));
        node.allow({node.second.id()});
        node.allow({node.first.id(), node.second.id()});
        node.introduce(node.first);
        CHECK(node.state_of(node.first) == member_state::left);
    }
}

TEST_CASE("the revocation of an excluded identity neither admits nor blocks a successor") {
    cluster node;
    puppet &outsider = node.add(3), &heir = node.add(4);
    node.allow({node.first.id(), node.second.id()});
    node.tell(revocation_of(outsider, heir.id()));
    node.introduce(heir);
    CHECK_FALSE(node.state_of(heir));
    node.tell(revocation_of(node.first, heir.id()));
    node.introduce(heir);
    CHECK(node.state_of(heir) == member_state::alive);
}

TEST_CASE("a revocation that finds the member table full is counted as dropped") {
    gossip::tunables small = quiet();
    small.max_members = 2;
    stage node{small};
    node.add_member(1);
    bytes const revocation = revocation_of(node.add(2));
    auto const added =
        node.call([&](auto& engine, auto now, auto& out) { return engine.introduce(revocation, now, out); });
    REQUIRE_FALSE(added);
    CHECK(added.error() == gossip::gossip_error::table_full);
    CHECK(node->revocations().dropped == 1);
}

TEST_CASE("neither an operator nor a member can prune a revocation") {
    cluster node;
    node.tell(revocation_of(node.first));
    auto const pruned = node.call([&](auto& e, auto now, auto& out) { return e.prune(node.first.id(), now, out); });
    REQUIRE_FALSE(pruned);
    CHECK(pruned.error() == gossip::gossip_error::member_revoked);
    node.deliver(node.second, [&](wire::packet_writer& packet) {
        short_id const accuser = node.second.key();
        CHECK(packet.accuse(wire::message_type::dead, node.first.key(), node.incarnation_of(node.first),
                            std::span{&accuser, 1}, wire::dead_flags::forced_out | wire::dead_flags::pruned));
    });
    node.advance(1min);
    CHECK(node.state_of(node.first) == member_state::left);
}

TEST_CASE("nothing that a revoked identity signs or sends counts") {
    cluster node;
    bytes const message = node.first.datagram(node->id(), [&](wire::packet_writer& packet) {
        (void)wire::user_message_view{node->incarnation(), "command", as_bytes("stop")}.write(packet);
    });
    node.tell(revocation_of(node.first));
    node.forget();
    CHECK(node.deliver_raw(message, node.first.where).empty());
    CHECK(node.delivered.empty());
}

TEST_CASE("a node whose own identity is revoked says why, and leaves") {
    cluster node;
    auto const revocation = crypto::sign_revocation(crypto::fake_identity{stage::own_seed}, {});
    REQUIRE_MESSAGE(revocation.has_value(), "a revocation can be signed");
    REQUIRE_MESSAGE(wire::record_view::trusted(*revocation).id() == node->id(), "it is that of the node");
    node.tell(*revocation);
    node.advance(1min);
    CHECK_FALSE(node->running());
    REQUIRE(node.last(event_kind::self_left) != nullptr);
    CHECK(node.last(event_kind::self_left)->why == gossip::cause::revoked);
}

TEST_CASE("a node that a revocation names takes the place of the old one in the list of allowed nodes") {
    cluster node;
    puppet& heir = node.add(3);
    node.allow({node.first.id(), node.second.id()});
    node.introduce(heir);
    REQUIRE_MESSAGE(!node.state_of(heir), "a node that is not listed is not admitted");
    node.tell(revocation_of(node.first, heir.id()));
    node.introduce(heir);
    CHECK(node.state_of(heir) == member_state::alive);
    node.allow({node.second.id()});
    CHECK_FALSE(node.state_of(heir));
}

TEST_CASE("of two revocations the one without a successor counts, whichever came first") {
    bool names_first = false;
    SUBCASE("it comes first") {}
    SUBCASE("it comes last") { names_first = true; }
    cluster node;
    puppet& thief = node.add(3);
    node.allow({node.first.id(), node.second.id()});
    bytes const names = revocation_of(node.first, thief.id()), ends = revocation_of(node.first);
    node.tell(names_first ? names : ends);
    node.tell(names_first ? ends : names);
    node.introduce(thief);
    CHECK_FALSE(node.state_of(thief));
}

TEST_CASE("the owner's revocation evicts a successor that a thief has named") {
    cluster node;
    puppet& thief = node.add(3);
    node.allow({node.first.id(), node.second.id()});
    node.tell(revocation_of(node.first, thief.id()));
    node.introduce(thief);
    REQUIRE(node.state_of(thief) == member_state::alive);
    bytes const revocation = revocation_of(node.first);
    SUBCASE("by gossip") { node.tell(revocation); }
    SUBCASE("by the application") {
        REQUIRE(node.call([&](auto& engine, auto now, auto& out) { return engine.introduce(revocation, now, out); }));
    }
    CHECK_FALSE(node.state_of(thief));
}
