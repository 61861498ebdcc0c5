// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/dns_name.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_DNS_NAME_IPP
#define PEERKIT_DISCOVERY_DETAIL_DNS_NAME_IPP

#include <peerkit/discovery/dns_name.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<dns_name> dns_name::create(dns_name_options options) {
    if (options.names.empty()) return detail::refuse("dns_name", {discovery_error::missing_option, 0, "names"});
    if (options.names.size() > options.max_names) {
        return detail::refuse("dns_name.names", {discovery_error::too_large,
                                                 peerkit::detail::count_over(options.max_names, options.names.size())});
    }
    if (options.port == 0) return detail::refuse_option("dns_name", "port");
    if (options.timeout <= duration::zero()) return detail::refuse_option("dns_name", "timeout");
    if (options.tries == 0) return detail::refuse_option("dns_name", "tries");
    if (options.max_addresses == 0) return detail::refuse_option("dns_name", "max_addresses");
    std::vector<known_host> hosts;
    for (std::size_t i = 0; i < options.names.size(); ++i) {
        auto const there = endpoint::parse(options.names[i], options.port);
        if (!there)
            return detail::refuse("dns_name.names", {discovery_error::bad_entry, i, there.error().field().data()});
        if (!there->is_host_name())
            return detail::refuse("dns_name.names", {discovery_error::bad_entry, i, "host name"});
        std::string name{there->host_name()};
        if (options.absolute && !name.ends_with('.')) name.push_back('.');
        bool const twice = std::any_of(hosts.begin(), hosts.end(),
                                       [&](known_host const& h) { return h.name == name && h.port == there->port(); });
        if (!twice) hosts.push_back({.name = std::move(name), .port = there->port()});
    }
    return dns_name{std::move(options), std::move(hosts)};
}

PEERKIT_DECL step dns_name::begin(time_point) {
    lookups_.begin();
    step next = step::wait();
    lookups_.ask(next);
    return next;
}

PEERKIT_DECL step dns_name::resume(ticket which, outcome got, time_point) {
    if (!lookups_.take(which, got)) return step::failed(discovery_error::unexpected_answer);
    if (!lookups_.finished()) return step::wait();
    std::vector<candidate> found;
    for (known_host const& host : lookups_.hosts()) lookups_.add_candidates(found, host, host.port);
    step last = lookups_.finish(std::move(found), self_, name());
    for (known_host const& host : lookups_.hosts()) {
        bool const is_short = host.name.find('.') == host.name.size() - 1;
        if (!is_short || host.end != lookup_end::hole) continue;
        std::string const text = "dns_name: \"" + host.name.substr(0, host.name.size() - 1) +
                                 "\" was not found without search domains; write the full name, or set absolute=no";
        last.notices().push_back({notice::severity::warning, host.why, text, true});
    }
    last.watches() = lookups_.late();
    return last;
}

PEERKIT_DECL dns_name::dns_name(dns_name_options options, std::vector<known_host> hosts)
    : self_{std::move(options.self)}, lookups_{{.timeout = options.timeout,
                                                .families = options.families,
                                                .tries = options.tries,
                                                .max_addresses = options.max_addresses,
                                                .strategy = "dns_name",
                                                .one_per_address = true}} {
    lookups_.assign(std::move(hosts));
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
