// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the store of broadcasts: bounds, who makes room for whom, order of telling, age, offers.
#include <peerkit/gossip/messaging/message_store.hpp>

#include <doctest/doctest.h>

#include <peerkit/core/rng.hpp>
#include <support/allocations.hpp>

#include <algorithm>
#include <array>
#include <deque>
#include <set>
#include <vector>

using namespace peerkit;
using gossip::message_store;
using std::chrono::seconds;

namespace {

using bytes = std::vector<std::byte>;

bytes made(std::uint64_t origin, std::uint64_t sequence, std::size_t payload) {
    bytes out(wire::broadcast_view::size_of("t", payload));
    bytes const filling(payload, static_cast<std::byte>(sequence));
    REQUIRE_FALSE(wire::broadcast_view::write(out, short_id{origin}, 1, sequence, "t", filling).empty());
    return out;
}
constexpr short_id self{1000};
constexpr auto everything = [](message_store::entry const&) { return true; };

wire::detail::signed_broadcasts view_of(byte_view single) {
    return wire::detail::signed_broadcasts{*wire::broadcast_view::parse(single)};
}

/// Nothing of what is there is still being spread.
bool push(message_store& store, byte_view what, time_point now = {}) {
    return store.push(view_of(what), now, {}, now, 0);
}
/// Everything is that was told less than once.
bool push_untold(message_store& store, byte_view what) { return store.push(view_of(what), {}, {}, {}, 1); }
std::vector<std::uint64_t> told(message_store& store, unsigned limit, std::size_t room) {
    std::vector<std::uint64_t> sequences;
    store.fill(limit, [&](message_store::entry const& e) {
        byte_view const held = store.bytes_of(e);
        if (held.size() > room) return false;
        room -= held.size();
        sequences.push_back(e.sequence);
        return true;
    });
    return sequences;
}

} // namespace

TEST_CASE("what comes in is held byte for byte until bytes or number run out, and then the oldest go first") {
    seeded_rng rng{7};
    constexpr std::size_t cap = 20'000;
    message_store store{cap, self};
    std::deque<bytes> all;
    for (std::uint64_t i = 1; i <= 5000; ++i) {
        std::size_t const size =
            (rng() & 15U) == 0 ? uniform(rng, std::uint64_t{7000}) : uniform(rng, std::uint64_t{200});
        all.push_back(made(1 + (i & 3U), i, size));
        REQUIRE(push(store, all.back()));
        if (i == 2500) store.expire(time_point{} - seconds{1}); // nothing is that old
        while (all.size() > store.size()) all.pop_front();
        REQUIRE(store.size() == all.size());
        REQUIRE(store.size() >= 1);
        REQUIRE(store.check_invariants() == 0);
        for (std::size_t k = 0; k < all.size(); ++k) REQUIRE(equal(store.bytes_of(store[k]), all[k]));
    }
    CHECK(store.memory() <= cap + message_store::max_entries * sizeof(message_store::entry));
    CHECK(store.dropped() == 5000 - store.size());
    CHECK_FALSE(push(store, made(1, 6000, cap)));
}

