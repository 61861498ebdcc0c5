// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds values by numbers that count up, such as the ids of requests.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGING_NUMBER_WINDOW_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGING_NUMBER_WINDOW_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A value for each number from `low()` on; 0 until it is set. `pass` moves `low()` up and forgets what it passes, but
/// for values that stay behind: long requests that later ones have overtaken. Finding those takes a search.
///
/// With `unordered` as `low()`, all numbers are behind it. That serves numbers that do not count up.
class number_window {
public:
    using value = std::uint16_t;
    static constexpr std::uint64_t unordered = std::numeric_limits<std::uint64_t>::max();

    explicit number_window(std::uint64_t low = 0) noexcept : low_{low}, end_{low} {}

    [[nodiscard]] std::uint64_t low() const noexcept { return low_; }
    /// Above all numbers that were set or passed.
    [[nodiscard]] std::uint64_t end() const noexcept { return end_; }

    [[nodiscard]] PEERKIT_DECL value operator[](std::uint64_t number) const noexcept;

    /// The memory grows with the distance from `low()`, which is up to the caller to limit.
    PEERKIT_DECL void set(std::uint64_t number, value what);

    /// Moves `low()` up to `to`, if that is higher. `stays(value)` is called for each value that is passed and not 0:
    /// true if it is to be found from now on, too.
    template <typename Stays>
    void pass(std::uint64_t to, Stays&& stays) {
        for (; low_ < std::min(to, end_); ++low_) {
            value& passed = values_[place(low_)];
            if (passed != 0 && stays(passed)) behind_.push_back({low_, passed});
            passed = 0;
        }
        low_ = std::max(low_, to);
        end_ = std::max(end_, low_);
    }

private:
    struct left {
        std::uint64_t number;
        value what;
    };

    [[nodiscard]] PEERKIT_DECL std::size_t place(std::uint64_t number) const noexcept;

    PEERKIT_DECL void set_behind(std::uint64_t number, value what);

    PEERKIT_DECL void grow(std::uint64_t distance);

    std::uint64_t low_;
    std::uint64_t end_;
    std::vector<value> values_; ///< as many as a power of two; those outside of `low_` to `end_` are 0
    membership::detail::plain_vector<left> behind_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/messaging/number_window.ipp>
#endif

#endif
