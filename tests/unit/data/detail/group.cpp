// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of participant tracking and request admission.
#include <peerkit/data/detail/group.hpp>

#include <doctest/doctest.h>

#include <optional>
#include <string>

#include <support/lone_host.hpp>

using peerkit::data::data_error;
using peerkit::data::detail::group;
using peerkit::data::detail::request_kind;
using tests::numbered_id;

TEST_CASE("an entry from a member's previous session is ignored") {
    tests::lone_host host;
    group members{host, {}};
    REQUIRE(members.on_event(host.add_member(numbered_id(1), 7, {})));
    REQUIRE(members.find(numbered_id(1))->token == 7);
    host.members[numbered_id(1)].session = 2;
    CHECK(members.on_event({.kind = peerkit::gossip::event_kind::member_restarted, .subject = numbered_id(1)}));
    CHECK(members.find(numbered_id(1)) == nullptr);
}

TEST_CASE("a member outside the allow list cannot participate or send requests") {
    tests::lone_host host;
    group members{host, {numbered_id(2)}};
    CHECK_FALSE(members.on_event(host.add_member(numbered_id(1), 7, {})));
    CHECK_FALSE(members.accept(numbered_id(1), {}, group::begin_request(request_kind::batch, members.token()).bytes()));
    CHECK(host.refusal() == data_error::not_allowed);
}

TEST_CASE("a request with the wrong token is rejected") {
    tests::lone_host host;
    group members{host, {}};
    CHECK_FALSE(
        members.accept(numbered_id(1), {}, group::begin_request(request_kind::batch, members.token() + 1).bytes()));
    CHECK(host.refusal() == data_error::other_run);
}

TEST_CASE("the reason for a rejection reaches the sender") {
    tests::lone_host host;
    group members{host, {}};
    members.reject({}, {data_error::map_full, 4'096});
    std::optional<peerkit::error> reason;
    members.send(numbered_id(1), group::begin_request(request_kind::read_key, 7), peerkit::duration{},
                 [&](auto const& outcome) { reason = outcome.error(); });
    host.requests.back().then(host.answers.back());
    CHECK(reason == data_error::map_full);
    CHECK(reason->position() == 4'096);
}

TEST_CASE("a node erases its entries from a previous session") {
    tests::lone_host host;
    host.all_entries[{host.self, "peerkit/test/5"}] = {host.self, "peerkit/test/5", tests::lone_host::bytes(16), 1};
    group members{host, {}};
    members.announce(0, {});
    members.on_tick();
    REQUIRE(host.all_entries.size() == 1);
    CHECK(host.all_entries.begin()->second.key == "peerkit/test/0");
}
