// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entry header for state with the application's own merge function, asynchronous and blocking.
#ifndef PEERKIT_SHARED_STATE_HPP
#define PEERKIT_SHARED_STATE_HPP

#include <peerkit/net/shared_state.hpp>
#include <peerkit/net/thread_shared_state.hpp>

#endif
