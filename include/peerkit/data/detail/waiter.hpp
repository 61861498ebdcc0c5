// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An application's call, as a state machine sees it.
#ifndef PEERKIT_DATA_DETAIL_WAITER_HPP
#define PEERKIT_DATA_DETAIL_WAITER_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// An operation that the application is waiting for, and may cancel.
template <typename T>
struct waiter {
    std::function<void(result<T>)> done{};
    std::function<bool()> is_wanted{};

    [[nodiscard]] bool is_pending() const { return done && (!is_wanted || is_wanted()); }
    void complete(result<T> outcome) { std::exchange(*this, {}).done(std::move(outcome)); }
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
