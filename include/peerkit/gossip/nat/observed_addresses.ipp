// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/nat/observed_addresses.hpp.
#ifndef PEERKIT_GOSSIP_NAT_OBSERVED_ADDRESSES_IPP
#define PEERKIT_GOSSIP_NAT_OBSERVED_ADDRESSES_IPP

#include <peerkit/gossip/nat/observed_addresses.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL bool observed_addresses::note(ip_endpoint const& where, short_id by, time_point now) noexcept {
    vote* place = &votes_[0];
    for (vote& v : votes_) {
        if (v.where && v.by == by && v.where.address.family() == where.address.family()) {
            place = &v;
            break;
        }
        if (v.when < place->when) place = &v; // a free place has the earliest time there is
    }
    *place = {where, by, now};
    return expire(now);
}

PEERKIT_DECL void observed_addresses::forget(short_id by) noexcept {
    for (vote& v : votes_) {
        if (v.by == by) v = {};
    }
}

PEERKIT_DECL bool observed_addresses::expire(time_point now) noexcept {
    bool other = false;
    if (now < next_change_) return false;
    for (vote& v : votes_) {
        if (v.where && now - v.when > window) v = {};
    }
    for (belief& b : beliefs_) {
        ip_endpoint best{};
        std::size_t votes = 0;
        for (vote const& v : votes_) {
            if (!v.where || v.where.address.family() != family_of(b)) continue;
            std::size_t const agreed = count(v.where);
            // What is believed stays so unless another has more votes.
            if (agreed > votes || (agreed == votes && v.where == b.where)) {
                best = v.where;
                votes = agreed;
            }
        }
        if (votes < needed) best = {};
        b.changed = best != b.where;
        b.where = best;
        other = other || b.changed;
    }
    if (other) next_change_ = now + pause;
    return other;
}

PEERKIT_DECL ip_endpoint observed_addresses::believed(ip_family family) const noexcept {
    return family == ip_family::none ? ip_endpoint{} : of(family).where;
}

PEERKIT_DECL std::size_t observed_addresses::observers(ip_family family) const noexcept {
    ip_endpoint const where = believed(family);
    return where ? count(where) : 0;
}

PEERKIT_DECL observed_addresses::belief const& observed_addresses::of(ip_family family) const noexcept {
    return beliefs_[family == ip_family::v6 ? 1 : 0];
}

PEERKIT_DECL ip_family observed_addresses::family_of(belief const& b) const noexcept {
    return &b == beliefs_.data() ? ip_family::v4 : ip_family::v6;
}

PEERKIT_DECL std::size_t observed_addresses::count(ip_endpoint const& where) const noexcept {
    std::size_t found = 0;
    for (vote const& v : votes_) found += v.where == where ? 1U : 0U;
    return found;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
