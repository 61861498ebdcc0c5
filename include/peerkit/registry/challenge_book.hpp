// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// For programs written for release 0.1a: `challenge_book` is in detail/admission.hpp now.
#ifndef PEERKIT_REGISTRY_CHALLENGE_BOOK_HPP
#define PEERKIT_REGISTRY_CHALLENGE_BOOK_HPP

#include <peerkit/registry/detail/admission.hpp>

#endif
