// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the earliest of many deadlines without scanning them.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_DEADLINE_TREE_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_DEADLINE_TREE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A tournament tree over the deadlines at positions 0, 1, 2 and so on; unset ones are `never`. Each inner node holds
/// the minimum of its two children, so an update or a search takes O(log n).
class deadline_tree {
public:
    static constexpr std::size_t none = ~std::size_t{0};

    deadline_tree() { nodes_.fill_up(2 * initial_leaves, never); }

    [[nodiscard]] time_point earliest() const noexcept { return nodes_[1]; }
    [[nodiscard]] time_point operator[](std::size_t position) const noexcept { return nodes_[leaves() + position]; }

    /// Makes `position` valid. This is the only function that allocates.
    void extend_to(std::size_t position) {
        while (position >= leaves()) {
            deadline_tree larger;
            larger.nodes_.fill_up(4 * leaves(), never);
            for (std::size_t i = 0; i < leaves(); ++i) larger.set(i, (*this)[i]);
            nodes_ = std::move(larger.nodes_);
        }
    }
    void set(std::size_t position, time_point deadline) noexcept {
        for (std::size_t i = leaves() + position; i != 0 && nodes_[i] != deadline; i /= 2) {
            nodes_[i] = deadline;
            deadline = std::min(deadline, nodes_[i ^ 1U]);
        }
    }
    /// The lowest position from `first` on whose deadline has passed, or `none`.
    [[nodiscard]] std::size_t next_due(std::size_t first, time_point now) const noexcept {
        if (first >= leaves()) return none;
        std::size_t i = leaves() + first;
        // Move right, climbing where possible, until a subtree contains a due deadline. Then descend to its first one.
        for (; nodes_[i] > now; ++i) {
            while (i % 2 == 1) i /= 2;
            if (i == 0) return none;
        }
        while (i < leaves()) i = nodes_[2 * i] <= now ? 2 * i : 2 * i + 1;
        return i - leaves();
    }
    void postpone(duration gap) noexcept {
        for (time_point& deadline : nodes_) deadline = saturating_add(deadline, gap);
    }

private:
    static constexpr std::size_t initial_leaves = 32;

    [[nodiscard]] std::size_t leaves() const noexcept { return nodes_.size() / 2; }

    membership::detail::plain_vector<time_point> nodes_; ///< the root is 1, and the children of i are 2i and 2i + 1
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
