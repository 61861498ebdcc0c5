// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Serves pages of keys from the partitions whose primary is this node.
#ifndef PEERKIT_DATA_MAPS_PARTITION_LIST_SERVER_HPP
#define PEERKIT_DATA_MAPS_PARTITION_LIST_SERVER_HPP

#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/handoff.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/presence.hpp>
#include <peerkit/data/maps/scan_messages.hpp>
#include <peerkit/detail/config.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Builds each page with a k-way merge of the partitions' sorted indexes, and keeps no state between requests.
///
/// Within a view every key has exactly one primary, so the pages of different nodes never share a key.
class list_server {
public:
    list_server(group& participants, map_store const& store, presence const& visibility, placement const& layout,
                handoff const& transfers) noexcept
        : group_{participants}, store_{store}, presence_{visibility}, placement_{layout}, handoff_{transfers} {}

    PEERKIT_DECL void handle(group::request const& request, msg::list_keys_request const& message);

private:
    group& group_;
    map_store const& store_;
    presence const& presence_;
    placement const& placement_;
    handoff const& handoff_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/list_server.ipp>
#endif

#endif
