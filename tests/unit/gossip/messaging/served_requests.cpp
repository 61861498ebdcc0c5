// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the requests of others: handled once, forgotten when they have ended, within limits for each member and all.
#include <peerkit/gossip/messaging/served_requests.hpp>

#include <doctest/doctest.h>

#include <array>
#include <random>
#include <set>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::request_id;
using gossip::request_source;
using gossip::served_request;
using gossip::served_requests;
using wire::response_status;

namespace {
constexpr time_point start = time_point{} + 100s;
std::vector<std::byte> filled(std::size_t size) { return std::vector<std::byte>(size, std::byte{3}); }

/// A member whose ids count up from `low`.
request_source& numbered(served_requests& all, std::uint64_t key, std::uint64_t low = 1000, std::uint64_t session = 1) {
    request_source& made = *all.source(short_id{key}, session);
    all.arrived(made, {low, {}});
    return made;
}

/// The host answers, and the answer is sent.
void answer(served_requests& all, request_source& by, served_request& of, std::size_t size) {
    all.answered(of, response_status::answered, filled(size));
    of.sent = true;
    of.ready = false;
    by.ready.clear();
    all.trim(by);
}
} // namespace

TEST_CASE("a request is found by its id until the host has answered and its sender has the answer") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    served_request* const made = all.add(by, 1000, start + 5s, start);
    REQUIRE(made != nullptr);
    request_id const handle = made->handle;
    CHECK(handle != request_id{});
    CHECK(all.find(by, 1000) == made);
    CHECK(all.find(by, 1001) == nullptr);
    CHECK(all.find(handle) == made);
    answer(all, by, *made, 20);
    CHECK(all.find(handle) == nullptr);
    CHECK(all.find(by, 1000)->answer == filled(20));
    CHECK_FALSE(all.is_over(by, 1000));
    all.arrived(by, {1001, {}});
    CHECK(all.find(by, 1000) == nullptr);
    CHECK(all.is_over(by, 1000));
    CHECK(all.size() == 0);
    CHECK(all.answer_bytes() == 0);
    CHECK(all.check_invariants() == 0);
}

TEST_CASE("requests above the first one that is under way are forgotten by the bitmap") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    for (std::uint64_t id = 1000; id < 1004; ++id) answer(all, by, *all.add(by, id, start + 5s, start), 5);
    std::array<std::byte, 1> const ended{std::byte{0b1010}};
    all.arrived(by, {1000, ended});
    CHECK(all.find(by, 1000) != nullptr);
    CHECK(all.find(by, 1001) == nullptr);
    CHECK(all.is_over(by, 1001));
    CHECK(all.find(by, 1002) != nullptr);
    CHECK(all.is_over(by, 1003));
    CHECK(all.answer_bytes() == 10);
}

TEST_CASE("a request that its sender gave up before it came is not handled") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    std::array<std::byte, 1> const ended{std::byte{0b10}};
    all.arrived(by, {1000, ended});
    CHECK(all.is_over(by, 1001));
    CHECK_FALSE(all.is_over(by, 1000));
}

TEST_CASE("a long request stays known after later ones have passed it") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    served_request* const made = all.add(by, 1000, start + 60s, start);
    all.arrived(by, {9000, {}});
    CHECK(all.find(by, 1000) == made);
    CHECK_FALSE(all.is_over(by, 1000));
    CHECK(all.is_over(by, 1001));
    CHECK(all.find(made->handle) == made);
}

TEST_CASE("an id far above the first one that is under way is refused") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    CHECK(all.add(by, 1000 + wire::arrived_view::window, start + 5s, start) == nullptr);
    CHECK(all.add(by, 1000 + wire::arrived_view::window - 1, start + 5s, start) != nullptr);
}

TEST_CASE("requests that nobody waits for any more make room; those that the host works on do not") {
    served_requests all{8, 1000};
    request_source& by = numbered(all, 1);
    for (std::uint64_t id = 1000; id < 1200; ++id) {
        served_request* const made = all.add(by, id, start + 10s, start);
        REQUIRE(made != nullptr);
        answer(all, by, *made, 1);
    }
    CHECK(all.size() == 64);
    CHECK(all.is_over(by, 1000));
    CHECK(all.find(by, 1199) != nullptr);
    std::size_t taken = 0;
    for (std::uint64_t key = 2; key < 20; ++key)
        taken += all.add(numbered(all, key), 1000, start + 10s, start + 1s) != nullptr ? 1U : 0U;
    CHECK(taken == 8);
    CHECK(all.add(numbered(all, 30), 1000, start + 60s, start + 11s) != nullptr);
    CHECK(all.check_invariants() == 0);
}

TEST_CASE("one member cannot take all the room") {
    served_requests all{16, 1000};
    request_source& greedy = numbered(all, 1);
    std::size_t taken = 0;
    for (std::uint64_t id = 1000; id < 1100; ++id)
        taken += all.add(greedy, id, start + 10s, start) != nullptr ? 1U : 0U;
    CHECK(taken == 8);
    CHECK(all.add(numbered(all, 2), 1000, start + 10s, start) != nullptr);
}

