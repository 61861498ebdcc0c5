// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers a request for the keys with a prefix, from the partitions whose first owner a node is.
#ifndef PEERKIT_DATA_DETAIL_LIST_SERVER_HPP
#define PEERKIT_DATA_DETAIL_LIST_SERVER_HPP

#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/handover.hpp>
#include <peerkit/data/detail/holdings.hpp>
#include <peerkit/data/detail/presence.hpp>
#include <peerkit/detail/config.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Each key has one first owner, so the answers of all holders with the same view have each key once.
PEERKIT_DECL void answer_list(group& members, holdings const& all, presence const& values, handover const& moving,
                              placement const& owners, group::request& request);

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/impl/list_server.ipp>
#endif

#endif
