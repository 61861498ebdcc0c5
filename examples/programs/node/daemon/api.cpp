// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Opens the ports of the API and of the metrics, and completes the health document.
#include "api.hpp"

#include <node/common/troubles.hpp>

#include <peerkit/net/error.hpp>
#include <peerkit/net/interfaces.hpp>

#include <string>
#include <utility>
#include <vector>

namespace node_program {

using namespace peerkit;

net::node_api open_api(asio::any_io_executor const& executor, run_settings const& settings) {
    net::api_options options;
    options.address = settings.api_bind ? settings.api_bind : settings.bind;
    options.port = settings.api_port;
    options.token = settings.api_token;
    options.readers = settings.api_read;
    options.proxies = settings.api_proxies;
    unsigned const ports = options.ports;
    ip_address const address = options.address;
    auto made = net::node_api::listen(executor, std::move(options));
    if (made) return std::move(*made);
    if (made.error() == net::net_error::no_free_port)
        throw refusal{exit_failed, "--api-port: all " + std::to_string(ports) + " ports from " +
                                       std::to_string(settings.api_port) + " up are in use"};
    std::string const where = address ? address.to_string() + ":" : "port ";
    throw refusal{exit_failed, std::string{settings.api_bind ? "--api-bind"
                                           : settings.bind   ? "--bind"
                                                             : "--api-port"} +
                                   ": " + where + std::to_string(settings.api_port) + ": " + plain_text(made.error())};
}

net::node_api open_metrics(asio::any_io_executor const& executor, run_settings const& settings) {
    auto made = net::node_api::listen(
        executor, {.address = settings.bind, .port = settings.metrics_port, .ports = 1, .only_metrics = true});
    if (made) return std::move(*made);
    bool const taken = made.error() == net::net_error::no_free_port;
    throw refusal{exit_failed, "--metrics-port " + std::to_string(settings.metrics_port) + ": " +
                                   (taken ? "this port is in use; choose one that differs from --port and --api-port"
                                          : plain_text(made.error()))};
}

bool hides_api(run_settings const& settings, description const& self) {
    if (!settings.api_bind.is_loopback()) return false;
    if (!self.addresses.empty()) return self.addresses.front().address != settings.api_bind;
    auto const own = net::advertised_addresses(settings.bind);
    return own && !own->empty() && own->front().address != settings.api_bind;
}

void complete(net::node_health& health, net::node_base const& node, run_settings const& settings) {
    health.troubles.clear();
    health.hindrances.clear();
    std::vector<peerkit::node::trouble> const troubles = node.troubles();
    for (peerkit::node::trouble const& one : troubles) {
        health.troubles.push_back(advice_on(one, settings));
        if (one.lasting) health.hindrances.push_back(health.troubles.back());
    }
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
