// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the order in which queued sends start, and of the queue's limits.
#include <peerkit/node/detail/send_queue.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

/// A node with eight request slots. Each send is a letter, which also names its receiver.
struct sender {
    node::detail::send_queue<char> queue{100};
    std::size_t free = 8;

    [[nodiscard]] static short_id member(char letter) { return short_id{static_cast<std::uint64_t>(letter)}; }
    void add(std::string const& letters) {
        for (char const letter : letters) queue.push(member(letter), 1, never, letter);
    }
    std::string begin_all() {
        std::string begun;
        for (; auto const next = queue.next(free); --free) {
            begun += queue.take(*next);
            queue.on_begun(member(begun.back()));
        }
        return begun;
    }
    void end(char letter) {
        queue.on_ended(member(letter));
        ++free;
    }
};

} // namespace

TEST_CASE("unresponsive members leave slots for sends to other members") {
    sender s;
    s.add("aaaaaaaaaa");
    CHECK(s.begin_all() == "aaaa");
    s.add("bbbbbbbbbb");
    CHECK(s.begin_all() == "bb");
    s.add("cc");
    CHECK(s.begin_all() == "c");
    s.end('c');
    CHECK(s.begin_all() == "c");
}

TEST_CASE("the member with the fewest sends in flight gets the next slot") {
    sender s;
    s.add("aaabbc");
    CHECK(s.begin_all() == "abcaba");
}

TEST_CASE("a new send does not overtake those queued for the same member") {
    sender s;
    CHECK(s.queue.may_begin(sender::member('a'), 8));
    CHECK_FALSE(s.queue.may_begin(sender::member('a'), 0));
    s.add("a");
    CHECK_FALSE(s.queue.may_begin(sender::member('a'), 8));
    CHECK(s.queue.may_begin(sender::member('b'), 8));
}

TEST_CASE("sends expire in deadline order and release their bytes") {
    node::detail::send_queue<char> queue{100};
    time_point const start{100s};
    queue.push(short_id{1}, 60, start + 2s, 'a');
    queue.push(short_id{1}, 30, start + 1s, 'b');
    CHECK(queue.fits(10));
    CHECK_FALSE(queue.fits(11));
    CHECK(queue.next_deadline() == start + 1s);
    CHECK_FALSE(queue.expired(start));
    CHECK(queue.take(queue.expired(start + 1s).value()) == 'b');
    CHECK_FALSE(queue.expired(start + 1s));
    CHECK(queue.fits(40));
}

TEST_CASE("nested requests leave their reserve free, and do not hold up other sends to the same member") {
    sender s;
    for (std::uint64_t member = 1; member <= 10; ++member) {
        node::detail::send_queue<char>::destination const nested{short_id{member}, 2};
        for (; s.queue.may_begin(nested, s.free); --s.free) s.queue.on_begun(nested);
        s.queue.push(nested, 1, never, 'n');
    }
    CHECK(s.free == 2);
    CHECK_FALSE(s.queue.next(s.free));
    CHECK(s.queue.may_begin(short_id{1}, s.free));
}
