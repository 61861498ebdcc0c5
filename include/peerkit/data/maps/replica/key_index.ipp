// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/key_index.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_KEY_INDEX_IPP
#define PEERKIT_DATA_MAPS_REPLICA_KEY_INDEX_IPP

#include <peerkit/data/maps/replica/key_index.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL key_index::key_index() { branches_.emplace_back().leaves->insert(0, std::make_unique<leaf>()); }

PEERKIT_DECL std::size_t key_index::find_branch(record_key key) const noexcept {
    auto const begins_before = [&](branch const& candidate) {
        return !(key < static_cast<record_key>(candidate.lower));
    };
    auto const next = std::partition_point(branches_.begin(), branches_.end(), begins_before);
    return static_cast<std::size_t>(next - branches_.begin()) - 1;
}

PEERKIT_DECL void key_index::replace(stored_record const* before, stored_record const* after) {
    if (before == nullptr && after == nullptr) return;
    record_key const key = (before != nullptr ? before : after)->key();
    std::size_t const branch_index = find_branch(key), leaf_index = branches_[branch_index].leaves->floor_index(key);
    leaf& records = *branches_[branch_index].leaves->items[leaf_index];
    if (before == nullptr) {
        records.insert(records.lower_bound(key), after);
        if (records.size == leaf::capacity) split_leaf(branch_index, leaf_index);
        return;
    }
    // Scanning for the pointer avoids the cache misses of comparing keys.
    auto const index = static_cast<std::size_t>(std::ranges::find(records.items, before) - records.items.begin());
    records.items[index] = after;
    if (after == nullptr) records.erase(index);
    if (records.size == 0) remove_leaf(branch_index, leaf_index);
}

PEERKIT_DECL void key_index::assign(std::vector<stored_record const*> records) {
    std::vector<sort_entry> entries;
    entries.reserve(records.size());
    for (stored_record const* const stored : std::exchange(records, {})) {
        if (!stored->view().is_tombstone) entries.push_back({0, stored});
    }
    sort_by_key(entries, 0);

    *this = key_index{};
    constexpr std::size_t fill = leaf::capacity * 7 / 8;
    for (std::size_t first = 0; first < entries.size(); first += fill) {
        if (first != 0) {
            auto next = std::make_unique<leaf>();
            next->lower = separator(entries[first - 1].stored->key(), entries[first].stored->key());
            if (branches_.back().leaves->size == fill) branches_.push_back({next->lower});
            branches_.back().leaves->insert(branches_.back().leaves->size, std::move(next));
        }
        leaf& target = *branches_.back().leaves->items[branches_.back().leaves->size - 1];
        for (target.size = 0; target.size < std::min(fill, entries.size() - first); ++target.size)
            target.items[target.size] = entries[first + target.size].stored;
        target.prefix_size = std::string::npos; // so that `refresh_heads` computes them
    }
    for (std::size_t branch_index = 0; branch_index < branches_.size(); ++branch_index) {
        for (std::size_t leaf_index = 0; leaf_index < branches_[branch_index].leaves->size; ++leaf_index) {
            leaf const& target = *branches_[branch_index].leaves->items[leaf_index];
            for (std::size_t i = 0; i < target.size; ++i) target.items[i]->prefetch_key();
            refresh_heads(branch_index, leaf_index);
        }
    }
}

PEERKIT_DECL void key_index::sort_by_key(std::span<sort_entry> entries, std::size_t prefix_size) {
    constexpr std::size_t min_entries = 16, max_prefix_size = 128, prefetch_distance = 8, head_size = 7;
    if (entries.size() < min_entries || prefix_size > max_prefix_size) {
        std::ranges::sort(entries, {}, [](sort_entry const& entry) { return entry.stored->key(); });
        return;
    }
    for (std::size_t i = 0; i < entries.size(); ++i) {
        entries[std::min(i + prefetch_distance, entries.size() - 1)].stored->prefetch_key();
        entries[i].head = head_of(entries[i].stored->key(), prefix_size);
    }
    if (!std::ranges::is_sorted(entries, {}, &sort_entry::head)) std::ranges::sort(entries, {}, &sort_entry::head);
    for (std::size_t first = 0, last = 1; first < entries.size(); first = last++) {
        while (last < entries.size() && entries[last].head == entries[first].head) ++last;
        if (last - first > 1) sort_by_key(entries.subspan(first, last - first), prefix_size + head_size);
    }
}

