// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/known_candidate.hpp.
#ifndef PEERKIT_NODE_IMPL_KNOWN_CANDIDATE_IPP
#define PEERKIT_NODE_IMPL_KNOWN_CANDIDATE_IPP

#include <peerkit/node/known_candidate.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL bool known_candidate::sought() const noexcept {
    provenance_set others = sources;
    others.erase(learnt_from_members);
    return !others.empty();
}

PEERKIT_DECL bool known_candidate::has(ip_endpoint const& where) const noexcept {
    for (known_place const& p : places) {
        if (p.where == where) return true;
    }
    return false;
}

PEERKIT_DECL std::string known_candidate::display_name() const {
    if (!name.empty() || places.empty()) return name;
    return places.front().where.address.to_string();
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
