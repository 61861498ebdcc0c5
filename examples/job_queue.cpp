// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counts primes on many machines. Workers have "work" as their last argument. Without it, type one limit on each line.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   job_queue net.key 9000 "" work
//   echo 1000000 | job_queue net.key 9001 127.0.0.1:9000    # in a second terminal
#include "job_queue.hpp"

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

namespace net = peerkit::net;
using example::job_queue;
using namespace std::chrono_literals;

/// Does jobs until the process is killed.
[[noreturn]] void work(net::node_thread& node) {
    job_queue::serve(node);
    // poll runs the handler on this thread, so the node goes on answering pings during a long job.
    while (true) {
        node.poll(1s);
    }
}

/// Sends one job to a worker and prints the result. Returns whether the job was done.
bool run_job(net::node_thread& node, job_queue& queue, std::string const& limit) {
    auto const count = node.call([&](net::node&) { return queue.submit(limit); });
    std::string const text = count ? *count : count.error().message();
    std::cout << limit + ": " + text + '\n' << std::flush; // one string, so that lines of two threads do not mix
    return count.has_value();
}

/// Runs a job for each line of the standard input, all in parallel. Returns whether all were done.
bool run_jobs(net::node_thread& node, job_queue& queue) {
    std::vector<std::future<bool>> jobs;
    std::string limit;
    while (std::getline(std::cin, limit)) {
        auto const job = [&node, &queue, limit] { return run_job(node, queue, limit); };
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
    if (is_worker) config.self.roles = {job_queue::worker_role};

    std::optional<job_queue> queue; // declared before the node, so that it outlives the node's thread
    auto const set_up = [&](net::node& self) { queue.emplace(self); };
    auto node = net::or_throw(net::node_thread::start(std::move(config), set_up));
    if (is_worker) work(node);

    net::or_throw(node.call([](net::node& self) { return self.async_joined(); }));
    bool const all_done = run_jobs(node, *queue);
    node.leave();
    return all_done ? EXIT_SUCCESS : EXIT_FAILURE;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
