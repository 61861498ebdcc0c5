// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/pending_writes.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_PENDING_WRITES_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_PENDING_WRITES_IPP

#include <peerkit/registry_server/detail/pending_writes.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL pending_writes::entry const* pending_writes::find(node_id const& id) const noexcept {
    auto const at = entries_.find(id);
    return at != entries_.end() ? &at->second : nullptr;
}

PEERKIT_DECL node_row const* pending_writes::find_row(node_id const& id, node_table const& table) const noexcept {
    entry const* const laid = find(id);
    if (laid == nullptr) return table.find(id);
    return laid->row ? &*laid->row : nullptr;
}

PEERKIT_DECL bool pending_writes::taken(std::string_view domain, std::string_view name, node_id const& by,
                                        node_table const& table) const {
    for (auto const& [id, laid] : entries_) {
        if (id != by && laid.row && laid.row->domain == domain && laid.row->name() == name) return true;
    }
    node_row const* const holder = table.find_name(domain, name);
    return holder != nullptr && holder->id != by && find(holder->id) == nullptr;
}

PEERKIT_DECL void pending_writes::registered(std::uint64_t write, node_row row) {
    ++edits_;
    node_id const id = row.id;
    entries_[id] = {std::move(row), write, 0};
}

PEERKIT_DECL void pending_writes::removed(std::uint64_t write, node_id const& id) {
    ++edits_;
    entries_[id] = {std::nullopt, write, 0};
}

PEERKIT_DECL void pending_writes::confirm(queued_write const& write, lease_id const& lease, std::uint64_t version,
                                          node_table const& table) {
    auto const at = entries_.find(write.id());
    if (at == entries_.end() || at->second.write != write.number) return;
    if (version <= table.version()) return drop(write);
    at->second.confirmed = version;
    if (at->second.row) at->second.row->lease = lease;
}

PEERKIT_DECL void pending_writes::drop(queued_write const& write) {
    auto const at = entries_.find(write.id());
    if (at == entries_.end() || at->second.write != write.number) return;
    entries_.erase(at);
    ++edits_;
}

PEERKIT_DECL void pending_writes::arrived(std::uint64_t version, bool other_epoch) {
    std::erase_if(entries_, [&](auto const& one) {
        return one.second.confirmed != 0 && (other_epoch || one.second.confirmed <= version);
    });
}

PEERKIT_DECL node_listing pending_writes::list(node_query const& query, node_table const& table) const {
    if (entries_.empty()) return table.list(query);
    node_listing page;
    auto laid = query.after ? entries_.upper_bound(*query.after) : entries_.begin();
    bool full = false;
    table.for_each_behind(query.after, [&](node_row const& row) {
        for (; !full && laid != entries_.end() && laid->first < row.id; ++laid) {
            full = laid->second.row && !page.offer(*laid->second.row, query);
        }
        if (full) return false;
        if (laid != entries_.end() && laid->first == row.id) return true; // the entry replaces it
        full = !page.offer(row, query);
        return !full;
    });
    for (; !full && laid != entries_.end(); ++laid) full = laid->second.row && !page.offer(*laid->second.row, query);
    return page;
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
