// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests between two nodes beside what other programs would use: their processor time, and what loss and a crash do.
#include <support/choices.hpp>
#include <support/grpc_echo.hpp>
#include <support/live_nodes.hpp>
#include <support/measure.hpp>
#include <support/own_loopback.hpp>
#include <support/request_load.hpp>
#include <support/sealed_echo.hpp>
#include <support/victim_process.hpp>

#include <asio/awaitable.hpp>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace {

using namespace live;
using measure::series;
using requests::load;
using requests::outcome;
using requests::pair_of_sides;

constexpr char const* usage =
    "usage: bench_requests [--only SCENARIO] [--rounds N] [--against NAMES] [--ms N] [--keep N]\n"
    "\n"
    "  --only SCENARIO  busy, single, large, refused, loss or crash; all of them without it\n"
    "  --rounds N       rounds in which peerkit and the others take turns; for crash, members killed\n"
    "  --against NAMES  the others: some of \"udp tcp grpc\", or none\n"
    "  --ms N           processor time of each in a round (40)\n"
    "  --keep N         room for N answers, for versions that keep each answer for seconds (tunables' default)\n"
    "\n"
    "A profile of peerkit alone: bench_requests --only busy --against none --rounds 1 --ms 5000\n";

constexpr std::size_t question_size = 100;

// ---- Two nodes -----------------------------------------------------------------------------------------------------

class two_nodes final : public pair_of_sides {
public:
    two_nodes(std::size_t answer, std::function<void(gossip::tunables&)> const& change = {})
        : question_(question_size), answer_(answer, 'a') {
        all_.make(2, std::nullopt, [&](net::node_config& c) {
            if (change) change(c.tunables);
        });
        all_.start(2);
        require(all_.await_all(30s).has_value(), "the nodes did not find each other");
        all_.each([this](std::size_t number, net::node& n) {
            if (number == 1) {
                client_ = &n;
                return;
            }
            auto const ok = n.on_message("echo", [this](gossip::incoming const& m) {
                note(m.payload);
                return answer_;
            });
            require(ok.has_value(), "no handler");
        });
    }
    ~two_nodes() override { all_.end(); }

    void begin(load& from) override {
        asio::post(client_->executor(), [this, &from] {
            for (std::size_t i = 0; i < from.at_a_time(); ++i) ask(from);
        });
    }
    /// Requests that the handler got more than once.
    [[nodiscard]] std::size_t run_twice() const noexcept { return run_twice_; }

private:
    void ask(load& from) {
        std::memcpy(question_.data(), &number_, sizeof number_);
        ++number_;
        client_->request(all_.id_of(0), "echo", question_, [this, &from](result<std::vector<std::byte>> const& got) {
            if (from.ended(got && got->size() == answer_.size())) ask(from);
        });
    }
    void note(byte_view question) {
        std::uint64_t number = 0;
        std::memcpy(&number, question.data(), sizeof number);
        if (number >= ran_.size()) ran_.resize(number + 100'000);
        if (ran_[number]) ++run_twice_;
        ran_[number] = true;
    }

    std::vector<std::byte> question_;
    std::string const answer_;
    std::uint64_t number_ = 0;
    std::vector<bool> ran_;
    std::atomic<std::size_t> run_twice_ = 0;
    net::node* client_ = nullptr;
    cluster all_;
};

// ---- Processor time ------------------------------------------------------------------------------------------------

struct baseline {
    std::string name;
    std::unique_ptr<pair_of_sides> sides;
    series us, ratio;
};

class benchmark {
public:
    explicit benchmark(choices const& given)
        : given_{given}, against_{" " + given.text("against", "udp tcp grpc") + " "} {}

    void busy() { compare("busy", "udp tcp grpc", 100, 64); }
    void single() { compare("single", "udp grpc", 100, 1); }
    void large() { compare("large", "tcp grpc", 60 * 1024, 8); }

    /// Default limits: none of this node's own requests may be refused.
    void refused() {
        two_nodes ours{100};
        outcome const all = run_for(ours, 256, measure::quick() ? 2 : 10);
        std::printf("refused: 256 at a time: %llu answered, %llu failed\n",
                    static_cast<unsigned long long>(all.answered), static_cast<unsigned long long>(all.failed));
        measure::report("request.refused", static_cast<double>(all.failed));
    }

