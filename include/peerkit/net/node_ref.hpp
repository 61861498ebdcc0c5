// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A reference to a node that stays valid when the node is moved.
#ifndef PEERKIT_NET_NODE_REF_HPP
#define PEERKIT_NET_NODE_REF_HPP

#include <peerkit/detail/config.hpp>

#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_base;

/// A non-owning reference to a node, from `node_base::ref`. It follows the node when that is moved, and becomes empty
/// when the node is destroyed or overwritten by assignment. Dereference it only on the node's executor.
/// @par Example
/// @code
/// net::node_ref const ref = node.ref();
/// if (ref) log(ref->self().name);
/// @endcode
class node_ref {
public:
    /// Constructs an empty reference.
    node_ref() noexcept = default;

    /// Returns whether the node still exists. It may have stopped.
    [[nodiscard]] explicit operator bool() const noexcept { return location_ && *location_ != nullptr; }
    /// Accesses the node, which must exist.
    /// @{
    [[nodiscard]] node_base& operator*() const noexcept { return **location_; }
    [[nodiscard]] node_base* operator->() const noexcept { return *location_; }
    /// @}

private:
    friend class node_base;

    explicit node_ref(std::shared_ptr<node_base* const> location) noexcept : location_{std::move(location)} {}

    std::shared_ptr<node_base* const> location_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
