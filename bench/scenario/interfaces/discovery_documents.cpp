// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading the JSON documents of Tailscale, Kubernetes, etcd and Consul, beside simdjson's DOM parser.
// alone: it defines functions of the namespace bench
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/discovery/kubernetes.hpp>
#include <peerkit/discovery/tailscale.hpp>
#include <peerkit/discovery/tailscale_status.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry/consul.hpp>
#include <peerkit/registry/etcd.hpp>

#include <support/measure.hpp>
#include <support/signed_rows.hpp>
#include <support/tailscale_writer.hpp>

#include "discovery.hpp"

#include <algorithm>
#include <cstddef>
#include <simdjson.h>
#include <string>
#include <utility>
#include <variant>

namespace bench {
namespace {

using namespace peerkit;
using synthetic::must, synthetic::require;

/// Times readers beside simdjson's DOM parser, which reuses its buffers and gets padded input.
class dom_comparison {
public:
    /// Returns the CPU seconds per item that `read()` takes for the document.
    template <typename Read>
    [[nodiscard]] double cost(simdjson::padded_string const& document, std::size_t items, Read read) {
        constexpr std::size_t rounds = 15, min_items_per_round = 1000;
        std::size_t const calls = std::max<std::size_t>(min_items_per_round / items, 1);
        auto const repeated = [calls](auto call) {
            return [calls, call] {
                for (std::size_t i = 0; i < calls; ++i) call();
            };
        };
        simdjson::dom::parser parser;
        auto const parse = [&] { require(parser.parse(document).error() == simdjson::SUCCESS, "invalid JSON"); };
        measure::side_by_side times;
        for (std::size_t round = 0; round < rounds; ++round) times.add(repeated(read), repeated(parse));
        worst_ratio_ = std::max(worst_ratio_, times.time_ratio().median());
        return cpu_seconds_per_call(read) / static_cast<double>(items);
    }
    /// Returns the highest ratio of a reader's time to the DOM parser's.
    [[nodiscard]] double worst_ratio() const noexcept { return worst_ratio_; }

private:
    double worst_ratio_ = 0;
};

/// Returns the outcomes for a strategy whose server answers each request with `body`.
[[nodiscard]] auto serving(std::string const& body) {
    return [&body](discovery::effect const& wanted) -> discovery::outcome {
        if (std::holds_alternative<discovery::read_announcement>(wanted))
            return error{discovery::discovery_error::unsupported};
        return discovery::http_reply{200, body};
    };
}

// ---- Tailscale -----------------------------------------------------------------------------------------------------

[[nodiscard]] std::string minified(std::string json) {
    std::string const original = json;
    std::size_t size = 0;
    require(simdjson::minify(original.data(), original.size(), json.data(), size) == simdjson::SUCCESS, "invalid JSON");
    json.resize(size);
    return json;
}

void measure_status(growth& table, std::string const& key, bool compact, discovery::tailscale_filter const& filter) {
    dom_comparison dom;
    table.add(key, {100, 1000, 10'000}, [&](std::size_t peers) {
        std::string const indented = synthetic::tailscale_writer{}.write(peers);
        simdjson::padded_string const document{compact ? minified(indented) : indented};
        discovery::tailscale_status_parser parser;
        discovery::tailscale_status status;
        return dom.cost(document, peers, [&] {
            require(parser.parse_padded(document, filter, status) && status.peers == peers, "peers are missing");
        });
    });
    table.ratio(key + "_vs_dom", dom.worst_ratio());
}

void measure_tailscale(growth& table) {
    measure_status(table, "tailscale.indented", false, {});
    measure_status(table, "tailscale.compact", true, {});
    measure_status(table, "tailscale.by_tag", false, {.required_tag = "tag:db"});
    measure_status(table, "tailscale.by_name", false,
                   {.names = must(discovery::name_pattern::parse("tw_node*"), "invalid pattern")});
    table.add("tailscale.strategy", {100, 1000, 10'000}, [](std::size_t peers) {
        std::string const document = synthetic::tailscale_writer{}.write(peers);
        discovery::tailscale_options options;
        options.filter.offline = discovery::offline_peers::include;
        options.sockets = {"tailscaled.sock"};
        auto strategy = must(discovery::tailscale::create(std::move(options)), "no Tailscale strategy");
        return cost_per_item(peers, [&] { return run_strategy(strategy, serving(document)); });
    });
}

// ---- Kubernetes, etcd and Consul -----------------------------------------------------------------------------------

/// The texts from which the replies describe a node.
struct listed_node {
    explicit listed_node(std::size_t number)
        : name{"node" + std::to_string(number)}, address{numbered_address(number).to_string()} {
        auto const row = test_support::registry_row(static_cast<unsigned>(number));
        id = row.id.to_string();
        uid = id.substr(0, 36);
        record = to_base64(row.record);
    }
    std::string name, address, id, uid, record;
};

[[nodiscard]] std::string endpoint_json(listed_node const& node) {
    return R"({"addresses":[")" + node.address +
           R"("],"conditions":{"ready":true,"serving":true,"terminating":false},"hostname":")" + node.name +
           R"(","targetRef":{"kind":"Pod","namespace":"lab","name":")" + node.name + R"(","uid":")" + node.uid +
           R"("},"nodeName":"node-a","zone":"zone-a"})";
}

