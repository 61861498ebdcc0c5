// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/pubsub/subscriber.hpp.
#ifndef PEERKIT_DATA_PUBSUB_SUBSCRIBER_IPP
#define PEERKIT_DATA_PUBSUB_SUBSCRIBER_IPP

#include <peerkit/data/pubsub/subscriber.hpp>

#include <algorithm>
#include <iterator>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL result<void> subscriber::add(std::string const& prefix) {
    if (part_of_.contains(prefix)) return {};
    std::vector<bytes> const& announced = group_.find(group_.node().id())->parts;
    std::size_t const size = msg::subscription_announcement::size_of(prefix);
    auto const first_fit =
        std::ranges::find_if(announced, [&](bytes const& part) { return part.size() + size <= group::max_part_size; });
    auto const part = static_cast<std::size_t>(first_fit - announced.begin());
    if (part == max_parts) {
        // A prefix is never split, so what is left of each part is lost.
        constexpr std::size_t limit = max_parts * group::max_part_size;
        return fail_over_limit(data_error::too_many_subscriptions, limit + size, limit);
    }
    parts_.resize(std::max(parts_.size(), part + 1));
    parts_[part].insert(prefix);
    part_of_[prefix] = part;
    stats_.try_emplace(prefix);
    announce(part);
    return {};
}

PEERKIT_DECL bool subscriber::remove(std::string const& prefix) {
    auto const removed = part_of_.extract(prefix);
    if (!removed) return false;
    parts_[removed.mapped()].erase(prefix);
    stats_.erase(prefix);
    announce(removed.mapped());
    return true;
}

PEERKIT_DECL void subscriber::confirm(received_batch const& batch) {
    auto const found = streams_.find({batch.prefix, batch.from});
    if (found == streams_.end()) return;
    acknowledge(found->second);
    deliver_next(found->first, found->second);
}

PEERKIT_DECL void subscriber::handle(group::request const& request, msg::batch_request batch) {
    if (batch.source && part_of_.contains(batch.prefix)) return fetch(request.from, request.id, std::move(batch));
    accept(request.from, request.id, batch);
}

PEERKIT_DECL void subscriber::handle(group::request const& request, msg::fetch_batch_request const& range) {
    auto const found = streams_.find({std::string{range.prefix}, range.publisher});
    if (found == streams_.end()) return group_.reject(request.id, data_error::batch_missing);
    stream const& state = found->second;
    if (range.offset < state.cache_begin || range.offset > state.cache_end ||
        range.size > state.cache_end - range.offset)
        return group_.reject(request.id, data_error::batch_missing);

    // Search backwards, because most fetches are for the newest batches.
    auto cached = state.cache.end();
    std::uint64_t cached_offset = state.cache_end;
    while (cached_offset > range.offset) cached_offset -= (--cached)->size();

    // The requester's batch boundaries may differ from ours, so the range can span several cached batches.
    auto skip = static_cast<std::size_t>(range.offset - cached_offset);
    auto remaining = static_cast<std::size_t>(range.size);
    byte_sink response = group::begin_response(remaining);
    for (; remaining != 0; ++cached, skip = 0) {
        std::size_t const size = std::min(cached->size() - skip, remaining);
        response.raw(byte_view{*cached}.subspan(skip, size));
        remaining -= size;
    }
    counters_.forwarded_bytes += range.size;
    group_.node().respond(request.id, response.take());
}

PEERKIT_DECL void subscriber::on_tick() {
    time_point const now = group_.node().now();
    if (now >= next_sweep_) {
        next_sweep_ = now + idle_timeout;
        for (auto it = streams_.begin(); it != streams_.end();) {
            stream& state = it->second;
            duration const idle = now - state.last_used;
            if (idle > idle_timeout) {
                trim_cache(state, 0);
                reject_waiting(state);
            }
            duration const retention = part_of_.contains(it->first.first) ? dedup_retention : idle_timeout;
            it = idle > retention && state.unacked.empty() ? streams_.erase(it) : std::next(it);
        }
    }
    if (!streams_.empty()) group_.node().wake_at(next_sweep_);
}

