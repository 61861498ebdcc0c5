// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A replica's records, indexed by key hash, with a digest for every range of hashes.
#ifndef PEERKIT_DATA_MAPS_REPLICA_RECORD_TREE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_RECORD_TREE_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/stored_record.hpp>
#include <peerkit/data/maps/replica_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

using wire::detail::hash_range;

/// The sum of the record ids in a range, and their number. Replicas treat equal sums as equal contents; the digest is
/// not cryptographic.
struct range_summary {
    std::uint64_t sum = 0;
    std::uint64_t count = 0;

    void add(range_summary other) noexcept {
        sum += other.sum;
        count += other.count;
    }
};

/// A hash trie that owns the records and consumes four bits per level. Every node holds the summary of its subtree, as
/// in a Merkle tree, but sums can be updated without reading the siblings. The trie grows one leaf at a time, so it
/// never pauses to rehash.
class record_tree {
public:
    /// Starts loading the leaf of a hash into the CPU cache.
    void prefetch_leaf(std::uint64_t hash) const noexcept {
        std::vector<slot> const& slots = leaf_of(hash).slots;
        if (!slots.empty()) prefetch(slots.data(), slots.data() + slots.size());
    }

    [[nodiscard]] stored_record const* find(std::uint64_t hash, record_key key) const noexcept {
        for (slot const& entry : leaf_of(hash).slots) {
            if (entry.hash == hash && entry.stored->key() == key) return entry.stored.get();
        }
        return nullptr;
    }
    /// Replaces `before` with `after` and returns the old record. A null `before` inserts, and a null `after` erases.
    PEERKIT_DECL stored_record::pointer replace(std::uint64_t hash, stored_record const* before,
                                                stored_record::pointer after);

    [[nodiscard]] range_summary summary(hash_range range = {}) const noexcept { return summary(root_, {}, range); }
    [[nodiscard]] PEERKIT_DECL wire::detail::subrange_sums subrange_sums(hash_range range) const noexcept;
    /// Calls `visit(hash, record)` in hash order. Stops and returns false as soon as `visit` does.
    template <typename Visit>
    bool for_each(hash_range range, Visit&& visit) const {
        auto visit_slot = [&](slot const& entry) { return visit(entry.hash, entry.stored->view()); };
        return for_each(root_, {}, range, visit_slot);
    }
    [[nodiscard]] PEERKIT_DECL std::vector<stored_record const*> all() const;

    /// @see replica::dismantle
    bool dismantle(std::size_t& budget) noexcept { return dismantle(root_, budget); }

    [[nodiscard]] std::string_view check_invariants() const { return check_subtree(root_, {}); }

private:
    static constexpr std::size_t fanout = hash_range::fanout;
    static constexpr std::size_t max_leaf_size = 48;
    /// Leaves at this depth grow without splitting.
    static constexpr unsigned max_depth = 14;
    /// Leaves grow by this many slots, because doubling would waste memory.
    static constexpr std::size_t leaf_growth = 6;

    struct slot {
        std::uint64_t hash;
        stored_record::pointer stored;
    };
    struct tree_node {
        range_summary total{};
        std::vector<slot> slots{}; ///< leaves only; sorted by hash
        std::unique_ptr<std::array<tree_node, fanout>> children{};
    };

    [[nodiscard]] static std::size_t child_index(std::uint64_t hash, unsigned depth) noexcept {
        return static_cast<std::size_t>(hash >> (60 - 4 * depth)) % fanout;
    }
    [[nodiscard]] tree_node const& leaf_of(std::uint64_t hash) const noexcept {
        tree_node const* node = &root_;
        for (unsigned depth = 0; node->children; ++depth) node = &(*node->children)[child_index(hash, depth)];
        return *node;
    }

    template <typename Visit>
    static bool for_each(tree_node const& node, hash_range bounds, hash_range range, Visit& visit) {
        if (bounds.last < range.first || bounds.first > range.last) return true;
        for (std::size_t i = 0; node.children && i < fanout; ++i) {
            if (!for_each((*node.children)[i], bounds.subrange(i), range, visit)) return false;
        }
        return std::ranges::all_of(node.slots,
                                   [&](slot const& entry) { return !range.contains(entry.hash) || visit(entry); });
    }
    [[nodiscard]] PEERKIT_DECL static range_summary summary(tree_node const& node, hash_range bounds,
                                                            hash_range range) noexcept;
    PEERKIT_DECL static bool dismantle(tree_node& node, std::size_t& budget) noexcept;
    PEERKIT_DECL static void split(tree_node& leaf, unsigned depth);
    PEERKIT_DECL static void gather_slots(tree_node& parent, std::vector<slot>& target);
    [[nodiscard]] PEERKIT_DECL static std::string_view check_subtree(tree_node const& node, hash_range bounds);

    tree_node root_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/record_tree.ipp>
#endif

#endif