    void loss() {
        own_loopback const network;
        if (!network.made()) {
            std::puts("loss: left out; a network that loses packets needs Linux, root, ip(8) and nft(8)");
            return;
        }
        network.drop("numgen random mod 100 < 5");
        two_nodes ours{100};
        requests::tcp_echo tcp{question_size, 100};
        series per_s, tcp_per_s, ratio;
        std::uint64_t failed = 0;
        for (std::size_t i = 0; i < rounds(5, 15); ++i) {
            outcome const mine = run_for(ours, 64, 0.75), theirs = run_for(tcp, 64, 0.75);
            failed += mine.failed;
            per_s.add(mine.per_s);
            tcp_per_s.add(theirs.per_s);
            ratio.add(mine.per_s / theirs.per_s);
        }
        std::printf("loss: 5 %% of packets, 64 at a time: peerkit %s answers per second, TCP %s, ratio %s; %llu "
                    "failed, %zu run twice\n",
                    per_s.text().c_str(), tcp_per_s.text().c_str(), ratio.text().c_str(),
                    static_cast<unsigned long long>(failed), ours.run_twice());
        measure::report("request.loss.vs_tcp", ratio);
        measure::report("request.loss.failed", static_cast<double>(failed));
        measure::report("request.loss.run_twice", static_cast<double>(ours.run_twice()));
    }

    void crash(char const* program);

private:
    [[nodiscard]] std::size_t rounds(std::size_t quick, std::size_t full) const {
        return std::max<std::size_t>(1, given_.count("rounds", measure::quick() ? quick : full));
    }
    [[nodiscard]] std::vector<baseline> others(std::string const& names, std::size_t answer) const {
        std::vector<baseline> made;
        auto const wanted = [&](std::string const& name) {
            return (" " + names + " ").find(" " + name + " ") != std::string::npos &&
                   against_.find(" " + name + " ") != std::string::npos;
        };
        if (wanted("udp")) made.push_back({"udp", std::make_unique<requests::udp_echo>(question_size, answer), {}, {}});
        if (wanted("tcp")) made.push_back({"tcp", std::make_unique<requests::tcp_echo>(question_size, answer), {}, {}});
        if (wanted("grpc")) {
#ifdef PEERKIT_BENCH_HAS_GRPC
            made.push_back({"grpc", requests::make_grpc_echo(question_size, answer), {}, {}});
#else
            std::puts("gRPC is left out: it was not found when this program was built");
#endif
        }
        return made;
    }
    /// Processor time per answered request, of both sides.
    void compare(std::string const& scenario, std::string const& names, std::size_t answer, std::size_t at_a_time) {
        two_nodes ours{answer, [&](gossip::tunables& t) {
                           // All packets come from 127.0.0.1: one at a time already makes more than 20,000 a second.
                           t.packets_per_source = 4'000'000'000U;
                           if (given_.has("keep")) {
                               t.max_served_requests = given_.count("keep", 0);
                               t.max_message_bytes = t.max_served_requests * (answer + 1024);
                           }
                       }};
        auto all = others(names, answer);
        double const budget = given_.number("ms", 40) / 1e3;
        auto const turn = [&](pair_of_sides& sides) { return run(sides, at_a_time, budget, 1 + 20 * budget); };
        // The first round grows buffers and opens connections.
        (void)turn(ours);
        for (auto& b : all) (void)turn(*b.sides);

        series us;
        std::uint64_t failed = 0;
        for (std::size_t i = 0; i < rounds(11, 61); ++i) {
            outcome const mine = turn(ours);
            us.add(mine.processor_us);
            failed += mine.failed;
            for (auto& b : all) {
                outcome const theirs = turn(*b.sides);
                require(theirs.failed == 0, "a request over " + b.name + " failed");
                b.us.add(theirs.processor_us);
                b.ratio.add(mine.processor_us / theirs.processor_us);
            }
        }
        std::printf("%s: answers of %zu bytes, %zu at a time: peerkit %s us of processor, %llu failed\n",
                    scenario.c_str(), answer, at_a_time, us.text().c_str(), static_cast<unsigned long long>(failed));
        measure::report("request." + scenario + ".cpu_us", us);
        for (auto const& b : all) {
            std::printf("  %-4s %s us; peerkit / %s %s\n", b.name.c_str(), b.us.text().c_str(), b.name.c_str(),
                        b.ratio.text().c_str());
            measure::report("request." + scenario + ".vs_" + b.name, b.ratio);
        }
    }

    choices const& given_;
    std::string const against_;
};

// ---- A crash -------------------------------------------------------------------------------------------------------

/// Members that share the keys of a service. Each asks the owner of a key, and the next owner if that does not answer.
class sharded_service {
public:
    static void serve(net::node& n) {
        auto const ok = n.on_message("take", [](gossip::incoming const&) { return std::string{"1"}; });
        require(ok.has_value(), "no handler");
    }

    /// Starts four members, one of them in a process of its own.
    explicit sharded_service(char const* program) {
        all_.make(3);
        victim_.emplace(program, all_.port_of(0));
        all_.start(4);
        require(all_.await_all(30s).has_value(), "the nodes did not find each other");
        all_.each([this](std::size_t number, net::node& n) {
            serve(n);
            asio::co_spawn(n.executor(), ask_steadily(n, number), asio::detached);
        });
    }
    sharded_service(sharded_service const&) = delete;
    sharded_service& operator=(sharded_service const&) = delete;
    ~sharded_service() {
        ended_ = true;
        while (under_way_ != 0) std::this_thread::sleep_for(1ms);
        all_.end();
    }

