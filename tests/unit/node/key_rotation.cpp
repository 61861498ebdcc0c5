// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of key rotation: the operator's requests, when it advances, and what it reports.
#include <peerkit/node/key_rotation.hpp>

#include <peerkit/gossip/error.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using node::key_rotation;
using outcome = key_rotation::outcome;
using step = key_rotation::step;
using wire::key_answer;
using wire::key_ids;
using wire::key_status;

namespace {

constexpr key_ids only_old{1, 1}, old_first{1, 2}, new_first{2, 1}, only_new{2, 2};

node_id id_of(char digit) { return *node_id::parse(std::string(64, digit)); }

/// An operator (member 1) and members that respond immediately.
struct rotating_cluster {
    struct node {
        key_ids held = only_old;
        std::uint64_t run = 1;
        bool alive = true;
        bool left = false;
        bool answers = true;
        bool stores = true;
        key_status refuses = key_status::done;
    };
    explicit rotating_cluster(std::string const& names, std::uint32_t old_key = 1)
        : rotation{{id_of('1'), old_key, 2, 1min}, {}} {
        for (char const name : names) nodes[name];
    }

    void poll() {
        std::vector<key_rotation::member> members;
        for (auto const& [name, n] : nodes) members.push_back({id_of(name), n.run, n.alive, n.left});
        rotation.see(members, now);
        std::vector<key_rotation::request> requests;
        rotation.next(now, requests);
        for (key_rotation::request const& request : requests) {
            node& n = std::find_if(nodes.begin(), nodes.end(), [&](auto& item) {
                          return id_of(item.first) == request.to;
                      })->second;
            CHECK(n.alive);
            if (!n.answers) {
                rotation.on_answer(request.to, fail(gossip::gossip_error::request_timed_out), now);
                continue;
            }
            key_answer response{n.refuses, n.stores, n.held, {}};
            if (request.wanted && response.status == key_status::done) {
                response.status = wire::judge(n.held, {{}, request.held}, *request.wanted);
                if (response.status == key_status::done) response.held = n.held = *request.wanted;
                // Every pair of cooperating members can decrypt each other's packets at all times.
                for (auto const& [name, other] : nodes) {
                    if (other.alive && other.answers && other.refuses == key_status::done && n.alive)
                        CHECK((other.held.has(n.held.seals) && n.held.has(other.held.seals)));
                }
            }
            rotation.on_answer(request.to, response, now);
        }
    }
    void run_for(duration limit) {
        for (time_point const end = now + limit; now < end && !rotation.ended(); now += 100ms) poll();
    }
    void run_until(step target) {
        while (rotation.at() < target) run_for(100ms);
    }
    outcome outcome_of(char name) const {
        outcome found{};
        rotation.for_each([&](node_id const& id, outcome current) {
            if (id == id_of(name)) found = current;
        });
        return found;
    }
    bool awaits(char name) const {
        bool found = false;
        rotation.for_each_awaited([&](node_id const& id, outcome) { found |= id == id_of(name); });
        return found;
    }

    std::map<char, node> nodes;
    key_rotation rotation;
    time_point now{};
};

} // namespace

TEST_CASE("all members switch to the new key within seconds and can always decrypt each other's packets") {
    rotating_cluster c{"12345"};
    c.run_for(10s);
    CHECK(c.rotation.at() == step::done);
    for (auto const& [name, n] : c.nodes) {
        CHECK(n.held == only_new);
        CHECK(c.outcome_of(name) == outcome::followed);
    }
}

TEST_CASE("an unresponsive member delays one step until the timeout") {
    rotating_cluster c{"123"};
    c.run_for(1s);
    c.nodes['3'].answers = false;
    c.run_until(step::opening);
    c.run_for(59s);
    CHECK(c.rotation.at() == step::opening);
    CHECK(c.awaits('3'));
    CHECK_FALSE(c.awaits('2'));
    c.run_for(10s);
    CHECK(c.rotation.at() == step::done); // the next steps do not wait for it again
    CHECK(c.outcome_of('2') == outcome::followed);
    CHECK(c.outcome_of('3') == outcome::unanswered);
}

TEST_CASE("a member that is down gets the new key if it returns in time") {
    rotating_cluster c{"123"};
    c.nodes['3'].alive = false;
    c.run_for(50s);
    CHECK(c.rotation.at() == step::opening);
    c.nodes['3'].alive = true;
    c.run_for(10s);
    CHECK(c.rotation.at() == step::done);
    CHECK(c.outcome_of('3') == outcome::followed);
}

