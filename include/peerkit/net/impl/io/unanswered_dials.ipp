// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/io/unanswered_dials.hpp.
#ifndef PEERKIT_NET_IMPL_IO_UNANSWERED_DIALS_IPP
#define PEERKIT_NET_IMPL_IO_UNANSWERED_DIALS_IPP

#include <peerkit/net/detail/io/unanswered_dials.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL std::optional<error> unanswered_dials::closed(ip_endpoint const& to, duration after) {
    if (contains(to))
        return after < prompt ? std::optional{error{gossip::contact_error::closed_unanswered}} : std::nullopt;
    if (places_.size() == most) places_.erase(places_.begin());
    places_.push_back(to);
    return std::nullopt;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
