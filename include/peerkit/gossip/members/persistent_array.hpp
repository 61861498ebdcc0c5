// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An array whose copies share everything that has not changed.
#ifndef PEERKIT_GOSSIP_MEMBERS_PERSISTENT_ARRAY_HPP
#define PEERKIT_GOSSIP_MEMBERS_PERSISTENT_ARRAY_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/edition.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// A radix tree of three levels with path copying. Elements that were never set are `T{}`. A copy costs one pointer for
/// every 512 elements, and may be read on another thread while the original changes.
template <typename T>
class persistent_array {
public:
    /// Returns an index above those of all elements that were set.
    [[nodiscard]] std::size_t end() const noexcept { return end_; }
    /// Returns null instead of an element whose neighbours were never set either.
    [[nodiscard]] T const* find(std::size_t index) const noexcept {
        leaf const* const node = leaf_at(index);
        return node == nullptr ? nullptr : &node->items[index % leaf_size];
    }

    [[nodiscard]] T& edit(std::size_t index, edition batch) {
        if (index / branch_size >= branches_.size()) branches_.resize(index / branch_size + 1);
        end_ = std::max(end_, index + 1);
        branch& parent = writable(branches_[index / branch_size], batch);
        return writable(parent.leaves[index % branch_size / leaf_size], batch).items[index % leaf_size];
    }

    /// Calls `f(std::span<T const>)` for consecutive runs, which together hold every element that was set.
    template <typename F>
    void for_each_run(F const& f) const {
        for (std::size_t index = 0; index < end_; index += leaf_size) {
            if (leaf const* const node = leaf_at(index)) f(std::span<T const>{node->items});
        }
    }
    /// Calls `f(index)` in ascending order for each element that the arrays do not share. That includes the unchanged
    /// neighbours of a changed element.
    template <typename F>
    void for_each_unshared(persistent_array const& other, F const& f) const {
        std::size_t const last = std::max(end_, other.end_);
        for (std::size_t index = 0; index < last;) {
            if (branch_at(index) == other.branch_at(index)) {
                index += branch_size;
            } else if (leaf_at(index) == other.leaf_at(index)) {
                index += leaf_size;
            } else {
                for (std::size_t const stop = std::min(last, index + leaf_size); index < stop; ++index) f(index);
            }
        }
    }

private:
    static constexpr std::size_t leaf_size = 16, branch_size = 32 * leaf_size;

    struct leaf {
        edition made_in{};
        std::array<T, leaf_size> items{};
    };
    struct branch {
        edition made_in{};
        std::array<std::shared_ptr<leaf>, branch_size / leaf_size> leaves{};
    };

    [[nodiscard]] branch const* branch_at(std::size_t index) const noexcept {
        return index / branch_size < branches_.size() ? branches_[index / branch_size].get() : nullptr;
    }
    [[nodiscard]] leaf const* leaf_at(std::size_t index) const noexcept {
        branch const* const parent = branch_at(index);
        return parent == nullptr ? nullptr : parent->leaves[index % branch_size / leaf_size].get();
    }

    std::vector<std::shared_ptr<branch>> branches_;
    std::size_t end_ = 0;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
