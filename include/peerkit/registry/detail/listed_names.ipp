// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/listed_names.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_LISTED_NAMES_IPP
#define PEERKIT_REGISTRY_DETAIL_LISTED_NAMES_IPP

#include <peerkit/registry/detail/listed_names.hpp>

#include <algorithm>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL discovery::step listed_names::begin(listed list, discovery::ticket first, duration timeout) {
    list_ = std::move(list);
    std::vector<listed::by_name>& names = list_.names;
    std::stable_sort(names.begin(), names.end(), [](auto const& a, auto const& b) { return a.host < b.host; });
    std::vector<discovery::known_host> hosts;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (i != 0 && names[i].host == names[i - 1].host) continue;
        if (hosts.size() == most) {
            leave_out(std::to_string(names.size() - i) + " nodes, because at most " + std::to_string(most) +
                      " host names are looked up");
            names.resize(i);
            break;
        }
        hosts.push_back({.name = names[i].host});
    }
    lookups_ = discovery::host_lookups{{.timeout = timeout, .first = first}};
    lookups_.assign(std::move(hosts));
    discovery::step out = discovery::step::wait();
    lookups_.ask(out);
    return out;
}

PEERKIT_DECL listed listed_names::take() {
    std::size_t not_found = 0;
    auto node = list_.names.begin();
    for (discovery::known_host const& host : lookups_.hosts()) {
        for (; node != list_.names.end() && node->host == host.name; ++node) {
            for (ip_address const& address : host.addresses)
                static_cast<void>(node->node.addresses.push_back({address, node->port}));
            if (!node->node.addresses.empty()) list_.found.push_back(std::move(node->node));
        }
        if (!host.addresses.empty()) continue;
        list_.why_missing = host.why;
        if (++not_found <= most_told) leave_out("host name " + host.name);
    }
    if (not_found > most_told) leave_out(std::to_string(not_found - most_told) + " more host names");
    list_.names.clear();
    return std::exchange(list_, {});
}

PEERKIT_DECL void listed_names::leave_out(std::string const& what) {
    list_.missing.append(list_.missing.empty() ? "skipped: " : ", ").append(what);
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
