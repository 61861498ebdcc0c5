// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/record_tree.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_RECORD_TREE_IPP
#define PEERKIT_DATA_MAPS_REPLICA_RECORD_TREE_IPP

#include <peerkit/data/maps/replica/record_tree.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL stored_record::pointer record_tree::replace(std::uint64_t hash, stored_record const* before,
                                                         stored_record::pointer after) {
    // Unsigned wraparound lets the same addition handle removals.
    range_summary const delta{(after ? after->view().id() : 0) - (before != nullptr ? before->view().id() : 0),
                              std::uint64_t{after != nullptr} - std::uint64_t{before != nullptr}};
    tree_node* node = &root_;
    unsigned depth = 0;
    for (;; ++depth) {
        node->total.add(delta);
        // Collapse well below the split size, so that a subtree does not flip between the two forms.
        if (node->children && node->total.count <= max_leaf_size / 4) {
            gather_slots(*node, node->slots);
            node->children.reset();
        }
        if (!node->children) break;
        node = &(*node->children)[child_index(hash, depth)];
    }

    if (before == nullptr) {
        if (node->slots.size() == node->slots.capacity()) node->slots.reserve(node->slots.size() + leaf_growth);
        node->slots.insert(std::ranges::upper_bound(node->slots, hash, {}, &slot::hash), {hash, std::move(after)});
        if (node->slots.size() > max_leaf_size && depth < max_depth) split(*node, depth);
        return nullptr;
    }
    auto const found =
        std::ranges::find_if(node->slots, [&](slot const& entry) { return entry.stored.get() == before; });
    stored_record::pointer replaced = std::exchange(found->stored, std::move(after));
    if (!found->stored) node->slots.erase(found);
    return replaced;
}

PEERKIT_DECL std::vector<stored_record const*> record_tree::all() const {
    std::vector<stored_record const*> records;
    records.reserve(static_cast<std::size_t>(root_.total.count));
    auto add = [&](slot const& entry) {
        records.push_back(entry.stored.get());
        return true;
    };
    for_each(root_, {}, {}, add);
    return records;
}

PEERKIT_DECL wire::detail::subrange_sums record_tree::subrange_sums(hash_range range) const noexcept {
    wire::detail::subrange_sums sums{};
    for (std::size_t i = 0; i < fanout; ++i) sums[i] = summary(range.subrange(i)).sum;
    return sums;
}

PEERKIT_DECL range_summary record_tree::summary(tree_node const& node, hash_range bounds, hash_range range) noexcept {
    if (bounds.last < range.first || bounds.first > range.last) return {};
    if (bounds.first >= range.first && bounds.last <= range.last) return node.total;
    range_summary total;
    for (std::size_t i = 0; node.children && i < fanout; ++i)
        total.add(summary((*node.children)[i], bounds.subrange(i), range));
    for (slot const& entry : node.slots) {
        if (range.contains(entry.hash)) total.add({entry.stored->view().id(), 1});
    }
    return total;
}

PEERKIT_DECL bool record_tree::dismantle(tree_node& node, std::size_t& budget) noexcept {
    if (budget == 0) return false;
    for (std::size_t i = 0; node.children && i < fanout; ++i) {
        if (!dismantle((*node.children)[i], budget)) return false;
    }
    budget -= std::min(budget, node.slots.size());
    node = {};
    return true;
}

PEERKIT_DECL void record_tree::split(tree_node& leaf, unsigned depth) {
    leaf.children = std::make_unique<std::array<tree_node, fanout>>();
    for (slot& entry : std::exchange(leaf.slots, {})) {
        tree_node& child = (*leaf.children)[child_index(entry.hash, depth)];
        child.total.add({entry.stored->view().id(), 1});
        if (child.slots.empty()) child.slots.reserve(leaf_growth);
        child.slots.push_back(std::move(entry));
    }
}

PEERKIT_DECL void record_tree::gather_slots(tree_node& parent, std::vector<slot>& target) {
    for (tree_node& child : *parent.children) {
        if (child.children) gather_slots(child, target);
        for (slot& entry : child.slots) target.push_back(std::move(entry));
    }
}

PEERKIT_DECL std::string_view record_tree::check_subtree(tree_node const& node, hash_range bounds) {
    range_summary expected;
    for (std::size_t i = 0; node.children && i < fanout; ++i) {
        if (auto const broken = check_subtree((*node.children)[i], bounds.subrange(i)); !broken.empty()) return broken;
        expected.add((*node.children)[i].total);
    }
    for (slot const& entry : node.slots) {
        if (node.children || !bounds.contains(entry.hash)) return "a record is misplaced in the hash trie";
        bounds.first = entry.hash; // also checks the order within the leaf
        expected.add({entry.stored->view().id(), 1});
    }
    if (expected.sum != node.total.sum || expected.count != node.total.count)
        return "a range digest does not match its records";
    return {};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
