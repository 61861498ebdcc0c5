// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests the job queue of job_queue.hpp through a crash and network partitions. See docs/testing.md.
#include "job_queue.hpp"

#include <peerkit/simnet/cluster.hpp>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <memory>
#include <string>

namespace net = peerkit::net;
namespace sim = peerkit::sim;
using example::job_queue;
using namespace std::chrono_literals;

void configure_worker(net::node_config& config, sim::node_index) { config.self.roles = {job_queue::worker_role}; }

std::unique_ptr<job_queue> start_worker(net::node_base& node) {
    job_queue::serve(node);
    return std::make_unique<job_queue>(node);
}

void simulate(std::uint64_t seed) {
    sim::cluster cluster{seed};
    cluster.deploy(3, start_worker, {.configure = configure_worker}); // machines 0 to 2
    constexpr sim::node_index client = 3;
    job_queue& queue = cluster.deploy<job_queue>(1)[client];
    cluster.run_until_ready();

    // There are no primes between 887 and 907, so these jobs go to different workers but have the same result.
    auto const expect_jobs_to_succeed = [&] {
        for (int limit = 888; limit <= 907; ++limit) {
            auto const count = cluster.run(client, queue.submit(std::to_string(limit)));
            cluster.check(count == "154", count ? "wrong result: " + *count : count.error().message());
        }
    };

    // A malformed job fails without taking down its worker.
    cluster.check(!cluster.run(client, queue.submit("many")), "a malformed job succeeded");
    expect_jobs_to_succeed();

    // A worker crashes with a job in flight. Computation takes no virtual time, so a pause holds up the job.
    cluster.pause(0);
    cluster.after(500ms, [&] { cluster.crash(0); });
    expect_jobs_to_succeed();

    // Jobs fail over to the only reachable worker.
    cluster.net().partition({{1}});
    expect_jobs_to_succeed();

    // An isolated client gets an error, and recovers when the network heals.
    cluster.net().partition({{client}});
    cluster.check(!cluster.run(client, queue.submit("100")), "a job crossed a network partition");
    cluster.net().heal();
    cluster.run_until_ready();
    expect_jobs_to_succeed();
}

int main() try {
    for (std::uint64_t const seed : sim::seeds(20)) simulate(seed);
    std::cout << "passed\n";
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
