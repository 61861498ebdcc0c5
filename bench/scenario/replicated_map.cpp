// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a replicated map with keys of 20 bytes and values of 100 costs: memory, reads, a join, repair.
#include <peerkit/core/rng.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/maps/replica/anti_entropy_client.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <functional>
#include <limits>
#include <malloc.h>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <support/choices.hpp>
#include <support/measure.hpp>
#include <support/one_loop.hpp>
#include <support/signature_check.hpp>

namespace {

using namespace live;
using plain_map = std::unordered_map<std::string, std::string>;

std::string const value(100, 'v');
data::map_options const roomy{.max_bytes = std::numeric_limits<std::size_t>::max() / 4};

[[nodiscard]] double allocated() {
    auto const used = ::mallinfo2();
    return static_cast<double>(used.uordblks + used.hblkhd);
}

void report(char const* key, double figure) {
    std::printf("%-26s %.4g\n", key, figure);
    measure::report(key, figure);
}

/// Lets the nodes run in between, as an application does.
void fill(one_loop& nodes, net::replicated_map& map, std::vector<std::string> const& keys) {
    for (std::size_t i = 0; i < keys.size(); ++i) {
        net::or_throw(map.set(keys[i], value));
        if (i % 1'000 == 999) nodes.loop().poll();
    }
}

/// Processor seconds to seal so many bytes and to open them again.
[[nodiscard]] double sealing_seconds(std::size_t size) {
    std::vector<unsigned char> frame(limits::payload + 16), opened(limits::payload);
    std::array<unsigned char, 32> const key{}, nonce{};
    return measure::seconds([&] {
        for (std::size_t done = 0; done < size; done += opened.size()) {
            crypto_aead_xchacha20poly1305_ietf_encrypt(frame.data(), nullptr, opened.data(), opened.size(), nullptr, 0,
                                                       nullptr, nonce.data(), key.data());
            require(crypto_aead_xchacha20poly1305_ietf_decrypt(opened.data(), nullptr, nullptr, frame.data(),
                                                               frame.size(), nullptr, 0, nonce.data(), key.data()) == 0,
                    "libsodium refuses its own frame");
        }
    });
}

void measure_reads(net::replicated_map const& map, plain_map const& plain, std::vector<std::string> const& keys) {
    seeded_rng dice{1};
    measure::side_by_side reads;
    std::size_t found = 0;
    auto const read = [&](auto const& get) {
        for (int i = 0; i < 20'000; ++i) found += get(keys[dice() % keys.size()]).size();
    };
    for (int round = 0; round < 21; ++round) {
        reads.add([&] { read([&](std::string const& key) { return map.get(key).value(); }); },
                  [&] { read([&](std::string const& key) { return plain.at(key); }); });
    }
    require(found == 21 * 40'000 * value.size(), "a read has failed");
    report("map.read.ns", reads.ours() / 20'000 * 1e9);
    report("map.read.vs_unordered", reads.time_ratio().median());
}

void measure_one_large_map(std::vector<std::string> const& keys) {
    plain_map plain;
    double before = allocated();
    double const inserts = measure::seconds([&] {
        for (std::string const& key : keys) plain.emplace(key, value);
    });
    double const plain_bytes = allocated() - before;

    one_loop nodes{2};
    auto map = net::or_throw(net::replicated_map::open(nodes[0], "bench", roomy));
    before = allocated();
    fill(nodes, map, keys);
    report("map.memory.bytes_per_key", (allocated() - before) / static_cast<double>(keys.size()));
    report("map.memory.vs_unordered", (allocated() - before) / plain_bytes);
    measure_reads(map, plain, keys);

    std::size_t const size = keys.size() * (keys[0].size() + value.size());
    double const limit = inserts + sealing_seconds(size);
    double const received = bytes_received(nodes[1]), began = measure::processor_seconds();
    std::string folder = (std::filesystem::temp_directory_path() / "map-XXXXXX").string();
    require(::mkdtemp(folder.data()) != nullptr, "no temporary folder");
    double stall = 0;
    {
        auto const joiner = net::or_throw(net::replicated_map::open(nodes[1], "bench", roomy));
        stall = nodes.longest_turn_until("a holder has joined", [&] { return joiner.status().keys == keys.size(); });
        report("map.join.cpu_s", measure::processor_seconds() - began);
        report("map.join.vs_limit", (measure::processor_seconds() - began) / limit);
        report("map.join.bytes", (bytes_received(nodes[1]) - received) / static_cast<double>(size));
    }
    {
        auto stored = net::or_throw(
            net::replicated_map::open(nodes[1], "bench", {.max_bytes = roomy.max_bytes, .directory = folder}));
        nodes.until("a holder with a disk has joined", [&] { return stored.status().keys == keys.size(); });
        auto const has_snapshot = [&] { return std::filesystem::exists(folder + "/bench.map-tmp"); };
        for (auto const deadline = clock::now() + 5min; !has_snapshot();) {
            require(clock::now() < deadline, "the log was never compacted");
            net::or_throw(stored.set(keys[0], std::string(data::most_value, 'w')));
            nodes.loop().run_for(1ms);
        }
        stall = std::max(stall, nodes.longest_turn_until("the snapshot has ended", [&] { return !has_snapshot(); }));
    }
    std::filesystem::remove_all(folder);
    report("map.stall.vs_verify", stall / signature_check_seconds());
}

/// A holder that pushes nothing, and compares only when the benchmark says so.
class comparing_holder final : public data::detail::map_machine {
public:
    explicit comparing_holder(data::detail::host& node) : map_machine{node, roomy, 1} { group_.announce(0, {}); }

    [[nodiscard]] bool knows(node_id const& other) const { return group_.find(other) != nullptr; }
    [[nodiscard]] std::shared_ptr<data::detail::anti_entropy_client> compare(node_id const& with, completion done) {
        auto made = std::make_shared<data::detail::anti_entropy_client>(
            group_, store_, 0, with, data::detail::anti_entropy_client::make_pipeline(node_), std::move(done));
        made->begin();
        return made;
    }

    void on_request(node_id const& from, gossip::request_id id, byte_view payload) override {
        auto request = group_.accept(from, id, payload).value();
        if (request.kind == data::detail::request_kind::open_sync)
            group_.dispatch<wire::detail::open_sync_request>(request, sync_server_);
        else
            group_.dispatch<wire::detail::sync_ranges_request>(request, sync_server_);
    }
    void on_event(gossip::event const& e) override { static_cast<void>(group_.on_event(e)); }
    void on_tick() override {
        group_.on_tick();
        sync_server_.on_tick();
    }
    void begin() override {}
    void on_stop() override {}
    void on_durable() override {}
    void read_backup_page(std::string, page_handler) override {}
    void restore_frame(std::string, completion) override {}
    void count_missing(std::string const&, count_handler) override {}
    [[nodiscard]] data::map_status status() const override { return {}; }
    [[nodiscard]] data::map_overview overview() const override { return {}; }
    [[nodiscard]] std::vector<peerkit::node::trouble> problems() const override { return {}; }
    [[nodiscard]] std::function<std::size_t()> backlog(bool) override { return {}; }
};

void measure_repair(std::vector<std::string> const& keys) {
    one_loop nodes{2};
    std::vector<std::shared_ptr<net::detail::data_link>> links;
    std::vector<std::shared_ptr<comparing_holder>> holders;
    for (std::size_t i = 0; i < 2; ++i) {
        links.push_back(net::or_throw(net::detail::data_link::open(nodes[i], "peerkit/map/bench")));
        links[i]->run(holders.emplace_back(std::make_shared<comparing_holder>(*links[i])));
    }
    nodes.until("the holders know each other", [&] { return holders[1]->knows(nodes[0].id()); });
    auto const bytes_after = [&](std::size_t changes) {
        for (std::size_t i = 0; i < changes; ++i) {
            net::or_throw(holders[0]->store().get_or_create(0).write({{keys[i]}, value}, links[0]->wall_clock()));
            if (i % 1'000 == 999) nodes.loop().poll();
        }
        double const before = bytes_received(nodes[0]) + bytes_received(nodes[1]);
        bool has_ended = false;
        auto const running = holders[1]->compare(nodes[0].id(), [&](result<void> how) { has_ended = how.has_value(); });
        nodes.until("the comparison has ended", [&] { return has_ended; });
        require(holders[0]->store().get_or_create(0).fingerprint() ==
                    holders[1]->store().get_or_create(0).fingerprint(),
                "the holders differ");
        return bytes_received(nodes[0]) + bytes_received(nodes[1]) - before;
    };
    bytes_after(keys.size());
    nodes.loop().run_for(3s); // until the entries have stopped spreading
    report("map.repair.bytes_1", measure::median({bytes_after(1), bytes_after(1), bytes_after(1)}));
    report("map.repair.bytes_1000", bytes_after(1'000));
}

/// bench/compare/chitchat does the same.
void measure_convergence(std::vector<std::string> const& keys) {
    one_loop nodes{5};
    std::deque<net::replicated_map> maps;
    for (std::size_t i = 0; i < 5; ++i)
        maps.push_back(net::or_throw(net::replicated_map::open(nodes[i], "bench", roomy)));
    auto const all = [&](auto const& holds) {
        return std::ranges::all_of(maps, [&](auto const& map) { return holds(map.status()); });
    };
    nodes.until("all holders are ready",
                [&] { return all([](auto const& of) { return of.is_ready && of.holders == 5; }); });
    auto const began = clock::now();
    fill(nodes, maps[0], keys);
    nodes.until("all holders have all keys",
                [&] { return all([&](auto const& of) { return of.keys == keys.size(); }); });
    measure::report("map.converge.s", seconds_since(began));
    std::printf("{\"converge_s\": %.4f}\n", seconds_since(began));
}

[[nodiscard]] std::vector<std::string> numbered_keys(std::uint64_t count) {
    std::vector<std::string> made;
    for (std::uint64_t i = 0; i < count; ++i) made.push_back(numbered_key(i));
    return made;
}

} // namespace

int main(int count, char** words) {
    choices const chosen{count, words, "only keys",
                         "usage: bench_replicated_map [--only large|repair|converge] [--keys N]\n"};
    if (chosen.text("only", "large") == "large") measure_one_large_map(numbered_keys(chosen.count("keys", 1'000'000)));
    if (chosen.text("only", "repair") == "repair") measure_repair(numbered_keys(chosen.count("keys", 1'000'000)));
    if (chosen.text("only", "converge") == "converge")
        measure_convergence(numbered_keys(chosen.count("keys", 100'000)));
}
