// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/effect.hpp.
#ifndef PEERKIT_DISCOVERY_IMPL_EFFECT_IPP
#define PEERKIT_DISCOVERY_IMPL_EFFECT_IPP

#include <peerkit/discovery/effect.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL std::string_view http_reply::header(std::string_view name) const noexcept {
    for (http_header const& one : headers) {
        if (one.name == name) return one.value;
    }
    return {};
}

PEERKIT_DECL error why_not(outcome const& got) noexcept {
    if (auto const* failed = std::get_if<error>(&got)) return *failed;
    return discovery_error::unexpected_answer;
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
