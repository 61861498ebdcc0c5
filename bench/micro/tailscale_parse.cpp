// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Parsing Tailscale status documents into candidates, beside bare simdjson On-Demand and nlohmann::json.
#include <peerkit/discovery/tailscale_status.hpp>

#include <support/count_allocations.hpp>
#include <support/measure.hpp>
#include <support/tailscale_writer.hpp>

#include <algorithm>
#include <array>
#include <benchmark/benchmark.h>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <simdjson.h>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#if defined(PEERKIT_BENCH_HAS_NLOHMANN)
#    include <nlohmann/json.hpp>
#endif

namespace {

using namespace peerkit;

[[nodiscard]] simdjson::padded_string make_document(std::size_t peers) {
    return simdjson::padded_string{synthetic::tailscale_writer{}.write(peers)};
}

// ---- The three ways --------------------------------------------------------------------------------------------

/// What peerkit does: filtered, owned candidates. Everything in the result is its own.
class with_peerkit {
public:
    with_peerkit() { filter_.names = *discovery::name_pattern::parse("tw_node*"); }
    std::size_t operator()(simdjson::padded_string const& document) {
        if (!parser_.parse(document, filter_, status_)) return 0;
        return status_.candidates.size() + status_.dropped_for(discovery::peer_drop::offline);
    }
    void forget_result() { status_ = discovery::tailscale_status{}; }

private:
    discovery::tailscale_status_parser parser_;
    discovery::tailscale_filter filter_;
    discovery::tailscale_status status_;
};

/// The yardstick: On-Demand touching every field of every peer, as its documentation iterates objects: the key of each
/// field is compared, the value of each is looked at, the five a candidate is made of are taken as views. Nothing is
/// filtered, parsed further or kept.
class with_simdjson {
public:
    std::size_t operator()(simdjson::padded_string const& document) {
        namespace od = simdjson::ondemand;
        od::document doc;
        od::object peers;
        std::size_t matching = 0, sum = 0;
        if (parser_.iterate(document).get(doc) || doc["Peer"].get_object().get(peers)) return 0;
        for (auto item : peers) {
            od::object fields;
            if (item.value().get_object().get(fields)) return 0;
            for (auto each : fields) {
                if (each.error()) return 0;
                od::field&& field = std::move(each).value_unsafe();
                od::value& value = field.value();
                auto const key = field.key();
                std::string_view text;
                if (key == "DNSName") {
                    if (value.get_string().get(text)) return 0;
                    matching += text.starts_with("tw-node") ? 1U : 0U;
                } else if (key == "ID" || key == "HostName") {
                    if (value.get_string().get(text)) return 0;
                    sum += text.size();
                } else if (key == "Online") {
                    bool online = false;
                    if (value.get_bool().get(online)) return 0;
                    sum += online ? 1U : 0U;
                } else if (key == "TailscaleIPs") {
                    od::array addresses;
                    if (value.get_array().get(addresses)) return 0;
                    for (auto address : addresses) {
                        if (address.get_string().get(text)) return 0;
                        sum += text.size();
                    }
                } else {
                    od::json_type type{};
                    if (value.type().get(type)) return 0;
                    sum += static_cast<std::size_t>(type);
                }
            }
        }
        benchmark::DoNotOptimize(sum);
        return matching;
    }

private:
    simdjson::ondemand::parser parser_;
};

#if defined(PEERKIT_BENCH_HAS_NLOHMANN)
/// The same candidates by way of a document tree, as most programs do it.
std::size_t with_nlohmann(simdjson::padded_string const& document) {
    struct found_node {
        std::string name;
        std::vector<std::string> addresses;
        bool online = false;
    };
    std::vector<found_node> found;
    auto const tree = nlohmann::json::parse(document.data(), document.data() + document.size());
    for (auto const& [key, peer] : tree.at("Peer").items()) {
        std::string name = peer.value("DNSName", "");
        if (name.rfind("tw-node", 0) != 0) continue;
        found_node node;
        node.name = std::move(name);
        node.addresses = peer.at("TailscaleIPs").get<std::vector<std::string>>();
        node.online = peer.value("Online", false);
        found.push_back(std::move(node));
    }
    benchmark::DoNotOptimize(found.data());
    return found.size();
}
#endif

// ---- Benchmarks ------------------------------------------------------------------------------------------------

template <typename Parse>
void run(benchmark::State& state, Parse&& parse) {
    auto const peers = static_cast<std::size_t>(state.range(0));
    simdjson::padded_string const document = make_document(peers);
    for (auto _ : state) {
        if (parse(document) != peers / 2) return state.SkipWithError("the document was not understood");
    }
    state.SetBytesProcessed(state.iterations() * static_cast<std::int64_t>(document.size()));
}

void tailscale_peerkit(benchmark::State& state) { run(state, with_peerkit{}); }
void tailscale_simdjson(benchmark::State& state) { run(state, with_simdjson{}); }
BENCHMARK(tailscale_peerkit)->Arg(10)->Arg(100)->Arg(1000)->Arg(10000);
BENCHMARK(tailscale_simdjson)->Arg(10)->Arg(100)->Arg(1000)->Arg(10000);
#if defined(PEERKIT_BENCH_HAS_NLOHMANN)
void tailscale_nlohmann(benchmark::State& state) { run(state, with_nlohmann); }
BENCHMARK(tailscale_nlohmann)->Arg(10)->Arg(100)->Arg(1000);
#endif

/// The measures, taken in turn on the same bytes: 1,000 peers, every second one matching.
void tailscale_measures(benchmark::State& state) {
    constexpr std::size_t peers = 1000, rounds = 301;
    simdjson::padded_string const document = make_document(peers);
    with_peerkit ours;
    with_simdjson yardstick;
    for (auto _ : state) {
        if (ours(document) != peers / 2 || yardstick(document) != peers / 2) {
            return state.SkipWithError("the document was not understood");
        }
        auto const compare = [&](std::string const& name, std::size_t count, auto& other) {
            measure::side_by_side taken;
            for (std::size_t round = 0; round < count; ++round)
                taken.add([&] { benchmark::DoNotOptimize(ours(document)); },
                          [&] { benchmark::DoNotOptimize(other(document)); });
            measure::report("tailscale.parse." + name, taken.speed_ratio());
            state.counters[name] = taken.speed_ratio().median();
        };
        compare("vs_simdjson", rounds, yardstick);

#if defined(PEERKIT_BENCH_HAS_NLOHMANN)
        if (with_nlohmann(document) != peers / 2) return state.SkipWithError("the document was not understood");
        compare("vs_nlohmann", rounds / 15, with_nlohmann);
#endif

        // The parser is reused, the result is new each time: what a program pays that hands the candidates on.
        ours.forget_result();
        std::size_t const before = measure::allocations();
        benchmark::DoNotOptimize(ours(document));
        double const made = static_cast<double>(measure::allocations() - before);
        measure::report("tailscale.parse.allocs_per_peer", made / static_cast<double>(peers));
        state.counters["allocs_per_peer"] = made / static_cast<double>(peers);
        state.counters["bytes_per_peer"] = static_cast<double>(document.size()) / static_cast<double>(peers);
    }
}
BENCHMARK(tailscale_measures)->Iterations(1)->Unit(benchmark::kMillisecond);

} // namespace
