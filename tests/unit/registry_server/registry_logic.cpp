// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a registry as a whole, without I/O.
#include <peerkit/registry_server/registry_logic.hpp>

#include "support/allocations.hpp"
#include "support/registrants.hpp"
#include "support/registry_disk.hpp"
#include "support/registry_table.hpp"

#include <doctest/doctest.h>

#include <utility>
#include <vector>

using namespace peerkit;
using namespace peerkit::registry;
using namespace std::chrono_literals;
using tests::registrant;

namespace {

using logic_type = registry_logic<crypto::fake_identity, seeded_rng>;

registry_options root_options() {
    registry_options o;
    o.name = "root";
    o.token = "secret";
    o.names = {tests::registry_name};
    return o;
}

struct stage {
    explicit stage(registry_options const& o = root_options(), std::uint64_t seed = 1)
        : logic{o, seeded_rng{seed}, at.now} {
        REQUIRE(logic.start({}, beginning::continued, at, out));
    }

    moment at{time_point{} + 1h, 1'000'000};
    logic_type logic;
    registry_outbox out{};
    caller const somebody{.source = ip_address::v4(192, 0, 2, 1)};
    caller const east{.source = ip_address::v4(192, 0, 2, 2), .replica = "east"};

    result<submitted> add(registrant const& node, caller const& from) {
        registration asked = node.asks();
        node.prove(asked, logic.challenge_for(node.id(), at.now));
        return logic.register_node(std::move(asked), from, at, out);
    }
    result<submitted> add(registrant const& node) { return add(node, somebody); }
    lease_id lease_of(registrant const& node) { return std::get<write_answer>(*add(node)).lease; }
};

} // namespace

TEST_CASE("a registration without proof is challenged, with the proof it is accepted, and a recording of it never is") {
    stage s;
    registration asked = registrant{1}.asks();
    CHECK(s.logic.register_node(registration{asked}, s.somebody, s.at, s.out).error() == registry_error::challenge);
    registrant{1}.prove(asked, s.logic.challenge_for(registrant{1}.id(), s.at.now));
    CHECK(s.logic.register_node(registration{asked}, s.somebody, s.at, s.out));
    CHECK(s.logic.register_node(registration{asked}, s.somebody, s.at, s.out).error() == registry_error::challenge);
    CHECK(s.logic.counters().refusals(registry_error::challenge) == 2);
}

TEST_CASE("a registry with a token for its nodes registers who shows it, and replicas with theirs") {
    registry_options o = root_options();
    o.client_token = "for nodes";
    stage s{o};
    CHECK(s.add(registrant{1}).error() == registry_error::unauthorized);
    CHECK(s.add(registrant{1}, {.source = s.somebody.source, .token = "for nodez"}).error() ==
          registry_error::unauthorized);
    CHECK(s.add(registrant{1}, {.source = s.somebody.source, .token = "for nodes"}));
    CHECK(s.add(registrant{2}, s.east));
    CHECK_FALSE(s.logic.is_token("for nodes"));
}

TEST_CASE("a registration that was meant for another registry is refused, whoever hands it on") {
    stage s;
    registrant const node{1};
    registration asked = node.asks();
    asked.registry = "192.0.2.66:8000"; // of a registry that had its challenge from this one
    node.prove(asked, s.logic.challenge_for(node.id(), s.at.now));
    CHECK(s.logic.register_node(registration{asked}, s.somebody, s.at, s.out).error() ==
          registry_error::wrong_registry);
    asked.registry = tests::registry_name.to_string();
    CHECK(s.logic.register_node(registration{asked}, s.somebody, s.at, s.out).error() == registry_error::challenge);
    asked.registry = "192.0.2.66:8000";
    caller const there{.source = s.somebody.source, .called = {ip_address::v4(192, 0, 2, 66), 8000}};
    CHECK(s.logic.register_node(std::move(asked), there, s.at, s.out));
}

TEST_CASE("a forged announcement is refused, even with a proof") {
    stage s;
    registrant node{1};
    registration asked = node.asks();
    asked.record.back() ^= std::byte{1};
    node.prove(asked, s.logic.challenge_for(node.id(), s.at.now));
    auto const answer = s.logic.register_node(std::move(asked), s.somebody, s.at, s.out);
    CHECK(answer.error() == registry_error::bad_record);
    CHECK(answer.error().field() == "signature");
    CHECK(s.logic.table().size() == 0);
}

