// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A job queue that counts primes. job_queue.cpp runs it on real sockets, and simulate_job_queue.cpp in the simulator.
#ifndef PEERKIT_EXAMPLES_JOB_QUEUE_HPP
#define PEERKIT_EXAMPLES_JOB_QUEUE_HPP

#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_base.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <string>

namespace example {

namespace net = peerkit::net;

inline bool is_prime(long number) {
    for (long divisor = 2; divisor * divisor <= number; ++divisor) {
        if (number % divisor == 0) return false;
    }
    return number >= 2;
}

inline long count_primes_below(long limit) {
    long count = 0;
    for (long number = 2; number < limit; ++number) {
        if (is_prime(number)) ++count;
    }
    return count;
}

/// Spreads jobs over the workers by rendezvous hashing, with at-least-once delivery. Use it on the node's executor.
class job_queue {
public:
    /// The role that a worker announces.
    static constexpr char const* worker_role = "worker";

    explicit job_queue(net::node_base& node) : workers_{node, {.role = worker_role}} {}

    /// Makes a worker accept jobs. A `node_base` runs them on its executor, and a `node_thread` in `poll`.
    static void serve(auto& node) {
        node.on_topic(topic, [](peerkit::gossip::incoming const& job) {
            long const limit = std::stol(std::string{job.text()}); // if this throws, the sender gets an error
            return std::to_string(count_primes_below(limit));
        });
    }

    /// Returns the number of primes below `limit`. If a worker fails, the job is retried on another.
    asio::awaitable<peerkit::result<std::string>> submit(std::string limit) {
        auto const count = co_await workers_.request(limit, topic.text(), limit, timeout, net::handled::at_least_once);
        if (!count) co_return peerkit::fail(count.error());
        co_return std::string{peerkit::as_text(*count)};
    }

private:
    static constexpr net::literal_topic topic{"primes"};
    static constexpr std::chrono::seconds timeout{60};

    net::key_owners workers_;
};

} // namespace example

#endif
