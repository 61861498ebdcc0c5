// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the members that a node asks before it accuses another one.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_WITNESSES_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_WITNESSES_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/member_table.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Of all members that it is shown, the `Most` with the lowest ranks, in ascending order.
template <std::size_t Most>
class lowest_ranked {
public:
    static constexpr std::size_t most = Most;

    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] short_id operator[](std::size_t i) const noexcept { return members_[i]; }

    void show(short_id key, std::uint64_t rank) noexcept {
        if (size_ == most && rank >= ranks_[most - 1]) return;
        std::size_t place = size_ < most ? size_++ : most - 1;
        for (; place != 0 && ranks_[place - 1] > rank; --place) {
            ranks_[place] = ranks_[place - 1];
            members_[place] = members_[place - 1];
        }
        ranks_[place] = rank;
        members_[place] = key;
    }

private:
    std::size_t size_ = 0;
    std::array<short_id, most> members_{};
    std::array<std::uint64_t, most> ranks_{};
};

/// The `most` members alive that come first in an order of the subject's: whom to ask about it. Everybody draws the
/// same ones, no accuser chooses them, and the order changes only when the subject has refuted some hundred times, so
/// that it cannot draw again until it likes the jury.
struct witness_set : lowest_ranked<12> {
    PEERKIT_DECL witness_set(membership::member_table const& table, short_id self, short_id subject,
                             std::uint64_t incarnation) noexcept;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/detection/witnesses.ipp>
#endif

#endif
