// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the witnesses that a node asks before it accuses a member.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_WITNESSES_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_WITNESSES_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/detection/ring.hpp>
#include <peerkit/membership/member_table.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Keeps the `Capacity` lowest-ranked of the members offered to it, in ascending order, by insertion sort.
template <std::size_t Capacity>
class lowest_ranked {
public:
    static constexpr std::size_t most = Capacity;

    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] short_id operator[](std::size_t i) const noexcept { return members_[i]; }

    void offer(short_id key, std::uint64_t rank) noexcept {
        if (size_ == Capacity && rank >= ranks_[Capacity - 1]) return;
        std::size_t i = size_ < Capacity ? size_++ : Capacity - 1;
        for (; i != 0 && ranks_[i - 1] > rank; --i) {
            ranks_[i] = ranks_[i - 1];
            members_[i] = members_[i - 1];
        }
        ranks_[i] = rank;
        members_[i] = key;
    }

private:
    std::size_t size_ = 0;
    std::array<short_id, Capacity> members_{};
    std::array<std::uint64_t, Capacity> ranks_{};
};

/// The witnesses for `subject`, chosen among the alive members by rendezvous hashing.
///
/// Every node computes the same ranking, so an accuser cannot pick its witnesses. The ranking changes only every 256
/// incarnations, so the subject cannot cheaply redraw them by refuting.
struct witness_set : lowest_ranked<12> {
    witness_set(membership::member_table const& table, short_id self, short_id subject,
                std::uint64_t incarnation) noexcept {
        std::uint64_t const seed = ring_place(subject, static_cast<std::uint32_t>(incarnation >> 8U));
        table.for_each_live([&](membership::slot, membership::member const& row) {
            if (row.state != membership::member_state::alive || row.key == self || row.key == subject) return;
            offer(row.key, ring_place(static_cast<short_id>(static_cast<std::uint64_t>(row.key) ^ seed), 0));
        });
    }
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
