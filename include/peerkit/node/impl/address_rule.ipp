// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/address_rule.hpp.
#ifndef PEERKIT_NODE_IMPL_ADDRESS_RULE_IPP
#define PEERKIT_NODE_IMPL_ADDRESS_RULE_IPP

#include <peerkit/node/detail/address_rule.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL bool address_rule::allows_candidate(ip_endpoint const& there, discovery::provenance from) {
    if (!rule_(there, from)) return false;
    if (from == discovery::provenance::gossip) return true;
    if (std::find(allowed_.begin(), allowed_.end(), there) != allowed_.end()) return true;
    if (allowed_.size() < most)
        allowed_.push_back(there);
    else
        allowed_[next_++ % most] = there;
    news_ = true;
    return true;
}

PEERKIT_DECL bool address_rule::allows_member(ip_endpoint const& there) const {
    return std::find(allowed_.begin(), allowed_.end(), there) != allowed_.end() ||
           rule_(there, discovery::provenance::gossip);
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
