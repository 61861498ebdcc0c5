// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the tallies that a node sends, and of the losses that it infers from those it receives.
#include <peerkit/gossip/messaging/broadcast_tallies.hpp>

#include <peerkit/wire/detail/tally.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>

#include <unit/gossip/user_data.hpp>

using namespace peerkit;
using namespace tests;
using wire::detail::tally;

namespace {

void broadcast(stage& s) {
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("hello"), now); }));
}
/// The tally in the node's response to an anti-entropy digest.
std::optional<tally> tally_for(stage& s, puppet& member) {
    s.forget();
    s.deliver(member, [](auto& packet) { packet.digest(wire::digest_kind::ask, 2, 0); });
    heard const* const sent = last(s, message_type::tally);
    return sent == nullptr ? std::nullopt : std::optional{tally::parse(sent->record).value()};
}
std::uint64_t own_session_tag(stage& s) { return load_big<std::uint64_t>(s->find(s->id())->record().run_key().data()); }
std::uint64_t losses_after(stage& s, puppet& sender, tally const& received) {
    s.deliver(sender, [&](auto& packet) { received.write(packet); });
    s.advance(2min);
    std::uint64_t lost = 0;
    for (gossip::event const& e : s.events) lost += e.kind == gossip::event_kind::broadcasts_lost ? e.count : 0;
    return lost;
}

} // namespace

TEST_CASE("a node that has not broadcast sends no tally") {
    stage s{quiet()};
    s.deliver(s.add_member(1), [](auto& packet) { packet.digest(wire::digest_kind::ask, 2, 0); });
    CHECK(s.sent_count(message_type::digest) != 0);
    CHECK(s.sent_count(message_type::tally) == 0);
}

TEST_CASE("a tally leaves out the broadcasts from before the node knew the member") {
    stage s{quiet()};
    puppet& early = s.add_member(1);
    broadcast(s);
    puppet& late = s.add_member(2);
    broadcast(s);
    CHECK(tally_for(s, early).value().before == 0);
    CHECK(tally_for(s, late).value().before == 1);
    CHECK(tally_for(s, late).value().last == 2);
}

TEST_CASE("a node reports the broadcasts of a tally that do not arrive") {
    stage s{quiet()};
    puppet& sender = s.add_member(1);
    tell(s, sender, spoken(sender, 5, text("hello")));
    CHECK(losses_after(s, sender, {.run = own_session_tag(s), .session = 1, .before = 2, .last = 9}) == 6);
}

TEST_CASE("a node ignores a tally that is addressed to another of its sessions") {
    stage s{quiet()};
    CHECK(losses_after(s, s.add_member(1), {.run = own_session_tag(s) + 1, .session = 1, .last = 9}) == 0);
}
