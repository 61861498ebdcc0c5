// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The server side of anti-entropy: serves digests and records.
#ifndef PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_SERVER_HPP
#define PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_SERVER_HPP

#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/record_tree.hpp>
#include <peerkit/data/maps/replica_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <deque>
#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Responds to `anti_entropy_client` from the current state of the store. It keeps no state per client and never
/// changes a record. A handoff sends dozens of range queries at once, so these are spread over several turns of the
/// event loop.
class anti_entropy_server {
public:
    anti_entropy_server(group& participants, map_store& store) noexcept : group_{participants}, store_{store} {}

    /// Supplies the status to report to clients. Optional.
    std::function<msg::sync_status()> status;

    PEERKIT_DECL void handle(group::request const& incoming, msg::open_sync_request const& request);
    PEERKIT_DECL void handle(group::request const& incoming, msg::sync_ranges_request request);
    PEERKIT_DECL void on_tick();

private:
    /// At up to 18 bytes each, this many version vector entries fit in one response.
    static constexpr std::size_t max_versions_per_page = 3'000;
    /// About three full responses.
    static constexpr std::size_t max_bytes_per_tick = std::size_t{128} << 10U;
    /// Beyond this, requests are served without yielding.
    static constexpr std::size_t max_queued = 256;

    PEERKIT_DECL void serve_queued();
    PEERKIT_DECL void serve(gossip::request_id id, msg::sync_ranges_request const& request);
    PEERKIT_DECL static void add_versions(version_vector const& versions, msg::open_sync_request const& request,
                                          msg::open_sync_response& response);
    /// Returns false if the response filled up before the end of the range.
    [[nodiscard]] PEERKIT_DECL static bool add_records(record_tree const& records, msg::range_query const& query,
                                                       msg::sync_ranges_builder& response);

    group& group_;
    map_store& store_;
    std::deque<std::pair<gossip::request_id, msg::sync_ranges_request>> queue_;
    std::size_t bytes_since_tick_ = 0;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/anti_entropy_server.ipp>
#endif

#endif
