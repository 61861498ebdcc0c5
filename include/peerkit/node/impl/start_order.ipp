// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/start_order.hpp.
#ifndef PEERKIT_NODE_IMPL_START_ORDER_IPP
#define PEERKIT_NODE_IMPL_START_ORDER_IPP

#include <peerkit/node/start_order.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL void start_order::begin(time_point now, bool has_store) noexcept {
    step_ = start_step::discovering;
    kept_ = !has_store;
    discovery_until_ = saturating_add(now, discovery_patience);
    store_until_ = saturating_add(now, store_patience);
}

PEERKIT_DECL void start_order::announced() noexcept {
    if (step_ == start_step::announcing) step_ = start_step::done;
}

PEERKIT_DECL std::optional<start_step> start_order::next(time_point now) noexcept {
    switch (step_) {
    case start_step::discovering:
        if (!discovered_ && now < discovery_until_) return std::nullopt;
        return step_ = start_step::recalling;
    case start_step::recalling: step_ = start_step::keeping; [[fallthrough]];
    case start_step::keeping:
        if (!kept_ && now < store_until_) return std::nullopt;
        return step_ = start_step::listening;
    case start_step::listening: return step_ = start_step::announcing;
    default: return std::nullopt;
    }
}

PEERKIT_DECL time_point start_order::deadline() const noexcept {
    switch (step_) {
    case start_step::discovering: return discovery_until_;
    case start_step::keeping: return store_until_;
    default: return never;
    }
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
