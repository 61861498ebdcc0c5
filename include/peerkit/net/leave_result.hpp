// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The outcome of a graceful shutdown.
#ifndef PEERKIT_NET_LEAVE_RESULT_HPP
#define PEERKIT_NET_LEAVE_RESULT_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The `result<void>` of `node_base::leave`. A caller may ignore it without a compiler warning, because the node has
/// stopped either way and has logged the error.
struct leave_result : result<void> {
    leave_result() = default;
    /// Converts a plain result.
    explicit leave_result(result<void> const& outcome) : result<void>{outcome} {}
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
