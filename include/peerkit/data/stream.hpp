// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Options for byte streams.
#ifndef PEERKIT_DATA_STREAM_HPP
#define PEERKIT_DATA_STREAM_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// Limits for a node's streams, in both directions.
struct stream_options {
    /// Unread bytes that one stream may buffer; from 64 KiB to 1 GiB. Throughput is at most this much per RTT.
    std::size_t receive_window = std::size_t{4} << 20U;
    /// Open streams, including those that wait to be accepted. At least 1.
    std::size_t max_streams = 256;
    /// The same, with any one member. At least 1.
    std::size_t max_streams_per_member = 64;
    /// A stream breaks if the peer acknowledges nothing for this long; at least one second. Idle streams send
    /// keepalives, so neither silence nor a slow reader counts.
    duration timeout = std::chrono::seconds{30};
};

} // namespace data
PEERKIT_END_NAMESPACE

#endif
