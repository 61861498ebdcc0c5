// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the table of requests that wait for an answer, and of what it tells the receiver about those that are over.
#include <peerkit/gossip/messaging/request_table.hpp>

#include <doctest/doctest.h>

#include <support/allocations.hpp>

#include <array>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::pending_request;
using gossip::request_id;
using gossip::request_route;
using gossip::request_table;

namespace {
constexpr time_point start = time_point{} + 100s;
node_id const member = [] {
    node_id made;
    made.bytes[7] = std::byte{9};
    return made;
}();

pending_request& add(request_table& table, duration next, duration deadline, std::size_t size = 10) {
    std::vector<std::byte> const payload(size, std::byte{1});
    pending_request& made = table.add(table.route(member.short_id(), 50), member, "topic", payload);
    made.next = start + next;
    made.deadline = start + deadline;
    table.sooner(made);
    return made;
}
/// What the sender tells the receiver: the lowest id that still waits, and the ids above it that are over.
struct told {
    std::uint64_t low;
    std::vector<std::uint64_t> ended;
    friend bool operator==(told const&, told const&) = default;
};
told tell(request_table& table) {
    request_route const& by = *table.route(member.short_id());
    std::array<std::byte, 64> bitmap{};
    wire::arrived_view const view{by.places.low(), byte_view{bitmap}.first(request_table::ended(by, bitmap))};
    told made{view.low, {}};
    for (std::uint64_t id = view.low; id < view.low + view.above(); ++id) {
        if (view.has_ended(id)) made.ended.push_back(id);
    }
    return made;
}
} // namespace

TEST_CASE("requests to a member have ids that count up, and are found by them") {
    request_table table{4};
    CHECK(table.next() == never);
    CHECK(table.route(member.short_id()) == nullptr);
    CHECK(add(table, 5s, 20s).id == request_id{50});
    CHECK(add(table, 30s, 9s).id == request_id{51});
    request_route const& by = *table.route(member.short_id());
    CHECK(table.find(by, 51)->topic.view() == "topic");
    CHECK(table.find(by, 52) == nullptr);
    CHECK(table.find(request_id{50}) == table.find(by, 50));
    CHECK(table.find(request_id{}) == nullptr);
    CHECK(table.next() == start + 5s);
    table.erase(*table.find(by, 50));
    CHECK(table.find(by, 50) == nullptr);
    CHECK(table.size() == 1);
    table.update_next();
    CHECK(table.next() == start + 9s);
}

TEST_CASE("while one request waits, the receiver is also told of those that end beyond the bitmap") {
    request_table table{2};
    add(table, 1s, 2s); // id 50
    for (int i = 0; i < 513; ++i) table.erase(add(table, 1s, 2s));
    CHECK(tell(table).ended.back() == 561);
    CHECK(table.route(member.short_id())->late == std::vector<std::uint64_t>{562, 563});
}

TEST_CASE("the receiver is told which requests have ended") {
    request_table table{8};
    for (int i = 0; i < 6; ++i) add(table, 1s, 2s);
    request_route& by = *table.route(member.short_id());
    CHECK(tell(table) == told{50, {}});
    table.erase(*table.find(by, 52));
    table.erase(*table.find(by, 54));
    CHECK(tell(table) == told{50, {52, 54}});
    table.erase(*table.find(by, 50));
    CHECK(tell(table) == told{51, {52, 54}});
    table.erase(*table.find(by, 51));
    CHECK(tell(table) == told{53, {54}});
}

TEST_CASE("a request that is being handled holds up no others") {
    request_table table{8};
    for (int i = 0; i < 3; ++i) add(table, 1s, 2s);
    request_route& by = *table.route(member.short_id());
    table.running(by, *table.find(by, 50));
    CHECK(tell(table) == told{51, {}});
    CHECK(by.under_way == 2);
    REQUIRE(table.find(by, 50) != nullptr);
    table.erase(*table.find(by, 50));
    CHECK(table.find(by, 50) == nullptr);
    CHECK(by.under_way == 2);
}

TEST_CASE("each wait is twice the one before, up to two seconds") {
    pending_request r;
    r.wait = 120ms;
    std::vector<duration> waits;
    for (int i = 0; i < 7; ++i) {
        r.tried(start);
        waits.push_back(r.next - start);
    }
    CHECK(waits == std::vector<duration>{120ms, 240ms, 480ms, 960ms, 1920ms, 2s, 2s});
    CHECK(r.tries == 7);
    r.wait = 5s;
    r.tried(start);
    CHECK(r.wait == 5s);
}

TEST_CASE("a request is repeated as soon as its answer is late, but not before 10 ms") {
    request_route by{short_id{1}, 1};
    CHECK(by.patience(120ms) == 120ms);
    for (int i = 0; i < 50; ++i) by.measured(200us);
    CHECK(by.patience(120ms) == 10ms);
    for (int i = 0; i < 50; ++i) by.measured(40ms);
    CHECK(by.patience(120ms) > 40ms);
    CHECK(by.patience(120ms) < 60ms);
    for (int i = 0; i < 50; ++i) by.measured(1s);
    CHECK(by.patience(120ms) > 1s);
    by.measured(1min);
    CHECK(by.patience(120ms) == pending_request::longest_wait);
}

TEST_CASE("a sustained load prefers TCP, even under packet loss") {
    request_route by{short_id{1}, 1};
    by.under_way = request_route::many - 1;
    by.ready.resize(request_route::busy);
    by.note_load(by.under_way);
    CHECK_FALSE(by.prefers_stream());
    by.under_way = request_route::many;
    by.note_load(by.under_way);
    CHECK(by.prefers_stream());
    for (int i = 0; i < 4; ++i) by.note_loss();
    CHECK(by.is_lossy());
    CHECK(by.prefers_stream());
}

TEST_CASE("the table is capped, and small requests reuse memory") {
    request_table table{3};
    request_route& by = table.route(member.short_id(), 50);
    auto const clear = [&] { table.for_each([&](pending_request& r) { table.erase(r); }); };
    for (int i = 0; i < 3; ++i) add(table, 1s, 2s);
    CHECK(table.full());
    clear();
    CHECK(table.size() == 0);
    CHECK(table.next() == never);
    std::vector<std::byte> const payload(10);
    std::uint64_t const before = tests::allocations::count();
    for (int i = 0; i < 1000; ++i) {
        for (int k = 0; k < 3; ++k) (void)table.add(by, member, "topic", payload);
        clear();
    }
    CHECK(tests::allocations::count() == before);
    add(table, 1s, 2s, 50'000);
    clear();
    CHECK(add(table, 1s, 2s).payload.capacity() < 50'000);
}
