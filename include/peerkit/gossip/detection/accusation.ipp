// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detection/accusation.hpp.
#ifndef PEERKIT_GOSSIP_DETECTION_ACCUSATION_IPP
#define PEERKIT_GOSSIP_DETECTION_ACCUSATION_IPP

#include <peerkit/gossip/detection/accusation.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL accusation::accusation(short_id subject, std::uint64_t incarnation, std::uint64_t nonce,
                                    detail::witness_set const& asked, time_point now) noexcept
    : subject_{subject}, incarnation_{incarnation}, nonce_{nonce}, begun_{now},
      members_{static_cast<std::uint8_t>(asked.size())} {
    for (std::size_t i = 0; i < asked.size(); ++i) asked_[i] = asked[i];
    open_ = std::min<std::uint8_t>(members_, bench);
}

PEERKIT_DECL bool accusation::answer(short_id by, finding what) noexcept {
    auto const last = asked_.begin() + open_;
    auto const at = std::find(asked_.begin(), last, by);
    if (at == last) return false;
    auto const bit = static_cast<std::uint16_t>(1U << (at - asked_.begin()));
    if ((answered_ & bit) != 0) return false;
    answered_ |= bit;
    if (what == finding::heard) refuted_ = true;
    if (what == finding::unheard && unheard_ < witnesses_.size()) witnesses_[unheard_++] = by;
    return true;
}

PEERKIT_DECL bool accusation::proven(unsigned witnesses) const noexcept {
    return !refuted_ && unheard_ != 0 && (unheard_ >= witnesses || everybody());
}

PEERKIT_DECL bool accusation::widen(time_point now) noexcept {
    if (open_ == members_) return false;
    open_ = members_;
    begun_ = now;
    repeated_ = false;
    return true;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