PEERKIT_DECL void subscriber::announce(std::size_t part) {
    byte_sink encoded;
    msg::subscription_announcement{{parts_[part].begin(), parts_[part].end()}}.write(encoded);
    group_.announce(part, encoded.take());
}

PEERKIT_DECL void subscriber::fetch(node_id const& from, gossip::request_id id, msg::batch_request batch) {
    msg::batch_source const source = *batch.source;
    // `batch` moves into the handler, so the request views our own copy of the prefix.
    msg::fetch_batch_request const range{from, part_of_.find(batch.prefix)->first, batch.begin.offset, source.size};
    auto on_response = [this, from, id, batch = std::move(batch)](result<byte_view> const& body) mutable {
        // This rejection makes the publisher send the messages itself.
        if (!body || group_.node().hash(*body) != batch.source->hash)
            return group_.reject(id, data_error::batch_missing);
        if (!batch.describes(*body)) return group_.reject(id, data_error::malformed);
        batch.messages = *body;
        accept(from, id, batch);
    };
    group_.send(source.member, source.token, range, fetch_timeout, std::move(on_response));
}

PEERKIT_DECL void subscriber::accept(node_id const& from, gossip::request_id id, msg::batch_request const& batch) {
    if (!part_of_.contains(batch.prefix)) {
        // The publisher has yet to learn that we unsubscribed. Acknowledge, so that it neither waits nor retries. If we
        // subscribe again, the batches that follow must not wait for this one.
        std::uint64_t const end = batch.begin.sequence + batch.count;
        auto const known = streams_.find({batch.prefix, from});
        if (known != streams_.end() && known->second.token == batch.publisher_token) {
            known->second.next_sequence = std::max(known->second.next_sequence, end);
            reject_waiting(known->second);
        }
        return group_.respond(id, msg::batch_response{end});
    }
    auto& [key, state] = *streams_.try_emplace({batch.prefix, from}).first;
    state.last_used = group_.node().now();
    group_.node().wake_at(next_sweep_);
    bool const must_wait = !state.unacked.empty() || (batch.is_pipelined && batch.acked > state.next_sequence);
    bool const may_wait = batch.is_pipelined && batch.publisher_token == state.token && waiting_count_ < max_waiting;
    if (must_wait && !may_wait) return group_.reject(id, data_error::busy);
    if (batch.publisher_token != state.token) {
        if (batch.publisher_token == state.previous_token || batch.is_pipelined)
            return group_.reject(id, data_error::other_run);
        // The publisher has restarted or reopened, and numbers its messages afresh.
        state.previous_token = std::exchange(state.token, batch.publisher_token);
        state.next_sequence = 0;
        trim_cache(state, 0);
        reject_waiting(state);
    }
    // We are ahead of `acked` if an acknowledgement was lost, and behind it if we subscribed mid-stream.
    if (!batch.is_pipelined) state.next_sequence = std::max(state.next_sequence, batch.acked);
    state.waiting.emplace(
        batch.acked,
        waiting_batch{
            id, batch.begin, batch.count, batch.should_cache, {batch.messages.begin(), batch.messages.end()}});
    ++waiting_count_;
    if (!must_wait) deliver_next(key, state);
}

PEERKIT_DECL void subscriber::deliver_next(stream_key const& key, stream& state) {
    received_batch merged{key.second, state.token, key.first};
    std::uint64_t const first = state.next_sequence;
    for (; !state.waiting.empty(); state.waiting.erase(state.waiting.begin()), --waiting_count_) {
        auto& [follows, batch] = *state.waiting.begin();
        std::uint64_t const expected = state.next_sequence, end = batch.begin.sequence + batch.count;
        bool const can_merge =
            batch.begin.sequence <= expected && merged.messages.size() + batch.messages.size() <= most_message;
        if (follows > expected || (expected != first && !can_merge)) break;
        state.unacked.push_back(batch.request);
        if (batch.should_cache) add_to_cache(state, batch.begin.offset, batch.messages);
        if (end <= expected) continue;

        // A batch that starts late follows a gap; one that starts early begins with duplicates.
        std::uint64_t const first_fresh = std::max(batch.begin.sequence, expected);
        byte_view const fresh = msg::skip_messages(batch.messages, first_fresh - batch.begin.sequence);
        if (merged.messages.empty() && fresh.size() == batch.messages.size())
            merged.messages = std::move(batch.messages);
        else
            merged.messages.insert(merged.messages.end(), fresh.begin(), fresh.end());
        merged.lost += first_fresh - expected;
        state.next_sequence = end;
    }
    if (state.next_sequence == first) return acknowledge(state);
    std::uint64_t const received = state.next_sequence - first - merged.lost;
    counters_.received += received;
    counters_.lost += merged.lost;
    if (auto const row = stats_.find(merged.prefix); row != stats_.end()) {
        row->second.received += received;
        row->second.lost += merged.lost;
    }
    deliver_(std::move(merged));
}

