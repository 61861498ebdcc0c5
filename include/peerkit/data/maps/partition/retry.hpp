// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The retry policy for requests to the owners of a partition.
#ifndef PEERKIT_DATA_MAPS_PARTITION_RETRY_HPP
#define PEERKIT_DATA_MAPS_PARTITION_RETRY_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/detail/config.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Whether a call should fail at once, because a retry is unlikely to help.
[[nodiscard]] inline bool is_permanent(error const& reason) noexcept {
    using enum data_error;
    return reason == map_full || reason == disk_behind || reason == not_allowed || reason == malformed ||
           reason == partitions_lost;
}

/// Whether a peer has rejected this node's view for so long that gossip has probably missed one of the two.
[[nodiscard]] inline bool suggests_missed_gossip(error const& reason, unsigned earlier_retries) noexcept {
    return earlier_retries % 8 == 7 && (reason == data_error::owners_changing || reason == data_error::other_run);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
