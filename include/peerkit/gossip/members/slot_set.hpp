// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A set of member table slots that can be sampled uniformly.
#ifndef PEERKIT_GOSSIP_MEMBERS_SLOT_SET_HPP
#define PEERKIT_GOSSIP_MEMBERS_SLOT_SET_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <bit>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// A bitmap with a select operation. It costs one bit per slot, and skips absent slots 64 at a time.
class slot_set {
public:
    /// Makes room for the slots below `end`. The other functions accept only those, and never allocate.
    void reserve(std::size_t end) { words_.fill_up((end + word_bits - 1) / word_bits, 0); }

    void set(std::uint32_t at, bool present) noexcept {
        std::uint64_t& word = words_[at / word_bits];
        word = present ? word | bit(at) : word & ~bit(at);
    }
    void clear() noexcept {
        for (std::uint64_t& word : words_) word = 0;
    }
    [[nodiscard]] bool contains(std::uint32_t at) const noexcept { return (words_[at / word_bits] & bit(at)) != 0; }

    /// Returns the slot at position `rank` in ascending order. The set must have more than `rank` slots.
    [[nodiscard]] std::uint32_t select(std::size_t rank) const noexcept {
        for (std::uint32_t i = 0;; ++i) {
            std::uint64_t word = words_[i];
            if (auto const count = static_cast<std::size_t>(std::popcount(word)); rank >= count) {
                rank -= count;
                continue;
            }
            for (; rank != 0; --rank) word &= word - 1;
            return lowest(i, word);
        }
    }

    /// Calls `f(slot)` in ascending order. `f` must not change the set.
    template <typename F>
    void for_each(F&& f) const {
        for (std::uint32_t i = 0; i < words_.size(); ++i) {
            for (std::uint64_t word = words_[i]; word != 0; word &= word - 1) f(lowest(i, word));
        }
    }

private:
    static constexpr std::uint32_t word_bits = 64;

    [[nodiscard]] static std::uint64_t bit(std::uint32_t at) noexcept { return std::uint64_t{1} << (at % word_bits); }
    [[nodiscard]] static std::uint32_t lowest(std::uint32_t index, std::uint64_t word) noexcept {
        return index * word_bits + static_cast<std::uint32_t>(std::countr_zero(word));
    }

    plain_vector<std::uint64_t> words_;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
