// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/members/eviction.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_EVICTION_IPP
#define PEERKIT_GOSSIP_MEMBERS_EVICTION_IPP

#include <peerkit/gossip/members/eviction.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL slot eviction::victim_for(wire::record_view const& newcomer) const noexcept {
    slot oldest = no_slot;
    auto const consider = [&](slot at) {
        if ((*table_)[at].state >= member_state::dead && (oldest == no_slot || goes_before(at, oldest))) oldest = at;
    };
    bool crowded = false;
    for (std::size_t k = 0; k < newcomer.address_count(); ++k) {
        auto const neighbours = at(place_of(newcomer.gossip_endpoint(k).address));
        if (neighbours.size() < crowd()) continue;
        crowded = true;
        for (claim const& c : neighbours) consider(c.by);
    }
    if (crowded) return oldest;
    for (std::size_t i = 0; i < seen_count_; ++i) consider(seen_[i]);
    if (oldest != no_slot) return oldest;
    std::span<claim const> most;
    for (std::size_t i = 0; i < claim_count_;) {
        auto const here = at(claims_[i].place);
        if (here.size() > most.size()) most = here;
        i += here.size();
    }
    return most.size() >= crowd() ? most.back().by : no_slot;
}

PEERKIT_DECL void eviction::look(slot self, std::size_t first) noexcept {
    std::size_t const end = table_->end(), count = std::min(end, looks);
    for (std::size_t i = 0; i < count; ++i) {
        auto const at = static_cast<slot>((first + i * (end / count)) % end);
        member const& row = (*table_)[at];
        if (!row.used || at == self) continue;
        seen_[seen_count_++] = at;
        wire::record_view const record = row.record();
        for (std::size_t k = 0; k < record.address_count(); ++k)
            claims_[claim_count_++] = {place_of(record.gossip_endpoint(k).address), at};
    }
    auto const begin = claims_.begin(), last = begin + static_cast<std::ptrdiff_t>(claim_count_);
    std::sort(begin, last);
    claim_count_ = static_cast<std::size_t>(std::unique(begin, last) - begin);
}

PEERKIT_DECL bool eviction::goes_before(slot one, slot other) const noexcept {
    member const &a = (*table_)[one], &b = (*table_)[other];
    if (a.revoked() != b.revoked()) return b.revoked();
    return a.revoked() ? a.since > b.since : a.since < b.since;
}

PEERKIT_DECL std::uint64_t eviction::place_of(ip_address const& address) noexcept {
    byte_view const bytes = address.bytes();
    if (bytes.size() == 4) return load_big<std::uint32_t>(bytes.data());
    return bytes.size() == 16 ? load_big<std::uint64_t>(bytes.data()) : 0;
}

PEERKIT_DECL std::span<eviction::claim const> eviction::at(std::uint64_t place) const noexcept {
    std::span const all{claims_.data(), claim_count_};
    auto const first = std::lower_bound(all.begin(), all.end(), claim{place, 0});
    return {first, std::upper_bound(first, all.end(), claim{place, no_slot})};
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
