// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles sim::cluster, which runs applications in the simulator.
#include <peerkit/simnet/impl/cluster.ipp>
#include <peerkit/simnet/impl/event_loop.ipp>
#include <peerkit/simnet/impl/process.ipp>
#include <peerkit/simnet/impl/process_host.ipp>
#include <peerkit/simnet/impl/seeds.ipp>

PEERKIT_BEGIN_NAMESPACE

template class sim::world<sim::detail::process>;

PEERKIT_END_NAMESPACE
