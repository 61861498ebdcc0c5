// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counts primes on many machines. Start workers with "work" as the last argument; without it, type one limit a line.
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/read_config.hpp>

#include <chrono>
#include <cstdlib>
#include <future>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

using namespace std::chrono_literals;

std::string count_primes_below(long limit) {
    long count = 0;
    for (long n = 2; n < limit; ++n) {
        long divisor = 2;
        while (divisor * divisor <= n && n % divisor != 0) ++divisor;
        if (divisor * divisor > n) ++count;
    }
    return std::to_string(count);
}

int main(int argc, char** argv) {
    auto const fail = [](peerkit::error const& why) { return std::cerr << why.message() << '\n', EXIT_FAILURE; };
    bool const works = argc == 5 && std::string{argv[4]} == "work";
    if (argc != 4 && !works) return std::cerr << "usage: job_queue <key file> <port> <peers> [work]\n", 2;
    auto config = peerkit::net::read_config(argv[1], argv[2], argv[3]);
    if (!config) return fail(config.error());
    if (works) config->self.roles = {"worker"};
    std::optional<peerkit::net::key_owners> workers;
    auto node = peerkit::net::node_thread::start(std::move(*config), [&](peerkit::net::node& me) {
        workers.emplace(me, peerkit::gossip::member_query{.role = "worker"});
    });
    if (!node) return fail(node.error());

    if (works) {
        auto const ready = node->on_message("primes", [](peerkit::gossip::incoming const& m) {
            return count_primes_below(std::stol(std::string{m.text()}));
        });
        while (ready) node->poll(1s); // the work is done here, so the node always answers
    }
    (void)node->call([](peerkit::net::node& me) { return me.async_joined(); });
    std::vector<std::future<bool>> jobs;
    for (std::string limit; std::getline(std::cin, limit);) {
        jobs.push_back(std::async(std::launch::async, [&, limit] {
            auto const count = node->call([&](peerkit::net::node&) { // if a worker fails, another one gets the job
                return workers->request(limit, "primes", limit, 60s, peerkit::net::handled::at_least_once);
            });
            std::string const text = count ? std::string{peerkit::as_text(*count)} : count.error().message();
            std::cout << limit + ": " + text + '\n' << std::flush;
            return count.has_value();
        }));
    }
    bool all_done = true;
    for (auto& job : jobs) all_done = job.get() && all_done;
    node->leave();
    return all_done ? EXIT_SUCCESS : EXIT_FAILURE;
}