PEERKIT_DECL key_index::bound key_index::separator(record_key below, record_key first) {
    return {std::string{first.text.substr(0, common_prefix_size(below, first) + 1)}, first.is_counter};
}

PEERKIT_DECL std::uint64_t key_index::head_of(record_key key, std::size_t prefix_size) noexcept {
    // Counters sort after values, so the top byte holds the key space and the other seven hold text.
    std::uint64_t head = key.is_counter ? 1 : 0;
    for (std::size_t i = prefix_size; i < prefix_size + 7; ++i)
        head = head << 8U | (i < key.text.size() ? static_cast<unsigned char>(key.text[i]) : 0U);
    return head;
}

PEERKIT_DECL std::size_t key_index::common_prefix_size(record_key left, record_key right) noexcept {
    if (left.is_counter != right.is_counter) return 0;
    return static_cast<std::size_t>(std::ranges::mismatch(left.text, right.text).in1 - left.text.begin());
}

PEERKIT_DECL void key_index::split_leaf(std::size_t branch_index, std::size_t leaf_index) {
    auto& leaves = *branches_[branch_index].leaves;
    leaf& lower = *leaves.items[leaf_index];
    auto upper = std::make_unique<leaf>();
    upper->lower = separator(lower.items[(leaf::capacity / 2) - 1]->key(), lower.items[leaf::capacity / 2]->key());
    lower.move_upper_half(*upper);
    leaves.insert(leaf_index + 1, std::move(upper));
    refresh_heads(branch_index, leaf_index);
    refresh_heads(branch_index, leaf_index + 1);
    if (leaves.size < leaf::capacity) return;
    // The new leaf has filled the branch, so split that too.
    branch sibling{leaves.items[leaf::capacity / 2]->lower};
    leaves.move_upper_half(*sibling.leaves);
    branches_.insert(branches_.begin() + static_cast<std::ptrdiff_t>(branch_index) + 1, std::move(sibling));
    refresh_heads(branch_index, 0);
    refresh_heads(branch_index + 1, 0);
}

PEERKIT_DECL void key_index::remove_leaf(std::size_t branch_index, std::size_t leaf_index) noexcept {
    auto& leaves = *branches_[branch_index].leaves;
    // The left neighbour inherits the key range, which may shorten its common prefix.
    if (leaf_index != 0) {
        leaves.erase(leaf_index);
        refresh_heads(branch_index, leaf_index - 1);
    }
    if (leaves.size != 1 || leaves.items[0]->size != 0 || branch_index == 0) return;
    branches_.erase(branches_.begin() + static_cast<std::ptrdiff_t>(branch_index));
    refresh_heads(branch_index - 1, branches_[branch_index - 1].leaves->size - 1);
}

PEERKIT_DECL void key_index::refresh_heads(std::size_t branch_index, std::size_t leaf_index) noexcept {
    auto& leaves = *branches_[branch_index].leaves;
    bound const* const next_branch = branch_index + 1 < branches_.size() ? &branches_[branch_index + 1].lower : nullptr;
    leaves.set_bounds(branches_[branch_index].lower, next_branch);
    leaves.items[leaf_index]->set_bounds(leaves.items[leaf_index]->lower, leaf_index + 1 < leaves.size
                                                                              ? &leaves.items[leaf_index + 1]->lower
                                                                              : next_branch);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
