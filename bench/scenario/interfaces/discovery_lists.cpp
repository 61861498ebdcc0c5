// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading peer lists in each format, and combining the answers of strategies.
// alone: it defines functions of the namespace bench
#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/filtered.hpp>
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/keep_last_good.hpp>
#include <peerkit/discovery/peers_file.hpp>
#include <peerkit/discovery/peers_yaml.hpp>

#include "discovery.hpp"

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace bench {
namespace {

using namespace peerkit;
using namespace peerkit::discovery;
using synthetic::must;

/// A peer list: `head`, then each address between `before` and `after`, then `tail`.
struct list_format {
    char const* key;
    peers_format format;
    char const *head, *before, *after, *tail;

    [[nodiscard]] std::string write(std::size_t peers) const {
        std::string text = head;
        for (std::size_t i = 1; i <= peers; ++i) text.append(before).append(numbered_address(i).to_string()) += after;
        return text + tail;
    }
};

constexpr list_format labelled_list{"peers.labels", peers_format::plain, "", "", ":9000 zone=a role=db\n", ""};
constexpr std::array list_formats{
    list_format{"peers.plain", peers_format::plain, "", "", ":9000\n", ""},
    list_format{"peers.one_line", peers_format::plain, "", "", ":9000,", ""},
    labelled_list,
    list_format{"peers.invalid", peers_format::plain, "", "", ":99999\n", ""},
    list_format{"peers.csv", peers_format::plain, "host,port,zone\n", "", ",9000,a\n", ""},
    list_format{"peers.yaml", peers_format::yaml, "peers:\n", "  - host: ", "\n    port: 9000\n    zone: a\n", ""},
    list_format{"peers.json", peers_format::json, "[", R"({"host":")", R"(","port":9000,"zone":"a"},)", "]"},
    list_format{"peers.prometheus", peers_format::json, "[", R"({"targets":[")", R"(:9000"],"labels":{"zone":"a"}},)",
                "]"},
};

void measure_peer_lists(growth& table) {
    for (list_format const& list : list_formats) {
        table.add(list.key, {100, 1000, 10'000}, [&list](std::size_t peers) {
            std::string const text = list.write(peers);
            peers_text_options const options{.max_entries = peers, .format = list.format, .yaml = libyaml};
            return cost_per_item(peers, [&] {
                parsed_peers const parsed = must(parse_peers(text, options), "the list was refused");
                return parsed.entries.size() + parsed.refused.size();
            });
        });
    }
    table.add("peers.file_strategy", {100, 1000, 10'000}, [](std::size_t peers) {
        std::string const text = labelled_list.write(peers);
        auto file = must(peers_file::create({.path = "peers.txt", .max_entries = peers}), "no file strategy");
        return cost_per_item(peers, [&] { return run_strategy(file, [&](effect const&) { return file_text{text}; }); });
    });
}

/// A source that has its answer ready.
class fixed_source {
public:
    fixed_source(std::size_t first, std::size_t count) : peers_(count) {
        for (std::size_t i = 0; i < count; ++i) {
            peers_[i].name = peers_[i].name.cut("node" + std::to_string(first + i));
            peers_[i].addresses = {{numbered_address(first + i), 9000}};
            peers_[i].labels = {{"zone", i % 2 == 0 ? "a" : "b"}};
        }
    }
    [[nodiscard]] std::string_view name() const noexcept { return "fixed"; }
    [[nodiscard]] step begin(time_point) { return step::found(peers_); }
    [[nodiscard]] step resume(ticket, outcome, time_point) { return step::failed(discovery_error::unexpected_answer); }

private:
    std::vector<candidate> peers_;
};

/// `create(peers)` returns a strategy that finds that number of peers without an effect.
template <typename Create>
void measure_combinator(growth& table, std::string const& key, Create create) {
    table.add(key, {100, 1000, 10'000}, [&](std::size_t peers) {
        auto strategy = create(peers);
        return cost_per_item(peers, [&] { return run_strategy(strategy, [](effect const&) { return elapsed{}; }); });
    });
}

} // namespace

void measure_lists(growth& table) {
    measure_peer_lists(table);
    measure_combinator(table, "combinator.all_of", [](std::size_t peers) {
        return all_of{fixed_source{1, peers / 4 * 3}, fixed_source{1 + peers / 4, peers / 4 * 3}};
    });
    measure_combinator(table, "combinator.first_of",
                       [](std::size_t peers) { return first_of{fixed_source{1, peers}, fixed_source{1, 1}}; });
    measure_combinator(table, "combinator.keep_last_good",
                       [](std::size_t peers) { return keep_last_good{fixed_source{1, peers}}; });
    measure_combinator(table, "combinator.filtered", [](std::size_t peers) {
        return filtered{fixed_source{1, 2 * peers}, [](candidate const& peer) { return peer.labels[0].value == "a"; }};
    });
}

} // namespace bench
