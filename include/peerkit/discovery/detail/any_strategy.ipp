// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/any_strategy.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_ANY_STRATEGY_IPP
#define PEERKIT_DISCOVERY_DETAIL_ANY_STRATEGY_IPP

#include <peerkit/discovery/any_strategy.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL step strategy_ref::resume(ticket which, outcome got, time_point now) {
    return calls_->resume(strategy_, which, got, now);
}

PEERKIT_DECL step any_strategy::resume(ticket which, outcome got, time_point now) {
    return owner_ ? held_->resume(which, std::move(got), now) : step::failed(discovery_error::unexpected_answer);
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
