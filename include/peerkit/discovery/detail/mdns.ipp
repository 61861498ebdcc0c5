// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/mdns.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_MDNS_IPP
#define PEERKIT_DISCOVERY_DETAIL_MDNS_IPP

#include <peerkit/discovery/mdns.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL std::vector<std::string> mdns_text(mdns_facts const& from) {
    std::vector<std::string> text{"v=1"};
    auto const add = [&text](std::string_view key, std::string const& value) {
        if (!value.empty()) text.push_back(std::string{key} + "=" + value);
    };
    add("id", from.id ? from.id.to_string() : std::string{});
    add("gossip", from.gossip_port != 0 ? std::to_string(from.gossip_port) : std::string{});
    add("api", from.api_port != 0 ? std::to_string(from.api_port) : std::string{});
    add("name", from.name);
    add("version", from.version);
    add("net", from.network);
    std::size_t octets = 0;
    for (std::string const& one : text) octets += 1 + one.size();
    for (label const& l : from.labels) {
        std::size_t const size = 2 + l.key.size() + l.value.size();
        bool const fits = size <= 256 && octets + size <= mdns_text_limit;
        bool const taken = l.key == "v" || l.key == "id" || l.key == "gossip" || l.key == "api" || l.key == "name" ||
                           l.key == "version" || l.key == "net";
        if (taken || !fits) continue;
        octets += size;
        text.push_back(l.key + "=" + l.value);
    }
    return text;
}

PEERKIT_DECL result<mdns> mdns::create(mdns_options options) {
    if (auto const name = mdns_service_name(options.service); !name) return detail::refuse("mdns", name.error());
    if (options.listen <= duration::zero()) return detail::refuse_option("mdns", "listen");
    if (options.max_instances == 0) return detail::refuse_option("mdns.max_instances", "instances");
    return mdns{std::move(options)};
}

PEERKIT_DECL step mdns::begin(time_point) {
    return step::ask(browse_services{options_.service, options_.listen, options_.max_instances});
}

PEERKIT_DECL step mdns::resume(ticket, outcome got, time_point) {
    auto const* const heard = std::get_if<service_instances>(&got);
    if (heard == nullptr) return step::failed(why_not(got));
    std::vector<candidate> found;
    std::size_t unusable = 0;
    std::string first_unusable;
    for (service_instance const& one : heard->instances) {
        if (found.size() == options_.max_instances) break;
        std::string_view const network = value_of(one, "net");
        if (!options_.network.empty() && !network.empty() && network != options_.network) continue;
        candidate c = make_candidate(one);
        if (c.addresses.empty()) {
            if (unusable++ == 0) first_unusable = printable(one.instance);
            continue;
        }
        found.push_back(std::move(c));
    }
    drop_self(found, options_.self);
    step answer = step::found(std::move(found));
    if (unusable == 0) return answer;
    return std::move(answer).with({notice::severity::info, error{discovery_error::left_out, unusable, "address"},
                                   "no address that can be dialled: " + first_unusable});
}

PEERKIT_DECL mdns::mdns(mdns_options options) : options_{std::move(options)} {}

PEERKIT_DECL std::string mdns::printable(std::string_view from) {
    std::string text{from};
    for (char& c : text) {
        auto const octet = static_cast<unsigned char>(c);
        if (octet < 0x20 || octet == 0x7f) c = '?';
    }
    return text;
}

PEERKIT_DECL std::string_view mdns::value_of(service_instance const& one, std::string_view key) noexcept {
    for (std::string_view const text : one.text) {
        auto const equals = text.find('=');
        if (wire::same_label(text.substr(0, equals), key)) {
            return equals == std::string_view::npos ? std::string_view{} : text.substr(equals + 1);
        }
    }
    return {};
}

PEERKIT_DECL candidate mdns::make_candidate(service_instance const& one) const {
    candidate c;
    std::string_view const called = value_of(one, "name");
    c.name = c.name.cut(printable(called.empty() ? std::string_view{one.instance} : called));
    c.source = provenance::mdns;
    c.strategy = c.strategy.cut(name());
    c.state = presence::online;
    c.time_to_live = one.time_to_live;
    c.id = node_id::parse(value_of(one, "id")).value_or(node_id{});
    for (bool const link_local : {false, true}) {
        for (ip_address const& a : one.addresses) {
            if (one.port != 0 && is_unicast(a) && a.is_link_local() == link_local) {
                static_cast<void>(c.addresses.push_back({a, one.port}));
            }
        }
    }
    for (std::string_view const text : one.text) {
        auto const equals = std::min(text.find('='), text.size());
        std::string_view const key = text.substr(0, equals);
        std::string_view const value = text.substr(std::min(equals + 1, text.size()));
        if (c.labels.size() == limits::labels) break;
        if (wire::same_label(key, "id") || wire::same_label(key, "v") || wire::same_label(key, "name")) continue;
        if (!check_name(key, limits::label_key, "key") || !check_text(value, limits::label_value, "value")) continue;
        bool const seen = std::any_of(c.labels.begin(), c.labels.end(),
                                      [key](label const& l) { return wire::same_label(l.key, key); });
        if (!seen) c.labels.push_back({std::string{key}, std::string{value}});
    }
    return c;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
