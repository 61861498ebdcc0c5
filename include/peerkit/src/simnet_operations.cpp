// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the operations and plans for sim::cluster.
#include <peerkit/simnet/impl/operation.ipp>
#include <peerkit/simnet/impl/operations_draw.ipp>
#include <peerkit/simnet/impl/operations_run.ipp>
#include <peerkit/simnet/impl/operations_shrink.ipp>
