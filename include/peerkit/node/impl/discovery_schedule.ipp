// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/discovery_schedule.hpp.
#ifndef PEERKIT_NODE_IMPL_DISCOVERY_SCHEDULE_IPP
#define PEERKIT_NODE_IMPL_DISCOVERY_SCHEDULE_IPP

#include <peerkit/node/discovery_schedule.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL void discovery_clock::hint(time_point now) noexcept {
    time_point const at = begun_ == never ? now : std::max(now, saturating_add(begun_, numbers_.hint_gap));
    if (running_)
        hinted_ = std::min(hinted_, at);
    else
        next_ = std::min(next_, at);
}

PEERKIT_DECL bool discovery_clock::begin(time_point now) noexcept {
    if (running_ || next_ > now) return false;
    running_ = true;
    begun_ = now;
    hinted_ = never;
    return true;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
