// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of membership/detail/eviction.hpp.
#ifndef PEERKIT_MEMBERSHIP_IMPL_EVICTION_IPP
#define PEERKIT_MEMBERSHIP_IMPL_EVICTION_IPP

#include <peerkit/membership/detail/eviction.hpp>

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

PEERKIT_DECL slot entry_eviction::victim_for(slot owner, std::size_t bytes) const noexcept {
    bool const owner_known = known((*table_)[owner]);
    std::size_t const will_have = entries_->bytes(owner) + bytes;
    slot dead = no_slot, unknown = no_slot, richest = no_slot;
    auto const richer = [&](slot at, slot than) {
        return than == no_slot || entries_->bytes(at) > entries_->bytes(than);
    };
    std::size_t const end = table_->end(), count = std::min(end, looks);
    for (std::size_t i = 0; i < count; ++i) {
        auto const at = static_cast<slot>((first_ + i * (end / count)) % end);
        member const& row = (*table_)[at];
        if (!row.used || at == self_ || at == owner || entries_->next(at, entry_store::none) == entry_store::none)
            continue;
        bool const at_known = known(row);
        if (at_known && !owner_known) continue;
        if (row.state >= member_state::dead) {
            if (dead == no_slot || row.since < (*table_)[dead].since) dead = at;
        } else if (at_known != owner_known) {
            if (richer(at, unknown)) unknown = at;
        } else if (entries_->bytes(at) > will_have && richer(at, richest)) {
            richest = at;
        }
    }
    return dead != no_slot ? dead : unknown != no_slot ? unknown : richest;
}

PEERKIT_DECL void forgotten::add(short_id key, std::uint64_t incarnation) {
    held_.reserve(places);
    while (held_.size() < places) held_.emplace_back();
    held_[place_of(key)] = {key, incarnation};
}

PEERKIT_DECL bool forgotten::covers(short_id key, std::uint64_t incarnation) const noexcept {
    if (held_.empty()) return false;
    entry const& found = held_[place_of(key)];
    return found.key == key && incarnation <= found.incarnation;
}

PEERKIT_DECL bool forgotten::may_cover(short_id key, std::uint64_t incarnation) const noexcept {
    if (held_.empty()) return false;
    entry const& found = held_[place_of(key)];
    return found.key != short_id{} && (found.key != key || incarnation <= found.incarnation);
}

PEERKIT_DECL std::size_t forgotten::place_of(short_id key) noexcept {
    return static_cast<std::size_t>(static_cast<std::uint64_t>(key) % places);
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
