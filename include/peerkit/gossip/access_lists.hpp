// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lists of nodes that may and may not be members, which a host can change while its node runs.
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

/// A list of allowed nodes and a list of banned ones. At first there is no list of allowed nodes, and every node is
/// allowed. A banned node is not admitted even if it is allowed as well. Changes have no effect on a node until you
/// pass the lists to its `set_access`.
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
    /// Removes the list of allowed nodes, so that every node is allowed.
    void allow_all() noexcept { allowed_.reset(); }
    /// Returns true if there is a list of allowed nodes.
    [[nodiscard]] bool is_restricted() const noexcept { return allowed_.has_value(); }
    /// Returns the allowed nodes in ascending order; nothing if every node is allowed.
    [[nodiscard]] PEERKIT_DECL std::span<node_id const> allowed() const noexcept;

    /// Replaces the list of banned nodes.
    PEERKIT_DECL void set_banned(std::vector<node_id> ids);
    /// Bans a node. Returns false if it was banned already.
    PEERKIT_DECL bool ban(node_id const& id);
    /// Lifts the ban of a node. Returns false if it was not banned.
    PEERKIT_DECL bool unban(node_id const& id) noexcept;
    /// Returns the banned nodes in ascending order.
    [[nodiscard]] std::span<node_id const> banned() const noexcept { return banned_; }

    /// Returns true if a node may be a member.
    [[nodiscard]] PEERKIT_DECL bool admits(node_id const& id) const noexcept;
    /// Returns true if no node with this short id may be a member. If two nodes have the same short id, a ban of one
    /// refuses both.
    [[nodiscard]] PEERKIT_DECL bool refuses(short_id key) const noexcept;
    /// Returns true if every node may be a member.
    [[nodiscard]] bool admits_all() const noexcept { return !allowed_ && banned_.empty(); }

    [[nodiscard]] friend bool operator==(access_lists const&, access_lists const&) = default;

private:
    std::optional<std::vector<node_id>> allowed_; ///< sorted, without repetitions
    std::vector<node_id> banned_;                 ///< the same
};

namespace detail {

[[nodiscard]] PEERKIT_DECL std::vector<node_id> sorted(std::vector<node_id> ids);

/// A short id is the beginning of an id, so the order of ids is that of their short ids, too.
[[nodiscard]] PEERKIT_DECL bool holds(std::vector<node_id> const& ids, short_id key) noexcept;

} // namespace detail

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/access_lists.ipp>
#endif

#endif
