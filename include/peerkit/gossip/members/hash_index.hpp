// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A hash multimap from precomputed hashes to values, such as row numbers.
#ifndef PEERKIT_GOSSIP_MEMBERS_HASH_INDEX_HPP
#define PEERKIT_GOSSIP_MEMBERS_HASH_INDEX_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// Open addressing with linear probing, at a load factor of at most 3/4. It stores no keys: the caller compares the
/// values that it finds, and must use a keyed hash if peers choose them. Allocates only when it grows.
template <typename Value>
class hash_index {
public:
    [[nodiscard]] std::size_t size() const noexcept { return size_; }

    /// Reserves space so that the next `count` calls of `insert` cannot fail.
    void reserve(std::size_t count = 1) {
        while ((size_ + count) * 4 > buckets_.size() * 3) grow();
    }
    /// A failed allocation changes nothing.
    void insert(std::uint64_t hash, Value value) {
        reserve();
        emplace({hash, std::move(value), true});
        ++size_;
    }
    /// Removes one value equal to `target`. Returns false if there is none under this hash.
    template <typename Other>
    bool erase(std::uint64_t hash, Other const& target) noexcept {
        if (buckets_.empty()) return false;
        std::size_t hole = home(hash);
        for (;; hole = next(hole)) {
            if (!buckets_[hole].used) return false;
            if (buckets_[hole].hash == hash && buckets_[hole].value == target) break;
        }
        // Backward-shift deletion needs no tombstones, so lookups do not slow down over time.
        for (std::size_t i = next(hole); buckets_[i].used; i = next(i)) {
            std::size_t const ideal = home(buckets_[i].hash);
            if (((i - ideal) & mask()) >= ((i - hole) & mask())) {
                buckets_[hole] = std::move(buckets_[i]);
                hole = i;
            }
        }
        buckets_[hole] = {};
        --size_;
        return true;
    }
    /// Calls `f(value)` for each value under this hash until it returns true, and returns whether it did. `f` must not
    /// modify the index.
    template <typename F>
    bool find(std::uint64_t hash, F&& f) const {
        if (buckets_.empty()) return false;
        for (std::size_t i = home(hash); buckets_[i].used; i = next(i)) {
            if (buckets_[i].hash == hash && f(buckets_[i].value)) return true;
        }
        return false;
    }

private:
    struct bucket {
        std::uint64_t hash = 0;
        Value value{};
        bool used = false;
    };

    [[nodiscard]] std::size_t mask() const noexcept { return buckets_.size() - 1; }
    [[nodiscard]] std::size_t home(std::uint64_t hash) const noexcept {
        return static_cast<std::size_t>(hash >> 32U) & mask();
    }
    [[nodiscard]] std::size_t next(std::size_t i) const noexcept { return (i + 1) & mask(); }
    void emplace(bucket item) noexcept {
        std::size_t i = home(item.hash);
        while (buckets_[i].used) i = next(i);
        buckets_[i] = std::move(item);
    }
    void grow() {
        std::vector<bucket> old_buckets(buckets_.empty() ? 16 : buckets_.size() * 2);
        buckets_.swap(old_buckets);
        for (bucket& item : old_buckets) {
            if (item.used) emplace(std::move(item));
        }
    }

    std::vector<bucket> buckets_;
    std::size_t size_ = 0;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
