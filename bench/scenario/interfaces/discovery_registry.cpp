// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests to peerkit's own registry as its table grows, without sockets, storage or signatures.
// alone: it defines functions of the namespace bench
#include <peerkit/core/rng.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry/peerkit_http.hpp>
#include <peerkit/registry_server/api.hpp>

#include <support/registrants.hpp>

#include "discovery.hpp"

#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace bench {
namespace {

using namespace peerkit;
using namespace std::chrono_literals;
using synthetic::must, synthetic::require;

/// A root registry with registered nodes.
class filled_registry {
public:
    explicit filled_registry(std::size_t nodes) {
        require(logic_.start({}, registry::beginning::continued, at_, outbox_).has_value(), "the registry is down");
        for (std::size_t i = 1; i <= nodes; ++i) enroll(nodes_.emplace_back(i));
    }

    /// Registers the next node again, with a newer record.
    void update_node() {
        tests::registrant& node = nodes_[updates_++ % nodes_.size()];
        ++node.incarnation;
        enroll(node);
    }
    /// Returns the response to a request, after the poll that a server makes for each one.
    [[nodiscard]] discovery::http_reply handle(std::string_view method, std::string_view target,
                                               std::string_view body = {}) {
        auto response = std::get<registry::api_response>(
            api_.handle({.method = method, .target = target, .body = body, .source = loopback}, at_, outbox_));
        logic_.poll(at_, outbox_);
        outbox_.clear();
        require(response.status == 200, "the registry refused a request");
        discovery::http_reply reply{response.status, std::move(response.body)};
        for (auto& [name, value] : response.headers) reply.headers.push_back({std::move(name), std::move(value)});
        return reply;
    }
    /// Carries out an effect of a client.
    [[nodiscard]] discovery::outcome operator()(discovery::effect const& wanted) {
        if (auto const* const request = std::get_if<discovery::http_request>(&wanted))
            return handle("GET", request->target);
        return error{discovery::discovery_error::unsupported};
    }
    /// Returns the body of each node's heartbeat.
    [[nodiscard]] std::vector<std::string> heartbeats() const {
        std::vector<std::string> bodies;
        for (tests::registrant const& node : nodes_)
            bodies.push_back(to_json(registry::heartbeat{node.id(), logic_.find(node.id())->lease}));
        return bodies;
    }

private:
    using logic = registry::registry_logic<crypto::fake_identity, seeded_rng>;
    static constexpr ip_address loopback = ip_address::v4(127, 0, 0, 1);

    void enroll(tests::registrant const& node) {
        registry::registration request = node.asks();
        node.prove(request, logic_.challenge_for(node.id(), at_.now));
        static_cast<void>(handle("POST", "/api/register", to_json(request)));
    }

    registry::moment at_{time_point{1000s}, 1'790'000'000'000};
    logic logic_{{.names = {tests::registry_name}}, seeded_rng{1}, at_.now};
    registry::registry_api<logic> api_{logic_};
    registry::registry_outbox outbox_;
    std::vector<tests::registrant> nodes_;
    std::size_t updates_ = 0;
};

[[nodiscard]] auto listing_client(std::size_t nodes) {
    return must(registry::client<registry::peerkit_http>::create(
                    {.registries = {"127.0.0.1"}, .enroll = false, .max_candidates = nodes}),
                "no registry client");
}

/// `cost(server, nodes)` returns the cost per item at a registry of that size.
template <typename Cost>
void measure_requests(growth& table, std::string const& key, Cost cost) {
    table.add(key, {100, 1000, 10'000}, [&](std::size_t nodes) {
        filled_registry server{nodes};
        return cost(server, nodes);
    });
}

/// Times a request whose answer has the same size at each registry.
void measure_query(growth& table, std::string const& key, std::string_view target) {
    measure_requests(table, key, [target](filled_registry& server, std::size_t) {
        return cpu_seconds_per_call([&] { static_cast<void>(server.handle("GET", target)); });
    });
}

} // namespace

void measure_registry(growth& table) {
    measure_requests(table, "registry.register", [](filled_registry& server, std::size_t) {
        return cpu_seconds_per_call([&] { server.update_node(); });
    });
    measure_requests(table, "registry.heartbeat", [](filled_registry& server, std::size_t nodes) {
        std::vector<std::string> const bodies = server.heartbeats();
        std::size_t sent = 0;
        return cpu_seconds_per_call(
            [&] { static_cast<void>(server.handle("POST", "/api/heartbeat", bodies[sent++ % nodes])); });
    });
    measure_requests(table, "registry.list", [](filled_registry& server, std::size_t nodes) {
        return cost_per_item(nodes, [&] {
            auto client = listing_client(nodes);
            return run_strategy(client, server);
        });
    });
    // The client fetches only the change, but its answer is the whole list.
    measure_requests(table, "registry.poll", [](filled_registry& server, std::size_t nodes) {
        auto client = listing_client(nodes);
        time_point now{};
        return cost_per_item(nodes, [&] {
            server.update_node();
            // The first run only begins a random delay, which spreads the requests of a large cluster.
            static_cast<void>(run_strategy(client, server, now));
            now += registry::known_nodes::spread * static_cast<int>(nodes);
            return run_strategy(client, server, now);
        });
    });
    // Filters have no index, so a search scans the table. Beyond these sizes, its time is that of the cache misses.
    table.add("registry.search", {20, 200, 2000}, [](std::size_t nodes) {
        filled_registry server{nodes};
        auto const search = [&] { static_cast<void>(server.handle("GET", "/api/nodes?role=db")); };
        return cpu_seconds_per_call(search) / static_cast<double>(nodes);
    });
    measure_query(table, "registry.page", "/api/nodes?form=compact&status=online&domain=example.test&limit=10");
    measure_query(table, "registry.health", "/health");
    measure_query(table, "registry.metrics", "/metrics");
}

} // namespace bench
