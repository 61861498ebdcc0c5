// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests which suspected and dead members count as replaced.
#include <peerkit/gossip/detail/replaced_members.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <support/puppet.hpp>

using namespace peerkit;
using membership::member_state;

namespace {

struct sketch {
    member_state state{};
    std::uint64_t incarnation = 1;
    std::string name = "db";
    std::uint16_t port = 9000;
    bool is_behind_nat = false;
};

/// Returns, for each member, the position of its successor or -1; and the census.
std::pair<std::vector<int>, std::map<std::string, std::size_t>> judge(std::vector<sketch> const& members) {
    auto const index = std::make_shared<membership::member_index>();
    std::map<node_id, int> positions;
    for (membership::slot at = 0; at < members.size(); ++at) {
        tests::puppet member{at + std::uint64_t{1}};
        member.self = tests::description_of(1);
        member.self.name = members[at].name;
        member.self.gossip_port = members[at].port;
        membership::snapshot_row row;
        row.record_bytes = membership::shared_bytes{member.record(members[at].incarnation)};
        row.state = members[at].state;
        row.complete({}, {row.endpoint(), {.hidden = members[at].is_behind_nat}});
        index->set(at, std::move(row), membership::detail::edition{1});
        positions[member.id()] = static_cast<int>(at);
    }
    gossip::member_snapshot const cluster{index};
    gossip::detail::replaced_members const replaced{cluster};
    std::vector<int> successors;
    for (membership::slot at = 0; at < members.size(); ++at) {
        auto const successor = replaced.successor(gossip::member_view{(*index)[at]});
        successors.push_back(successor ? positions.at(successor->id()) : -1);
    }
    std::map<std::string, std::size_t> census;
    for (auto const& [state, count] : replaced.census()) census.emplace(state, count);
    return {successors, census};
}

using enum member_state;

} // namespace

TEST_CASE("a live member replaces all earlier ones of its name and address, even if its clock was set back") {
    auto const [successors, census] = judge({{dead, 7}, {suspect, 8}, {alive, 3}, {left, 1}});
    CHECK(successors == std::vector{2, 2, -1, -1});
    CHECK(census == decltype(census){{"alive", 1}, {"suspect", 0}, {"dead", 0}, {"left", 1}, {"replaced", 2}});
}

TEST_CASE("a replaced member does not come back when its successor departs") {
    CHECK(judge({{dead, 1}, {dead, 2}}).first == std::vector{1, -1});
    CHECK(judge({{dead, 1}, {left, 2}}).first == std::vector{1, -1});
    CHECK(judge({{left, 1}, {dead, 2}}).second.at("dead") == 1);
}

TEST_CASE("a member with another name or address, or behind NAT, replaces nobody") {
    CHECK(judge({{dead}, {alive, 2, "DB"}}).first == std::vector{-1, -1});
    CHECK(judge({{dead}, {alive, 2, "db", 9001}}).first == std::vector{-1, -1});
    CHECK(judge({{dead}, {alive, 2, "db", 9000, true}}).first == std::vector{-1, -1});
    CHECK(judge({{dead, 1, "db", 9000, true}, {alive, 2}}).first == std::vector{-1, -1});
}
