// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which nodes may be members: lists that change, policies that refuse, and how a member is removed.
#include <peerkit/gossip/engine_core.hpp>

#include <peerkit/crypto/revocation.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <peerkit/gossip/contact_error.hpp>

#include "../joining.hpp"
#include "../user_data.hpp"

using namespace peerkit;
using namespace tests;

namespace {

/// A node with the members 1 to 3.
struct guarded_stage : stage {
    guarded_stage() : stage{quiet()} {
        for (puppet* const p : {&a, &b, &c}) announce(*p);
        REQUIRE(machine().alive_count() == 4);
        forget();
    }
    puppet &a = add(1), &b = add(2), &c = add(3);

    result<void> ban(puppet const& p) {
        return call([&](auto& e, auto now, auto& out) { return e.ban(p.id(), now, out); });
    }
    result<void> unban(puppet const& p) {
        return call([&](auto& e, auto now, auto& out) { return e.unban(p.id(), now, out); });
    }
    result<void> force_leave(node_id const& id) {
        return call([&](auto& e, auto now, auto& out) { return e.force_leave(id, now, out); });
    }
    void allow_only(std::vector<puppet const*> const& all) {
        std::vector<node_id> ids;
        for (puppet const* p : all) ids.push_back(p->id());
        gossip::access_lists lists;
        lists.allow_only(std::move(ids));
        call([&](auto& e, auto now, auto& out) {
            e.set_access(std::move(lists), now, out);
            return 0;
        });
    }
};

/// Admits the nodes that the test chooses, without notifying the engine of changes.
struct changing_policy {
    std::set<node_id>* refused = nullptr;

    [[nodiscard]] bool admits(node_id const& id) const noexcept { return !refused->contains(id); }
    [[nodiscard]] gossip::verdict on_announcement(wire::record_view const&,
                                                  gossip::announcement_context const&) noexcept {
        return gossip::verdict::accept;
    }
};
struct policy_stage : basic_stage<gossip::engine<fake_policies<changing_policy>>> {
    explicit policy_stage(std::set<node_id>& refused) : basic_stage{options_with(quiet()), changing_policy{&refused}} {
        REQUIRE(start());
    }
    static options options_with(gossip::tunables const& t) {
        options o;
        o.tunables = t;
        return o;
    }
};

/// Accepts the sites in a set that the test changes, and counts its calls.
struct site_policy {
    static constexpr bool admits_all = true;
    std::set<std::string>* sites = nullptr;

    [[nodiscard]] bool admits(node_id const&) const noexcept { return true; }
    [[nodiscard]] gossip::verdict on_announcement(wire::record_view const& record,
                                                  gossip::announcement_context const&) noexcept {
        return sites->contains(std::string{record.label_value("site").value_or("")}) ? gossip::verdict::accept
                                                                                     : gossip::verdict::refuse;
    }
};
/// Accepts only a node's own announcements, not forwarded ones.
struct direct_policy : gossip::accept_announcements {
    [[nodiscard]] gossip::verdict on_announcement(wire::record_view const&,
                                                  gossip::announcement_context const& how) noexcept {
        return how.direct ? gossip::verdict::accept : gossip::verdict::refuse;
    }
};
template <typename Policy>
struct stage_with : basic_stage<gossip::engine<fake_policies<Policy>>> {
    using base = basic_stage<gossip::engine<fake_policies<Policy>>>;
    explicit stage_with(Policy policy = {}) : base{options_with(), policy} { REQUIRE(this->start()); }
    static typename base::options options_with() {
        typename base::options o;
        o.tunables = quiet();
        return o;
    }
    void recheck() {
        this->call([](auto& e, auto now, auto& out) {
            e.recheck_access(now, out);
            return 0;
        });
    }
};

void ping(wire::packet_writer& packet) { packet.ping(9, 1); }

} // namespace

