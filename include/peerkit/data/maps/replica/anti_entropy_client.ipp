// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/anti_entropy_client.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_CLIENT_IPP
#define PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_CLIENT_IPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/maps/replica/anti_entropy_client.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void anti_entropy_client::begin() {
    peer_token_ = group_.find(peer_)->token;
    // Start from a copy of the local vector, so that the peer need only send the buckets that differ.
    peer_versions_ = local_.versions();
    std::size_t const bucket_count = peer_versions_.entries().size() / writers_per_bucket + 1;
    bucket_sums_ = peer_versions_.bucket_sums(std::min(bucket_count, msg::open_sync_request::max_buckets));
    open(0);
}

PEERKIT_DECL std::string_view anti_entropy_client::check_invariants() const {
    if (done_ && in_flight_ == 0) return "anti-entropy is unfinished but has no request in flight";
    if (in_flight_ > pipe_->in_flight()) return "anti-entropy has requests outside its pipeline";
    return {};
}

PEERKIT_DECL void anti_entropy_client::open(std::uint64_t first_writer) {
    range_summary const total = local_.records().summary();
    msg::open_sync_request const request{.partition = local_.partition(),
                                         .wall_clock = group_.node().wall_clock(),
                                         .record_sum = total.count > split_threshold ? total.sum : 0,
                                         .first_writer = first_writer,
                                         .bucket_sums = bucket_sums_};
    group_.send(peer_, peer_token_, request, pipe_->timeout(),
                track(bucket_sums_.size() * sizeof(std::uint64_t),
                      [this, first_writer](result<byte_view> const& body) { on_opened(body, first_writer); }));
}

PEERKIT_DECL void anti_entropy_client::on_opened(result<byte_view> const& body, std::uint64_t first_writer) {
    auto const response = group::parse<msg::open_sync_response>(body, bucket_sums_.size());
    if (!response) return finish(fail(response.error()));
    bool const makes_progress = response->next_writer == 0 || response->next_writer > first_writer;
    if (!makes_progress || !store_.is_plausible(response->floor)) return finish(fail(data_error::malformed));
    // All pages must describe the same replica.
    if (first_writer != 0 && response->writer != peer_writer_) return finish(fail(data_error::other_run));
    peer_writer_ = response->writer;
    peer_record_count_ = response->record_count;
    peer_status_ = response->status;
    peer_floor_ = response->floor;

    apply_version_page(*response, first_writer);
    // A peer can have seen writes that this replica has yet to make only if this node was reverted to a snapshot.
    if (peer_versions_.sequence_of(local_.writer()) > local_.last_sequence()) {
        store_.report_reused_writer(local_.partition(), local_.writer());
        return finish(fail(data_error::other_run));
    }
    store_.clock().add_sample(peer_, response->wall_clock);
    local_.raise_floor(response->floor);
    if (response->next_writer != 0) return open(response->next_writer);

    if (on_peer_known) on_peer_known();
    // A peer that is still loading the map differs almost everywhere and has little to offer.
    range_summary const total = local_.records().summary();
    if (response->status.is_catching_up && peer_record_count_ < total.count) return finish(fail(data_error::busy));
    // A peer without records still matters if it has a version vector, which may imply deletions.
    bool const is_peer_blank = peer_record_count_ == 0 && peer_versions_.entries().empty();
    if (response->record_sum != total.sum && !is_peer_blank) {
        if (response->root_sums)
            enqueue_differing({}, *response->root_sums);
        else
            enqueue({});
    }
    advance();
}

PEERKIT_DECL void anti_entropy_client::apply_version_page(msg::open_sync_response const& page,
                                                          std::uint64_t first_writer) {
    // Clear the differing buckets first: the peer's entries may be lower than the copied ones, or absent.
    for (auto entry = peer_versions_.entries().lower_bound(first_writer); entry != peer_versions_.entries().end();) {
        std::uint64_t const writer = (entry++)->first;
        if (page.next_writer != 0 && writer >= page.next_writer) break;
        if (page.bucket_differs[version_vector::bucket_of(writer, bucket_sums_.size())]) peer_versions_.erase(writer);
    }
    peer_versions_.merge(page.versions);
}

PEERKIT_DECL void anti_entropy_client::enqueue(hash_range range) {
    // Descending depth-first keeps the queue short.
    pending_.push_front({range, local_.records().summary(range).count > split_threshold && range.can_split()});
}

PEERKIT_DECL void anti_entropy_client::enqueue_differing(hash_range parent, msg::subrange_sums const& peer_sums) {
    msg::subrange_sums const local_sums = local_.records().subrange_sums(parent);
    for (std::size_t i = 0; i < hash_range::fanout; ++i) {
        if (peer_sums[i] != local_sums[i]) enqueue(parent.subrange(i));
    }
}

PEERKIT_DECL void anti_entropy_client::enqueue_remainder(hash_range remainder) {
    // A single range yields one response per round trip. Halve it while the window has a slot to spare.
    if (pending_.size() + 1 < pipe_->free_slots() && remainder.can_split()) {
        std::uint64_t const middle = remainder.subrange(hash_range::fanout / 2).first;
        pending_.push_back({.range = {middle, remainder.last}});
        remainder.last = middle - 1;
    }
    pending_.push_front({.range = remainder});
}

