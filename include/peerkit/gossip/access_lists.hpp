// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The allow list and ban list, which an application can change while its node runs.
#ifndef PEERKIT_GOSSIP_ACCESS_LISTS_HPP
#define PEERKIT_GOSSIP_ACCESS_LISTS_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// An allow list and a ban list. By default there is no allow list, so every node is allowed. A ban overrides the allow
/// list. Changes take effect when you pass the lists to a node's `set_access`.
///
/// @par Example
/// @code
/// gossip::access_lists lists = node.access();
/// lists.allow_only({db1, db2});
/// auto ok = node.set_access(std::move(lists));
/// @endcode
class access_lists {
public:
    /// Allows only these nodes. An empty list allows none.
    PEERKIT_DECL void allow_only(std::vector<node_id> ids);
    /// Returns true if there is an allow list.
    [[nodiscard]] bool is_restricted() const noexcept { return allowed_.has_value(); }
    /// Returns the allow list in ascending order, or an empty span if there is none.
    [[nodiscard]] PEERKIT_DECL std::span<node_id const> allowed() const noexcept;

    /// Replaces the ban list.
    PEERKIT_DECL void set_banned(std::vector<node_id> ids);
    /// Bans a node. Returns false if it was already banned.
    PEERKIT_DECL bool ban(node_id const& id);
    /// Lifts a ban. Returns false if the node was not banned.
    PEERKIT_DECL bool unban(node_id const& id) noexcept;
    /// Returns the banned nodes in ascending order.
    [[nodiscard]] std::span<node_id const> banned() const noexcept { return banned_; }

    /// Returns true if a node may be a member.
    [[nodiscard]] PEERKIT_DECL bool admits(node_id const& id) const noexcept;
    /// Returns true if no node with this short id may be a member. If two nodes share a short id, banning one
    /// refuses both.
    [[nodiscard]] PEERKIT_DECL bool refuses(short_id key) const noexcept;
    /// Returns true if every node may be a member.
    [[nodiscard]] bool admits_all() const noexcept { return !allowed_ && banned_.empty(); }

    [[nodiscard]] friend bool operator==(access_lists const&, access_lists const&) = default;

private:
    std::optional<std::vector<node_id>> allowed_; ///< sorted and unique
    std::vector<node_id> banned_;                 ///< sorted and unique
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/access_lists.ipp>
#endif

#endif