TEST_CASE("a node that on_announcement rejects gets no record and no entry, whatever it sends") {
    std::set<std::string> sites{"east"};
    for (unsigned parts = 0; parts < 32; ++parts) {
        CAPTURE(parts);
        stage_with<site_policy> s{site_policy{&sites}};
        puppet &member = s.add(1), &rejected = s.add(2), &forwarded = s.add(3);
        member.self.labels = forwarded.self.labels = {{"site", "east"}};
        s.announce(member);
        REQUIRE(s.call([](auto& e, auto now, auto&) { return e.put("colour", as_bytes("green"), now); }));
        s.forget();

        puppet_stream stream{rejected, puppet_stream::side::dialer};
        s.frame(s.accept(rejected.where).value(), stream.frame([&](wire::packet_writer& packet) {
            if ((parts & 1U) != 0) packet.exchange_begin(wire::exchange_flags::join);
            if ((parts & 2U) != 0) ping(packet);
            if ((parts & 4U) != 0) packet.announce(rejected.record());
            if ((parts & 8U) != 0) packet.announce(forwarded.record());
            packet.want(member.key(), 0);
            if ((parts & 16U) != 0) packet.exchange_end(0);
        }));
        for (sent_frame const& response : s.frames) CHECK(stream.open(response.frame).value().empty());
        CHECK_FALSE(s.state_of(rejected));
        CHECK_FALSE(s.state_of(forwarded));
    }
}

TEST_CASE("a revocation counts although on_announcement would reject it for having no labels") {
    std::set<std::string> sites{"east"};
    stage_with<site_policy> s{site_policy{&sites}};
    puppet &a = s.add(1), &b = s.add(2);
    for (puppet* const p : {&a, &b}) {
        p->self.labels = {{"site", "east"}};
        s.announce(*p);
    }
    auto const revocation = crypto::sign_revocation(a.identity, a.keys.network).value();
    s.deliver(b, [&](auto& packet) { packet.announce(revocation); });
    s.recheck();
    ++a.incarnation;
    s.announce(a);
    CHECK(s.state_of(a) == member_state::left);
}

TEST_CASE("a member whose changed announcement is refused is dropped, and comes back with one that is accepted") {
    std::set<std::string> sites{"east"};
    stage_with<site_policy> s{site_policy{&sites}};
    puppet &a = s.add(1), &b = s.add(2);
    for (puppet* const p : {&a, &b}) {
        p->self.labels = {{"site", "east"}};
        s.announce(*p);
    }
    auto const accepted = a.record(a.incarnation);
    ++a.incarnation;
    a.self.labels = {{"site", "west"}};
    s.announce(a);
    CHECK_FALSE(s.state_of(a));
    REQUIRE(s.last(event_kind::member_removed));
    CHECK(s.last(event_kind::member_removed)->why == cause::not_admitted);
    CHECK(s.state_of(b) == member_state::alive);
    s.deliver(b, [&](auto& packet) { packet.announce(accepted); }); // which has not heard of the change yet
    CHECK(s.state_of(a) != member_state::alive);
    ++a.incarnation;
    a.self.labels = {{"site", "east"}};
    s.deliver(b, [&](auto& packet) { packet.announce(a.record()); });
    CHECK(s.state_of(a) == member_state::alive);
    CHECK(s.fault.empty());
}

TEST_CASE("recheck_access drops the members whose announcements the handler no longer accepts") {
    std::set<std::string> sites{"east", "west"};
    stage_with<site_policy> s{site_policy{&sites}};
    puppet &a = s.add(1), &b = s.add(2);
    a.self.labels = {{"site", "east"}};
    b.self.labels = {{"site", "west"}};
    for (puppet* const p : {&a, &b}) s.announce(*p);
    sites.erase("west");
    s.recheck();
    CHECK(s.state_of(a) == member_state::alive);
    CHECK_FALSE(s.state_of(b));
    CHECK(s.last(event_kind::member_removed)->why == cause::not_admitted);
    sites.insert("west");
    s.announce(b);
    CHECK(s.state_of(b) == member_state::alive);
    CHECK(s.fault.empty());
}

TEST_CASE("a handler that only refuses forwarded announcements removes no member") {
    auto const stays = [](auto& s) {
        puppet &a = s.add(1), &b = s.add(2);
        for (puppet* const p : {&a, &b}) s.announce(*p);
        ++a.incarnation;
        auto const changed = a.record(a.incarnation);
        s.deliver(b, [&](auto& packet) { packet.announce(changed); });
        s.deliver(
            a, [&](auto& packet) { packet.announce(changed); }, ip_endpoint{ip_address::v4(203, 0, 113, 9), 9000});
        CHECK(s.state_of(a) == member_state::alive);
        s.recheck();
        CHECK(s.state_of(a) == member_state::alive);
        CHECK(s.state_of(b) == member_state::alive);
        CHECK(s.count(event_kind::member_removed) == 0);
    };
    stage_with<direct_policy> direct;
    stays(direct);
    stage_with<gossip::require_announced_source> announced;
    stays(announced);
}

