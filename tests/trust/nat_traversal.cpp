// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Rate limits on the pings and connections that a member can request for NAT traversal.
#include <doctest/doctest.h>

#include <algorithm>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// Makes far more requests than the limits allow, in one instant, and returns how many the node obeyed.
template <typename Request>
int flood(Request const& is_obeyed) {
    int obeyed = 0;
    for (int i = 0; i < 500; ++i) obeyed += is_obeyed() ? 1 : 0;
    return obeyed;
}

template <typename Request>
void check_rate_limit(relay_stage& node, Request const& is_obeyed) {
    CHECK(flood(is_obeyed) == 200);
    for (int second = 0; second < 3; ++second) {
        node.sleep(1s);
        CHECK(flood(is_obeyed) == 100);
    }
}

} // namespace

TEST_CASE("a hole punching flood makes a node ping 200 addresses, and then 100 per second") {
    relay_stage node;
    puppet& relay = node.add_relay(1);
    puppet& member = node.add_behind_nat(2, relay, {{relay.key()}});
    ip_endpoint target = public_address(3);
    check_rate_limit(node, [&] {
        ++target.port;
        auto const pings = node.deliver_through(
            relay, member, [&](auto& packet) { wire::detail::ping_me{true, target}.write(packet); });
        return std::ranges::any_of(pings, [&](sent_datagram const& ping) { return ping.to == target; });
    });
}

TEST_CASE("a dial-back flood makes a node open 200 connections, and then 100 per second") {
    relay_stage node;
    puppet& member = node.add_member(1);
    check_rate_limit(node, [&] {
        node.forget();
        node.deliver(member, [&](auto& packet) { packet.connect(member.key()); });
        if (node.dials.empty()) return false;
        node.closed(node.dials.back().id); // a pending dial would suppress the next one
        return true;
    });
}