PEERKIT_DECL void anti_entropy_client::advance() {
    // Only its own responses wake a sync, so it keeps one request in flight even if others fill the pipeline.
    while (!pending_.empty() && (in_flight_ == 0 || pipe_->has_room())) {
        // Responses are limited in size, so spread the ranges over all free slots.
        std::size_t const free_slots = std::max<std::size_t>(pipe_->free_slots(), 1);
        send_queries(std::min((pending_.size() + free_slots - 1) / free_slots, msg::sync_ranges_request::max_queries));
    }
    if (in_flight_ != 0) return;
    if (merge_error_) return finish(fail(*merge_error_));
    for (auto const& [writer, sequence] : peer_versions_.entries()) local_.raise_version(writer, sequence);
    finish({});
}

PEERKIT_DECL void anti_entropy_client::send_queries(std::size_t max_count) {
    byte_sink payload = group::begin_request(msg::sync_ranges_request::kind, peer_token_);
    msg::sync_ranges_request{local_.partition(), peer_writer_}.write(payload);
    query_batch batch;
    while (!pending_.empty() && batch.queries.size() < max_count && payload.size() < target_request_size) {
        add_query(batch);
        batch.queries.back().write(payload);
    }
    std::size_t const size = payload.size();
    group_.send(
        peer_, std::move(payload), pipe_->timeout(),
        track(size, [this, batch = std::move(batch)](result<byte_view> const& body) { on_results(body, batch); }));
}

PEERKIT_DECL void anti_entropy_client::add_query(query_batch& batch) {
    batch.queries.push_back({pending_.front().range, pending_.front().wants_sums});
    pending_.pop_front();
    msg::range_query& query = batch.queries.back();
    if (query.wants_sums) return;
    local_.records().for_each(query.range, [&](std::uint64_t hash, record const& version) {
        // The range may have grown since it was queued. It can be cut only between different hashes.
        if (query.ids.size() >= target_ids_per_query && hash != batch.hashes.back()) {
            pending_.push_front({.range = {hash, query.range.last}});
            query.range.last = hash - 1;
            return false;
        }
        query.ids.push_back(version.id());
        batch.hashes.push_back(hash);
        return true;
    });
}

PEERKIT_DECL void anti_entropy_client::on_results(result<byte_view> const& body, query_batch const& batch) {
    auto const response = group::parse<msg::sync_ranges_response>(body, batch.queries);
    if (!response) return finish(fail(response.error()));
    if (!store_.is_plausible(response->floor)) return finish(fail(data_error::malformed));
    // The peer may have collected more tombstones since the sync began.
    local_.raise_floor(response->floor);

    std::span<std::uint64_t const> hashes = batch.hashes;
    for (std::size_t i = 0; i < batch.queries.size(); ++i) {
        msg::range_query const& query = batch.queries[i];
        if (i >= response->results.size()) // the response was full
            pending_.push_back({query.range, query.wants_sums});
        else if (query.wants_sums)
            enqueue_differing(query.range, response->results[i].sums);
        else if (!reconcile(query, hashes.first(query.ids.size()), response->results[i]))
            return finish(fail(data_error::malformed));
        hashes = hashes.subspan(query.ids.size());
    }
    advance();
}

PEERKIT_DECL bool anti_entropy_client::reconcile(msg::range_query const& query, std::span<std::uint64_t const> hashes,
                                                 msg::range_result const& difference) {
    bool merged_all = true;
    for (record const& remote : difference.records) {
        if (!store_.is_plausible(remote.timestamp)) return false;
        if (is_peer_from_file && remote.timestamp <= local_floor_ && local_.versions().has_outlived(remote)) continue;
        auto const merged = local_.merge(remote, &peer_versions_);
        if (merged) continue;
        // Carry on, since deletions in other ranges may free memory for the next attempt.
        merged_all = false;
        merge_error_ = merged.error();
        store_.report_rejected_write(merged.error());
    }
    // If a replacement did not fit, dropping the old version would make its key disappear.
    for (std::size_t i = 0; merged_all && i < query.ids.size(); ++i) {
        bool const was_examined = !difference.resume_at || hashes[i] < *difference.resume_at;
        if (was_examined && !difference.server_has[i]) drop_if_covered(hashes[i], query.ids[i]);
    }
    if (difference.resume_at) enqueue_remainder({*difference.resume_at, query.range.last});
    return true;
}

PEERKIT_DECL void anti_entropy_client::drop_if_covered(std::uint64_t hash, std::uint64_t id) {
    // The record may have been replaced while the request was in flight.
    std::optional<record> listed;
    local_.records().for_each({hash, hash}, [&](std::uint64_t, record const& version) {
        if (version.id() == id) listed = version;
        return !listed;
    });
    if (!listed) return;
    bool const is_outlived =
        is_local_from_file && listed->timestamp <= peer_floor_ && peer_versions_.has_outlived(*listed);
    // A record that the peer does not cover has simply not reached it yet.
    if (!is_outlived && !peer_versions_.covers(*listed)) return;
    if (listed->is_ephemeral && listed->writer == local_.writer() && on_ephemeral_dropped)
        return on_ephemeral_dropped(*listed);
    local_.drop(listed->key);
}

PEERKIT_DECL group::response_handler anti_entropy_client::track(std::size_t size, group::response_handler on_response) {
    ++in_flight_;
    return pipe_->track(size,
                        [weak = weak_from_this(), on_response = std::move(on_response)](result<byte_view> const& body) {
                            auto const self = weak.lock(); // the completion handler may release the owner's reference
                            if (!self || !self->done_) return;
                            --self->in_flight_;
                            on_response(body);
                        });
}

PEERKIT_DECL void anti_entropy_client::finish(result<void> outcome) { std::exchange(done_, nullptr)(outcome); }

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
