// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// When each member last sent a packet.
#ifndef PEERKIT_GOSSIP_MEMBERS_LAST_HEARD_HPP
#define PEERKIT_GOSSIP_MEMBERS_LAST_HEARD_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/slot_column.hpp>

#include <chrono>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// When each member was last heard itself, in two bytes a member: steps of two seconds. After 36 hours the count begins
/// anew, so older moments seem more recent; no member that counts as alive is silent for so long. It serves
/// explanations, and finds the survivors of a mass failure.
class last_heard {
public:
    static constexpr duration step = std::chrono::seconds{2};

    void note(slot at, time_point now) {
        if (now < step_began_ || now - step_began_ >= step) [[unlikely]] { // spares two divisions for each datagram
            step_began_ = time_point{step * steps(now)};
            moment_ = static_cast<std::uint16_t>(steps(now) % cycle + 1);
        }
        moments_.set(at, moment_);
    }
    /// None if the member was not heard since it is in the table.
    /// @param before not after this, such as now, or when the member died
    [[nodiscard]] std::optional<time_point> find(slot at, time_point before) const noexcept {
        return decode(moments_[at], before);
    }
    /// Returns what `find` would for a member with this `code`.
    [[nodiscard]] static std::optional<time_point> decode(std::uint16_t held, time_point before) noexcept {
        if (held == 0) return std::nullopt;
        std::int64_t const last = steps(before);
        std::int64_t const ago = (last % cycle - (held - 1) + cycle) % cycle;
        return time_point{step * (last - ago)};
    }
    [[nodiscard]] std::uint16_t code(slot at) const noexcept { return moments_[at]; }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept { moments_.expect(at); }
    /// The slot is another member's from now on.
    void forget(slot at) noexcept { moments_.clear(at); }

private:
    static constexpr std::int64_t cycle = 0xffff;

    [[nodiscard]] static constexpr std::int64_t steps(time_point at) noexcept { return at.time_since_epoch() / step; }

    slot_column<std::uint16_t> moments_;
    time_point step_began_{};  ///< the step of the last `note`
    std::uint16_t moment_ = 1; ///< and its value in `moments_`
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