TEST_CASE("a banned member is removed at once, and the events say why") {
    guarded_stage s;
    REQUIRE(s.ban(s.a));
    CHECK_FALSE(s.state_of(s.a));
    CHECK(s->alive_count() == 3);
    REQUIRE(s.last(event_kind::member_dead));
    REQUIRE(s.last(event_kind::member_removed));
    CHECK(s.last(event_kind::member_dead)->why == cause::not_admitted);
    CHECK(s.last(event_kind::member_removed)->why == cause::not_admitted);
    CHECK(s.last(event_kind::member_removed)->subject == s.a.id());
    CHECK(s.fault.empty());
}

TEST_CASE("a banned member gets no response to anything, and cannot return") {
    guarded_stage s;
    REQUIRE(s.ban(s.a));
    s.forget();
    std::uint64_t const before = s.digest();
    s.deliver(s.a, ping);
    s.deliver(s.a, [&](auto& packet) {
        packet.hello(7, 1);
        packet.announce(s.a.record(5));
    });
    s.deliver(s.b, [&](auto& packet) { packet.announce(s.a.record(6)); }); // another member still has it
    CHECK(s.sent_to(s.a).empty());
    CHECK(s.refused(gossip_error::not_admitted) == 4); // the removal is the first
    CHECK(s.digest() == before);
}

TEST_CASE("a request to a banned member fails at once with the reason") {
    guarded_stage s;
    auto const id = ask(s, s.a, text("?"), 60s);
    REQUIRE(id);
    REQUIRE(ask(s, s.b, text("?"), 60s));
    REQUIRE(s.ban(s.a));
    REQUIRE(delivered(s, delivery_kind::failed) == 1);
    CHECK(s.delivered.back().what.request == *id);
    CHECK(*s.delivered.back().what.why == gossip_error::not_admitted);
}

TEST_CASE("a banned member's pending request can no longer be answered") {
    guarded_stage s;
    request(s, s.a, 5, "ask", text("?"));
    REQUIRE(delivered(s, delivery_kind::request) == 1);
    request_id const handle = s.delivered.back().what.request;
    REQUIRE(s.ban(s.a));
    s.forget();
    auto const done = s.call([&](auto& e, auto now, auto& out) { return e.respond(handle, text("secret"), now, out); });
    REQUIRE_FALSE(done);
    CHECK(done.error() == gossip_error::no_such_request);
    CHECK(s.sent.empty());
}

TEST_CASE("a banned member's broadcast is no longer forwarded, while others are") {
    guarded_stage s;
    tell(s, s.a, spoken(s.a, 1, text("of a")));
    tell(s, s.b, spoken(s.b, 1, text("of b")));
    REQUIRE(delivered(s, delivery_kind::broadcast) == 2);
    REQUIRE(s.ban(s.a));
    s.forget();
    s.tick();
    std::size_t of_b = 0;
    for (sent_datagram const& d : s.sent) {
        for (heard const& h : d.messages) {
            if (h.type != message_type::broadcast) continue;
            auto const what = wire::broadcast_view::parse(byte_view{h.record}.subspan(wire::hop_size));
            REQUIRE(what);
            CHECK(what->origin() == s.b.key());
            ++of_b;
        }
    }
    CHECK(of_b != 0);
}

TEST_CASE("a banned member's connections are closed") {
    guarded_stage s;
    auto const of_a = s.accept(s.a.where), of_b = s.accept(s.b.where);
    s.frame(*of_a,
            puppet_stream{s.a, puppet_stream::side::dialer}.frame([](auto& packet) { packet.exchange_begin(0); }));
    s.frame(*of_b,
            puppet_stream{s.b, puppet_stream::side::dialer}.frame([](auto& packet) { packet.exchange_begin(0); }));
    REQUIRE(s.ban(s.a));
    CHECK(s.closed_by_engine(*of_a));
    CHECK_FALSE(s.closed_by_engine(*of_b));
}

TEST_CASE("banning the only accuser clears a suspicion, but other accusers sustain it") {
    guarded_stage s;
    s.accuse(s.a, message_type::suspect, s.b, 1);
    s.accuse(s.a, message_type::suspect, s.c, 1, {s.a.key(), s.b.key()});
    REQUIRE(s.state_of(s.b) == member_state::suspect);
    REQUIRE(s.ban(s.a));
    CHECK(s.state_of(s.b) == member_state::alive);
    REQUIRE(s.last(event_kind::member_refuted));
    CHECK(s.last(event_kind::member_refuted)->subject == s.b.id());
    CHECK(s.state_of(s.c) == member_state::suspect);
    CHECK(s.fault.empty());
}

