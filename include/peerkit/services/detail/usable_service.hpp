// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides whether clients should use a service.
#ifndef PEERKIT_SERVICES_DETAIL_USABLE_SERVICE_HPP
#define PEERKIT_SERVICES_DETAIL_USABLE_SERVICE_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

inline constexpr std::string_view health_reason_prefix = "peerkit/health/";

/// The rule of `net::is_usable`. A service of unknown health has a reason while it waits for its first check to pass.
/// @param has_reason returns whether the member has the entry `health_reason_prefix` + the service's name
template <typename F>
[[nodiscard]] bool is_usable(membership::member_state state, service_health health, F const& has_reason) {
    if (state > membership::member_state::suspect || health == service_health::critical) return false;
    return health != service_health::unknown || !has_reason();
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
