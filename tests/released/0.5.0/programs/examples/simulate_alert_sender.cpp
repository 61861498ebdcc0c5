// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests the alert sender of alert_sender.hpp through a crash, a rolling restart and a network partition.
#include "alert_sender.hpp"

#include <peerkit/testing.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <memory>
#include <set>
#include <string>

namespace net = peerkit::net;
namespace sim = peerkit::sim;
using example::alert_sender;
using namespace std::chrono_literals;

namespace {

void simulate(std::uint64_t seed) {
    std::multiset<std::string> notifications;
    sim::cluster cluster{seed};
    auto const senders = cluster.deploy(3, [&](net::node_base& node) {
        return std::make_unique<alert_sender>(node, [&](std::string const& alert) { notifications.insert(alert); });
    });
    cluster.run_until_ready();

    auto const fire = [&](int first, int last) {
        for (sim::node_index machine = 0; machine < 3; ++machine) {
            for (int i = first; i <= last && cluster.up(machine); ++i)
                senders[machine].receive("alert " + std::to_string(i));
        }
        cluster.run_for(10s);
    };
    auto const expect = [&](std::size_t sent, std::size_t logged) {
        cluster.check(notifications.size() == sent, std::to_string(notifications.size()) + " notifications");
        for (sim::node_index machine = 0; machine < 3; ++machine) {
            cluster.check(senders[machine].log().notified_at.size() == logged, "a log is incomplete");
            cluster.check(senders[machine].log().notified_at == senders[0].log().notified_at, "the logs differ");
        }
    };

    fire(1, 200);
    expect(200, 200);

    // The others take over from a crashed node, which gets the log back when it restarts.
    cluster.crash(0);
    fire(201, 250);
    cluster.restart(0);
    cluster.run_until_ready();
    expect(250, 250);

    for (sim::node_index machine = 0; machine < 3; ++machine) {
        cluster.leave(machine);
        cluster.run_for(3s);
        cluster.restart(machine);
        cluster.run_until_ready();
    }
    fire(1, 250);
    expect(250, 250);

    // Both sides of a partition notify. Afterwards, all logs have the earlier time.
    cluster.net().partition({{0}});
    senders[0].receive("split");
    cluster.run_for(2min);
    auto const earlier = senders[0].log().notified_at.at("split");
    senders[1].receive("split");
    cluster.run_for(2min);
    cluster.net().heal();
    cluster.run_until_ready();
    cluster.run_for(5s);
    expect(252, 251);
    cluster.check(senders[1].log().notified_at.at("split") == earlier, "the later notification has won");
}

} // namespace

int main() try {
    for (std::uint64_t const seed : sim::seeds(10)) simulate(seed);
    std::cout << "passed\n";
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
