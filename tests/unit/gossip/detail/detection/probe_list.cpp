// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::probe_list: limits, and which probe a nonce belongs to.
#include <peerkit/gossip/detail/detection/probe_list.hpp>

#include <doctest/doctest.h>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::probe_list;
using gossip::detail::probe_reason;
using gossip::detail::running_probe;

namespace {

running_probe made(short_id asker, short_id subject, std::uint64_t nonce, time_point now = time_point{10s},
                   probe_reason why = probe_reason::check) {
    running_probe r;
    r.why = why;
    r.asker = asker;
    membership::address_book::endpoints where;
    where.where[where.size++] = {ip_address::v4(192, 0, 2, 1), 9000};
    r.probe.begin(3, subject, nonce, where, gossip::detail::hurried(gossip::full_plan(gossip::lan())), now);
    return r;
}

} // namespace

TEST_CASE("a probe out of turn has three tries and two waves, and is over sooner than others") {
    for (auto const& t : {gossip::lan(), gossip::wan(), gossip::local()}) {
        auto const p = gossip::detail::hurried(gossip::full_plan(t));
        CHECK(p.tries == 3);
        CHECK(p.waves == 2);
        CHECK(p.helpers == 2);
        CHECK(p.retry * (p.tries - 1) < p.helpers_after);
        CHECK(p.helpers_after <= p.helpers_again);
        CHECK(p.helpers_again < p.verdict_after);
        CHECK(p.verdict_after <= t.verdict_after);
    }
    CHECK(gossip::detail::hurried(gossip::full_plan(gossip::lan())).verdict_after == 780ms);
}

TEST_CASE("a nonce leads to its probe, and to none when that is over") {
    probe_list list{128};
    list.add(made(short_id{1}, short_id{7}, 0x1001));
    list.add(made(short_id{2}, short_id{8}, 0x2001));
    CHECK(list.find(0x2001) == 1);
    CHECK(list.find(0x3001) == list.size());
    CHECK(list.find(short_id{7}, 0x1001) == 0);
    CHECK(list.find(short_id{8}, 0x1001) == list.size());
    CHECK(list.holds(probe_reason::check, short_id{1}, short_id{7}));
    CHECK_FALSE(list.holds(probe_reason::check, short_id{1}, short_id{8}));
    list.remove(0);
    CHECK(list.find(0x2001) == 0);
    CHECK(list.find(0x1001) == list.size());
}

TEST_CASE("each reason has a limit of its own, and each asker its share") {
    probe_list list{3};
    std::uint64_t nonce = 0x10001;
    auto const fill = [&](probe_reason why, short_id asker) {
        std::size_t n = 0;
        for (; list.room_for(why, asker); ++n)
            list.add(made(asker, short_id{100 + n}, nonce += 0x1000, time_point{10s}, why));
        return n;
    };
    CHECK(fill(probe_reason::turn, {}) == 1);
    CHECK(fill(probe_reason::doubt, {}) == probe_list::most_doubts);
    CHECK(fill(probe_reason::relay, short_id{1}) == 3);
    CHECK(fill(probe_reason::relay, short_id{2}) == 0);
    CHECK(fill(probe_reason::check, short_id{1}) == probe_list::most_per_asker);
    CHECK(fill(probe_reason::check, short_id{2}) == probe_list::most_per_asker);
    CHECK(fill(probe_reason::check, short_id{3}) == probe_list::most_per_asker);
    CHECK(fill(probe_reason::check, short_id{4}) == probe_list::most_checks - 3 * probe_list::most_per_asker);
    list.keep_relays();
    CHECK(list.size() == 3);
    list.clear();
    CHECK(list.next() == never);
    CHECK(list.room_for(probe_reason::relay, short_id{1}));
}

TEST_CASE("the next step of all is known") {
    probe_list list{128};
    CHECK(list.next() == never);
    list.add(made(short_id{1}, short_id{7}, 0x1001, time_point{20s}));
    list.add(made(short_id{1}, short_id{8}, 0x2001, time_point{10s}));
    CHECK(list.next() == time_point{10s});
    REQUIRE(list[1].probe.due(time_point{10s}) == gossip::probe_step::ping);
    list.refresh();
    CHECK(list.next() == time_point{10s} + 120ms);
}
