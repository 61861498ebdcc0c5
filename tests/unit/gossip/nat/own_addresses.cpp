// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of own_addresses: how reports of this node's address are accepted, announced and withdrawn.
#include <peerkit/gossip/nat/own_addresses.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <optional>
#include <vector>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

ip_endpoint const reflexive{ip_address::v4(198, 51, 100, 7), 4001};

/// A probing node behind NAT. Its members have public addresses and can report the address that they observe.
struct behind_nat : basic_stage<fake_engine> {
    explicit behind_nat(bool advertise) : basic_stage<fake_engine>{make(advertise)} {
        polite = false;
        REQUIRE(start());
    }
    static fake_engine::options make(bool advertise) {
        auto t = gossip::lan();
        t.exchange_period = 30s;
        auto o = with(t);
        o.advertise_observed = advertise;
        return o;
    }
    puppet& add_public_member(std::uint64_t seed) {
        puppet& p = add(seed);
        p.where.address = ip_address::v4(203, 0, 113, static_cast<std::uint8_t>(seed));
        p.self.addresses = {{p.where.address, 0, address_kind::global}};
        announce(p);
        return p;
    }
    /// Acknowledges probes until one goes to `p`. `fill` adds messages after that ack.
    template <typename Fill>
    void ack_next_probe(puppet& p, Fill&& fill) {
        for (int i = 0; i < 10000; ++i) {
            std::size_t const before = sent.size();
            sleep(std::max(duration::zero(), (*this)->next_deadline() - now()));
            tick();
            for (std::size_t k = before; k < sent.size(); ++k) {
                auto const* ping = sent[k].find(message_type::ping);
                if (ping == nullptr) continue;
                bool const is_target = sent[k].to == p.where;
                for (puppet* other : members) {
                    if (sent[k].to != other->where) continue;
                    std::uint64_t const nonce = ping->nonce;
                    deliver(*other, [&](auto& packet) {
                        packet.ack(nonce, other->incarnation);
                        if (is_target) fill(packet);
                    });
                    break;
                }
                if (is_target) return;
            }
        }
        FAIL("the member was never probed");
    }
    void report_observed(puppet& p, ip_endpoint const& where) {
        ack_next_probe(p, [&](auto& packet) { packet.observed(where); });
    }
    [[nodiscard]] description announced() const { return machine().find(machine().id())->record().to_description(); }

    std::vector<puppet*> members;
};

} // namespace

TEST_CASE("an address that three members observe raises an event, and is announced with advertise_observed") {
    for (bool const advertise : {false, true}) {
        CAPTURE(advertise);
        behind_nat s{advertise};
        for (std::uint64_t i = 1; i <= 4; ++i) s.members.push_back(&s.add_public_member(i));
        std::uint64_t const before = s->incarnation();
        s.report_observed(*s.members[0], reflexive);
        s.report_observed(*s.members[1], reflexive);
        s.report_observed(*s.members[0], reflexive);
        CHECK(s.count(event_kind::address_observed) == 0);
        CHECK(s->observed(ip_family::v4) == ip_endpoint{});
        s.report_observed(*s.members[2], reflexive);
        REQUIRE(s.count(event_kind::address_observed) == 1);
        auto const* event = s.last(event_kind::address_observed);
        CHECK(event->where == reflexive);
        CHECK(event->count == 3);
        CHECK(event->subject == s->id());
        CHECK(s->observed(ip_family::v4) == reflexive);
        CHECK(s->self().addresses.size() == 1); // the configured description is unchanged
        if (advertise) {
            CHECK(s->incarnation() == before + 1);
            REQUIRE(s.announced().addresses.size() == 2);
            CHECK(s.announced().addresses[1] ==
                  typed_address{reflexive.address, reflexive.port, address_kind::observed});
            // The address survives an unrelated update.
            auto changed = s->self();
            changed.version = "2";
            CHECK(s.call([&](auto& e, auto now, auto& out) { return e.update(changed, now, out); }).has_value());
            CHECK(s.announced().addresses.size() == 2);
            CHECK(s.announced().version == "2");
        } else {
            CHECK(s->incarnation() == before);
            CHECK(s.announced().addresses.size() == 1);
        }
        CHECK(s.fault == "");
    }
}

TEST_CASE("an observed address that is no longer confirmed is withdrawn") {
    behind_nat s{true};
    for (std::uint64_t i = 1; i <= 3; ++i) s.members.push_back(&s.add_public_member(i));
    for (puppet* p : s.members) s.report_observed(*p, reflexive);
    REQUIRE(s.announced().addresses.size() == 2);
    s.forget();
    time_point const end = s.now() + 12min;
    while (s.now() < end) s.ack_next_probe(*s.members[0], [](auto&) {});
    REQUIRE(s.count(event_kind::address_observed) == 1);
    CHECK(s.last(event_kind::address_observed)->where == ip_endpoint{});
    CHECK(s.announced().addresses.size() == 1);
    CHECK(s->observed(ip_family::v4) == ip_endpoint{});
}

