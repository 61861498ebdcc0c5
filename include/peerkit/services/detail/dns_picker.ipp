// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of services/detail/dns_picker.hpp.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_PICKER_IPP
#define PEERKIT_SERVICES_DETAIL_DNS_PICKER_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/gossip/members/round_trips.hpp>
#include <peerkit/services/detail/dns_picker.hpp>

#include <algorithm>
#include <limits>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

PEERKIT_DECL void dns_picker::set_members(gossip::member_snapshot members) noexcept {
    if (members == members_) return;
    clear_cache();
    members_ = std::move(members);
}

PEERKIT_DECL void dns_picker::set_subnets(std::vector<ip_prefix> own) {
    clear_cache();
    addresses_.set_subnets(std::move(own));
}

PEERKIT_DECL dns_instances dns_picker::lowest_ids(dns_request const& request, std::size_t limit) {
    if (request.filter.subject == dns_subject::nothing) return {};
    if (!cache_.empty()) {
        if (auto const cached = cache_.find(cache_key(request, limit)); cached != cache_.end()) return cached->second;
    }
    dns_search search{members(), addresses_, request};
    dns_instances found = search.first(limit);
    if (search.is_wasteful(found.size())) remember(cache_key(request, limit), found);
    return found;
}

PEERKIT_DECL dns_instances dns_picker::pick(dns_request const& request, std::size_t count) {
    constexpr std::size_t all = std::numeric_limits<std::size_t>::max();
    auto const draw = [&](dns_instances& sorted) {
        std::size_t const drawn = std::min(count, sorted.size());
        shuffle_ties(sorted, drawn);
        return dns_instances(sorted.begin(), sorted.begin() + static_cast<std::ptrdiff_t>(drawn));
    };
    if (request.filter.subject == dns_subject::nothing) return {};
    if (!cache_.empty()) {
        if (auto const cached = cache_.find(cache_key(request, all)); cached != cache_.end())
            return draw(cached->second);
    }
    dns_search search{members(), addresses_, request};
    if (!nearest_first_) {
        if (dns_instances sampled = search.sample(count, rng_); !sampled.empty()) return sampled;
    }
    dns_instances found = search.first(all);
    sort_by_distance(found);
    if (search.is_wasteful(std::min(count, found.size()))) remember(cache_key(request, all), found);
    return draw(found);
}

PEERKIT_DECL void dns_picker::order(std::span<dns_instance> instances) {
    sort_by_distance(instances);
    shuffle_ties(instances, instances.size());
}

// ---- The cache ------------------------------------------------------------------------------------------------------

PEERKIT_DECL std::string dns_picker::cache_key(dns_request const& request, std::size_t limit) const {
    std::string key = std::to_string(limit);
    key += static_cast<char>(request.family);
    addresses_.describe_client(request.client, key);
    // Resolvers randomise the case of a name.
    return key += peerkit::detail::to_lower(std::string{as_text(wire::dns_name{request.name}.bytes())});
}

PEERKIT_DECL void dns_picker::remember(std::string key, dns_instances const& found) {
    std::size_t const size = instances_per_key + found.size();
    if (cached_instances_ + size > max_cached_instances) clear_cache();
    cache_.emplace(std::move(key), found);
    cached_instances_ += size;
}

PEERKIT_DECL void dns_picker::clear_cache() noexcept {
    cache_.clear();
    cached_instances_ = 0;
}

// ---- Order ----------------------------------------------------------------------------------------------------------

PEERKIT_DECL std::uint32_t dns_picker::distance(dns_instance const& instance) const noexcept {
    if (!nearest_first_ || instance.member->is_self) return 0;
    std::uint32_t const measured = membership::round_trips::rank(instance.member->link.trip);
    return measured != 0 ? measured : std::numeric_limits<std::uint32_t>::max();
}

PEERKIT_DECL void dns_picker::sort_by_distance(std::span<dns_instance> instances) const {
    if (!nearest_first_) return;
    std::sort(instances.begin(), instances.end(),
              [&](dns_instance const& left, dns_instance const& right) { return distance(left) < distance(right); });
}

PEERKIT_DECL void dns_picker::shuffle_ties(std::span<dns_instance> sorted, std::size_t count) noexcept {
    auto ties_end = sorted.begin();
    for (auto next = sorted.begin(); next != sorted.begin() + static_cast<std::ptrdiff_t>(count); ++next) {
        auto const is_tied = [&](dns_instance const& other) { return distance(other) == distance(*next); };
        if (next == ties_end) ties_end = std::partition_point(next, sorted.end(), is_tied);
        auto const offset = uniform(rng_, static_cast<std::uint64_t>(ties_end - next));
        std::iter_swap(next, next + static_cast<std::ptrdiff_t>(offset));
    }
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
