// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/node_timer.hpp.
#ifndef PEERKIT_IO_DETAIL_NODE_TIMER_IPP
#define PEERKIT_IO_DETAIL_NODE_TIMER_IPP

#include <peerkit/io/node_timer.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void node_timer::wait_erased(erased_wait&& handler) { wait(std::move(handler)); }

} // namespace net
PEERKIT_END_NAMESPACE

#endif
