// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// For programs written for release 0.1a: `candidate_of` is in protocol.hpp now.
#ifndef PEERKIT_REGISTRY_RECORD_CANDIDATE_HPP
#define PEERKIT_REGISTRY_RECORD_CANDIDATE_HPP

#include <peerkit/registry/protocol.hpp>

#endif