TEST_CASE("unsolicited and implausible address reports are rejected") {
    behind_nat s{true};
    for (std::uint64_t i = 1; i <= 4; ++i) s.members.push_back(&s.add_public_member(i));
    for (puppet* p : s.members) s.deliver(*p, [&](auto& packet) { packet.observed(reflexive); });
    CHECK(s.refused(gossip_error::message_out_of_place) == 4);
    for (puppet* p : s.members) {
        s.deliver(*p, [&](auto& packet) {
            packet.ack(12345, p->incarnation); // matches no ping
            packet.observed(reflexive);
        });
    }
    CHECK(s.refused(gossip_error::message_out_of_place) == 8);
    std::size_t implausible = 0;
    for (auto const& seen : {ip_address::v4(127, 0, 0, 1), ip_address::v4(169, 254, 1, 1), ip_address::v4(224, 0, 0, 1),
                             ip_address::v4(10, 0, 0, 7), ip_address::v4(100, 64, 0, 7)}) {
        for (puppet* p : s.members) s.report_observed(*p, {seen, 9000});
        implausible += 4;
        CHECK(s.refused(gossip_error::implausible_address) == implausible);
    }
    CHECK(s.count(event_kind::address_observed) == 0);
    CHECK(s.announced().addresses.size() == 1);
    CHECK(s.fault == "");
}

TEST_CASE("a host address that the application left out is not announced just because members observe it") {
    behind_nat s{true};
    s->set_subnets({{reflexive.address, 24}});
    for (std::uint64_t i = 1; i <= 3; ++i) s.members.push_back(&s.add_public_member(i));
    for (puppet* p : s.members) s.report_observed(*p, reflexive);
    CHECK(s.count(event_kind::address_observed) == 0);
    CHECK(s.announced().addresses.size() == 1);
}

TEST_CASE("a node that two members cannot reach at any announced address raises one event") {
    stage s{quiet()};
    puppet &first = s.add_member(1), &second = s.add_member(2);
    auto const report = [&](puppet& p) {
        s.deliver(p, [&](auto& packet) {
            packet.ping(5, 1);
            packet.observed({ip_address::v4(10, 7, 0, 2), 40001});
        });
    };
    report(first);
    report(first);
    CHECK(s.count(event_kind::unreachable_address) == 0);
    report(second);
    report(first);
    REQUIRE(s.count(event_kind::unreachable_address) == 1);
    CHECK(s.last(event_kind::unreachable_address)->subject == s->id());
    CHECK(s.last(event_kind::unreachable_address)->where == stage::own_address());
    // A change of address allows another event.
    auto changed = s->self();
    changed.addresses = {{ip_address::v4(10, 7, 0, 2), 0, address_kind::local}};
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.update(changed, now, out); }).has_value());
    report(first);
    report(second);
    CHECK(s.count(event_kind::unreachable_address) == 2);
}

TEST_CASE("a host address that members use but that did not fit into the record raises one event") {
    for (std::size_t const announced : {limits::addresses, limits::addresses - 1}) {
        CAPTURE(announced);
        auto o = with(quiet());
        o.self = description_of(basic_stage<fake_engine>::own_seed);
        std::vector<ip_prefix> own;
        for (std::uint8_t i = 0; i <= announced; ++i) {
            own.push_back({ip_address::v4(10, 20, i, 1), 24});
            if (i < announced) o.self.addresses.push_back({own.back().address, 0, address_kind::local});
        }
        o.self.addresses.erase(o.self.addresses.begin());
        basic_stage<fake_engine> s{o};
        REQUIRE(s.start());
        s->set_subnets(own);
        puppet& p = s.add(1);
        p.self.addresses[0].address = p.where.address = ip_address::v4(10, 20, 2, 7);
        s.announce(p);
        auto const report = [&](std::uint16_t port) {
            s.deliver(p, [&](auto& packet) {
                packet.ping(5, 1);
                packet.observed({own.back().address, port});
            });
        };
        report(40001); // another port implies NAT
        CHECK(s.count(event_kind::address_observed) == 0);
        report(9000);
        report(9000);
        bool const full = announced == limits::addresses;
        REQUIRE(s.count(event_kind::address_observed) == (full ? 1 : 0));
        // This address is in use because a member shares its subnet.
        std::vector<ip_address> expected{own[2].address};
        if (full) expected.insert(expected.begin(), own.back().address);
        CHECK(s->used_addresses() == expected);
    }
}
