// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of switching between a member's announced address and its observed one.
#include <peerkit/gossip/members/return_paths.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include <support/puppet.hpp>

using namespace peerkit;
using namespace peerkit::membership;

namespace {

ip_endpoint const nat_mapping{ip_address::v4(198, 51, 100, 7), 40001};

struct fixture {
    slot add(std::uint64_t seed) {
        records.push_back(tests::puppet{seed}.record());
        return table.insert(wire::record_view::trusted(records.back()), member_state::alive, time_point{});
    }
    std::vector<std::string> endpoints(slot at, bool retry_better = false) {
        address_book::endpoints to = address_book{}.to_try(table[at], retry_better);
        paths.add_to(to, table[at], at, retry_better);
        std::vector<std::string> texts;
        for (std::size_t i = 0; i < to.size; ++i) texts.push_back(to.where[i].to_string());
        return texts;
    }
    bool ack(slot at, ip_endpoint const& where, int times) {
        bool is_reported = false;
        for (; times != 0; --times) is_reported = paths.answered(table, at, where) || is_reported;
        return is_reported;
    }

    bool elsewhere(slot at) const { return table[at].elsewhere; }

    member_table table{1000, 1};
    return_paths paths;
    std::vector<tests::bytes> records;
};
using texts = std::vector<std::string>;

} // namespace

TEST_CASE("traffic switches to the return path after three consecutive acks there") {
    fixture f;
    slot const at = f.add(1);
    ip_endpoint const announced = tests::address_of(1);
    address_book{}.prove(f.table[at], announced);
    f.paths.heard(f.table, at, nat_mapping);
    CHECK(f.endpoints(at) == texts{"10.0.0.1:9000", "198.51.100.7:40001"});
    CHECK_FALSE(f.ack(at, nat_mapping, 2));
    CHECK_FALSE(f.ack(at, announced, 1));
    CHECK_FALSE(f.ack(at, nat_mapping, 2));
    CHECK_FALSE(f.elsewhere(at));
    CHECK(f.ack(at, nat_mapping, 1));
    CHECK(f.elsewhere(at));
    CHECK(f.endpoints(at) == texts{"198.51.100.7:40001", "10.0.0.1:9000"});
    CHECK(f.endpoints(at, true) == texts{"10.0.0.1:9000", "198.51.100.7:40001"});
    CHECK_FALSE(f.ack(at, nat_mapping, 5)); // reported only once
    CHECK_FALSE(f.ack(at, announced, 1));
    CHECK_FALSE(f.elsewhere(at));
}

TEST_CASE("a changed return path is used again after one ack") {
    fixture f;
    slot const at = f.add(1);
    f.paths.heard(f.table, at, nat_mapping);
    REQUIRE(f.ack(at, nat_mapping, 3));
    ip_endpoint const next{nat_mapping.address, 40002};
    f.paths.heard(f.table, at, next);
    CHECK_FALSE(f.elsewhere(at));
    CHECK(f.paths.find(at) == next);
    CHECK_FALSE(f.ack(at, nat_mapping, 1));
    CHECK_FALSE(f.elsewhere(at));
    CHECK_FALSE(f.ack(at, next, 1));
    CHECK(f.elsewhere(at));
    f.paths.forget(f.table[at], at);
    CHECK_FALSE(f.elsewhere(at));
    CHECK_FALSE(f.paths.find(at));
    CHECK(f.endpoints(at) == texts{"10.0.0.1:9000"});
}

TEST_CASE("a full table keeps the return paths that are in use") {
    fixture f;
    std::vector<slot> all;
    for (std::uint64_t i = 1; i <= return_paths::capacity; ++i) {
        all.push_back(f.add(i));
        f.paths.heard(f.table, all.back(), nat_mapping);
    }
    REQUIRE(f.ack(all[0], nat_mapping, 3));
    slot const next = f.add(900);
    f.paths.heard(f.table, next, nat_mapping);
    CHECK(f.paths.find(all[0]));
    CHECK_FALSE(f.paths.find(all[1]));
    CHECK(f.paths.find(next));
}
