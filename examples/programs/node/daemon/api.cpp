// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Opens the ports of the API and of the metrics, and completes the health document.
#include "api.hpp"

#include "dry_run.hpp"

#include <node/common/status_queries.hpp>
#include <node/common/troubles.hpp>

#include <peerkit/io/error.hpp>
#include <peerkit/io/interfaces.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace node_program {

using namespace peerkit;

namespace {

/// Whether the API accepts connections to `address`.
bool api_listens_at(run_settings const& settings, ip_address const& address) {
    if (settings.api_bind) return settings.api_bind == address;
    return address == ip_address::v4(127, 0, 0, 1) || address == *ip_address::parse("::1");
}

} // namespace

net::node_api open_api(asio::any_io_executor const& executor, run_settings const& settings) {
    net::api_options options{.address = settings.api_bind,
                             .token = settings.api_token,
                             .readers = settings.api_read,
                             .proxies = settings.api_proxies};
    if (settings.has_api_port || settings.check_only)
        options.port = listening_port(settings, settings.api_bind, settings.api_port);
    auto made = net::node_api::listen(executor, std::move(options));
    if (made) return std::move(*made);
    std::string const port = std::to_string(settings.api_port);
    if (made.error() == net::net_error::port_in_use)
        throw refusal{exit_failed,
                      "--api-port " + port + " is in use; give each node its own port; see upgrade step \"API port\""};
    if (made.error() == net::net_error::no_free_port)
        throw refusal{exit_failed, "--api-port: all " + std::to_string(made.error().position()) + " ports from " +
                                       port + " up are in use"};
    std::string const where =
        settings.api_bind ? "--api-bind: " + settings.api_bind.to_string() + ":" : "--api-port: port ";
    throw refusal{exit_failed, where + port + ": " + plain_text(made.error())};
}

net::node_api open_metrics(asio::any_io_executor const& executor, run_settings const& settings) {
    auto made = net::node_api::listen(executor, {.address = settings.bind ? settings.bind : ip_address::v4(0, 0, 0, 0),
                                                 .port = listening_port(settings, settings.bind, settings.metrics_port),
                                                 .token = settings.api_token,
                                                 .readers = settings.api_read,
                                                 .proxies = settings.api_proxies,
                                                 .only_metrics = true});
    if (made) return std::move(*made);
    bool const taken = made.error() == net::net_error::port_in_use;
    throw refusal{exit_failed, "--metrics-port " + std::to_string(settings.metrics_port) + ": " +
                                   (taken ? "this port is in use; choose one that differs from --port and --api-port"
                                          : plain_text(made.error()))};
}

bool hides_api(run_settings const& settings, description const& self) {
    if (settings.api_bind && !settings.api_bind.is_loopback()) return false;
    if (!self.addresses.empty()) return !api_listens_at(settings, self.addresses.front().address);
    auto const own = net::advertised_addresses(settings.bind);
    return own && !own->empty() && !api_listens_at(settings, own->front().address);
}

std::vector<std::string> api_notes(run_settings const& settings) {
    std::vector<std::string> notes;
    if (settings.api_port != 0 && !settings.api_bind && !api_listens_at(settings, settings.bind))
        notes.emplace_back("the API listens only on loopback; remote clients need --api-bind or --metrics-port; "
                           "see upgrade step \"API address\"");
    if (!settings.api_token.empty())
        notes.emplace_back("local clients and Prometheus need the API token too; see upgrade step \"API token\"");
    return notes;
}

void answer_status_queries(net::node_base& node) {
    (void)node.on_message(keys_query, [&node](gossip::incoming const& query) {
        if (!query.is_request()) return;
        std::string ids;
        for (std::uint32_t const id : node.key_ids()) {
            std::array<std::byte, sizeof id> bytes{};
            store_big(bytes.data(), id);
            ids.append(ids.empty() ? "" : " ").append(to_hex(bytes));
        }
        (void)node.respond(query.what.request, as_bytes(ids.empty() ? std::string{"none"} : ids));
    });
    (void)node.on_message(round_trip_query, [&node](gossip::incoming const& query) {
        if (!query.is_request()) return;
        auto const id = node_id::parse(query.text());
        auto const member = id ? node.find(*id) : std::nullopt;
        std::string microseconds;
        if (member && member->round_trip)
            microseconds = std::to_string(*member->round_trip / std::chrono::microseconds{1});
        (void)node.respond(query.what.request, as_bytes(microseconds));
    });
}

void complete(net::node_health& health, net::node_base const& node, run_settings const& settings) {
    health.troubles.clear();
    health.hindrances.clear();
    std::vector<peerkit::node::trouble> const troubles = node.troubles();
    for (peerkit::node::trouble const& one : troubles) {
        health.troubles.push_back(advice_on(one, settings));
        if (one.lasting) health.hindrances.push_back(health.troubles.back());
    }
    if (health.detail == net::health_detail::verdict) return;
    peerkit::node::discovery_report report = node.explain_discovery();
    if (health.alone) {
        health.alone->clear();
        for (peerkit::node::discovery_finding const& finding : net::findings_besides(report, troubles)) {
            health.alone->push_back(advice_on(finding, settings));
            std::erase_if(report.warnings, [&](std::string const& warning) { return repeats(warning, finding); });
        }
    }
    health.troubles.insert(health.troubles.end(), report.warnings.begin(), report.warnings.end());
}

} // namespace node_program
