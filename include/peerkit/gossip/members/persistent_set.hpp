// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A sorted set whose copies share everything that has not changed.
#ifndef PEERKIT_GOSSIP_MEMBERS_PERSISTENT_SET_HPP
#define PEERKIT_GOSSIP_MEMBERS_PERSISTENT_SET_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/edition.hpp>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// A B+ tree with path copying and order statistics: elements are addressed by their rank, so a range is counted or
/// sampled without being read. A copy costs one pointer, and may be read on another thread while the original changes.
///
/// A branch's `first` is always an element of the set, so elements may point to data that dies once they are erased.
template <typename T, std::size_t LeafSize = 128, std::size_t Fanout = 16>
class persistent_set {
public:
    [[nodiscard]] std::size_t size() const noexcept { return root_.size; }

    /// Returns the number of leading elements for which `is_before` holds, like `std::partition_point`.
    template <typename Predicate>
    [[nodiscard]] std::size_t rank(Predicate const& is_before) const noexcept {
        if (size() == 0) return 0;
        std::size_t skipped = 0;
        node const* at = root_.child.get();
        while (!at->branches.empty()) {
            auto const next = descent(at->branches, is_before);
            for (auto left = at->branches.begin(); left != next; ++left) skipped += left->size;
            at = next->child.get();
        }
        return skipped +
               static_cast<std::size_t>(std::ranges::partition_point(at->items, is_before) - at->items.begin());
    }
    /// @param rank less than `size()`
    [[nodiscard]] T const& operator[](std::size_t rank) const noexcept {
        node const* at = root_.child.get();
        while (!at->branches.empty()) {
            auto next = at->branches.begin();
            for (; rank >= next->size; ++next) rank -= next->size;
            at = next->child.get();
        }
        return at->items[rank];
    }
    /// Calls `f(T const&)` for the ranks from `first` up to `last`, which is excluded.
    template <typename F>
    void for_each(std::size_t first, std::size_t last, F const& f) const {
        if (first < last) visit(*root_.child, first, last, f);
    }

    /// The element must not be in the set.
    void insert(T const& value, edition batch) {
        change(value, batch, [&](std::vector<T>& items) {
            items.reserve(items.size() + 1); // most leaves are never changed again
            items.insert(std::upper_bound(items.begin(), items.end(), value), value);
        });
    }
    /// The element must be in the set.
    void erase(T const& value, edition batch) {
        change(value, batch,
               [&](std::vector<T>& items) { items.erase(std::lower_bound(items.begin(), items.end(), value)); });
    }

private:
    static_assert(LeafSize >= 8 && Fanout >= 8, "a node that is not underfull needs two elements");

    struct node;
    struct branch {
        T first{};
        std::size_t size = 0;
        std::shared_ptr<node> child{};
    };
    /// Has either items or branches.
    struct node {
        edition made_in{};
        std::vector<T> items;
        std::vector<branch> branches;

        [[nodiscard]] bool is_overfull() const noexcept { return items.size() > LeafSize || branches.size() > Fanout; }
        [[nodiscard]] bool is_underfull() const noexcept {
            return items.size() < LeafSize / 4 && branches.size() < Fanout / 4;
        }
    };

    /// Returns the last branch whose first element satisfies `is_before`, or else the first branch.
    template <typename Branches, typename Predicate>
    [[nodiscard]] static auto descent(Branches& branches, Predicate const& is_before) noexcept {
        return std::prev(std::partition_point(branches.begin() + 1, branches.end(),
                                              [&](branch const& next) { return is_before(next.first); }));
    }

    template <typename F>
    static void visit(node const& at, std::size_t first, std::size_t last, F const& f) { // NOLINT(misc-no-recursion)
        for (std::size_t i = first; i < std::min(last, at.items.size()); ++i) f(at.items[i]);
        for (branch const& next : at.branches) {
            if (first < next.size) visit(*next.child, first, last, f);
            if (last <= next.size) return;
            first -= std::min(first, next.size);
            last -= next.size;
        }
    }

    template <typename Edit>
    void change(T const& value, edition batch, Edit const& edit) {
        change_below(root_, value, batch, edit);
        if (root_.child->is_overfull()) {
            branch top;
            writable(top.child, batch).branches = {root_};
            split(top.child->branches, 0, batch);
            summarise(top);
            root_ = std::move(top);
        } else if (root_.child->branches.size() == 1) {
            root_ = branch{root_.child->branches.front()};
        }
    }
    template <typename Edit>
    static void change_below(branch& top, T const& value, edition batch,
                             Edit const& edit) { // NOLINT(misc-no-recursion)
        node& at = writable(top.child, batch);
        if (at.branches.empty()) {
            edit(at.items);
        } else {
            auto const next = descent(at.branches, [&](T const& first) { return !(value < first); });
            change_below(*next, value, batch, edit);
            auto index = static_cast<std::size_t>(next - at.branches.begin());
            if (next->child->is_underfull()) {
                index -= std::min<std::size_t>(index, 1);
                merge_with_next(at.branches, index, batch);
            }
            if (at.branches[index].child->is_overfull()) split(at.branches, index, batch);
        }
        summarise(top);
    }

    static void summarise(branch& top) noexcept {
        node const& at = *top.child;
        top.size = at.items.size();
        for (branch const& next : at.branches) top.size += next.size;
        if (top.size != 0) top.first = at.branches.empty() ? at.items.front() : at.branches.front().first;
    }
    static void split(std::vector<branch>& siblings, std::size_t index, edition batch) {
        auto const move_half = [](auto& from, auto& to) {
            auto const middle = from.begin() + std::ssize(from) / 2;
            to.assign(middle, from.end());
            from = std::vector(from.begin(), middle);
        };
        branch upper;
        node &from = writable(siblings[index].child, batch), &to = writable(upper.child, batch);
        move_half(from.items, to.items);
        move_half(from.branches, to.branches);
        summarise(siblings[index]);
        summarise(upper);
        siblings.insert(siblings.begin() + static_cast<std::ptrdiff_t>(index + 1), std::move(upper));
    }
    static void merge_with_next(std::vector<branch>& siblings, std::size_t index, edition batch) {
        node& to = writable(siblings[index].child, batch);
        node const& from = *siblings[index + 1].child;
        to.items.insert(to.items.end(), from.items.begin(), from.items.end());
        to.branches.insert(to.branches.end(), from.branches.begin(), from.branches.end());
        summarise(siblings[index]);
        siblings.erase(siblings.begin() + static_cast<std::ptrdiff_t>(index + 1));
    }

    branch root_;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
