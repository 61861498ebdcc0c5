// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An ordered index of a replica's keys, for prefix scans.
#ifndef PEERKIT_DATA_MAPS_REPLICA_KEY_INDEX_HPP
#define PEERKIT_DATA_MAPS_REPLICA_KEY_INDEX_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/stored_record.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A three-level B+ tree with prefix truncation: a sorted vector of branches, their leaves, and pointers to records.
/// The top level fits in the CPU cache even with millions of keys. Nodes split when full and are removed when empty;
/// they are never rebalanced.
class key_index {
public:
    PEERKIT_DECL key_index();

    /// Replaces `before` with `after`, which has the same key. A null `before` inserts, and a null `after` erases.
    PEERKIT_DECL void replace(stored_record const* before, stored_record const* after);

    /// Replaces the contents with these records, except for tombstones. It is much faster than inserting them in turn.
    PEERKIT_DECL void assign(std::vector<stored_record const*> records);

    /// Iterates over the records in key order. Any change to the index invalidates it.
    class cursor {
    public:
        /// Starts at the first record that is not less than `first`.
        cursor(key_index const& index, record_key first) noexcept : index_{&index}, branch_{index.find_branch(first)} {
            auto const& leaves = *index.branches_[branch_].leaves;
            if (leaves.size > 1) leaf_ = leaves.floor_index(first); // saves cache misses in a small partition
            record_ = leaves.items[leaf_]->lower_bound(first);
        }
        /// Returns the next record, or null at the end.
        [[nodiscard]] stored_record const* next() noexcept {
            for (; branch_ < index_->branches_.size(); ++branch_, leaf_ = 0) {
                for (auto const& leaves = *index_->branches_[branch_].leaves; leaf_ < leaves.size;
                     ++leaf_, record_ = 0) {
                    if (record_ < leaves.items[leaf_]->size) return leaves.items[leaf_]->items[record_++];
                }
            }
            return nullptr;
        }

    private:
        key_index const* index_;
        std::size_t branch_, leaf_ = 0, record_ = 0;
    };

    /// Calls `visit(record)` in key order, starting at `first`, until it returns false.
    template <typename Visit>
    void for_each(record_key first, Visit&& visit) const {
        cursor position{*this, first};
        for (auto const* stored = position.next(); stored != nullptr && visit(stored->view());)
            stored = position.next();
    }

    /// @see replica::dismantle
    bool dismantle(std::size_t& budget) noexcept {
        for (; !branches_.empty() && budget != 0; branches_.pop_back())
            budget -= std::min(budget, branches_.back().leaves->size);
        return branches_.empty();
    }

private:
    /// A separator key: the inclusive lower bound of a leaf or branch.
    struct bound {
        std::string text{};
        bool is_counter = false;

        operator record_key() const noexcept { return {text, is_counter}; } // NOLINT(*-explicit-*)
    };

    /// Pointers sorted by their targets' `key()`. Each has a *head*, an abbreviated key taken from the bytes after the
    /// node's common prefix, so a search follows a pointer only to break a tie.
    template <typename Pointer>
    struct sorted_node {
        static constexpr std::size_t capacity = 64;

        std::size_t size = 0;
        std::size_t prefix_size = 0; ///< the bytes common to all keys within the node's bounds
        std::array<std::uint64_t, capacity> heads{};
        std::array<Pointer, capacity> items{};

        /// The index of the first item that is not less than `key`.
        [[nodiscard]] std::size_t lower_bound(record_key key) const noexcept {
            prefetch(this, this + 1);
            std::uint64_t const head = head_of(key, prefix_size);
            auto const is_below = [&](std::uint64_t const& other) {
                return other != head ? other < head
                                     : items[static_cast<std::size_t>(&other - heads.data())]->key() < key;
            };
            return static_cast<std::size_t>(std::partition_point(heads.data(), heads.data() + size, is_below) -
                                            heads.data());
        }
        /// The index of the last item that is not greater than `key`. There must be one.
        [[nodiscard]] std::size_t floor_index(record_key key) const noexcept {
            std::size_t const index = lower_bound(key);
            return index < size && heads[index] == head_of(key, prefix_size) && !(key < items[index]->key())
                       ? index
                       : index - 1;
        }
        void insert(std::size_t index, Pointer item) noexcept {
            std::move_backward(heads.data() + index, heads.data() + size, heads.data() + size + 1);
            std::move_backward(items.data() + index, items.data() + size, items.data() + size + 1);
            heads[index] = head_of(item->key(), prefix_size);
            items[index] = std::move(item);
            ++size;
        }
        void erase(std::size_t index) noexcept {
            std::move(heads.data() + index + 1, heads.data() + size, heads.data() + index);
            std::move(items.data() + index + 1, items.data() + size, items.data() + index);
            items[--size] = nullptr;
        }
        void move_upper_half(sorted_node& target) noexcept {
            std::move(heads.data() + size / 2, heads.data() + size, target.heads.data());
            std::move(items.data() + size / 2, items.data() + size, target.items.data());
            target.prefix_size = prefix_size;
            target.size = size - size / 2;
            size /= 2;
        }
        /// Recomputes the heads if the common prefix has changed. `upper` is null for the rightmost node.
        void set_bounds(record_key lower, bound const* upper) noexcept {
            std::size_t const old_prefix_size =
                std::exchange(prefix_size, upper == nullptr ? 0 : common_prefix_size(lower, *upper));
            for (std::size_t i = 0; i < size && prefix_size != old_prefix_size; ++i)
                heads[i] = head_of(items[i]->key(), prefix_size);
        }
    };
    struct leaf : sorted_node<stored_record const*> {
        bound lower{};

        [[nodiscard]] record_key key() const noexcept { return lower; }
    };
    /// The first leaf has the same lower bound as its branch, and is kept even when empty.
    struct branch {
        bound lower{};
        std::unique_ptr<sorted_node<std::unique_ptr<leaf>>> leaves =
            std::make_unique<sorted_node<std::unique_ptr<leaf>>>();
    };

    struct sort_entry {
        std::uint64_t head;
        stored_record const* stored;
    };

    /// An MSD radix sort on heads, which reads each record once per seven bytes of common prefix.
    PEERKIT_DECL static void sort_by_key(std::span<sort_entry> entries, std::size_t prefix_size);
    /// The shortest key that is above `below` and not above `first`. It usually fits in the string's inline buffer.
    [[nodiscard]] PEERKIT_DECL static bound separator(record_key below, record_key first);
    /// Preserves the order of keys that share `prefix_size` bytes, though different keys may have equal heads.
    [[nodiscard]] PEERKIT_DECL static std::uint64_t head_of(record_key key, std::size_t prefix_size) noexcept;
    [[nodiscard]] PEERKIT_DECL static std::size_t common_prefix_size(record_key left, record_key right) noexcept;
    [[nodiscard]] PEERKIT_DECL std::size_t find_branch(record_key key) const noexcept;
    PEERKIT_DECL void split_leaf(std::size_t branch_index, std::size_t leaf_index);
    PEERKIT_DECL void remove_leaf(std::size_t branch_index, std::size_t leaf_index) noexcept;
    /// Must be called when the upper bound of a leaf or of its branch changes.
    PEERKIT_DECL void refresh_heads(std::size_t branch_index, std::size_t leaf_index) noexcept;

    std::vector<branch> branches_; ///< the first is never removed
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/key_index.ipp>
#endif

#endif
