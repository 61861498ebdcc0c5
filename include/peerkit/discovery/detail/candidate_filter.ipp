// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/candidate_filter.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_CANDIDATE_FILTER_IPP
#define PEERKIT_DISCOVERY_DETAIL_CANDIDATE_FILTER_IPP

#include <peerkit/discovery/candidate_filter.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL bool own_identity::is_me(ip_endpoint const& there) const noexcept {
    if (port == 0 || there.port != port) return false;
    if (any_loopback && there.address.is_loopback() && there.address.family() == ip_family::v4) return true;
    return std::find(addresses.begin(), addresses.end(), there.address) != addresses.end();
}

PEERKIT_DECL std::size_t drop_self(std::vector<candidate>& found, own_identity const& me) {
    return std::erase_if(found, [&me](candidate& c) {
        c.addresses.remove_if([&me](ip_endpoint const& there) { return me.is_me(there); });
        return me.is_me(c.id) || c.addresses.empty();
    });
}

PEERKIT_DECL std::size_t merge_duplicates(std::vector<candidate>& found) {
    std::vector<std::size_t> parent(found.size());
    for (std::size_t i = 0; i < parent.size(); ++i) parent[i] = i;
    auto const root = [&parent](std::size_t i) {
        while (parent[i] != i) i = parent[i] = parent[parent[i]];
        return i;
    };
    std::vector<node_id> known(found.size());
    for (std::size_t i = 0; i < found.size(); ++i) known[i] = found[i].id;
    auto const join = [&](std::size_t a, std::size_t b) {
        std::size_t const first = std::min(root(a), root(b)), second = std::max(root(a), root(b));
        if (first == second || (known[first] && known[second] && known[first] != known[second])) return;
        parent[second] = first;
        if (!known[first]) known[first] = known[second];
    };

    std::vector<std::pair<node_id, std::size_t>> ids;
    std::vector<std::pair<ip_endpoint, std::size_t>> places;
    places.reserve(found.size());
    for (std::size_t i = 0; i < found.size(); ++i) {
        if (found[i].id) ids.emplace_back(found[i].id, i);
        for (ip_endpoint const& there : found[i].addresses) places.emplace_back(there, i);
    }
    auto const join_equal = [&join](auto& keys) {
        std::sort(keys.begin(), keys.end());
        for (std::size_t i = 1; i < keys.size(); ++i) {
            if (keys[i].first == keys[i - 1].first) join(keys[i - 1].second, keys[i].second);
        }
    };
    join_equal(ids);
    join_equal(places);

    std::size_t kept = 0;
    std::vector<std::size_t> place(found.size());
    for (std::size_t i = 0; i < found.size(); ++i) {
        if (std::size_t const first = root(i); first != i) {
            candidate& into = found[place[first]];
            for (ip_endpoint const& there : found[i].addresses) {
                if (!into.addresses.contains(there)) static_cast<void>(into.addresses.push_back(there));
            }
            if (!into.id) into.id = found[i].id;
            if (into.name.empty()) into.name = found[i].name;
            if (into.state != presence::online && found[i].state != presence::unknown) into.state = found[i].state;
            for (label& l : found[i].labels) {
                if (std::find(into.labels.begin(), into.labels.end(), l) == into.labels.end()) {
                    into.labels.push_back(std::move(l));
                }
            }
            continue;
        }
        place[i] = kept;
        if (kept != i) found[kept] = std::move(found[i]);
        ++kept;
    }
    std::size_t const merged = found.size() - kept;
    found.erase(found.begin() + static_cast<std::ptrdiff_t>(kept), found.end());
    return merged;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
