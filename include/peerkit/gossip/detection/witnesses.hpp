// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the witnesses that a node asks before it accuses a member.
#ifndef PEERKIT_GOSSIP_DETECTION_WITNESSES_HPP
#define PEERKIT_GOSSIP_DETECTION_WITNESSES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/gossip/members/last_heard.hpp>
#include <peerkit/gossip/members/ring.hpp>

#include <algorithm>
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
    [[nodiscard]] bool contains(short_id key) const noexcept {
        return std::find(members_.data(), members_.data() + size_, key) != members_.data() + size_;
    }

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

/// The witnesses for `subject`: two groups of alive members, of which the second is asked if the first is not enough.
///
/// The first is chosen by rendezvous hashing. Every node computes the same ranking, so an accuser cannot pick its
/// witnesses. The ranking changes only every 256 incarnations, so the subject cannot cheaply redraw them by refuting.
/// Impaired members rank last, so that they do not hold up the detection of other failures.
///
/// After a mass failure that group is dead too, so the second prefers the members that were heard most recently.
struct witness_set : lowest_ranked<12> {
    witness_set(membership::member_table const& table, short_id self, short_id subject, std::uint64_t incarnation,
                membership::last_heard const& heard = {}, time_point now = {}) noexcept {
        std::uint64_t const seed = ring_place(subject, static_cast<std::uint32_t>(incarnation >> 8U));
        auto const for_each_candidate = [&](auto&& f) {
            table.for_each_live([&](membership::slot at, membership::member const& row) {
                if (row.state != membership::member_state::alive || row.key == self || row.key == subject) return;
                std::uint64_t const hash =
                    ring_place(static_cast<short_id>(static_cast<std::uint64_t>(row.key) ^ seed), 0);
                std::uint64_t const is_impaired = impairment_of(row.record()) != impairment::none ? 1 : 0;
                f(at, row.key, is_impaired << 63U | hash >> 1U);
            });
        };
        lowest_ranked<most / 2> first;
        for_each_candidate([&](membership::slot, short_id key, std::uint64_t hash) { first.offer(key, hash); });
        for (std::size_t i = 0; i < first.size(); ++i) offer(first[i], 0);
        // The top three bits of the rank are the silence, in steps of `last_heard`. The first group's rank stays lower.
        constexpr std::uint64_t max_silence = 6;
        for_each_candidate([&](membership::slot at, short_id key, std::uint64_t hash) {
            if (first.contains(key)) return;
            auto const last = heard.find(at, now);
            auto const silence =
                last ? static_cast<std::uint64_t>((now - *last) / membership::last_heard::step) : max_silence;
            offer(key, (std::min(silence, max_silence) + 1) << 61U | hash >> 3U);
        });
    }
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
