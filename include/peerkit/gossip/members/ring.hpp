// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which members watch which: a ring of the living that all order alike, and differently in every epoch.
#ifndef PEERKIT_GOSSIP_MEMBERS_RING_HPP
#define PEERKIT_GOSSIP_MEMBERS_RING_HPP

#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_table.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Where a member stands in an order. Everybody computes the same.
[[nodiscard]] constexpr std::uint64_t ring_place(short_id key, std::uint32_t order) noexcept {
    return word_hash::mixed(static_cast<std::uint64_t>(key) + (order + 1ULL) * 0x9e3779b97f4a7c15ULL);
}

/// The period the cluster is at, which travels in pings and acks; every `lifetime` periods the ring has another order.
/// So no pair of members is watcher and watched for long, and everybody measures the way to everybody else in time.
/// Each node counts its own periods, and whoever is more than one behind catches up to that: all change the order
/// within about a period, and none is shorter because many talk of it.
class ring_epoch {
public:
    // With 32 periods, nodes learnt too late which members are near. With one, the slowest crashes were found 0.4 s
    // later.
    static constexpr unsigned lifetime = 4;
    /// Most by which others move this node's epoch in one of its periods. A dishonest member would have to keep at it
    /// for weeks to wear the numbers out; then the order is fixed, and members are still watched.
    static constexpr std::uint32_t stride = 1024;

    [[nodiscard]] std::uint32_t value() const noexcept { return epoch_; }
    [[nodiscard]] std::uint32_t order() const noexcept { return epoch_ / lifetime; }

    /// Another node told its epoch. A node without one of its own takes any.
    PEERKIT_DECL void hear(std::uint32_t theirs) noexcept;
    /// A period of this node begins.
    PEERKIT_DECL void count() noexcept;

private:
    static constexpr std::uint32_t ahead(std::uint32_t from) noexcept {
        return from > std::numeric_limits<std::uint32_t>::max() - stride ? std::numeric_limits<std::uint32_t>::max()
                                                                         : from + stride;
    }

    std::uint32_t epoch_ = 0;
    std::uint32_t most_ = stride;
    bool fresh_ = true;
};

/// This node's place among the living: its successors in this order and the next few are found at once and kept, so
/// that a period of a settled cluster looks at no other member; a newcomer is compared with them in constant time, and
/// only the last of these orders or the end of a successor means a search.
class ring {
public:
    [[nodiscard]] std::uint32_t epoch() const noexcept { return epoch_.value(); }
    void hear(std::uint32_t theirs) noexcept { epoch_.hear(theirs); }
    void count() noexcept { epoch_.count(); }

    /// A member is alive: a newcomer, or one that is back.
    PEERKIT_DECL void came(membership::slot at, short_id key, short_id self) noexcept;
    /// A member is not alive any more.
    PEERKIT_DECL void went(membership::slot at) noexcept;

    /// The member alive that comes after this node; `no_slot` if there is none.
    [[nodiscard]] PEERKIT_DECL membership::slot successor(membership::member_table const& table,
                                                          short_id self) noexcept;
    /// The member alive that comes after `from`, a distance from this node, and before this node; `no_slot` if none.
    [[nodiscard]] PEERKIT_DECL membership::slot after(membership::member_table const& table, short_id self,
                                                      std::uint64_t from) const noexcept;
    /// The member alive whose successor this node is, `ahead` orders from now; `no_slot` if there is none.
    [[nodiscard]] PEERKIT_DECL membership::slot predecessor(membership::member_table const& table, short_id self,
                                                            std::uint32_t ahead) const noexcept;
    /// Where a member stands in the order that is valid, or in one after that: each member probes the next one.
    [[nodiscard]] PEERKIT_DECL std::uint64_t place(short_id key, std::uint32_t ahead = 0) const noexcept;
    /// How far `key` is behind `self`, going round, in the order that is valid or one after that.
    [[nodiscard]] PEERKIT_DECL std::uint64_t distance(short_id self, short_id key,
                                                      std::uint32_t ahead = 0) const noexcept;

private:
    /// Orders that one search is for. They are one shuffle, and differ in the odd factor that stretches the ring over
    /// itself: distances are multiplied, which is all it costs to look for another successor.
    static constexpr std::uint32_t orders = 8;
    static constexpr std::array<std::uint64_t, orders> factors = [] {
        std::array<std::uint64_t, orders> made{};
        for (std::uint32_t i = 0; i < orders; ++i) made[i] = ring_place(short_id{}, i) | 1U;
        return made;
    }();
    struct nearest {
        std::uint64_t distance = std::numeric_limits<std::uint64_t>::max();
        membership::slot at = membership::no_slot;
    };

    template <typename F>
    static void for_each_other(membership::member_table const& table, short_id self, F&& f) noexcept {
        table.for_each_live([&](membership::slot at, membership::member const& row) {
            if (row.state == membership::member_state::alive && row.key != self) f(at, row.key);
        });
    }
    PEERKIT_DECL void show(membership::slot at, std::uint64_t distance) noexcept;

    ring_epoch epoch_;
    std::uint32_t shuffle_ = 0;
    bool searched_ = false;
    std::array<nearest, orders> next_{};
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/ring.ipp>
#endif

#endif
