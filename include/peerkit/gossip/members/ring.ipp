// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/members/ring.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_RING_IPP
#define PEERKIT_GOSSIP_MEMBERS_RING_IPP

#include <peerkit/gossip/members/ring.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void ring_epoch::count() noexcept {
    epoch_ = std::max(epoch_, epoch_ + 1); // the last one is kept for ever
    most_ = ahead(epoch_);
}

PEERKIT_DECL void ring::came(membership::slot at, short_id key, short_id self) noexcept {
    show(at, ring_place(key, shuffle_) - ring_place(self, shuffle_));
}

PEERKIT_DECL void ring::went(membership::slot at) noexcept {
    for (nearest const& s : next_) searched_ = searched_ && s.at != at;
}

PEERKIT_DECL void ring_epoch::hear(std::uint32_t theirs) noexcept {
    if (fresh_) {
        epoch_ = std::max(epoch_, theirs);
        most_ = ahead(epoch_);
        fresh_ = false;
    } else if (theirs != 0) {
        epoch_ = std::max(epoch_, std::min(theirs - 1, most_));
    }
}

PEERKIT_DECL membership::slot ring::successor(membership::member_table const& table, short_id self) noexcept {
    std::uint32_t const shuffle = epoch_.order() / orders;
    if (!searched_ || shuffle != shuffle_) {
        shuffle_ = shuffle;
        next_.fill({});
        std::uint64_t const own = ring_place(self, shuffle_);
        for_each_other(table, self,
                       [&](membership::slot at, short_id key) { show(at, ring_place(key, shuffle_) - own); });
        searched_ = true;
    }
    return next_[epoch_.order() % orders].at;
}

PEERKIT_DECL membership::slot ring::after(membership::member_table const& table, short_id self,
                                          std::uint64_t from) const noexcept {
    nearest best;
    for_each_other(table, self, [&](membership::slot at, short_id key) {
        std::uint64_t const away = distance(self, key);
        if (away > from && away <= best.distance) best = {away, at};
    });
    return best.at;
}

PEERKIT_DECL membership::slot ring::predecessor(membership::member_table const& table, short_id self,
                                                std::uint32_t ahead) const noexcept {
    nearest best;
    for_each_other(table, self, [&](membership::slot at, short_id key) {
        std::uint64_t const away = distance(key, self, ahead);
        if (away <= best.distance) best = {away, at};
    });
    return best.at;
}

PEERKIT_DECL std::uint64_t ring::place(short_id key, std::uint32_t ahead) const noexcept {
    std::uint32_t const order = epoch_.order() + ahead;
    return ring_place(key, order / orders) * factors[order % orders];
}

PEERKIT_DECL std::uint64_t ring::distance(short_id self, short_id key, std::uint32_t ahead) const noexcept {
    return place(key, ahead) - place(self, ahead);
}

PEERKIT_DECL void ring::show(membership::slot at, std::uint64_t distance) noexcept {
    for (std::size_t i = 0; i < orders; ++i) {
        if (distance * factors[i] <= next_[i].distance) next_[i] = {distance * factors[i], at};
    }
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
