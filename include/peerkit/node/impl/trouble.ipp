// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/trouble.hpp.
#ifndef PEERKIT_NODE_IMPL_TROUBLE_IPP
#define PEERKIT_NODE_IMPL_TROUBLE_IPP

#include <peerkit/node/trouble.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL std::string trouble::message() const {
    if (why.domain() == "data") return nodes;
    std::string text = where.port != 0 ? where.to_string() : "a node at " + where.address.to_string();
    if (why.domain() == domain_of<gossip::contact_error>::get().name)
        text.append(" ").append(why.sentence());
    else if (why.system_code())
        text.append(" cannot be reached: ").append(why.system_code().message());
    else
        text.append(": ").append(why.message());
    return nodes.empty() ? text : text.append(": ").append(nodes);
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