TEST_CASE("an accusation by excluded nodes alone is ignored") {
    guarded_stage s;
    puppet const other{66};
    REQUIRE(s.ban(other));
    s.accuse(s.a, message_type::suspect, s.b, 1, {other.key()});
    CHECK(s.state_of(s.b) == member_state::alive);
    s.accuse(s.a, message_type::suspect, s.b, 1, {other.key(), s.c.key()});
    CHECK(s.state_of(s.b) == member_state::suspect);
    CHECK(s.last(event_kind::member_suspected)->by == s.c.key());
}

TEST_CASE("a member banned during its indirect probe gets no result") {
    guarded_stage s;
    auto const pings = s.deliver(s.a, [&](auto& packet) { packet.indirect_ping(5, s.b.key()); });
    REQUIRE(pings.size() == 1);
    heard const* const sent = pings[0].find(message_type::ping);
    REQUIRE(sent != nullptr);
    REQUIRE(s.ban(s.a));
    s.forget();
    s.deliver(s.b, [&](auto& packet) { packet.ack(sent->nonce, 1); });
    CHECK(s.sent_to(s.a).empty());
}

TEST_CASE("an allow list removes unlisted members and keeps others from joining") {
    guarded_stage s;
    s.allow_only({&s.a, &s.b});
    CHECK(s->alive_count() == 3);
    CHECK_FALSE(s.state_of(s.c));
    s.forget();
    puppet& other = s.add(66);
    s.deliver(other, [&](auto& packet) {
        packet.hello(7, 1);
        packet.announce(other.record());
    });
    CHECK(s.sent_to(other).empty());
    CHECK(s->alive_count() == 3);
}

TEST_CASE("the hello of an unlisted node gets no response") {
    guarded_stage s;
    puppet& other = s.add(66);
    other.others_session = 2; // an ack would reveal the session to it
    auto const answered = [&] { return !s.deliver_raw(other.call(s->id()), other.where).empty(); };
    REQUIRE(answered());
    s.allow_only({&s.a, &s.b, &s.c});
    CHECK_FALSE(answered());
}

TEST_CASE("a node stays even if its own allow list omits it, and cannot ban itself") {
    guarded_stage s;
    s.allow_only({&s.a});
    CHECK(s->find(s->id())->state() == member_state::alive);
    auto const done = s.call([](auto& e, auto now, auto& out) { return e.ban(e.id(), now, out); });
    REQUIRE_FALSE(done);
    CHECK(done.error() == gossip::contact_error::is_this_node);
}

TEST_CASE("an unbanned node rejoins with its existing record") {
    guarded_stage s;
    REQUIRE(s.ban(s.a));
    REQUIRE(s.unban(s.a));
    SUBCASE("by itself") { s.announce(s.a); }
    SUBCASE("through a member that kept it") {
        s.deliver(s.b, [&](auto& packet) { packet.announce(s.a.record()); });
    }
    CHECK(s.state_of(s.a) == member_state::alive);
    auto const again = s.unban(s.a);
    REQUIRE_FALSE(again);
    CHECK(again.error() == core_error::not_found);
}

TEST_CASE("removing the last other member isolates this node") {
    stage s{quiet()};
    puppet& p = s.add(1);
    bytes const record = p.record();
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.introduce(record, now, out); }));
    REQUIRE(s->joined());
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.ban(p.id(), now, out); }));
    CHECK(s.count(event_kind::isolated) == 1);
}

TEST_CASE("a node with access lists sends its full state to an admitted new node") {
    guarded_stage s;
    puppet& fresh = s.add(66);
    REQUIRE(s.ban(s.a));
    auto const id = join(s, fresh);
    s.opened(id);
    puppet_stream stream{fresh, puppet_stream::side::acceptor};
    auto const sent = open_all(s, id, stream);
    CHECK(has(sent, message_type::announce, s->id().short_id()));
    CHECK(has(sent, message_type::announce, s.b.key()));
    s.frame(id, stream.frame([&](auto& packet) {
        packet.exchange_begin(wire::exchange_flags::reply);
        packet.announce(fresh.record());
        packet.exchange_end(1);
    }));
    CHECK(s.state_of(fresh) == member_state::alive);
    CHECK(s->joined());
}

