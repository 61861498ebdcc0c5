// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of members behind NAT, of reused addresses, and of addresses that several members announce.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <string_view>
#include <vector>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

typed_address local(std::string_view text) { return {ip_address::parse(text).value(), 0, address_kind::local}; }

/// Adds a puppet that announces the same addresses as `occupant`.
puppet& add_at(stage& s, std::uint64_t seed, puppet const& occupant) {
    puppet& added = s.add(seed);
    added.where = occupant.where;
    added.self.addresses = occupant.self.addresses;
    return added;
}

/// The public side of a NAT mapping. The puppet behind it receives nothing at its announced address.
ip_endpoint const outside{ip_address::v4(10, 7, 0, 2), 40001};

/// Advances the clock. The puppet pings from `at` once a second, and acknowledges pings sent there.
void run_behind_nat(stage& s, puppet& inner, duration time, ip_endpoint const& at = outside) {
    time_point const end = s.now() + time;
    time_point next = s.now();
    while (s.now() < end) {
        if (next <= s.now()) {
            s.deliver(inner, [&](auto& packet) { packet.ping(77, inner.incarnation); }, at);
            next += 1s;
        }
        std::size_t const before = s.sent.size();
        s.sleep(std::max(duration{}, std::min({next, end, s->next_deadline()}) - s.now()));
        s.tick();
        for (std::size_t i = before; i < s.sent.size(); ++i) {
            auto const* ping = s.sent[i].find(message_type::ping);
            if (ping == nullptr || s.sent[i].to == inner.where) continue;
            std::uint64_t const nonce = ping->nonce;
            if (s.sent[i].to == at) s.deliver(inner, [&](auto& packet) { packet.ack(nonce, inner.incarnation); }, at);
        }
    }
}

gossip::tunables probing_only() {
    auto t = gossip::lan();
    t.exchange_period = t.contact_period = 100h;
    t.tombstone_time = 1000h;
    return t;
}

} // namespace

TEST_CASE("a member reachable only at its source address is never suspected, and is reported once") {
    stage s{probing_only()};
    s.polite = false;
    puppet& inner = s.add_member(1);
    run_behind_nat(s, inner, 60s);
    CHECK(s.count(event_kind::member_suspected) == 0);
    REQUIRE(s.count(event_kind::unreachable_address) == 1);
    auto const* event = s.last(event_kind::unreachable_address);
    CHECK(event->subject == inner.id());
    CHECK(event->where == inner.where);
    CHECK(s->find(inner.id())->endpoint() == outside);
    // Traffic now goes to that address, and the member is told about it.
    s.forget();
    run_behind_nat(s, inner, 20s);
    std::size_t there = 0, elsewhere = 0;
    bool hinted = false;
    for (auto const& d : s.sent) {
        auto const* ping = d.find(message_type::ping);
        if (ping == nullptr) continue;
        ++(d.to == outside ? there : elsewhere);
        if (auto const* seen = d.find(message_type::observed)) hinted = hinted || seen->where == outside;
    }
    CHECK(there >= 19);
    CHECK(elsewhere < there / 2);
    CHECK(hinted);
    s.forget();
    REQUIRE(s.call([&](auto& engine, time_point, gossip::outbox& out) {
        return engine.send_message(inner.id(), "topic", as_bytes(std::string_view{"payload"}), out);
    }));
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].to == outside);
    CHECK(s.fault == "");
}

TEST_CASE("a member that responds only at its source address is listed there and dialled there") {
    stage s{probing_only()};
    s.polite = false;
    puppet& inner = s.add(1);
    // The port is unchanged, so this is not NAT: the member has more addresses than it can announce.
    ip_endpoint const left_out{ip_address::v4(10, 12, 0, 1), inner.self.gossip_port};
    s.introduce(inner, left_out);
    run_behind_nat(s, inner, 10s, left_out);
    CHECK(s->find(inner.id())->endpoint() == left_out);
    s.forget();
    bytes const large(5000);
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.request(inner.id(), "topic", large, 5s, now, out); }));
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == left_out);
}