    void crash() { victim_->kill(); }
    struct waits {
        std::size_t requests = 0, asked_again = 0, failed = 0;
        double longest_ms = 0;
    };
    /// What happened since the last call.
    [[nodiscard]] waits take() {
        std::lock_guard const lock{mutex_};
        return std::exchange(seen_, {});
    }

private:
    /// The members that are thought to be alive, the owner of `key` first.
    [[nodiscard]] static std::vector<node_id> owners(net::node const& at, std::uint64_t key) {
        std::vector<std::pair<std::uint64_t, node_id>> ranked;
        for (auto const& m : at.members({.unsuspected = true})) {
            std::uint64_t part = 0;
            std::memcpy(&part, &m.id, sizeof part);
            ranked.emplace_back((part ^ key) * 0x9e3779b97f4a7c15U, m.id);
        }
        std::sort(ranked.begin(), ranked.end());
        std::vector<node_id> found;
        for (auto const& r : ranked) found.push_back(r.second);
        return found;
    }
    asio::awaitable<void> take(net::node& at, std::uint64_t key) {
        auto const begun = clock::now();
        std::size_t errors = 0;
        for (bool answered = false; !answered && errors < 4;) {
            auto const by_rank = owners(at, key);
            node_id const& owner = by_rank[errors % std::min<std::size_t>(2, by_rank.size())];
            answered = owner == at.id() || (co_await at.request(owner, "take", as_bytes("a key"), 300ms)).has_value();
            if (!answered) ++errors;
        }
        {
            std::lock_guard const lock{mutex_};
            ++seen_.requests;
            seen_.asked_again += errors != 0 ? 1 : 0;
            seen_.failed += errors == 4 ? 1 : 0;
            seen_.longest_ms = std::max(seen_.longest_ms, seconds_since(begun) * 1e3);
        }
        --under_way_;
    }
    /// 800 requests a second, by three members.
    asio::awaitable<void> ask_steadily(net::node& at, std::size_t number) {
        asio::steady_timer timer{at.executor()};
        ++under_way_;
        auto due = clock::now();
        for (std::uint64_t key = number; !ended_; key += 0x632be59bd9b4e019U) {
            due += 3750us;
            timer.expires_at(due);
            co_await timer.async_wait(asio::use_awaitable);
            ++under_way_;
            asio::co_spawn(at.executor(), take(at, key), asio::detached);
        }
        --under_way_;
    }

    std::mutex mutex_;
    waits seen_;
    std::atomic<std::size_t> under_way_ = 0;
    std::atomic<bool> ended_ = false;
    std::optional<victim_process> victim_;
    cluster all_;
};

void benchmark::crash(char const* program) {
    series longest, before;
    for (std::size_t i = 0; i < rounds(3, 9); ++i) {
        sharded_service service{program};
        std::this_thread::sleep_for(300ms);
        (void)service.take(); // requests that met a member without a handler
        std::this_thread::sleep_for(500ms);
        before.add(service.take().longest_ms);
        service.crash();
        std::this_thread::sleep_for(1s);
        auto const after = service.take();
        longest.add(after.longest_ms);
        std::printf("crash: in 1 s %zu requests, %zu of them sent to a second owner, %zu not answered by any; the "
                    "longest took %.0f ms\n",
                    after.requests, after.asked_again, after.failed, after.longest_ms);
    }
    std::printf("crash: longest wait %s ms, without a crash %s ms\n", longest.text().c_str(), before.text().c_str());
    measure::report("request.crash_ms", longest.median());
}

} // namespace

int main(int argc, char** argv) {
    if (argc == 3 && std::string_view{argv[1]} == "victim")
        return be_victim(static_cast<std::uint16_t>(std::atoi(argv[2])), sharded_service::serve);
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    require(crypto::ensure_sodium().has_value(), "no libsodium");
    choices const given{argc, argv, "only rounds against ms keep", usage};
    benchmark measured{given};
    std::pair<char const*, std::function<void()>> const scenarios[] = {
        {"busy", [&] { measured.busy(); }},   {"single", [&] { measured.single(); }},
        {"large", [&] { measured.large(); }}, {"refused", [&] { measured.refused(); }},
        {"loss", [&] { measured.loss(); }},   {"crash", [&] { measured.crash(argv[0]); }},
    };
    std::string const only = given.text("only", "");
    bool found = false;
    for (auto const& [name, measure_it] : scenarios) {
        if (!only.empty() && only != name) continue;
        found = true;
        measure_it();
    }
    if (found) return 0;
    std::fputs(usage, stderr);
    return 2;
}
