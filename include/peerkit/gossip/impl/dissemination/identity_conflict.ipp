// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/identity_conflict.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_IDENTITY_CONFLICT_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_IDENTITY_CONFLICT_IPP

#include <peerkit/gossip/detail/dissemination/identity_conflict.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void identity_conflict::suspect(ip_endpoint const& where, time_point now) noexcept {
    if (next_ != never || now < rest_until_) return;
    where_ = where;
    next_ = now;
}

PEERKIT_DECL void identity_conflict::ask(std::uint64_t nonce, time_point now) noexcept {
    nonce_ = nonce;
    ++unanswered_;
    next_ = saturating_add(now, period);
}

PEERKIT_DECL bool identity_conflict::answered(std::uint64_t nonce, ip_endpoint const& from) noexcept {
    if (nonce == 0 || nonce != nonce_) return false;
    nonce_ = 0;
    unanswered_ = 0;
    where_ = from;
    proven_ = true;
    return true;
}

PEERKIT_DECL void identity_conflict::forget(time_point now) noexcept {
    time_point const gone = proven_ ? now : gone_;
    *this = {};
    gone_ = gone;
    rest_until_ = saturating_add(now, period);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