TEST_CASE("a member that pings from another address keeps its announced one while that responds") {
    stage s{quiet()};
    puppet& with_two_links = s.add_member(1);
    for (int i = 0; i < 10; ++i) {
        s.forget();
        s.deliver(with_two_links, [&](auto& packet) { packet.ping(77, with_two_links.incarnation); }, outside);
        auto const* const challenge = s.sent.at(0).find(message_type::ping);
        REQUIRE(challenge != nullptr);
        std::uint64_t const nonce = challenge->nonce;
        s.deliver(with_two_links, [&](auto& packet) { packet.ack(nonce, with_two_links.incarnation); }, outside);
        s.advance(1s);
        REQUIRE(s.count(event_kind::unreachable_address) == 0);
    }
    CHECK(s->find(with_two_links.id())->endpoint() == with_two_links.where);
}

TEST_CASE("a member on the same host is reached over loopback after the host loses their address") {
    stage s{quiet()};
    puppet& neighbour = s.add_member(1);
    puppet& distant = s.add_member(2);
    auto const ways = [&](puppet const& p) {
        std::vector<ip_endpoint> all;
        auto const why = s->explain(p.id(), s.now());
        for (auto const& path : why->ways) all.push_back(path.where);
        return all;
    };
    s->set_subnets({{neighbour.where.address, 24}});
    CHECK(ways(neighbour) == std::vector{neighbour.where});
    s->set_subnets({});
    CHECK(ways(neighbour) == std::vector{neighbour.where, ip_endpoint{ip_address::v4(127, 0, 0, 1), 9000}});
    CHECK(ways(distant) == std::vector{distant.where});
}

TEST_CASE("a member is never listed at an address that it shares with this node or another member") {
    fake_engine::options o = with(quiet());
    o.self = description_of(9);
    o.self.addresses = {local("10.0.2.15"), local("192.168.33.9")};
    basic_stage<fake_engine> s{o};
    REQUIRE(s.start());
    auto const add = [&](std::uint64_t seed, std::string_view common, std::string_view own) -> puppet& {
        puppet& p = s.add(seed);
        p.self.addresses = {local(common), local(own)};
        s.announce(p);
        return p;
    };
    add(1, "10.0.2.15", "192.168.33.1");
    CHECK(s.last(event_kind::member_up)->where.address == local("192.168.33.1").address);
    puppet& bridge = add(2, "172.17.0.1", "192.168.33.2");
    add(3, "172.17.0.1", "192.168.33.3");
    CHECK(s.last(event_kind::member_up)->where.address == local("192.168.33.3").address);
    CHECK(s->find(bridge.id())->endpoint().address == local("192.168.33.2").address);
    CHECK(s.count(event_kind::member_suspected) == 0);
}

TEST_CASE("an unusable address is rejected as a member's only one, and ignored next to others") {
    stage s{quiet()};
    puppet& nowhere = s.add(1);
    nowhere.self.addresses = {local("0.0.0.0")};
    s.announce(nowhere);
    CHECK_FALSE(s.state_of(nowhere).has_value());
    CHECK(s.refused(gossip_error::unusable_address) == 1);
    puppet& released = s.add(2);
    released.self.addresses = {local("0.0.0.0"), local("10.0.0.2")};
    s.announce(released);
    CHECK(s.state_of(released) == member_state::alive);
    CHECK(s->find(released.id())->endpoint() == released.where);

    for (char const* const text : {"0.0.0.0", "224.0.0.1", "255.255.255.255", "::", "ff02::1"}) {
        CAPTURE(text);
        auto changed = s->self();
        changed.addresses.push_back(local(text));
        auto const done = s.call([&](auto& e, auto now, auto& out) { return e.update(changed, now, out); });
        REQUIRE_FALSE(done.has_value());
        CHECK(done.error() == gossip_error::unusable_address);
        auto options = with(quiet());
        options.self = changed;
        CHECK_FALSE(basic_stage<fake_engine>{options}.start());
    }
}

