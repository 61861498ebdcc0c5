// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::probe_list: limits, and which probe a nonce belongs to.
#include <peerkit/gossip/detection/probe_list.hpp>

#include <doctest/doctest.h>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::probe_list;
using gossip::detail::probe_reason;
using gossip::detail::running_probe;

namespace {

running_probe make_probe(short_id requester, short_id subject, std::uint64_t nonce, time_point now = time_point{10s},
                         probe_reason reason = probe_reason::witness) {
    running_probe r;
    r.reason = reason;
    r.requester = requester;
    membership::address_book::endpoints where;
    where.where[where.size++] = {ip_address::v4(192, 0, 2, 1), 9000};
    r.probe.begin(3, subject, nonce, where, gossip::detail::shortened(gossip::full_plan(gossip::lan())), now);
    return r;
}

} // namespace

TEST_CASE("a shortened probe has three pings and two waves, and ends no later than a full one") {
    for (auto const& t : {gossip::lan(), gossip::wan(), gossip::local()}) {
        auto const p = gossip::detail::shortened(gossip::full_plan(t));
        CHECK(p.tries == 3);
        CHECK(p.waves == 2);
        CHECK(p.helpers == 2);
        CHECK(p.retry * (p.tries - 1) < p.helpers_after);
        CHECK(p.helpers_after <= p.helpers_again);
        CHECK(p.helpers_again < p.verdict_after);
        CHECK(p.verdict_after <= t.verdict_after);
    }
    CHECK(gossip::detail::shortened(gossip::full_plan(gossip::lan())).verdict_after == 780ms);
}

TEST_CASE("a probe is found by its nonce until it is removed") {
    probe_list list{128};
    list.add(make_probe(short_id{1}, short_id{7}, 0x1001));
    list.add(make_probe(short_id{2}, short_id{8}, 0x2001));
    CHECK(list.find(0x2001) == 1);
    CHECK(list.find(0x3001) == list.size());
    CHECK(list.find(short_id{7}, 0x1001) == 0);
    CHECK(list.find(short_id{8}, 0x1001) == list.size());
    CHECK(list.contains(probe_reason::witness, short_id{1}, short_id{7}));
    CHECK_FALSE(list.contains(probe_reason::witness, short_id{1}, short_id{8}));
    list.remove(0);
    CHECK(list.find(0x2001) == 0);
    CHECK(list.find(0x1001) == list.size());
}

TEST_CASE("each reason has its own limit, and each requester a share of the witness probes") {
    probe_list list{3};
    std::uint64_t nonce = 0x10001;
    auto const fill = [&](probe_reason reason, short_id requester) {
        std::size_t n = 0;
        for (; list.can_add(reason, requester); ++n)
            list.add(make_probe(requester, short_id{100 + n}, nonce += 0x1000, time_point{10s}, reason));
        return n;
    };
    CHECK(fill(probe_reason::periodic, {}) == 1);
    CHECK(fill(probe_reason::extra, {}) == probe_list::max_extra_probes);
    CHECK(fill(probe_reason::indirect, short_id{1}) == 3);
    CHECK(fill(probe_reason::indirect, short_id{2}) == 0);
    CHECK(fill(probe_reason::witness, short_id{1}) == probe_list::max_per_requester);
    CHECK(fill(probe_reason::witness, short_id{2}) == probe_list::max_per_requester);
    CHECK(fill(probe_reason::witness, short_id{3}) == probe_list::max_per_requester);
    CHECK(fill(probe_reason::witness, short_id{4}) ==
          probe_list::max_witness_probes - 3 * probe_list::max_per_requester);
    list.keep_only_indirect();
    CHECK(list.size() == 3);
    while (list.size() != 0) list.remove(0);
    list.update_deadline();
    CHECK(list.next() == never);
    CHECK(list.can_add(probe_reason::indirect, short_id{1}));
}

TEST_CASE("the list's deadline is that of its earliest probe") {
    probe_list list{128};
    CHECK(list.next() == never);
    list.add(make_probe(short_id{1}, short_id{7}, 0x1001, time_point{20s}));
    list.add(make_probe(short_id{1}, short_id{8}, 0x2001, time_point{10s}));
    CHECK(list.next() == time_point{10s});
    REQUIRE(list[1].probe.due(time_point{10s}) == gossip::probe_step::ping);
    list.update_deadline();
    CHECK(list.next() == time_point{10s} + 120ms);
}