TEST_CASE("answers beyond the memory for them are not kept, and the request is not handled again") {
    served_requests all{16, 400};
    request_source& by = numbered(all, 1);
    answer(all, by, *all.add(by, 1000, start + 5s, start), 80);
    answer(all, by, *all.add(by, 1001, start + 5s, start), 80);
    CHECK(all.answer_bytes() == 80);
    bool const first_is_gone = all.find(by, 1000)->answer.empty();
    CHECK(first_is_gone != all.find(by, 1001)->answer.empty());
    CHECK(all.find(by, first_is_gone ? 1000 : 1001)->status == response_status::not_kept);
    CHECK(all.check_invariants() == 0);
}

TEST_CASE("answers that wait for a stream are kept, and hold up requests of their member only beyond a limit") {
    served_requests all{1024, 400};
    request_source& by = numbered(all, 1);
    std::uint64_t id = 1000;
    while (served_request* const large = all.add(by, id++, start + 5s, start)) {
        all.answered(*large, response_status::answered, filled(60'000));
        all.set_unsent(by, *large, true);
        all.trim(by);
    }
    CHECK(all.size() == served_requests::most_unread / 60'000 + 1);
    CHECK(all.answer_bytes() == all.size() * 60'000);
    CHECK(all.add(numbered(all, 2), 1000, start + 5s, start) != nullptr);
}

TEST_CASE("a repeated request is forgotten when it has ended, although its sender went on before") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    served_request& made = *all.add(by, 1000, start + 5s, start);
    made.told = true;
    answer(all, by, made, 10);
    all.arrived(by, {1001, {}});
    CHECK(all.find(by, 1000) != nullptr);
    std::array<std::byte, 8> late{};
    store_big(late.data(), std::uint64_t{1000});
    all.arrived(by, {1001, {}, late});
    CHECK(all.find(by, 1000) == nullptr);
    CHECK(all.is_over(by, 1000));
    CHECK(all.size() == 0);
}

TEST_CASE("a member that reads no answers from its stream is not served until it does") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1);
    by.unread = served_requests::most_unread + 1;
    CHECK(all.add(by, 1000, start + 5s, start) == nullptr);
    CHECK(all.add(numbered(all, 2), 1000, start + 5s, start) != nullptr);
}

TEST_CASE("a later run of a member begins anew, and an earlier one is not heard any more") {
    served_requests all{16, 1000};
    request_source& by = numbered(all, 1, 1000, 5);
    request_id const handle = all.add(by, 1000, start + 5s, start)->handle;
    CHECK(all.source(short_id{1}, 4) == nullptr);
    request_source& next = numbered(all, 1, 1000, 6);
    CHECK(all.find(handle) == nullptr);
    CHECK(all.find(next, 1000) == nullptr);
    CHECK_FALSE(all.is_over(next, 1000));
    CHECK(all.size() == 0);
}

TEST_CASE("no request is handled twice, whatever is lost, repeated, reordered or given up") {
    for (std::uint64_t seed = 0; seed < 30; ++seed) {
        std::mt19937_64 random{seed};
        auto const one_in = [&](std::uint64_t n) { return random() % n == 0; };
        served_requests all{12, 300};
        request_source& by = numbered(all, 1, 0);
        std::set<std::uint64_t> open, handled;                     // at the sender; at the receiver
        std::vector<std::pair<std::uint64_t, std::uint64_t>> late; // ids, each with the `low` that was sent before it
        std::vector<request_id> working;
        std::uint64_t next = 0;
        for (int step = 0; step < 3000; ++step) {
            time_point const now = start + std::chrono::milliseconds{step};
            if (open.size() < 8) open.insert(next++);
            std::uint64_t const low = *open.begin();
            std::uint64_t id = *std::next(open.begin(), static_cast<std::ptrdiff_t>(random() % open.size()));
            std::uint64_t told = low;
            if (one_in(5)) late.emplace_back(id, low);
            if (!late.empty() && one_in(4)) std::tie(id, told) = late[random() % late.size()];
            all.arrived(by, {told, {}});
            if (all.find(by, id) == nullptr && !all.is_over(by, id)) {
                if (served_request* const made = all.add(by, id, now + 100ms, now)) {
                    REQUIRE(handled.insert(id).second);
                    working.push_back(made->handle);
                }
            }
            if (!working.empty() && one_in(2)) {
                request_id const which = working[random() % working.size()];
                if (served_request* const found = all.find(which)) answer(all, by, *found, random() % 100);
                std::erase(working, which);
            }
            if (one_in(2)) open.erase(id); // answered, or given up
            if (open.empty()) open.insert(next++);
            REQUIRE(all.check_invariants() == 0);
        }
    }
}
