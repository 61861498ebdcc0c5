// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The promises about requests, groups, owners and threads hold on real sockets, under faults that the kernel makes.
#include "unit/net/recorded_nodes.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdlib>
#include <future>
#include <string>

#include <support/namespaces.hpp>
#include <support/skip.hpp>

using namespace net_test;

namespace {

/// Repeats a request until it succeeds.
void reach_served(recorded_nodes& nodes, std::size_t size) {
    tests::call_shape const shape{.size = size, .answer_size = size};
    tests::recorded_call const* latest = &nodes.call(1, shape);
    auto again = steady::now();
    nodes.run_until([&] {
        if (latest->error && steady::now() > again) {
            latest = &nodes.call(1, shape);
            again = steady::now() + 100ms;
        }
        return latest->succeeded();
    });
}

} // namespace

TEST_CASE("every kind of request succeeds without faults or overload") {
    using enum tests::group_kind;
    recorded_nodes nodes;
    nodes.history.stable.end_by_start = {{0s, 1h}};
    for (auto const kind : {all, first_answer, owner_at_most_once, owner_at_least_once})
        nodes.call_group(kind, {.timeout = 30s}, {});
    for (auto const kind : {tests::call_kind::request, tests::call_kind::reliable_message}) {
        for (unsigned const to : {1U, 2U}) nodes.call(to, {.kind = kind, .timeout = 30s});
    }
    CHECK(nodes.broken_promises() == "");
}

TEST_CASE("all promises hold while one owner is slow and the other declines") {
    using enum tests::group_kind;
    recorded_nodes nodes;
    for (int i = 0; i < 30; ++i) {
        for (auto const kind : {all, first_answer, owner_at_most_once, owner_at_least_once}) {
            nodes.call_group(kind, {.timeout = 1s, .work = 1h}, {.end = tests::handler_end::declines});
        }
    }
    CHECK(nodes.broken_promises() == "");
}

TEST_CASE("all promises hold while the handlers of both owners fail") {
    using enum tests::group_kind;
    recorded_nodes nodes;
    tests::call_shape const failing{.timeout = 30s, .end = tests::handler_end::fails};
    for (auto const kind : {all, first_answer, owner_at_most_once, owner_at_least_once})
        nodes.call_group(kind, failing, failing);
    CHECK(nodes.broken_promises() == "");
}

TEST_CASE("all promises hold while the inbox of a thread overflows") {
    recorded_nodes nodes;
    nodes.flood_inbox();
    CHECK(nodes.broken_promises() == "");
    CHECK(nodes.history.inbox_reported != 0);
}

TEST_CASE("all promises hold while a member restarts at another address") {
    recorded_nodes nodes;
    nodes.call_many();
    nodes.run_until_ended(500);
    nodes.restart_served();
    reach_served(nodes, peerkit::limits::payload);
    CHECK(nodes.broken_promises() == "");
}

TEST_CASE("all promises hold while a member is paused until it is declared dead") {
    recorded_nodes nodes;
    nodes.call_many();
    nodes.run_until_ended(500);
    std::promise<void> resume;
    nodes.polled.call([&](node& n) { asio::post(n.executor(), [resumed = resume.get_future()] { resumed.wait(); }); });
    REQUIRE(eventually(nodes.loop, [&] { return nodes.caller.alive_count() < 3; }));
    resume.set_value();
    nodes.run_until([&] { return nodes.caller.alive_count() == 3; });
    CHECK(nodes.broken_promises() == "");
}

#if defined(__linux__)
namespace {

[[nodiscard]] bool shell(std::string const& commands) {
    return std::system(("PATH=$PATH:/usr/sbin:/sbin; " + commands).c_str()) == 0;
}
[[nodiscard]] std::string filter(std::string const& rule) {
    return "nft 'add table ip faults; add chain ip faults in { type filter hook input priority 0; }; add rule ip "
           "faults in " +
           rule + "'";
}

/// Small requests must succeed during the fault, and large ones after it. Both commands run in an empty network.
void check_under(std::string const& fault, std::string const& repair = "nft delete table ip faults") {
    if (::geteuid() != 0 || !shell("(command -v nft && command -v tc) >/dev/null"))
        return tests::skip("faults of the network need root, nftables and iproute2");
    tests::in_own_network([&] {
        REQUIRE(shell("ip link set lo up mtu 1500"));
        recorded_nodes nodes;
        nodes.call_many();
        nodes.run_until_ended(500);
        REQUIRE(shell(fault));
        REQUIRE(nodes.broken_promises() == "");
        reach_served(nodes, 100);
        REQUIRE(shell(repair));
        reach_served(nodes, peerkit::limits::payload);
        REQUIRE(nodes.broken_promises() == "");
    });
}

} // namespace

TEST_CASE("all promises hold while a fifth of all packets are lost") {
    check_under(filter("numgen random mod 5 == 0 drop"));
}

TEST_CASE("all promises hold while UDP is dropped") { check_under(filter("ip protocol udp drop")); }

TEST_CASE("all promises hold while UDP is rejected") { check_under(filter("ip protocol udp reject")); }

TEST_CASE("all promises hold while TCP is dropped") { check_under(filter("ip protocol tcp drop")); }

TEST_CASE("all promises hold on a link that is too slow") {
    check_under("tc qdisc add dev lo root tbf rate 4mbit burst 128k latency 30ms", "tc qdisc del dev lo root");
}
#endif
