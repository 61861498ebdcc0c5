// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The writes that a replica shows on top of its table until the root has sent them back.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_PENDING_WRITES_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_PENDING_WRITES_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/detail/node_table.hpp>
#include <peerkit/registry/node_query.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry_server/detail/queued_write.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// The writes that the replicated table does not have yet. They are shown on top of it, so that nodes that register
/// here find each other while the root does not answer. There is one entry for each node with a write in the queue, or
/// with a write that the root has accepted but not yet sent back. Not thread-safe.
class pending_writes {
public:
    struct entry {
        std::optional<node_row> row{}; ///< none: removed
        std::uint64_t write = 0;       ///< number of the node's last write
        std::uint64_t confirmed = 0;   ///< version of the root's state with this write; 0: the root has not accepted it
    };

    /// Returns the number of changes. It is part of the version that readers see.
    [[nodiscard]] std::uint64_t edits() const noexcept { return edits_; }
    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
    [[nodiscard]] PEERKIT_DECL entry const* find(node_id const& id) const noexcept;
    /// Returns the node as readers see it, or null.
    [[nodiscard]] PEERKIT_DECL node_row const* find_row(node_id const& id, node_table const& table) const noexcept;
    /// Returns whether another node has this name, as readers see it. Takes linear time.
    [[nodiscard]] PEERKIT_DECL bool taken(std::string_view domain, std::string_view name, node_id const& by,
                                          node_table const& table) const;

    PEERKIT_DECL void registered(std::uint64_t write, node_row row);
    PEERKIT_DECL void removed(std::uint64_t write, node_id const& id);
    /// The root has accepted the write.
    PEERKIT_DECL void confirm(queued_write const& write, lease_id const& lease, std::uint64_t version,
                              node_table const& table);
    /// The root has refused the write.
    PEERKIT_DECL void drop(queued_write const& write);
    /// The table has reached this version, so it contains all writes that the root confirmed up to there. After a
    /// change of the epoch all confirmed writes count as contained, because versions of different epochs cannot be
    /// compared.
    PEERKIT_DECL void arrived(std::uint64_t version, bool other_epoch);

    /// Returns the same as `node_table::list`, with these writes.
    [[nodiscard]] PEERKIT_DECL node_listing list(node_query const& query, node_table const& table) const;

private:
    std::map<node_id, entry> entries_;
    std::uint64_t edits_ = 0;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/pending_writes.ipp>
#endif

#endif
