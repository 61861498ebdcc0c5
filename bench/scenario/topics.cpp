// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What published messages of 100 bytes cost: bytes, CPU time and latency.
#include <peerkit/net/pubsub.hpp>

#include <asio/co_spawn.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <string>
#include <vector>

#include <support/choices.hpp>
#include <support/measure.hpp>
#include <support/one_loop.hpp>

namespace {

using namespace live;

std::string const payload(100, 'p');

/// Node 0 publishes, the next ones subscribe, and the last one subscribes to something else.
class fan_out {
public:
    explicit fan_out(std::size_t subscribers) : nodes{subscribers + 2}, subscribers_{subscribers} {
        for (std::size_t i = 0; i < subscribers + 2; ++i) topics.push_back(net::or_throw(net::pubsub::open(nodes[i])));
        for (std::size_t i = 1; i < subscribers + 2; ++i) {
            auto const count = [this](data::topic_message const&) { ++received_; };
            subscriptions_.push_back(net::or_throw(topics[i].subscribe(i <= subscribers ? "ticks/" : "other/", count)));
        }
        nodes.until("the publisher knows all subscribers",
                    [&] { return topics[0].subscribers("ticks/a").size() == subscribers; });
        nodes.loop().run_for(3s); // until the entries have stopped spreading
    }
    /// Returns the processor seconds until all subscribers have so many messages.
    double deliver(std::size_t count) {
        double const before = process_seconds();
        std::size_t const expected = received_ + count * subscribers_;
        asio::co_spawn(nodes.loop(), publish(count), [](std::exception_ptr const& thrown) {
            if (thrown) std::rethrow_exception(thrown);
        });
        nodes.until("all messages have arrived", [&] { return received_ == expected; });
        return process_seconds() - before;
    }

    one_loop nodes;
    std::deque<net::pubsub> topics;

private:
    asio::awaitable<void> publish(std::size_t count) {
        for (std::size_t i = 0; i < count; ++i) net::or_throw(co_await topics[0].publish("ticks/a", payload, 1min));
    }

    std::size_t subscribers_, received_ = 0;
    std::vector<net::subscription> subscriptions_;
};

void measure_bytes() {
    constexpr std::size_t subscribers = 128;
    std::size_t const count = measure::quick() ? 20'000 : 100'000;
    fan_out all{subscribers};
    auto const received = [&] {
        double sum = 0;
        for (std::size_t i = 1; i <= subscribers; ++i) sum += bytes_received(all.nodes[i]);
        return sum;
    };
    double const before = received();
    std::uint64_t const requests_to_other = all.nodes[subscribers + 1].counters().messages_delivered;
    all.deliver(count);
    auto const sent = static_cast<double>(count * payload.size());
    double const per_payload = (received() - before) / sent / subscribers;
    double const copies = static_cast<double>(all.topics[0].counters().sent_bytes) / sent;
    std::printf("128 subscribers receive %.3f times the payload; the publisher sends %.1f times\n", per_payload,
                copies);
    measure::report("topic.bytes_per_payload", per_payload);
    measure::report("topic.publisher_copies", copies);
    // Each request that has reached the other member counts as a full batch.
    std::uint64_t const batches = all.nodes[subscribers + 1].counters().messages_delivered - requests_to_other;
    measure::report("topic.bytes_to_others", static_cast<double>(batches * limits::payload));
}

void measure_delay() {
    fan_out all{256};
    std::vector<double> delays;
    clock::time_point sent;
    auto const note = [&](data::topic_message const&) { delays.push_back(1e3 * seconds_since(sent)); };
    std::vector<net::subscription> watching;
    for (std::size_t i = 1; i <= 256; ++i) watching.push_back(net::or_throw(all.topics[i].subscribe("ticks/", note)));
    for (int i = 0; i < 30; ++i) {
        sent = clock::now();
        all.deliver(1);
        all.nodes.loop().run_for(100ms);
    }
    std::ranges::sort(delays);
    double const p99 = delays[delays.size() * 99 / 100];
    std::printf("one message to 256 subscribers: %.1f ms in the median, %.1f ms in 99 of 100\n",
                measure::median(delays), p99);
    measure::report("topic.p99_ms", p99);
}

void measure_processor() {
    constexpr std::size_t subscribers = 8, count = 100'000;
    fan_out all{subscribers};
    measure::series per_second;
    for (int round = 0; round < (measure::quick() ? 3 : 9); ++round)
        per_second.add(count * subscribers / all.deliver(count));
    std::printf("8 subscribers: deliveries for each processor second: %s\n", per_second.text().c_str());
    measure::report("topic.deliveries_per_cpu_s", per_second);
}

} // namespace

int main(int count, char** words) {
    choices const chosen{count, words, "only", "usage: bench_topics [--only bytes|delay|processor]\n"};
    if (chosen.text("only", "processor") == "processor") measure_processor();
    if (chosen.text("only", "bytes") == "bytes") measure_bytes();
    if (chosen.text("only", "delay") == "delay") measure_delay();
}
