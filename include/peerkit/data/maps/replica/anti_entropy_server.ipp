// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/anti_entropy_server.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_SERVER_IPP
#define PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_SERVER_IPP

#include <peerkit/data/maps/replica/anti_entropy_server.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void anti_entropy_server::handle(group::request const& incoming, msg::open_sync_request const& request) {
    // Only participants get a vote on the time.
    if (group_.find(incoming.from) != nullptr) store_.clock().add_sample(incoming.from, request.wall_clock);

    msg::open_sync_response response{.wall_clock = group_.node().wall_clock()};
    if (status) response.status = status();
    if (replica const* const local = store_.find(static_cast<std::size_t>(request.partition))) {
        range_summary const total = local->records().summary();
        response.writer = local->writer();
        response.floor = local->floor();
        response.record_sum = total.sum;
        response.record_count = total.count;
        if (request.record_sum != 0 && request.record_sum != total.sum)
            response.root_sums = local->records().subrange_sums({});
        add_versions(local->versions(), request, response);
    } else {
        // A missing replica looks like an empty one. It covers nothing, so the client drops nothing.
        add_versions({}, request, response);
    }
    group_.respond(incoming.id, response);
}

PEERKIT_DECL void anti_entropy_server::handle(group::request const& incoming, msg::sync_ranges_request request) {
    queue_.emplace_back(incoming.id, std::move(request));
    serve_queued();
}

PEERKIT_DECL void anti_entropy_server::on_tick() {
    bytes_since_tick_ = 0;
    serve_queued();
}

PEERKIT_DECL void anti_entropy_server::serve_queued() {
    for (; !queue_.empty(); queue_.pop_front()) {
        if (bytes_since_tick_ >= max_bytes_per_tick && queue_.size() <= max_queued)
            return group_.node().wake_at(group_.node().now());
        serve(queue_.front().first, queue_.front().second);
    }
}

PEERKIT_DECL void anti_entropy_server::serve(gossip::request_id id, msg::sync_ranges_request const& request) {
    // If the partition has been released since `open_sync`, the client would mistake its records for deleted ones.
    replica const* const local = store_.find(static_cast<std::size_t>(request.partition));
    if (local == nullptr || request.writer != local->writer()) return group_.reject(id, data_error::other_run);

    byte_sink payload = group::begin_response();
    msg::sync_ranges_builder response{payload, local->floor()};
    for (msg::range_query const& query : request.queries) {
        if (!response.has_room()) break;
        if (query.wants_sums)
            response.add_sums(local->records().subrange_sums(query.range));
        else if (!add_records(local->records(), query, response))
            break;
    }
    bytes_since_tick_ += payload.size();
    group_.node().respond(id, payload.take());
}

PEERKIT_DECL void anti_entropy_server::add_versions(version_vector const& versions,
                                                    msg::open_sync_request const& request,
                                                    msg::open_sync_response& response) {
    std::vector<std::uint64_t> const sums = versions.bucket_sums(request.bucket_sums.size());
    for (std::size_t i = 0; i < sums.size(); ++i) response.bucket_differs.push_back(sums[i] != request.bucket_sums[i]);

    auto entry = versions.entries().lower_bound(request.first_writer);
    for (; entry != versions.entries().end() && response.versions.size() < max_versions_per_page; ++entry) {
        if (response.bucket_differs[version_vector::bucket_of(entry->first, sums.size())])
            response.versions.insert(*entry);
    }
    if (entry != versions.entries().end()) response.next_writer = entry->first;
}

PEERKIT_DECL bool anti_entropy_server::add_records(record_tree const& records, msg::range_query const& query,
                                                   msg::sync_ranges_builder& response) {
    // Sort the ids for lookup, remembering each one's position in the bitmap.
    std::vector<std::pair<std::uint64_t, std::size_t>> listed;
    listed.reserve(query.ids.size());
    for (std::uint64_t const id : query.ids) listed.emplace_back(id, listed.size());
    std::ranges::sort(listed);

    std::vector<bool> server_has(listed.size());
    std::optional<std::uint64_t> resume_at;
    records.for_each(query.range, [&](std::uint64_t hash, record const& version) {
        auto const match = std::ranges::lower_bound(listed, std::pair{version.id(), std::size_t{0}});
        if (match != listed.end() && match->first == version.id())
            server_has[match->second] = true;
        else if (!response.add_record(query, version))
            resume_at = hash;
        return !resume_at;
    });
    response.end_records(resume_at, server_has);
    return !resume_at;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
