// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/connections/address_proofs.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_ADDRESS_PROOFS_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_ADDRESS_PROOFS_IPP

#include <peerkit/gossip/detail/connections/address_proofs.hpp>

PEERKIT_BEGIN_NAMESPACE
PEERKIT_END_NAMESPACE

#endif