TEST_CASE("a member that stays down is reported") {
    rotating_cluster c{"123"};
    c.nodes['3'].alive = false;
    c.run_for(5min);
    CHECK(c.rotation.at() == step::done);
    CHECK(c.outcome_of('3') == outcome::away);
    CHECK(c.nodes['3'].held == only_old);
}

TEST_CASE("a member that had left is waited for like a dead one, and reported if it stays away") {
    for (bool const returns : {true, false}) {
        rotating_cluster c{"123"};
        c.nodes['3'].alive = false;
        c.nodes['3'].left = true;
        c.run_for(50s);
        CHECK(c.rotation.at() == step::opening);
        CHECK(c.awaits('3'));
        c.nodes['3'].alive = returns;
        c.run_for(5min);
        CHECK(c.rotation.at() == step::done);
        CHECK(c.outcome_of('3') == (returns ? outcome::followed : outcome::away));
    }
}

TEST_CASE("a member that leaves during the rotation is waited for and reported") {
    rotating_cluster c{"123"};
    c.run_for(1s);
    c.nodes['3'].alive = false;
    c.nodes['3'].left = true;
    c.run_for(50s);
    CHECK(c.awaits('3'));
    c.run_for(5min);
    CHECK(c.outcome_of('3') == outcome::away);
}

TEST_CASE("a restarted member is queried again before the next step") {
    rotating_cluster c{"123"};
    c.nodes['2'].answers = c.nodes['3'].stores = false;
    c.run_until(step::opening);
    c.run_for(5s);
    REQUIRE(c.nodes['3'].held == old_first);
    c.nodes['3'].held = only_old; // it restarted with its old keys
    ++c.nodes['3'].run;
    c.nodes['2'].answers = true;
    c.run_for(20s);
    CHECK(c.rotation.at() == step::done);
    CHECK(c.nodes['3'].held == only_new);
    CHECK(c.outcome_of('3') == outcome::not_stored);
}

TEST_CASE("a member that refuses is reported, and a cluster in which all refuse keeps its key") {
    rotating_cluster c{"123"};
    c.nodes['3'].refuses = key_status::not_an_operator;
    c.run_for(5min);
    CHECK(c.rotation.at() == step::done);
    CHECK(c.outcome_of('3') == outcome::refused);

    rotating_cluster all{"123"};
    all.nodes['2'].refuses = all.nodes['3'].refuses = key_status::not_an_operator;
    all.run_for(5s);
    CHECK(all.rotation.at() == step::nobody_follows);
    CHECK(all.nodes['1'].held == only_old);
}

TEST_CASE("a member with a third key aborts the rotation before any key changes") {
    rotating_cluster c{"123"};
    c.nodes['3'].held = {1, 9};
    c.run_for(10s);
    CHECK(c.rotation.at() == step::other_change);
    CHECK(c.rotation.third_key().holder == id_of('3'));
    CHECK(c.rotation.third_key().key == 9);
    CHECK(c.nodes['2'].held == only_old);
}

TEST_CASE("a rotation resumes from any state that an interrupted one left") {
    for (key_ids const left : {old_first, new_first, only_new}) {
        rotating_cluster c{"1234"};
        c.nodes['1'].held = c.nodes['2'].held = new_first;
        c.nodes['3'].held = left;
        c.nodes['4'].held = left == only_new ? new_first : old_first;
        c.run_for(10s);
        CHECK(c.rotation.at() == step::done);
        for (auto const& [name, n] : c.nodes) CHECK(n.held == only_new);
    }
}

TEST_CASE("an operator that has only the new key can confirm a finished rotation") {
    rotating_cluster c{"123", 2};
    for (auto& [name, n] : c.nodes) n.held = only_new;
    c.run_for(10s);
    CHECK(c.rotation.at() == step::done);
    CHECK(c.outcome_of('3') == outcome::followed);
}

TEST_CASE("the rotation stops waiting for a member that is removed from the list") {
    rotating_cluster c{"123"};
    c.nodes['3'].answers = false;
    c.run_for(20s);
    REQUIRE(c.awaits('3'));
    c.nodes.erase('3');
    c.run_for(10s);
    CHECK(c.rotation.at() == step::done);
}
