// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/provenance_set.hpp.
#ifndef PEERKIT_NODE_IMPL_PROVENANCE_SET_IPP
#define PEERKIT_NODE_IMPL_PROVENANCE_SET_IPP

#include <peerkit/node/provenance_set.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL std::string provenance_set::to_string() const {
    std::string text;
    for_each([&](discovery::provenance one) {
        if (!text.empty()) text += '+';
        text += discovery::to_string(one);
    });
    return text;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
