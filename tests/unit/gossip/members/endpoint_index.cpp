// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of detecting that one member has taken over another's addresses.
#include <peerkit/gossip/members/endpoint_index.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <support/puppet.hpp>

using namespace peerkit;
using namespace peerkit::membership;
using membership::detail::endpoint_index;

namespace {

struct fixture {
    /// Adds a member that announces these addresses.
    slot add(std::uint64_t seed, std::initializer_list<std::string_view> addresses, std::uint16_t port = 9000) {
        tests::puppet p{seed};
        p.self.gossip_port = port;
        p.self.addresses.clear();
        for (std::string_view const a : addresses)
            p.self.addresses.push_back({ip_address::parse(a).value(), 0, address_kind::local});
        records.push_back(p.record());
        auto const record = wire::record_view::trusted(records.back());
        slot const at = table.insert(record, member_state::alive, time_point{});
        CHECK(index.note(at, record));
        CHECK_FALSE(index.note(at, record));
        return at;
    }

    member_table table{3000, 1};
    endpoint_index index;
    std::vector<tests::bytes> records;
};

} // namespace

TEST_CASE("a member is displaced by another one that announces all of its endpoints") {
    fixture f;
    slot const old = f.add(1, {"10.0.0.1"});
    slot const other = f.add(2, {"10.0.0.2"});
    CHECK(f.index.displaced_by(f.table, other) == no_slot);
    slot const successor = f.add(3, {"192.168.1.1", "10.0.0.1"});
    CHECK(f.index.displaced_by(f.table, successor) == old);
    CHECK(f.index.displaced_by(f.table, old) == no_slot); // it does not announce 192.168.1.1
    f.table.set_state(old, member_state::dead, time_point{});
    CHECK(f.index.displaced_by(f.table, successor) == no_slot);
}

TEST_CASE("a member with an address of its own, or another port, is not displaced") {
    fixture f;
    (void)f.add(1, {"10.0.2.15", "192.168.33.11"});
    (void)f.add(2, {"10.0.2.15"}, 9001);
    slot const newcomer = f.add(3, {"10.0.2.15", "192.168.33.12"});
    CHECK(f.index.displaced_by(f.table, newcomer) == no_slot);
}

TEST_CASE("an endpoint that several members announce displaces none of them") {
    fixture f;
    (void)f.add(1, {"172.17.0.2"});
    slot const second = f.add(2, {"172.17.0.2"});
    slot const third = f.add(3, {"172.17.0.2"});
    CHECK(f.index.displaced_by(f.table, third) == no_slot);
    f.index.clear(second);
    f.table.erase(second);
    CHECK(f.index.displaced_by(f.table, third) != no_slot);
}

TEST_CASE("a member without an address is never displaced") {
    fixture f;
    (void)f.add(1, {});
    slot const newcomer = f.add(2, {"10.0.0.1"});
    CHECK(f.index.displaced_by(f.table, newcomer) == no_slot);
}

TEST_CASE("members are found among thousands, even after many were removed") {
    fixture f;
    std::vector<slot> at;
    auto const address_of = [](std::size_t i) {
        return "10.1." + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1);
    };
    for (std::size_t i = 0; i < 2000; ++i) at.push_back(f.add(i + 1, {address_of(i)}));
    for (std::size_t i = 0; i < 2000; i += 3) {
        f.index.clear(at[i]);
        f.table.erase(at[i]);
    }
    for (std::size_t i = 0; i < 2000; i += 97) {
        CAPTURE(i);
        slot const newcomer = f.add(5000 + i, {address_of(i)});
        CHECK(f.index.displaced_by(f.table, newcomer) == (i % 3 == 0 ? no_slot : at[i]));
    }
}
