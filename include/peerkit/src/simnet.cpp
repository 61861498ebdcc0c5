// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles sim::cluster, which runs applications in the simulator.
#include <peerkit/simnet/detail/cluster.ipp>
#include <peerkit/simnet/detail/event_loop.ipp>
#include <peerkit/simnet/detail/process.ipp>
#include <peerkit/simnet/detail/process_host.ipp>
#include <peerkit/simnet/detail/seeds.ipp>
#include <peerkit/simnet/detail/simulated_services.ipp>

PEERKIT_BEGIN_NAMESPACE

template class sim::world<sim::detail::process>;

PEERKIT_END_NAMESPACE
