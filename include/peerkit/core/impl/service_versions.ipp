// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/detail/service_versions.hpp.
#ifndef PEERKIT_CORE_IMPL_SERVICE_VERSIONS_IPP
#define PEERKIT_CORE_IMPL_SERVICE_VERSIONS_IPP

#include <peerkit/core/detail/service_versions.hpp>

PEERKIT_BEGIN_NAMESPACE

PEERKIT_DECL void service_versions::number(std::vector<service> const& before, std::vector<service>& now) noexcept {
    for (service& entry : now) {
        auto const held =
            std::find_if(before.begin(), before.end(), [&](service const& one) { return one.name == entry.name; });
        bool const same = held != before.end() && held->version != 0 && held->port == entry.port &&
                          held->info == entry.info && held->health == entry.health;
        entry.version = same ? held->version : next();
    }
}

PEERKIT_END_NAMESPACE

#endif