TEST_CASE("a join to an excluded node fails with that reason") {
    guarded_stage s;
    puppet& other = s.add(66);
    REQUIRE(s.ban(other));
    auto const id = join(s, other);
    s.opened(id);
    puppet_stream stream{other, puppet_stream::side::acceptor};
    (void)open_all(s, id, stream);
    s.frame(id, stream.frame([&](auto& packet) {
        packet.exchange_begin(wire::exchange_flags::reply);
        packet.announce(other.record());
        packet.exchange_end(1);
    }));
    CHECK(s.closed_by_engine(id));
    REQUIRE(s.last(event_kind::join_failed));
    CHECK(*s.last(event_kind::join_failed)->what == gossip_error::not_admitted);
}

// ---- Policies ------------------------------------------------------------------------------------------------------

TEST_CASE("a node that the policy refused is not contacted again until it is admitted") {
    puppet const number{2};
    std::set<node_id> refused{number.id()};
    policy_stage s{refused};
    puppet& p = s.add(2);
    std::uint64_t const checked = s->counters().signatures_checked;
    s.announce(p);
    CHECK(s->counters().signatures_checked == checked);
    CHECK(s.deliver(p, ping).empty());
    refused.clear();
    CHECK(s.deliver(p, ping).size() == 1);
    s.announce(p);
    CHECK(s.state_of(p) == member_state::alive);
}

TEST_CASE("a policy change removes members at once on request, and otherwise soon") {
    std::set<node_id> refused;
    policy_stage s{refused};
    puppet& p = s.add_member(1);
    s.add_member(2);
    refused.insert(p.id());
    CHECK(s.state_of(p) == member_state::alive);
    SUBCASE("the host says so") {
        s.call([](auto& e, auto now, auto& out) {
            e.recheck_access(now, out);
            return 0;
        });
    }
    SUBCASE("it does not") { s.advance(quiet().contact_period * 2); }
    CHECK_FALSE(s.state_of(p));
    CHECK(s->alive_count() == 2);
}

// ---- Members that do not run any more ------------------------------------------------------------------------------

TEST_CASE("a member that is forced to leave has left immediately, and the others are notified") {
    guarded_stage s;
    REQUIRE(s.force_leave(s.a.id()));
    CHECK(s.state_of(s.a) == member_state::left);
    CHECK(s->count(member_state::left) == 1);
    CHECK(s->count(member_state::dead) == 0);
    CHECK(s.last(event_kind::member_dead)->why == cause::requested);
    REQUIRE(s.sent_to(s.a).size() == 1); // the reply to its ack says so, so that it can refute
    CHECK(s.sent_to(s.a)[0].find(message_type::hello) != nullptr);
    s.advance(5s);
    CHECK((s.sent_to(s.b).size() + s.sent_to(s.c).size()) != 0);
    CHECK(std::any_of(s.sent.begin(), s.sent.end(), [&](sent_datagram const& d) {
        auto const* const dead = d.find(message_type::dead, s.a.key());
        return d.to != s.a.where && dead != nullptr && dead->flags == wire::dead_flags::forced_out;
    }));
}

TEST_CASE("a plain death of a forced-out member is answered with the flag") {
    guarded_stage s;
    REQUIRE(s.force_leave(s.a.id()));
    s.forget();
    s.accuse(s.b, message_type::dead, s.a, s.a.incarnation);
    REQUIRE(s.sent_to(s.b).size() == 1);
    auto const answer = s.sent_to(s.b)[0];
    REQUIRE(answer.find(message_type::dead, s.a.key()) != nullptr);
    CHECK(answer.find(message_type::dead, s.a.key())->flags == wire::dead_flags::forced_out);
}

TEST_CASE("a node that trusts reported deaths also adopts their flag") {
    guarded_stage s;
    s.deliver(s.b, [&](auto& packet) {
        packet.accuse(message_type::dead, s.a.key(), s.a.incarnation, std::array{s.b.key()},
                      wire::dead_flags::forced_out);
    });
    CHECK(s.state_of(s.a) == member_state::left);
}

TEST_CASE("a live member that is forced to leave refutes and stays") {
    guarded_stage s;
    REQUIRE(s.force_leave(s.a.id()));
    s.a.incarnation = 2;
    s.announce(s.a);
    CHECK(s.state_of(s.a) == member_state::alive);
    CHECK(s->count(member_state::left) == 0);
    CHECK(s.fault.empty());
}

TEST_CASE("forcing out this node or an unknown one fails with the reason") {
    guarded_stage s;
    auto const itself = s.force_leave(s->id()), unknown = s.force_leave(puppet{66}.id());
    REQUIRE_FALSE(itself);
    CHECK(itself.error() == gossip::contact_error::is_this_node);
    REQUIRE_FALSE(unknown);
    CHECK(unknown.error() == gossip_error::unknown_subject);
}
