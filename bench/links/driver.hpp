// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The command protocol and the verifiable payloads that all link drivers share.
#ifndef PEERKIT_BENCH_LINKS_DRIVER_HPP
#define PEERKIT_BENCH_LINKS_DRIVER_HPP

#include <sys/prctl.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <future>
#include <iostream>
#include <iterator>
#include <map>
#include <random>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace links {

using std::chrono::steady_clock;
using arguments = std::vector<std::size_t>;
using commands = std::map<std::string, std::function<void(arguments const&)>>;

inline constexpr std::size_t chunk_size = 65536;

/// Exits unless the condition holds. Safe on any thread, and cheap enough for a timed loop.
inline void check(bool condition, std::string_view failure) {
    if (condition) return;
    std::cerr << "link benchmark: " << failure << '\n';
    std::_Exit(1);
}

/// Adds a number to the response to the current command.
inline void respond(auto number) { std::cout << std::fixed << number << ' '; }

/// Prints an empty line to signal readiness, then runs commands until standard input ends. A command is a line with a
/// name and integer arguments. Its response is a line of numbers, printed on completion.
[[noreturn]] inline void serve(commands const& handlers) {
    std::cout << std::endl;
    for (std::string line; std::getline(std::cin, line); std::cout << std::endl) {
        std::istringstream words{line};
        std::string name;
        words >> name;
        check(handlers.contains(name), "unknown command: " + line);
        handlers.at(name)(arguments(std::istream_iterator<std::size_t>{words}, {}));
    }
    std::_Exit(0);
}

/// Returns up to `chunk_size` bytes of an endless pseudorandom sequence that is the same in every process.
inline std::string_view payload_at(std::size_t offset, std::size_t size) {
    constexpr std::size_t period = 131'071; // prime, and longer than LZ4's window
    static std::string const pattern = [] {
        std::string bytes(period, '\0');
        std::ranges::generate(bytes, [random = std::mt19937{}]() mutable { return static_cast<char>(random()); });
        return bytes + bytes.substr(0, chunk_size);
    }();
    return std::string_view{pattern}.substr(offset % period, size);
}

/// Map operations, from the arguments COUNT IN_FLIGHT KEYS VALUE_SIZE. Any KEYS consecutive operations visit every key.
struct map_load {
    std::size_t count, in_flight, keys, value_size;

    explicit map_load(arguments const& args)
        : count{args.at(0)}, in_flight{args.at(1)}, keys{args.at(2)}, value_size{args.at(3)} {}

    /// Returns a 20-byte key, valid until the next call.
    std::string const& key(std::size_t operation) {
        std::uint64_t hash = index(operation) * 0x9e3779b97f4a7c15;
        for (std::size_t i = 4; i < key_.size(); ++i, hash <<= 4U) key_[i] = "0123456789abcdef"[hash >> 60U];
        return key_;
    }
    std::string_view value(std::size_t operation) const {
        return payload_at(index(operation) * value_size, value_size);
    }

private:
    /// The strides are prime. Filling uses its own, because reading in insertion order would favour the prefetcher.
    std::size_t index(std::size_t operation) const {
        return operation * (count == keys ? 1'000'003 : 2'654'435'761) % keys;
    }

    std::string key_ = "key:0000000000000000";
};

/// Messages to publish, from the arguments COUNT SIZE PER_SECOND. A rate of 0 is unlimited.
struct topic_load {
    std::size_t count, size, per_second;

    explicit topic_load(arguments const& args) : count{args.at(0)}, size{args.at(1)}, per_second{args.at(2)} {}

    steady_clock::time_point due(std::size_t index) const {
        return start_ + std::chrono::nanoseconds{index * 1'000'000'000 / per_second};
    }
    bool is_early(std::size_t index) const { return per_second != 0 && steady_clock::now() < due(index); }

    /// Returns a message, valid until the next call. Paced messages start with a timestamp.
    std::string_view message(std::size_t index) {
        if (per_second == 0) return payload_at(index * size, size);
        stamped_ = payload_at(index * size, size);
        steady_clock::rep const now = steady_clock::now().time_since_epoch().count();
        std::memcpy(stamped_.data(), &now, sizeof now);
        return stamped_;
    }
    /// Publishes all messages through a blocking API.
    void run(auto publish) {
        prctl(PR_SET_TIMERSLACK, 1);
        for (std::size_t i = 0; i < count; ++i) {
            if (is_early(i)) std::this_thread::sleep_until(due(i));
            publish(message(i));
        }
    }

private:
    steady_clock::time_point start_ = steady_clock::now();
    std::string stamped_;
};

/// Verifies and times incoming messages or stream data. One thread at a time may call `receive`, and any
/// number `receive_at`.
class receiver {
public:
    /// - `expect BYTES IS_PACED` starts a transfer.
    /// - `progress` responds with the bytes received so far.
    /// - `wait` waits for the rest, and responds with the Mbit/s of the second half and the median latency in us.
    commands handlers() {
        return {{"expect", [this](arguments const& args) { expect(args.at(0), args.at(1) != 0); }},
                {"progress", [this](arguments const&) { respond(received_.load()); }},
                {"wait", [this](arguments const&) { wait(); }}};
    }

    void receive(std::string_view data) {
        std::size_t const offset = received_.load(std::memory_order_acquire);
        std::size_t const total = offset + data.size();
        if (is_paced_) {
            steady_clock::rep sent = 0;
            check(data.size() > sizeof sent, "received a truncated message");
            std::memcpy(&sent, data.data(), sizeof sent);
            latencies_.emplace_back(steady_clock::now().time_since_epoch() - steady_clock::duration{sent});
            data.remove_prefix(sizeof sent);
        }
        verify(total - data.size(), data);
        count(total - offset);
    }
    /// Takes the data at an offset of one of several streams.
    void receive_at(std::size_t offset, std::string_view data) {
        verify(offset, data);
        count(data.size());
    }

private:
    using microseconds = std::chrono::duration<double, std::micro>;

    static void verify(std::size_t offset, std::string_view data) {
        check(data == payload_at(offset, data.size()), "data was lost, reordered or corrupted");
    }
    void count(std::size_t size) {
        std::size_t const before = received_.fetch_add(size), total = before + size;
        check(total <= expected_, "received more than was sent");
        if (before < expected_ / 2 && total >= expected_ / 2) halfway_ = steady_clock::now();
        if (total < expected_) return;
        second_half_ = steady_clock::now() - halfway_.load();
        complete_.set_value();
    }
    void expect(std::size_t bytes, bool is_paced) {
        expected_ = bytes;
        is_paced_ = is_paced;
        latencies_.clear();
        complete_ = {};
        received_ = 0;
    }
    void wait() {
        complete_.get_future().wait();
        respond(8 * static_cast<double>(expected_) / 2 / second_half_.count());
        std::ranges::sort(latencies_);
        respond(is_paced_ ? latencies_[latencies_.size() / 2].count() : 0);
    }

    std::atomic<std::size_t> received_ = 0;
    std::size_t expected_ = 0;
    bool is_paced_ = false;
    std::atomic<steady_clock::time_point> halfway_;
    microseconds second_half_{};
    std::vector<microseconds> latencies_;
    std::promise<void> complete_;
};

} // namespace links

#endif
