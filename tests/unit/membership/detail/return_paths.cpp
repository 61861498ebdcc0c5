// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of membership::return_paths: when a member is reached where it is heard and not where it says.
#include <peerkit/membership/detail/return_paths.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include <support/puppet.hpp>

using namespace peerkit;
using namespace peerkit::membership;

namespace {

ip_endpoint const outside{ip_address::v4(198, 51, 100, 7), 40001};

struct fixture {
    slot add(std::uint64_t seed) {
        records.push_back(tests::puppet{seed}.record());
        return table.insert(wire::record_view::trusted(records.back()), member_state::alive, time_point{});
    }
    std::vector<std::string> ways(slot at, bool look = false) {
        address_book::endpoints to = address_book{}.to_try(table[at], look);
        paths.add_to(to, table[at], at, look);
        std::vector<std::string> texts;
        for (std::size_t i = 0; i < to.size; ++i) texts.push_back(to.where[i].to_string());
        return texts;
    }
    bool answers(slot at, ip_endpoint const& where, int times) {
        bool told = false;
        for (; times != 0; --times) told = paths.answered(table, at, where) || told;
        return told;
    }

    bool elsewhere(slot at) const { return table[at].elsewhere; }

    member_table table{1000, 1};
    return_paths paths;
    std::vector<tests::bytes> records;
};
using texts = std::vector<std::string>;

} // namespace

TEST_CASE("a member is reached where it is heard once it has answered there three times and nowhere else") {
    fixture f;
    slot const at = f.add(1);
    ip_endpoint const announced = tests::address_of(1);
    address_book::prove(f.table[at], announced);
    f.paths.heard(f.table, at, outside);
    CHECK(f.ways(at) == texts{"10.0.0.1:9000", "198.51.100.7:40001"});
    CHECK_FALSE(f.answers(at, outside, 2));
    CHECK_FALSE(f.answers(at, announced, 1));
    CHECK_FALSE(f.answers(at, outside, 2));
    CHECK_FALSE(f.elsewhere(at));
    CHECK(f.answers(at, outside, 1));
    CHECK(f.elsewhere(at));
    CHECK(f.ways(at) == texts{"198.51.100.7:40001", "10.0.0.1:9000"});
    CHECK(f.ways(at, true) == texts{"10.0.0.1:9000", "198.51.100.7:40001"});
    CHECK_FALSE(f.answers(at, outside, 5)); // told once
    CHECK_FALSE(f.answers(at, announced, 1));
    CHECK_FALSE(f.elsewhere(at));
}

TEST_CASE("a member that is heard from another endpoint is reached there after one more answer") {
    fixture f;
    slot const at = f.add(1);
    f.paths.heard(f.table, at, outside);
    REQUIRE(f.answers(at, outside, 3));
    ip_endpoint const next{outside.address, 40002};
    f.paths.heard(f.table, at, next);
    CHECK_FALSE(f.elsewhere(at));
    CHECK(f.paths.find(at) == next);
    CHECK_FALSE(f.answers(at, outside, 1));
    CHECK_FALSE(f.elsewhere(at));
    CHECK_FALSE(f.answers(at, next, 1));
    CHECK(f.elsewhere(at));
    f.paths.forget(f.table[at], at);
    CHECK_FALSE(f.elsewhere(at));
    CHECK_FALSE(f.paths.find(at));
    CHECK(f.ways(at) == texts{"10.0.0.1:9000"});
}

TEST_CASE("members that can be reached no other way are kept when there is no more room") {
    fixture f;
    std::vector<slot> all;
    for (std::uint64_t i = 1; i <= return_paths::most; ++i) {
        all.push_back(f.add(i));
        f.paths.heard(f.table, all.back(), outside);
    }
    REQUIRE(f.answers(all[0], outside, 3));
    slot const next = f.add(900);
    f.paths.heard(f.table, next, outside);
    CHECK(f.paths.find(all[0]));
    CHECK_FALSE(f.paths.find(all[1]));
    CHECK(f.paths.find(next));
}