[[nodiscard]] std::string etcd_key_json(listed_node const& node) {
    return R"({"key":")" + to_base64(as_bytes("/peerkit/" + node.id)) +
           R"(","create_revision":"5","mod_revision":"5","version":"1","value":")" + node.record +
           R"(","lease":"7587883471243215111"})";
}

[[nodiscard]] std::string consul_instance_json(listed_node const& node) {
    return R"({"Node":{"ID":")" + node.uid + R"(","Node":")" + node.name +
           R"(","Address":"10.0.0.1","Datacenter":"dc1"},"Service":{"ID":"peerkit-)" + node.id +
           R"(","Service":"peerkit","Tags":[],"Address":")" + node.address + R"(","Meta":{"peerkit-record-0":")" +
           node.record + R"("},"Port":9000},"Checks":[{"CheckID":"serfHealth","Status":"passing","Output":"alive"}]})";
}

/// A reply that lists nodes: `head`, then `item` of each node, then `tail`.
struct reply_format {
    char const* head;
    std::string (*item)(listed_node const&);
    char const* tail;
};

/// Times the first run of a new strategy, which cannot reuse a buffer or an earlier list.
template <typename Create>
void measure_reply(growth& table, std::string const& key, reply_format const& format, Create create) {
    dom_comparison dom;
    table.add(key, {40, 400, 4000}, [&](std::size_t nodes) {
        std::string body = format.head;
        for (std::size_t i = 1; i <= nodes; ++i) body.append(i == 1 ? "" : ",").append(format.item(listed_node{i}));
        body += format.tail;
        return dom.cost(simdjson::padded_string{body}, nodes, [&] {
            auto strategy = must(create(), "no strategy");
            require(run_strategy(strategy, serving(body)) == nodes, "nodes are missing");
        });
    });
    table.ratio(key + "_vs_dom", dom.worst_ratio());
}

template <typename Protocol>
[[nodiscard]] auto listing_client() {
    return registry::client<Protocol>::create({.registries = {"127.0.0.1"}, .enroll = false});
}

} // namespace

void measure_documents(growth& table) {
    measure_tailscale(table);
    measure_reply(table, "kubernetes.reply",
                  {R"({"kind":"EndpointSliceList","metadata":{},"items":[{"endpoints":[)", endpoint_json,
                   R"(],"ports":[{"name":"gossip","port":9000}]}]})"},
                  [] {
                      return discovery::kubernetes::create(
                          {.service = "peers", .name_space = "lab", .server = "http://127.0.0.1:8001"});
                  });
    measure_reply(table, "etcd.reply", {R"({"header":{"revision":"9"},"kvs":[)", etcd_key_json, "]}"},
                  listing_client<registry::etcd>);
    measure_reply(table, "consul.reply", {"[", consul_instance_json, "]"}, listing_client<registry::consul>);
}

} // namespace bench