TEST_CASE("an announcement for another network is refused") {
    stage s;
    registrant node{1};
    node.network.bytes[0] = std::byte{1};
    registration asked = node.asks();
    registrant const here{1};
    here.prove(asked, s.logic.challenge_for(node.id(), s.at.now));
    CHECK(s.logic.register_node(std::move(asked), s.somebody, s.at, s.out).error() == registry_error::bad_record);
}

TEST_CASE("a replica's word replaces the proof, but not the signature of the announcement; nobody else names a lease") {
    stage s;
    registration asked = registrant{1}.asks();
    asked.lease = tests::lease_number(5);
    auto const answer = s.logic.register_node(registration{asked}, s.east, s.at, s.out);
    REQUIRE(answer);
    CHECK(std::get<write_answer>(*answer).lease == tests::lease_number(5));
    registration forged = registrant{2}.asks();
    forged.record.back() ^= std::byte{1};
    CHECK(s.logic.register_node(std::move(forged), s.east, s.at, s.out).error() == registry_error::bad_record);
    registration greedy = registrant{3}.asks();
    registrant{3}.prove(greedy, s.logic.challenge_for(registrant{3}.id(), s.at.now));
    greedy.lease = tests::lease_number(5);
    auto const other = s.logic.register_node(std::move(greedy), s.somebody, s.at, s.out);
    REQUIRE(other);
    CHECK_FALSE(std::get<write_answer>(*other).lease == tests::lease_number(5));
}

TEST_CASE("leases of two nodes differ, and so do those of two registries") {
    stage s, t{root_options(), 2};
    auto const one = s.lease_of(registrant{1});
    CHECK(one);
    CHECK_FALSE(one == s.lease_of(registrant{2}));
    CHECK_FALSE(one == t.lease_of(registrant{1}));
}

TEST_CASE("the token is asked for as a whole, and no token is nobody's") {
    stage s;
    CHECK(s.logic.is_token("secret"));
    CHECK_FALSE(s.logic.is_token("secreT"));
    CHECK_FALSE(s.logic.is_token("secre"));
    CHECK_FALSE(s.logic.is_token(""));
    registry_options o = root_options();
    o.token.clear();
    stage open{o};
    CHECK_FALSE(open.logic.is_token(""));
}

TEST_CASE("100,000 registrations from one source cost it its budget and change next to nothing, others go on") {
    stage s;
    std::size_t accepted = 0, limited = 0;
    registration asked = registrant{1}.asks();
    for (int i = 0; i < 100'000; ++i) {
        auto const answer = s.logic.register_node(registration{asked}, s.somebody, s.at, s.out);
        REQUIRE_FALSE(answer);
        if (answer.error() == registry_error::rate_limited) {
            ++limited;
            CHECK(answer.error().position() >= 1);
        } else {
            ++accepted;
        }
    }
    CHECK(accepted == s.logic.options().writes.burst);
    CHECK(s.logic.counters().refusals(registry_error::rate_limited) == limited);
    CHECK(s.add(registrant{2}, caller{.source = ip_address::v4(192, 0, 2, 77)}));
    CHECK(s.add(registrant{3}, caller{.source = ip_address::v4(127, 0, 0, 1)}));
    s.at.now += 1s;
    CHECK(s.add(registrant{4}));
}

