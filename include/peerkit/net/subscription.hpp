// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An RAII handle for a pub/sub subscription or a map watcher.
#ifndef PEERKIT_NET_SUBSCRIPTION_HPP
#define PEERKIT_NET_SUBSCRIPTION_HPP

#include <peerkit/detail/config.hpp>

#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Keeps a handler registered until it is destroyed or reset. It may outlive the object that returned it.
///
/// @par Thread safety
/// Destroy, reset or assign to it on the node's executor. One from a `thread_` wrapper may end on any thread, which
/// then waits for a running handler to return, unless it is that handler's thread or the node's.
/// @par Example
/// @code
/// auto sessions = net::or_throw(net::replicated_map::open(node, "sessions"));
/// net::subscription watcher = sessions.watch("user/", [](net::map_change const& change) { log(change.key); });
/// watcher.reset();
/// @endcode
class [[nodiscard]] subscription {
public:
    /// Constructs an empty subscription.
    subscription() noexcept = default;
    /// Constructs a subscription that calls `unsubscribe` exactly once, when it ends.
    explicit subscription(std::function<void()> unsubscribe) noexcept : unsubscribe_{std::move(unsubscribe)} {}
    /// Transfers the registration and leaves `other` empty. Assignment ends the subscription that it replaces.
    /// @{
    subscription(subscription&& other) noexcept : unsubscribe_{std::exchange(other.unsubscribe_, nullptr)} {}
    subscription& operator=(subscription&& other) noexcept {
        subscription const replaced{std::exchange(unsubscribe_, std::exchange(other.unsubscribe_, nullptr))};
        return *this;
    }
    /// @}
    ~subscription() { reset(); }

    /// Unregisters the handler. Does nothing if the subscription is empty.
    void reset() {
        if (unsubscribe_) std::exchange(unsubscribe_, nullptr)();
    }

private:
    std::function<void()> unsubscribe_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