PEERKIT_DECL void subscriber::acknowledge(stream& state) {
    // Offering half of what the other publishers have left keeps one from taking it all.
    std::size_t const credit = (max_waiting - (waiting_count_ - state.waiting.size())) / 2;
    for (gossip::request_id const id : state.unacked)
        group_.respond(id, msg::batch_response{state.next_sequence, credit});
    state.unacked.clear();
}

PEERKIT_DECL void subscriber::reject_waiting(stream& state) {
    for (auto const& [follows, batch] : state.waiting) group_.reject(batch.request, data_error::busy);
    waiting_count_ -= state.waiting.size();
    state.waiting.clear();
}

PEERKIT_DECL void subscriber::add_to_cache(stream& state, std::uint64_t offset, byte_view messages) {
    // The cache must stay contiguous: restart it after a gap, and append only the new part of a retransmission.
    if (offset > state.cache_end || state.cache.empty()) {
        trim_cache(state, 0);
        state.cache_begin = state.cache_end = offset;
    }
    if (offset + messages.size() <= state.cache_end) return;
    messages = messages.subspan(static_cast<std::size_t>(state.cache_end - offset));
    state.cache.emplace_back(messages.begin(), messages.end());
    state.cache_end += messages.size();
    cached_bytes_ += messages.size();
    // Dropping the whole cache is safe, because a failed fetch falls back to the publisher.
    trim_cache(state, cached_bytes_ > max_cached_bytes ? 0 : publisher::cache_bytes);
}

PEERKIT_DECL void subscriber::trim_cache(stream& state, std::size_t min_bytes) {
    while (!state.cache.empty() && state.cache_end - state.cache_begin - state.cache.front().size() >= min_bytes) {
        state.cache_begin += state.cache.front().size();
        cached_bytes_ -= state.cache.front().size();
        state.cache.pop_front();
    }
}

PEERKIT_DECL std::string_view subscriber::check_invariants() const {
    std::vector<bytes> const& announced = group_.find(group_.node().id())->parts;
    if (announced.size() != parts_.size() || parts_.size() > max_parts) return "subscriber: wrong number of entries";
    std::size_t prefixes = 0;
    for (std::size_t part = 0; part < parts_.size(); ++part) {
        auto const announcement = msg::subscription_announcement::parse(announced[part]);
        if (!announcement || !std::ranges::equal(announcement->prefixes, parts_[part]))
            return "subscriber: the announced prefixes differ from the subscribed ones";
        prefixes += parts_[part].size();
    }
    auto const is_in_its_part = [&](auto const& entry) { return parts_[entry.second].contains(entry.first); };
    if (prefixes != part_of_.size() || !std::ranges::all_of(part_of_, is_in_its_part))
        return "subscriber: the prefix index differs from the entries";

    std::size_t total = 0, waiting = 0;
    for (auto const& [key, state] : streams_) {
        waiting += state.waiting.size();
        if (state.unacked.empty() && !state.waiting.empty() && state.waiting.begin()->first <= state.next_sequence)
            return "subscriber: a batch waits although it is next";
        std::size_t size = 0;
        for (bytes const& batch : state.cache) size += batch.size();
        if (state.cache_begin + size != state.cache_end) return "subscriber: a cache does not match its offsets";
        total += size;
    }
    if (waiting != waiting_count_ || waiting > max_waiting) return "subscriber: waiting batches are miscounted";
    if (total != cached_bytes_) return "subscriber: cached bytes are miscounted";
    if (total > max_cached_bytes) return "subscriber: the caches exceed their limit";
    return {};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
