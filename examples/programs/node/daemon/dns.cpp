// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Opens the port of the DNS server. net::dns_server answers the queries.
#include "dns.hpp"

#include "dry_run.hpp"

#include <system_error>
#include <utility>

namespace node_program {

using namespace peerkit;

net::dns_server open_dns(asio::any_io_executor const& executor, run_settings const& all) {
    dns_settings const& settings = all.dns;
    net::dns_options options{.address = settings.bind, .port = listening_port(all, settings.bind, settings.port)};
    options.zone.domain = settings.suffix;
    options.zone.time_to_live = settings.time_to_live;
    options.zone.most_addresses = node::all_addresses;
    options.zone.order = settings.nearest_first ? node::dns_order::nearest : node::dns_order::shuffled;
    auto made = net::dns_server::listen(executor, std::move(options));
    if (made) return std::move(*made);
    if (made.error().domain() != "net") refuse("--dns-suffix", made.error());
    bool const of_address = made.error().system_code() == std::errc::address_not_available;
    throw refusal{exit_failed, (of_address ? "--dns-bind: " : "--dns-port: ") +
                                   ip_endpoint{settings.bind, settings.port}.to_string() + ": " +
                                   plain_text(made.error())};
}

void add_dns_troubles(net::dns_server const& server, std::vector<std::string>& to) {
    for (auto const& [address, why] : server.missing_addresses())
        to.push_back("--dns-bind: cannot serve DNS on " + address.to_string() + ": " + why.message());
}

} // namespace node_program
