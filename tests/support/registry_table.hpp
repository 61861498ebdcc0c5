// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks the indexes of a registry's table, and copies its changes for another table.
#ifndef PEERKIT_TESTS_SUPPORT_REGISTRY_TABLE_HPP
#define PEERKIT_TESTS_SUPPORT_REGISTRY_TABLE_HPP

#include <peerkit/registry/change.hpp>
#include <peerkit/registry/detail/node_table.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Contradictions that `check_invariants` can find.
enum class table_fault : std::uint8_t {
    none = 0,
    wrong_id,            ///< a row is stored under another id than that of its announcement
    too_many_rows,       ///< more than `max_rows`
    too_many_removals,   ///< more than `max_removals`
    version_not_indexed, ///< a row cannot be found by its version
    version_index_size,  ///< there are versions without a row
    version_ahead,       ///< a row or tombstone is newer than the table
    name_not_indexed,    ///< a row cannot be found by its name
    name_index_wrong,    ///< a name leads to no row, or to a row with another name
    removal_below_floor, ///< a tombstone is older than the table claims to remember
    removed_and_present, ///< a node has a row and a tombstone
    removal_index,       ///< a tombstone cannot be found by its id or name
    wrong_hash,          ///< the hash does not match the rows
    wrong_online_count,  ///< `online()` does not match the rows
};

struct node_table_audit {
    [[nodiscard]] static table_fault first_fault(node_table const& table) {
        if (table.rows_.size() > table.caps_.max_rows) return table_fault::too_many_rows;
        if (table.removed_.size() > table.caps_.max_removals) return table_fault::too_many_removals;
        std::uint64_t sum = 0;
        std::size_t online = 0;
        for (auto const& [id, held] : table.rows_) {
            node_row const& row = held.row;
            if (row.id != id || row.view().id() != id) return table_fault::wrong_id;
            if (row.version > table.version_) return table_fault::version_ahead;
            auto const version = table.versions_.find(row.version);
            if (version == table.versions_.end() || version->second->first != id)
                return table_fault::version_not_indexed;
            if (table.names_.count(node_table::name_of(row)) == 0) return table_fault::name_not_indexed;
            if (table.removed_ids_.count(id) != 0) return table_fault::removed_and_present;
            sum += row.content_hash();
            if (row.status == node_status::online) ++online;
        }
        if (online != table.online()) return table_fault::wrong_online_count;
        if (table.versions_.size() != table.rows_.size()) return table_fault::version_index_size;
        for (auto const at : table.names_) {
            auto const held = table.rows_.find(at->first);
            if (held == table.rows_.end() || held != at) return table_fault::name_index_wrong;
        }
        if (!std::is_sorted(table.names_.begin(), table.names_.end(), node_table::by_name{}))
            return table_fault::name_index_wrong;
        for (auto const& [key, version] : table.removed_names_) {
            auto const at = table.removed_.find(version);
            if (at == table.removed_.end() ||
                node_table::name_key(at->second.gone.domain, at->second.gone.name) != key) {
                return table_fault::removal_index;
            }
        }
        for (auto const& [version, held] : table.removed_) {
            if (version <= table.floor_) return table_fault::removal_below_floor;
            if (version > table.version_) return table_fault::version_ahead;
            auto const at = table.removed_ids_.find(held.gone.id);
            if (at == table.removed_ids_.end() || at->second != version) return table_fault::removal_index;
        }
        if (table.removed_.size() != table.removed_ids_.size()) return table_fault::removal_index;
        return sum == table.hash_ ? table_fault::none : table_fault::wrong_hash;
    }
};

/// Returns the first contradiction in the table, or `none`.
[[nodiscard]] inline table_fault check_invariants(node_table const& table) {
    return node_table_audit::first_fault(table);
}

/// Returns a copy of the changes, as a replica receives them.
[[nodiscard]] inline change_page to_page(change_view const& view) {
    change_page page{view.epoch, view.since, view.to, view.base, view.more, view.hash, {}, {}, {}};
    for (auto const* const row : view.rows) page.rows.push_back(*row);
    for (auto const* const gone : view.removed) page.removed.push_back(*gone);
    return page;
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
