// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/dissemination/exchange_partners.hpp.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_EXCHANGE_PARTNERS_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_EXCHANGE_PARTNERS_IPP

#include <peerkit/gossip/dissemination/exchange_partners.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void exchange_partners::begin(short_id partner, std::uint64_t news, bool asked) noexcept {
    partner_ = partner;
    news_ = news;
    open_ = asked;
    answered_ = equal_ = false;
    if (!asked) unanswered_ = 0;
}

PEERKIT_DECL void exchange_partners::answered(bool equal) noexcept {
    answered_ = true;
    equal_ = equal;
}

PEERKIT_DECL bool exchange_partners::end(std::uint64_t news, time_point now, duration rest) noexcept {
    if (!open_) return false;
    open_ = false;
    if (!answered_) {
        if (unanswered_ < 255) ++unanswered_;
        return false;
    }
    unanswered_ = 0;
    entry* const known = find(partner_);
    if (equal_ || news != news_) {
        if (known != nullptr) *known = {};
        return false;
    }
    entry& e = known != nullptr ? *known : entries_[next_++ % most];
    if (known == nullptr) e = {partner_, 0, time_point{}};
    if (++e.differed < patience) return false;
    e.differed = 0;
    e.until = saturating_add(now, rest);
    return true;
}

PEERKIT_DECL bool exchange_partners::left_alone(short_id who, time_point now) const noexcept {
    for (entry const& e : entries_) {
        if (e.who == who && e.until > now) return true;
    }
    return false;
}

PEERKIT_DECL exchange_partners::entry* exchange_partners::find(short_id who) noexcept {
    for (entry& e : entries_) {
        if (e.who == who) return &e;
    }
    return nullptr;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
