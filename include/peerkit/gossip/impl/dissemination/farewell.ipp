// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/farewell.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_FAREWELL_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_FAREWELL_IPP

#include <peerkit/gossip/detail/dissemination/farewell.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void farewell::begin(std::uint64_t nonce) noexcept {
    nonce_ = nonce;
    count_ = 0;
}

PEERKIT_DECL bool farewell::heard(std::uint64_t nonce, short_id who) noexcept {
    if (nonce_ == 0 || nonce != nonce_) return false;
    auto const end = who_.begin() + static_cast<std::ptrdiff_t>(count_);
    if (count_ < who_.size() && std::find(who_.begin(), end, who) == end) who_[count_++] = who;
    return true;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
