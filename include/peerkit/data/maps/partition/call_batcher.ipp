// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/call_batcher.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_CALL_BATCHER_IPP
#define PEERKIT_DATA_MAPS_PARTITION_CALL_BATCHER_IPP

#include <peerkit/data/maps/partition/call_batcher.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void call_batcher::enqueue(storage_node const& to, request_kind kind, byte_view call, time_point deadline,
                                        group::response_handler on_response, std::shared_ptr<pipeline> const& pipe,
                                        std::size_t expected_result) {
    std::pair const key{to.id.short_id(), kind};
    auto found = batches_.find(key);
    if (found != batches_.end()) {
        open_batch const& batch = found->second;
        bool const fits = batch.handlers.size() < msg::call_batch_request::max_calls &&
                          batch.payload.size() + call.size() <= max_batch_size &&
                          (batch.handlers.size() + 1) * expected_result <= max_batch_size;
        duration const spread = std::max(batch.latest_deadline, deadline) - std::min(batch.earliest_deadline, deadline);
        // The envelope already holds the destination's token, which changes if it reopens the map.
        if (!fits || spread > max_deadline_spread || batch.to != to) {
            send(std::move(batches_.extract(found).mapped()));
            found = batches_.end();
        }
    }
    if (found == batches_.end()) {
        byte_sink payload = group::begin_request(kind, to.token, call.size() + msg::call_batch_request::call_overhead);
        found = batches_.emplace(key, open_batch{to, std::move(payload), deadline, deadline, pipe}).first;
    }
    open_batch& batch = found->second;
    msg::call_batch_request::append(batch.payload, call);
    batch.earliest_deadline = std::min(batch.earliest_deadline, deadline);
    batch.latest_deadline = std::max(batch.latest_deadline, deadline);
    batch.handlers.push_back(std::move(on_response));
    has_new_calls_ = true;
}

PEERKIT_DECL void call_batcher::flush() {
    for (auto& [key, batch] : batches_) send(std::move(batch));
    batches_.clear();
    linger_until_ = never;
}

PEERKIT_DECL void call_batcher::on_tick() {
    if (batches_.empty()) return;
    time_point const now = group_.node().now();
    linger_until_ = std::min(linger_until_, now + max_linger);
    // While calls keep arriving, give the application another turn of the event loop to add more.
    if (std::exchange(has_new_calls_, false) && now < linger_until_) return group_.node().wake_at(now);
    // Nagle's algorithm: without it, concurrent callers fragment into ever smaller batches.
    for (auto it = batches_.begin(); it != batches_.end();) {
        auto const current = it++;
        std::shared_ptr<pipeline> const& pipe = current->second.pipe;
        if (now >= linger_until_ || !pipe || pipe->in_flight() == 0)
            send(std::move(batches_.extract(current).mapped()));
    }
    if (batches_.empty())
        linger_until_ = never;
    else
        group_.node().wake_at(linger_until_);
}

PEERKIT_DECL void call_batcher::reject(ticket const& call, error const& reason) {
    msg::call_batch_response::append_envelope(call.response->payload, call.index, group::rejection(reason).bytes());
    finish_call(*call.response);
}

PEERKIT_DECL std::string_view call_batcher::check_invariants() const {
    for (auto const& [key, batch] : batches_) {
        auto const calls =
            msg::call_batch_request::parse(batch.payload.bytes().subspan(msg::request_envelope::header_size));
        if (!calls || calls->count != batch.handlers.size()) return "a batch does not have one handler per call";
        if (batch.latest_deadline - batch.earliest_deadline > max_deadline_spread)
            return "the deadlines in a batch are too far apart";
    }
    return {};
}

PEERKIT_DECL void call_batcher::send(open_batch batch) {
    auto deliver = [this, handlers = std::move(batch.handlers)](result<byte_view> const& body) mutable {
        deliver_results(handlers, body);
        if (!batches_.empty()) group_.node().wake_at(group_.node().now());
    };
    using handler = group::response_handler;
    auto on_response =
        batch.pipe ? handler{batch.pipe->track(batch.payload.size(), std::move(deliver))} : handler{std::move(deliver)};
    group_.send(batch.to.id, std::move(batch.payload), batch.latest_deadline - group_.node().now(),
                std::move(on_response));
}

PEERKIT_DECL void call_batcher::deliver_results(std::vector<group::response_handler>& handlers,
                                                result<byte_view> const& body) {
    auto const response = group::parse<msg::call_batch_response>(body, handlers.size());
    if (response) {
        response->for_each([&](std::size_t index, byte_view envelope) {
            std::exchange(handlers[index], nullptr)(group::read_response(envelope));
        });
    }
    // A valid response omits only the results that did not fit.
    error const reason = response ? error{data_error::busy} : response.error();
    for (group::response_handler const& handler : handlers) {
        if (handler) handler(fail(reason));
    }
}

PEERKIT_DECL void call_batcher::finish_call(pending_response& response) {
    if (--response.remaining_calls == 0) group_.node().respond(response.id, response.payload.take());
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
