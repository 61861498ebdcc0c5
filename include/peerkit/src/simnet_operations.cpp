// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the operations and plans for sim::cluster.
#include <peerkit/simnet/detail/operation.ipp>
#include <peerkit/simnet/detail/operations_draw.ipp>
#include <peerkit/simnet/detail/operations_run.ipp>
#include <peerkit/simnet/detail/operations_shrink.ipp>