TEST_CASE("a new node at a member's address makes that member a suspect at once") {
    stage s{quiet()};
    puppet& old = s.add_member(1);
    puppet& other = s.add_member(2);
    puppet& successor = add_at(s, 3, old);
    SUBCASE("introduced by itself") { s.announce(successor); }
    SUBCASE("known before and moved there") {
        successor.self = description_of(3);
        s.announce(successor);
        REQUIRE(s.state_of(old) == member_state::alive);
        successor.self.addresses = old.self.addresses;
        successor.incarnation = 2;
        s.announce(successor);
    }
    CHECK(s.state_of(successor) == member_state::alive);
    CHECK(s.state_of(other) == member_state::alive);
    REQUIRE(s.state_of(old) == member_state::suspect);
    auto const* event = s.last(event_kind::member_suspected);
    REQUIRE(event != nullptr);
    CHECK(event->subject == old.id());
    CHECK(event->why == cause::address_taken);
    CHECK(event->by == successor.key());
    REQUIRE(event->accuser_list().size() == 1);
    CHECK(event->accuser_list()[0] == s->id().short_id());
    CHECK(s.fault == "");
}

TEST_CASE("a displaced member refutes from its new address, and both nodes stay alive") {
    stage s{quiet()};
    puppet& moved = s.add_member(1);
    puppet& successor = add_at(s, 2, moved);
    s.announce(successor);
    REQUIRE(s.state_of(moved) == member_state::suspect);
    moved.self.addresses = {local("192.168.7.7")};
    moved.incarnation = 2;
    s.announce(moved);
    CHECK(s.state_of(moved) == member_state::alive);
    CHECK(s.state_of(successor) == member_state::alive);
    CHECK(s->find(moved.id())->endpoint() == ip_endpoint{ip_address::v4(192, 168, 7, 7), 9000});
}

TEST_CASE("two live members that announce the same address cause only one suspicion") {
    stage s{quiet()};
    puppet& first = s.add_member(1);
    puppet& second = add_at(s, 2, first);
    s.announce(second);
    REQUIRE(s.state_of(first) == member_state::suspect);
    for (int i = 0; i < 3; ++i) {
        ++first.incarnation;
        s.announce(first);
        ++second.incarnation;
        s.announce(second);
    }
    CHECK(s.state_of(first) == member_state::alive);
    CHECK(s.state_of(second) == member_state::alive);
    CHECK(s.count(event_kind::member_suspected) == 1);
}

TEST_CASE("sharing an address does not displace a member with a different port or a second address") {
    stage s{quiet()};
    puppet& port = s.add_member(1);
    puppet& several = s.add(2);
    several.self.addresses = {port.self.addresses[0], local("192.168.1.2")};
    s.announce(several);
    puppet& other_port = add_at(s, 3, port);
    other_port.self.gossip_port = 9001;
    s.announce(other_port);
    puppet& machine = s.add(4);
    machine.self.addresses = {local("10.0.2.15"), local("192.168.1.4")};
    s.announce(machine);
    puppet& next = s.add(5);
    next.self.addresses = {local("10.0.2.15"), local("192.168.1.5")};
    s.announce(next);
    CHECK(s.state_of(several) == member_state::alive);
    CHECK(s.state_of(other_port) == member_state::alive);
    CHECK(s.state_of(machine) == member_state::alive);
    // `several` has taken over all of this member's endpoints.
    CHECK(s.state_of(port) == member_state::suspect);
}

TEST_CASE("a member that gossip reports at this node's own address is suspected") {
    stage s{quiet()};
    puppet& other = s.add_member(1);
    puppet& before = s.add(2);
    before.self.addresses = s->self().addresses;
    s.deliver(other, [&](auto& packet) { packet.announce(before.record()); });
    CHECK(s.state_of(before) == member_state::suspect);
    REQUIRE(s.last(event_kind::member_suspected) != nullptr);
    CHECK(s.last(event_kind::member_suspected)->by == s->id().short_id());
}

TEST_CASE("nodes that are replaced at their addresses are declared dead, and only their successors stay alive") {
    cluster c{8};
    c.join_all();
    REQUIRE(c.run_until([&] { return c.all_see_all(); }, 30s));
    std::vector<std::size_t> replaced;
    SUBCASE("one") { replaced = {3}; }
    SUBCASE("all but one") { replaced = {1, 2, 3, 4, 5, 6, 7}; }
    for (std::size_t const i : replaced) c.join(c.replace(i), 0);
    // Lifeguard's suspicion timeout is 24 s with one accuser and 4 s with three.
    CHECK(c.run_until([&] { return c.all_see_all(); }, 30s));
    c.run_for(60s);
    CHECK(c.all_see_all());
    CHECK(c.fault == "");
}