TEST_CASE("requests have a budget of their own, which loopback and replicas do not need") {
    stage s;
    std::size_t admitted = 0;
    for (int i = 0; i < 10'000; ++i) admitted += s.logic.admit(s.somebody, s.at.now) ? 1U : 0U;
    CHECK(admitted == s.logic.options().requests.burst);
    for (int i = 0; i < 10'000; ++i) {
        REQUIRE(s.logic.admit(s.east, s.at.now));
        REQUIRE(s.logic.admit(caller{.source = ip_address::v4(127, 0, 0, 1)}, s.at.now));
    }
}

TEST_CASE("loopback has the budgets of any source where that is wanted") {
    registry_options o = root_options();
    o.limit_loopback = true;
    o.rows_of_source = 2;
    stage s{o};
    caller const proxy{.source = ip_address::v4(127, 0, 0, 1)};
    for (std::uint64_t n = 0; n < 3; ++n) (void)s.add(registrant{n}, proxy);
    CHECK(s.logic.table().size() == 2);
    std::size_t admitted = 0;
    for (int i = 0; i < 10'000; ++i) admitted += s.logic.admit(proxy, s.at.now) ? 1U : 0U;
    CHECK(admitted == o.requests.burst);
}

TEST_CASE("a source may have no more nodes through replicas than it may have here") {
    registry_options o = root_options();
    o.rows_of_source = 3;
    stage s{o};
    o.role = registry_role::secondary;
    o.name = "east";
    stage east{o};
    REQUIRE(s.add(registrant{1}));
    std::size_t taken = 0;
    for (std::uint64_t n = 2; n < 8; ++n) REQUIRE(east.add(registrant{n}));
    for (int round = 0; round < 8; ++round) {
        east.out.clear();
        east.logic.poll(east.at, east.out);
        for (root_request const& request : std::exchange(east.out.requests, {})) {
            if (auto const* const fetch = std::get_if<fetch_changes>(&request)) {
                auto const page = s.logic.changes(fetch->cursor, s.east, s.at.now);
                REQUIRE(page);
                REQUIRE(east.logic.on_page(fetch->number, to_page(*page), east.at, east.out));
            } else if (auto const* const forward = std::get_if<forward_write>(&request)) {
                auto const answer = s.logic.register_node(registration{std::get<registration>(forward->write.what)},
                                                          s.east, s.at, s.out);
                result<write_answer> heard = fail(registry_error::too_many);
                if (answer) heard = std::get<write_answer>(*answer);
                taken += answer ? 1U : 0U;
                REQUIRE(east.logic.on_forwarded(forward->write.number, heard, east.at, east.out));
            }
        }
    }
    CHECK(taken == 2);
    CHECK(east.logic.queued() == 0);
    registration free = registrant{9}.asks(); // of the replica's own machine
    CHECK(s.logic.register_node(std::move(free), s.east, s.at, s.out));
    // What a node says of its source itself does not count.
    registration liar = registrant{10}.asks();
    registrant{10}.prove(liar, s.logic.challenge_for(registrant{10}.id(), s.at.now));
    liar.source = ip_address::v4(203, 0, 113, 1);
    CHECK(s.logic.register_node(std::move(liar), s.somebody, s.at, s.out).error() == registry_error::too_many);
}

TEST_CASE("a new registry stores its epoch, a restarted one keeps it, one from an old snapshot draws another") {
    stage s;
    REQUIRE(s.out.changes.size() == 2);
    REQUIRE(std::holds_alternative<table_reset>(s.out.changes[0]));
    auto const epoch = std::get<table_reset>(s.out.changes[0]).epoch;
    CHECK(epoch == s.logic.state().epoch);
    CHECK(epoch != 0);
    for (beginning const how : {beginning::continued, beginning::restored}) {
        bool const from_snapshot = how == beginning::restored;
        logic_type later{root_options(), seeded_rng{9}, s.at.now};
        registry_outbox out;
        saved_state saved{.epoch = epoch, .version = 3};
        saved.rows.push_back(registrant{1}.row(3));
        REQUIRE(later.start(std::move(saved), how, s.at, out));
        CHECK(later.state().version == 3);
        CHECK((later.state().epoch == epoch) == !from_snapshot);
        CHECK(out.changes.size() == (from_snapshot ? 1 : 0));
        CHECK(later.changes({epoch, 3, 3}, {}, s.at.now).has_value() == !from_snapshot);
    }
}

TEST_CASE("a state that does not fit together is refused, and nothing of it is served") {
    logic_type logic{root_options(), seeded_rng{1}, {}};
    registry_outbox out;
    saved_state saved{.epoch = 5, .version = 2};
    saved.rows = {registrant{1}.row(2), registrant{2}.row(2)}; // no two changes have one version
    CHECK(logic.start(std::move(saved), beginning::continued, {}, out).error() == registry_error::malformed);
    CHECK(logic.table().size() == 0);
}

TEST_CASE(
    "a stored announcement that is damaged is left out, here and on the disk, and the copies of others are void") {
    tests::registry_disk disk;
    disk.epoch = 5, disk.version = 3;
    for (std::uint64_t n = 1; n <= 3; ++n) disk.rows[registrant{n}.id()] = registrant{n}.row(n);
    disk.rows[registrant{2}.id()].record.back() ^= std::byte{1};
    for (bool const again : {false, true}) {
        logic_type logic{root_options(), seeded_rng{9}, {}};
        registry_outbox out;
        REQUIRE(logic.start(disk.load(), beginning::continued, {}, out));
        CHECK(logic.table().size() == 2);
        CHECK(logic.counters().left_out == (again ? 0 : 1));
        CHECK(logic.state().epoch != 5);
        CHECK(out.changes.empty() == again);
        for (durable_change const& change : out.changes) disk.store(change);
        CHECK(disk.rows.size() == 2);
    }
    registry_options o = root_options();
    o.role = registry_role::secondary;
    logic_type replica{o, seeded_rng{9}, {}};
    registry_outbox out;
    disk.rows[registrant{1}.id()].record.back() ^= std::byte{1};
    REQUIRE(replica.start(disk.load(), beginning::continued, {}, out));
    CHECK(replica.find(registrant{3}.id()) != nullptr);
    replica.poll({}, out);
    CHECK(std::get<fetch_changes>(out.requests.at(0)).everything);
}

TEST_CASE("the stored state of another network is refused") {
    registry_options o = root_options();
    o.network.bytes[0] = std::byte{1};
    logic_type logic{o, seeded_rng{1}, {}};
    registry_outbox out;
    saved_state saved{.epoch = 5, .version = 2};
    saved.rows = {registrant{1}.row(1), registrant{2}.row(2)};
    CHECK(logic.start(std::move(saved), beginning::continued, {}, out).error() == registry_error::wrong_network);
    CHECK(logic.table().size() == 0);
}

TEST_CASE("a replica's state begins a root only by promotion, which does what was queued, in order, in a new epoch") {
    registry_options o = root_options();
    o.role = registry_role::secondary;
    tests::registry_disk disk;
    disk.epoch = 5, disk.version = 2, disk.follows = true;
    for (std::uint64_t n = 1; n <= 2; ++n) disk.rows[registrant{n}.id()] = registrant{n}.row(n);
    moment const at{time_point{} + 1h, 1'000'000};
    registry_outbox out;
    {
        stage east{o};
        REQUIRE(east.logic.start(disk.load(), beginning::continued, at, east.out));
        lease_id const lease = east.lease_of(registrant{3});
        REQUIRE(east.add(registrant{1}.at_incarnation(2)));
        REQUIRE(east.logic.deregister({registrant{3}.id(), lease}, east.somebody, at, east.out));
        REQUIRE(east.add(registrant{3}));
        for (durable_change const& change : east.out.changes) disk.store(change);
        REQUIRE(disk.queue.size() == 4);
    }
    disk.queue[99] = {99, {std::byte{77}}};
    logic_type timid{root_options(), seeded_rng{2}, at.now};
    CHECK(timid.start(disk.load(), beginning::continued, at, out).error() == registry_error::needs_promotion);
    CHECK(timid.start(disk.load(), beginning::restored, at, out).error() == registry_error::needs_promotion);
    CHECK(out.changes.empty());

    logic_type logic{root_options(), seeded_rng{2}, at.now};
    REQUIRE(logic.start(disk.load(), beginning::promoted, at, out));
    CHECK(logic.counters().replayed == 3);
    CHECK(logic.counters().replay_refused == 1); // the announcement that was taken out
    CHECK(logic.counters().left_out == 1);
    CHECK(logic.state().epoch != 5);
    CHECK(logic.find(registrant{1}.id())->incarnation() == 2);
    CHECK(logic.find(registrant{3}.id()) == nullptr);
    CHECK(logic.online() == 2);
    for (durable_change const& change : out.changes) disk.store(change);
    CHECK(disk.queue.empty());
    logic_type later{root_options(), seeded_rng{3}, at.now};
    registry_outbox nothing;
    REQUIRE(later.start(disk.load(), beginning::continued, at, nothing));
    CHECK(later.state() == logic.state());
    CHECK(nothing.changes.empty());
}

TEST_CASE("heartbeats of replicas take the token and a root") {
    stage s;
    std::vector<node_id> const ids{registrant{1}.id()};
    CHECK(s.logic.beats(ids, s.somebody, s.at, s.out).error() == registry_error::unauthorized);
    CHECK(s.logic.beats(ids, s.east, s.at, s.out));
    registry_options o = root_options();
    o.role = registry_role::secondary;
    stage second{o};
    CHECK(second.logic.beats(ids, second.east, second.at, second.out).error() == registry_error::not_root);
}

TEST_CASE("a registry is driven by nothing but its deadlines: who falls silent is offline and then gone") {
    stage s;
    (void)s.add(registrant{1});
    CHECK(s.logic.next_deadline() != never);
    std::size_t steps = 0;
    while (s.logic.table().size() != 0 && steps < 1'000) {
        s.at.now = std::max(s.at.now, s.logic.next_deadline());
        s.logic.poll(s.at, s.out);
        ++steps;
    }
    CHECK(s.at.now == time_point{} + 1h + 95s + 10min);
    CHECK(steps < 20);
    CHECK(s.logic.counters().offline == 1);
    CHECK(s.logic.counters().expired == 1);
}

TEST_CASE("a listing, a search and the changes show the same node") {
    stage s;
    (void)s.add(registrant{1});
    CHECK(s.logic.find(registrant{1}.id()) != nullptr);
    CHECK(s.logic.list({.role = "worker"}).rows.size() == 1);
    CHECK(s.logic.changes({}, s.somebody, s.at.now)->rows.size() == 1);
    CHECK(s.logic.changes({s.logic.state().epoch, 2, 2}, s.somebody, s.at.now).error() ==
          registry_error::snapshot_needed);
    CHECK_FALSE(s.logic.condition(s.at.now).stale);
    CHECK(s.logic.online() == 1);
}

TEST_CASE("what a registry asked to be stored is a state it starts with, at the version it was at") {
    stage s;
    (void)s.add(registrant{1});
    lease_id const lease = s.lease_of(registrant{2});
    REQUIRE(s.logic.deregister({registrant{2}.id(), lease}, s.somebody, s.at, s.out));
    saved_state saved;
    for (durable_change const& change : s.out.changes) {
        if (auto const* const reset = std::get_if<table_reset>(&change)) saved.epoch = reset->epoch;
        if (auto const* const put = std::get_if<row_put>(&change)) saved.rows.push_back(put->row);
        if (auto const* const gone = std::get_if<row_removed>(&change)) saved.removed.push_back(gone->gone);
    }
    std::erase_if(saved.rows, [](node_row const& row) { return row.id == registrant{2}.id(); });
    stage later;
    REQUIRE(later.logic.start(std::move(saved), beginning::continued, later.at, later.out));
    CHECK(later.logic.state() == s.logic.state());
    CHECK(later.logic.find(registrant{1}.id()) != nullptr);
}

#if defined(__GLIBC__)
TEST_CASE("a registered node takes less than 1,024 bytes beyond its record, and removed ones no more in the end") {
    constexpr std::uint64_t nodes = 20'000;
    auto const held = [] { return static_cast<double>(tests::allocations::bytes_in_use()); };
    stage s;
    (void)s.add(registrant{nodes}, caller{.source = ip_address::v4(203, 0, 113, 1)}); // what grows once has grown
    s.out = {};
    double const before = held();
    std::size_t records = 0;
    std::vector<std::pair<node_id, lease_id>> leases;
    for (std::uint64_t n = 0; n < nodes; ++n) {
        registration asked = registrant{n}.asks("a-domain-of-usual-length.example.test");
        asked.registry = "[2001:db8:1:2:3:4:5:6]:8000";
        asked.found_by = "registry+dns+mdns";
        registrant{n}.prove(asked, s.logic.challenge_for(registrant{n}.id(), s.at.now));
        records += asked.record.size();
        // Each from a source of its own: that is remembered, too.
        caller const from{.source = ip_address::v4(10, static_cast<std::uint8_t>(n >> 16U),
                                                   static_cast<std::uint8_t>(n >> 8U), static_cast<std::uint8_t>(n)),
                          .called = endpoint::parse(asked.registry)->ip()};
        auto const answer = s.logic.register_node(std::move(asked), from, s.at, s.out);
        REQUIRE(answer);
        s.out = {};
        leases.emplace_back(registrant{n}.id(), std::get<write_answer>(*answer).lease);
    }
    double const of_leases = static_cast<double>(leases.capacity() * sizeof leases[0]);
    double const each = (held() - before - of_leases - static_cast<double>(records)) / static_cast<double>(nodes);
    INFO("bytes of a node beyond its record: ", each);
    CHECK(each > 300); // it was measured
    CHECK(each <= 1'024);
    for (auto const& [id, lease] : leases) {
        REQUIRE(s.logic.deregister({id, lease}, caller{.source = ip_address::v4(127, 0, 0, 1)}, s.at, s.out));
        s.out = {};
    }
    double const left = held() - before - of_leases;
    CHECK(left <= 500.0 * static_cast<double>(s.logic.options().table.max_removals)); // tombstones, at most so many
    s.at.now += 1h;
    s.logic.poll(s.at, s.out);
    s.out = {};
    CHECK(held() - before - of_leases < 100'000);
}
#endif
