// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps a handler of topics or of a map for as long as it exists.
#ifndef PEERKIT_NET_SUBSCRIPTION_HPP
#define PEERKIT_NET_SUBSCRIPTION_HPP

#include <peerkit/detail/config.hpp>

#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Destroy it to end the calls of its handler, on the executor or thread on which they are made. It may outlive what
/// has made it.
/// @par Example
/// @code
/// auto sessions = net::or_throw(net::replicated_map::open(node, "sessions"));
/// net::subscription watcher = sessions.watch("user/", [](net::map_change const& change) { log(change.key); });
/// watcher.reset();
/// @endcode
class [[nodiscard]] subscription {
public:
    /// Makes one without a handler.
    subscription() noexcept = default;
    /// Makes one that calls `end` once, when it ends.
    explicit subscription(std::function<void()> end) noexcept : end_{std::move(end)} {}
    /// Takes over the handler of another one. Assignment first ends this one.
    /// @{
    subscription(subscription&& from) noexcept : end_{std::exchange(from.end_, nullptr)} {}
    subscription& operator=(subscription&& from) noexcept {
        subscription const before{std::exchange(end_, std::exchange(from.end_, nullptr))};
        return *this;
    }
    /// @}
    ~subscription() { reset(); }

    /// Ends it now.
    void reset() {
        if (end_) std::exchange(end_, nullptr)();
    }

private:
    std::function<void()> end_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
