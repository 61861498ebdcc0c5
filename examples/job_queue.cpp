// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counts primes on many machines. Workers have "work" as their last argument. Without it, type one limit on each line.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   job_queue net.key 9000 "" work
//   echo 1000000 | job_queue net.key 9001 127.0.0.1:9000    # in a second terminal
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <chrono>
#include <cstdlib>
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gossip = peerkit::gossip;
namespace net = peerkit::net;
using namespace std::chrono_literals;

bool is_prime(long number) {
    for (long divisor = 2; divisor * divisor <= number; ++divisor) {
        if (number % divisor == 0) return false;
    }
    return number >= 2;
}

long count_primes_below(long limit) {
    long count = 0;
    for (long number = 2; number < limit; ++number) {
        if (is_prime(number)) ++count;
    }
    return count;
}

/// Does jobs until the process is killed.
[[noreturn]] void work(net::node_thread& node) {
    node.on_topic("primes", [](gossip::incoming const& job) {
        long const limit = std::stol(std::string{job.text()}); // if this throws, the sender gets an error
        return std::to_string(count_primes_below(limit));
    });
    // poll runs the handler on this thread, so the node goes on answering pings during a long job.
    while (true) {
        node.poll(1s);
    }
}

/// Sends one job to a worker and prints the result. Returns whether the job was done.
bool run_job(net::node_thread& node, net::key_owners& workers, std::string const& limit) {
    auto const count = node.call([&](net::node&) {
        // If a worker fails, another one gets the job.
        return workers.request(limit, "primes", limit, 60s, net::handled::at_least_once);
    });
    std::string const text = count ? std::string{peerkit::as_text(*count)} : count.error().message();
    std::cout << limit + ": " + text + '\n' << std::flush; // one string, so that lines of two threads do not mix
    return count.has_value();
}

/// Runs a job for each line of the standard input, all in parallel. Returns whether all were done.
bool run_jobs(net::node_thread& node, net::key_owners& workers) {
    std::vector<std::future<bool>> jobs;
    std::string limit;
    while (std::getline(std::cin, limit)) {
        auto const job = [&node, &workers, limit] { return run_job(node, workers, limit); };
        jobs.push_back(std::async(std::launch::async, job));
    }

    bool all_done = true;
    for (auto& job : jobs) {
        if (!job.get()) all_done = false;
    }
    return all_done;
}

int main(int argc, char** argv) try {
    bool const is_worker = argc == 5 && std::string_view{argv[4]} == "work";
    if (argc != 4 && !is_worker) {
        std::cerr << "usage: job_queue <key file> <port> <peers> [work]\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    if (is_worker) config.self.roles = {"worker"};

    std::optional<net::key_owners> workers; // declared before the node, so that it outlives the node's thread
    auto const set_up = [&](net::node& self) { workers.emplace(self, gossip::member_query{.role = "worker"}); };
    auto node = net::or_throw(net::node_thread::start(std::move(config), set_up));
    if (is_worker) work(node);

    net::or_throw(node.call([](net::node& self) { return self.async_joined(); }));
    bool const all_done = run_jobs(node, *workers);
    node.leave();
    return all_done ? EXIT_SUCCESS : EXIT_FAILURE;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