TEST_CASE("a full store works without allocating") {
    message_store store{20'000, self};
    bytes const one = made(1, 1, 300);
    for (int i = 0; i < 2000; ++i) REQUIRE(push(store, one));
    std::uint64_t const before = tests::allocations::count();
    for (int i = 0; i < 2000; ++i) {
        (void)push(store, one);
        (void)store.fill(3, [](auto const&) { return true; });
    }
    CHECK(tests::allocations::count() == before);
    CHECK(store.size() > 40);
}

TEST_CASE("small ones are bounded in number") {
    message_store store{std::size_t{1} << 20U, self};
    bytes const one = made(1, 1, 0);
    std::size_t const all = message_store::max_entries + 10;
    for (std::size_t i = 0; i < all; ++i) REQUIRE(push(store, one));
    CHECK(store.size() <= message_store::max_entries);
    CHECK(store.size() >= message_store::max_entries / 8 * 7);
    CHECK(store.dropped() == all - store.size());
}

TEST_CASE("of what is being spread only the largest part makes room, and what others say none of this node's") {
    constexpr std::size_t size = 500;
    std::size_t const payload = size - wire::broadcast_view::size_of("t", 0);
    message_store store{80 * size, self};
    auto const fill = [&](short_id origin) {
        std::uint64_t taken = 0;
        while (push_untold(store, made(static_cast<std::uint64_t>(origin), taken + 1, payload))) ++taken;
        return taken;
    };
    auto const tell_all = [&] {
        while (store.fill(1, [](auto const&) { return true; }) != 0) {}
    };
    auto const own = [&] {
        std::size_t count = 0;
        for (std::size_t i = 0; i < store.size(); ++i) count += store[i].origin == self ? 1U : 0U;
        return count;
    };
    CHECK(fill(self) == 20);
    CHECK(fill(short_id{1}) == 40);
    CHECK(store.dropped() == 0);
    // However many members send as much as they can, each further one has its share.
    CHECK(fill(short_id{2}) == 25);
    CHECK(fill(short_id{3}) == 16);
    CHECK(fill(short_id{4}) == 12);
    CHECK(store.size() == 70);
    CHECK(store.dropped() == 43);
    CHECK(own() == 20);
    CHECK(store.check_invariants() == 0);
    tell_all();
    CHECK(fill(short_id{5}) == 40);
    CHECK(own() == 20);
    tell_all();
    CHECK(fill(self) == 20);
    CHECK(own() >= 20); // those before are kept while there is room
    CHECK(store.check_invariants() == 0);
}

TEST_CASE("what is large leaves an eighth of the room to what is small") {
    message_store store{80'000, self};
    auto const fill = [&](std::uint64_t origin, std::size_t payload) {
        std::uint64_t taken = 0;
        while (push_untold(store, made(origin, taken + 1, payload))) ++taken;
        return taken;
    };
    std::size_t const head = wire::broadcast_view::size_of("t", 0);
    CHECK(fill(1, 10'000 - head) == 3);
    CHECK(fill(2, 10'000 - head) == 2); // the first one has yielded one
    REQUIRE(store.dropped() == 1);
    for (std::uint64_t i = 1; i <= 20; ++i) REQUIRE(push_untold(store, made(3, i, 500 - head)));
    CHECK(store.dropped() == 1);
}

TEST_CASE("what is held makes no room until its time, or until it was taken and a while has passed") {
    message_store store{80'000, self};
    auto const later = time_point{} + seconds{10};
    auto const push_held = [&](std::uint64_t sequence, time_point now) {
        return store.push(view_of(made(1, sequence, 29'000)), now, now + seconds{10}, now, 0);
    };
    REQUIRE(push_held(1, {}));
    CHECK_FALSE(push_held(2, later - seconds{1}));
    store.release(0, time_point{} + seconds{4});
    CHECK_FALSE(push_held(2, time_point{} + seconds{3}));
    REQUIRE(push_held(2, time_point{} + seconds{4}));
    store.release(store.size() - 1, time_point{} + seconds{60}); // never longer than it was
    CHECK_FALSE(push_held(3, time_point{} + seconds{13}));
    CHECK(push_held(3, time_point{} + seconds{14}));
}

TEST_CASE("the lowest own sequence that is being spread") {
    message_store store{80'000, self};
    CHECK(store.lowest_spreading({}, 1, 9) == 9);
    REQUIRE(push_untold(store, made(1, 3, 10)));
    CHECK(store.lowest_spreading({}, 1, 9) == 9);
    for (std::uint64_t const sequence : {5U, 6U}) {
        REQUIRE(push_untold(store, made(static_cast<std::uint64_t>(self), sequence, 10)));
    }
    CHECK(store.lowest_spreading({}, 1, 9) == 5);
    CHECK(store.lowest_spreading({}, 0, 9) == 9);
}

TEST_CASE("least told first, the oldest of those, up to the limit") {
    message_store store{100'000, self};
    for (std::uint64_t i = 1; i <= 3; ++i) REQUIRE(push(store, made(1, i, 10)));
    std::size_t const two = 2 * wire::broadcast_view::size_of("t", 10);
    CHECK(store.untold());
    CHECK(told(store, 2, two) == std::vector<std::uint64_t>{1, 2});
    CHECK(told(store, 2, two) == std::vector<std::uint64_t>{3, 1});
    CHECK_FALSE(store.untold());
    CHECK(told(store, 2, two) == std::vector<std::uint64_t>{2, 3});
    CHECK_FALSE(store.pending(2));
    CHECK(told(store, 2, two).empty());
    CHECK(told(store, 3, 10'000) == std::vector<std::uint64_t>{1, 2, 3});
    CHECK_FALSE(store.pending(3));
    CHECK(store.size() == 3);
}

TEST_CASE("what does not fit makes room for what does, a few times") {
    message_store store{100'000, self};
    REQUIRE(push(store, made(1, 1, 800)));
    REQUIRE(push(store, made(1, 2, 10)));
    CHECK(told(store, 1, 200) == std::vector<std::uint64_t>{2});
    CHECK(store.untold());
}

TEST_CASE("hearing it from others counts as having told it, but for what was never told") {
    message_store store{100'000, self};
    REQUIRE(push(store, made(1, 1, 10)));
    store.count(short_id{1}, 1, 1, {});
    CHECK(store.untold());
    CHECK(told(store, 3, 10'000).size() == 1);
    store.count(short_id{1}, 1, 1, {});
    store.count(short_id{1}, 1, 1, {});
    store.count(short_id{1}, 1, 9, {});
    CHECK_FALSE(store.pending(3));
}

TEST_CASE("what is old is forgotten") {
    message_store store{100'000, self};
    for (std::uint64_t i = 1; i <= 3; ++i) REQUIRE(push(store, made(1, i, 10), time_point{} + seconds{i}));
    CHECK(store.find(short_id{1}, 1, 2) != nullptr);
    store.expire(time_point{} + seconds{2});
    REQUIRE(store.size() == 1);
    CHECK(store[0].sequence == 3);
    CHECK(store.find(short_id{1}, 1, 2) == nullptr);
    CHECK(store.find(short_id{1}, 2, 3) == nullptr);
    CHECK(store.find(short_id{2}, 1, 3) == nullptr);
    CHECK(store.dropped() == 0);
}

TEST_CASE("a sleep makes older what somebody else has, and nothing else") {
    message_store store{100'000, self};
    bytes const of_other = made(1, 1, 10), told_one = made(1000, 1, 10), large = made(1000, 2, 2000),
                taken = made(1000, 3, 2000), untold = made(1000, 4, 10);
    for (bytes const* const one : {&of_other, &told_one, &large, &taken}) REQUIRE(push_untold(store, *one));
    REQUIRE(told(store, 1, 10'000).size() == 4);
    store.release(3, {});
    REQUIRE(push_untold(store, untold));
    store.postpone(seconds{9});
    std::vector<bool> moved;
    for (std::size_t i = 0; i < store.size(); ++i) moved.push_back(store[i].since == time_point{} + seconds{9});
    CHECK(moved == std::vector<bool>{false, false, true, false, true});
}

TEST_CASE("an offer names everything held, over several calls if need be") {
    message_store store{1'000'000, self};
    for (std::uint64_t origin = 1; origin <= 5; ++origin) {
        for (std::uint64_t const sequence : {4U, 1U, 2U, 200U}) REQUIRE(push(store, made(origin, sequence, 10)));
    }
    REQUIRE(push(store, made(2, 3, 2000)));
    std::vector<wire::broadcast_range> shown(32);
    wire::broadcast_range last{};
    REQUIRE(store.ranges(shown, last, everything) == 11);
    shown.resize(11);
    CHECK(shown[0] == wire::broadcast_range{short_id{1}, 1, 4, 0b1101, false});
    CHECK(shown[1] == wire::broadcast_range{short_id{1}, 1, 200, 1, false});
    CHECK(shown[3] == wire::broadcast_range{short_id{2}, 1, 3, 1, true});
    CHECK(last == shown[10]);
    std::vector<wire::broadcast_range> part(4), all;
    for (int call = 0; call < 3; ++call) {
        REQUIRE(store.ranges(part, last, everything) == 4);
        all.insert(all.end(), part.begin(), part.end());
    }
    CHECK(all.back() == shown[0]); // and begins again
    all.pop_back();
    CHECK(all == shown);
    CHECK(store.ranges(part, last, [](auto const&) { return false; }) == 0);
}

TEST_CASE("however many have said something, all of it is offered in turn") {
    message_store store{1'000'000, self};
    std::set<short_id> unnamed;
    for (std::uint64_t origin = 1; origin <= 1000; ++origin) {
        REQUIRE(push(store, made(origin * 7 % 1009, 1, 10)));
        unnamed.insert(short_id{origin * 7 % 1009});
    }
    std::vector<wire::broadcast_range> part(32);
    wire::broadcast_range last{};
    for (int call = 0; call < 32; ++call) {
        REQUIRE(store.ranges(part, last, everything) == 32);
        for (wire::broadcast_range const& range : part) unnamed.erase(range.origin);
    }
    CHECK(unnamed.empty());
}

TEST_CASE("the indexes agree with a scan after any mix of batches, evictions, expiry and removals") {
    seeded_rng rng{11};
    message_store store{60'000, self};
    std::array<std::uint64_t, 4> last_sent{};
    auto const draw = [&](std::uint64_t bound) { return uniform(rng, bound); };
    for (int step = 0; step < 20'000; ++step) {
        time_point const now = time_point{} + seconds{step};
        auto const limit = static_cast<unsigned>(step / 500 % 4);
        std::uint64_t const sender = draw(last_sent.size());
        short_id const origin{1000 + sender};
        wire::detail::batch_writer writer;
        writer.begin(origin, 1, last_sent[sender] + 1, 0);
        do writer.add("t", bytes(20));
        while (draw(8) != 0 && writer.has_room("t", 20));
        last_sent[sender] += writer.count();
        (void)store.push(*writer.finish([](byte_view) { return bytes(64); }), now, {}, now, limit);
        if (draw(4) == 0) (void)told(store, limit, 1100);
        if (draw(100) == 0) store.expire(now - seconds{draw(400)});
        if (draw(1000) == 0) store.forget(origin);
        REQUIRE(store.check_invariants() == 0);

        wire::broadcast_range const wanted{
            origin, 1, last_sent[sender] + 10 - draw(std::min<std::uint64_t>(last_sent[sender], 200)), rng()};
        std::uint64_t scanned = 0, found = 0;
        bool is_pending = false;
        for (std::size_t i = 0; i < store.size(); ++i) {
            message_store::entry const& e = store[i];
            is_pending = is_pending || e.told < limit;
            for (std::uint64_t sequence = e.sequence; e.origin == origin && sequence <= e.last(); ++sequence) {
                if (wanted.highest - sequence < 64) scanned |= std::uint64_t{1} << (wanted.highest - sequence);
            }
        }
        store.for_each_in(wanted, [&](std::size_t i, std::uint64_t bits) {
            found |= bits;
            REQUIRE(store.find(origin, 1, store[i].sequence) == &store[i]);
        });
        REQUIRE(found == (scanned & wanted.bitmap));
        REQUIRE(store.pending(limit) == is_pending);
    }
}
