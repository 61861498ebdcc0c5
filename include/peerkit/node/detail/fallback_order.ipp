// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/fallback_order.hpp.
#ifndef PEERKIT_NODE_DETAIL_FALLBACK_ORDER_IPP
#define PEERKIT_NODE_DETAIL_FALLBACK_ORDER_IPP

#include <peerkit/node/detail/fallback_order.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL whereabouts fallback_order::of(known_candidate const& entry, std::size_t place) noexcept {
    if (place == entry.proven_place) return whereabouts::proven;
    provenance_set const sources = entry.places[place].sources();
    if (trust_of(sources) == trust::user) return whereabouts::configured;
    return sources == provenance_set{discovery::provenance::stored} ? whereabouts::remembered : whereabouts::found;
}

PEERKIT_DECL std::optional<std::size_t> fallback_order::next_place(known_candidate const& entry) noexcept {
    std::optional<std::size_t> best;
    for (std::size_t i = 0; i < entry.places.size(); ++i) {
        if ((entry.tried >> i & 1U) != 0) continue;
        if (!best || of(entry, i) < of(entry, *best)) best = i;
    }
    return best;
}

PEERKIT_DECL ip_endpoint fallback_order::guess(known_candidate const& entry) noexcept {
    if (entry.unanswered < vain_rounds || !entry.id || entry.standing == trust::stranger) return {};
    place_list const all = beyond(entry);
    return all.empty() ? ip_endpoint{} : all.begin()[(entry.unanswered - vain_rounds) % all.size()];
}

PEERKIT_DECL fallback_order::place_list fallback_order::beyond(known_candidate const& entry) noexcept {
    place_list all;
    auto const add = [&](ip_endpoint const& where) {
        if (where && !entry.has(where) && !all.contains(where)) static_cast<void>(all.push_back(where));
    };
    for (ip_endpoint const& where : entry.services) add(where);
    discovery::bounded_list<ip_endpoint, most_machines> machines;
    for (known_place const& p : entry.places) {
        bool same = false;
        for (ip_endpoint const& m : machines) same |= m.address == p.where.address;
        if (!same) static_cast<void>(machines.push_back(p.where));
    }
    for (std::uint16_t away = 1; away <= reach; ++away) {
        for (ip_endpoint const& m : machines) {
            if (m.port <= 65535 - away) add({m.address, static_cast<std::uint16_t>(m.port + away)});
            if (m.port > away) add({m.address, static_cast<std::uint16_t>(m.port - away)});
        }
    }
    return all;
}

PEERKIT_DECL fallback_order::service_list fallback_order::services_of(wire::record_view record) noexcept {
    service_list found;
    ip_endpoint const first = record.first_endpoint();
    auto const add = [&](std::uint16_t port) {
        if (!first || port == 0 || port == first.port) return;
        for (ip_endpoint const& seen : found) {
            if (seen.port == port) return;
        }
        static_cast<void>(found.push_back({first.address, port}));
    };
    add(record.api_port());
    for (auto const& s : record.services()) add(s.port);
    return found;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
