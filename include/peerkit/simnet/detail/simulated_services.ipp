// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The default answers to discovery in a `cluster`: seeds, DNS and files.
#ifndef PEERKIT_SIMNET_DETAIL_SIMULATED_SERVICES_IPP
#define PEERKIT_SIMNET_DETAIL_SIMULATED_SERVICES_IPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/resolver.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <cerrno>
#include <chrono>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

/// Finds the cluster's seeds, or all its machines if it has none.
struct seed_strategy {
    [[nodiscard]] static std::string_view name() noexcept { return "static"; }
    [[nodiscard]] discovery::step begin(time_point now) const {
        return discovery::step::ask(discovery::wait_until{now + delay});
    }
    [[nodiscard]] discovery::step resume(discovery::ticket, discovery::outcome const&, time_point) const {
        std::vector<ip_endpoint> endpoints = owner->seed_endpoints();
        for (node_index i = 0; owner->seed_endpoints().empty() && i < owner->size(); ++i) {
            if (!owner->retired(i)) endpoints.push_back(owner->endpoint_of(i));
        }
        std::vector<discovery::candidate> candidates;
        for (ip_endpoint const& endpoint : endpoints) {
            discovery::candidate& seed = candidates.emplace_back();
            seed.addresses = {endpoint};
            seed.source = discovery::provenance::static_list;
        }
        return discovery::step::found(std::move(candidates));
    }

    cluster const* owner;
    duration delay;
};

/// Keeps the node's own reverse lookups away from the system. Strategies' lookups never reach it.
struct null_resolver {
    template <typename Request>
    [[nodiscard]] net::lookup_of<Request> resolve(std::shared_ptr<net::stop_state> const&, Request request) const {
        return net::unsupported_lookup(std::move(request));
    }
};

template <typename... Effects>
[[nodiscard]] bool is_any_of(discovery::effect const& effect) noexcept {
    return (std::holds_alternative<Effects>(effect) || ...);
}

[[nodiscard]] inline effect_reply default_reply(discovery::effect const& effect, cluster const& owner,
                                                disk const& storage) {
    using enum discovery::discovery_error;
    constexpr duration delay = std::chrono::milliseconds{1};
    if (auto const* const query = std::get_if<discovery::resolve_name>(&effect)) {
        for (node_index i = 0; i < owner.size() && query->families != discovery::address_families::v6; ++i) {
            if (!owner.retired(i) && owner.name_of(i) == query->host)
                return {discovery::resolved{{owner.endpoint_of(i).address}}, delay};
        }
    }
    if (is_any_of<discovery::resolve_name, discovery::resolve_service, discovery::resolve_text,
                  discovery::resolve_address>(effect))
        return {error{unresolved}, delay};
    if (is_any_of<discovery::read_environment>(effect)) return {discovery::environment_value{}};
    if (auto const* const read = std::get_if<discovery::read_file>(&effect)) {
        if (auto const file = storage.files.find(read->path); file != storage.files.end())
            return {discovery::file_text{file->second}, delay};
    }
    return {error{unavailable, ENOENT}, delay};
}

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
