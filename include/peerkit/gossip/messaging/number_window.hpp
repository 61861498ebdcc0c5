// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A sliding-window map from sequence numbers, such as request ids, to small values.
#ifndef PEERKIT_GOSSIP_MESSAGING_NUMBER_WINDOW_HPP
#define PEERKIT_GOSSIP_MESSAGING_NUMBER_WINDOW_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A ring buffer that maps each number from `low()` upwards to a value, where 0 means unset. Numbers below `low()` are
/// *stragglers*, such as slow requests that later ones have overtaken, and live in a list that is searched linearly.
class number_window {
public:
    using value = std::uint16_t;

    explicit number_window(std::uint64_t low = 0) noexcept : low_{low}, end_{low} {}

    [[nodiscard]] std::uint64_t low() const noexcept { return low_; }
    /// One past the highest number that was set or passed.
    [[nodiscard]] std::uint64_t end() const noexcept { return end_; }

    [[nodiscard]] value operator[](std::uint64_t number) const noexcept {
        if (number >= low_) return number < end_ ? ring_[index_of(number)] : value{0};
        straggler const* const found = stragglers_.find_if([&](straggler const& s) { return s.number == number; });
        return found == nullptr ? value{0} : found->mapped;
    }

    /// Memory grows with the distance from `low()`, which the caller must limit.
    void set(std::uint64_t number, value mapped) {
        if (number < low_) return set_straggler(number, mapped);
        if (number - low_ >= ring_.size()) grow(number - low_);
        ring_[index_of(number)] = mapped;
        end_ = std::max(end_, number + 1);
    }

    /// Advances `low()` to `to`, if that is higher. A value that drops out becomes a straggler if `keep(value)`.
    template <typename Keep>
    void pass(std::uint64_t to, Keep&& keep) {
        for (; low_ < std::min(to, end_); ++low_) {
            value& passed = ring_[index_of(low_)];
            if (passed != 0 && keep(passed)) stragglers_.push_back({low_, passed});
            passed = 0;
        }
        low_ = std::max(low_, to);
        end_ = std::max(end_, low_);
    }

private:
    struct straggler {
        std::uint64_t number;
        value mapped;
    };

    [[nodiscard]] std::size_t index_of(std::uint64_t number) const noexcept {
        return static_cast<std::size_t>(number) & (ring_.size() - 1);
    }

    void set_straggler(std::uint64_t number, value mapped) {
        straggler* const found = stragglers_.find_if([&](straggler const& s) { return s.number == number; });
        if (found == nullptr) {
            if (mapped != 0) stragglers_.push_back({number, mapped});
        } else if (mapped != 0) {
            found->mapped = mapped;
        } else {
            *found = stragglers_.back();
            stragglers_.pop_back();
        }
    }

    void grow(std::uint64_t distance) {
        std::vector<value> larger(std::bit_ceil(std::max<std::size_t>(static_cast<std::size_t>(distance) + 1, 64)));
        for (std::uint64_t number = low_; number < end_; ++number)
            larger[static_cast<std::size_t>(number) & (larger.size() - 1)] = ring_[index_of(number)];
        ring_.swap(larger);
    }

    std::uint64_t low_;
    std::uint64_t end_;
    std::vector<value> ring_; ///< its size is a power of two; entries outside [low_, end_) are 0
    membership::detail::plain_vector<straggler> stragglers_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
