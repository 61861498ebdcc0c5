// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The deadlines of a replica's records, in order.
#ifndef PEERKIT_DATA_MAPS_REPLICA_DEADLINE_QUEUE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_DEADLINE_QUEUE_HPP

#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A sorted multiset, stored as a list of short arrays. An entry takes about a third of the memory of a tree node,
/// which matters because it is most of what a tombstone needs.
class deadline_queue {
public:
    /// A deadline and a key hash.
    using entry = std::pair<std::uint64_t, std::uint64_t>;

    [[nodiscard]] bool empty() const noexcept { return chunks_.empty(); }
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] entry front() const noexcept { return chunks_.front().front(); }
    [[nodiscard]] bool contains(entry const& wanted) const noexcept {
        return !empty() && std::ranges::binary_search(chunks_[chunk_of(wanted)], wanted);
    }

    /// Calls `visit(entry)` in ascending order from `first`, until it returns false. If `visit` changes the queue, it
    /// must return false.
    template <typename Visit>
    void for_each(entry const& first, Visit const& visit) const {
        for (std::size_t i = empty() ? 0 : chunk_of(first); i < chunks_.size(); ++i) {
            for (auto it = std::ranges::lower_bound(chunks_[i], first); it != chunks_[i].end(); ++it) {
                if (!visit(entry{*it})) return;
            }
        }
    }

    void insert(entry const& added) {
        ++size_;
        if (empty()) return chunks_.push_back({added});
        std::size_t const index = chunk_of(added);
        chunk& target = chunks_[index];
        target.insert(std::ranges::upper_bound(target, added), added);
        if (target.size() < max_chunk_size) return;
        chunk upper{target.begin() + max_chunk_size / 2, target.end()};
        target.resize(max_chunk_size / 2);
        target.shrink_to_fit();
        chunks_.insert(position(index + 1), std::move(upper));
    }

    /// The entry must be in the queue.
    void erase(entry const& removed) {
        --size_;
        std::size_t const index = chunk_of(removed);
        chunk& source = chunks_[index];
        source.erase(std::ranges::lower_bound(source, removed));
        if (source.empty())
            chunks_.erase(position(index));
        else if (source.size() < source.capacity() / 3)
            source.shrink_to_fit();
    }

private:
    using chunk = std::vector<entry>;
    static constexpr std::size_t max_chunk_size = 256;

    /// The first chunk that does not end before `wanted`, or else the last. The queue must not be empty.
    [[nodiscard]] std::size_t chunk_of(entry const& wanted) const noexcept {
        auto const ends_before = [&](chunk const& candidate) { return candidate.back() < wanted; };
        return static_cast<std::size_t>(std::partition_point(chunks_.begin(), chunks_.end() - 1, ends_before) -
                                        chunks_.begin());
    }
    [[nodiscard]] std::vector<chunk>::iterator position(std::size_t index) noexcept {
        return chunks_.begin() + static_cast<std::ptrdiff_t>(index);
    }

    std::vector<chunk> chunks_; ///< none is empty
    std::size_t size_ = 0;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
