// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Admission of outgoing requests.
#ifndef PEERKIT_NODE_IO_REQUEST_TRACKER_IPP
#define PEERKIT_NODE_IO_REQUEST_TRACKER_IPP

#include <peerkit/node/io/request_tracker.hpp>

#include <peerkit/io/detail/tasks.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void request_tracker::submit(outgoing_request request, operation_ptr operation) {
    ++(operation->is_bulk ? unstarted_bulk_ : unstarted_);
    // Inside a response handler, join the batch that `complete_after` is about to send instead of posting.
    if (auto* const batch = responses_.follow_up_batch())
        return batch->push_back({std::move(request), std::move(operation)});
    post_task(context_.executor(), [self = context_.share(*this), request = std::move(request),
                                    operation = std::move(operation)]() mutable {
        node_context& context = self->context_;
        context.guarded([&] { self->send_or_queue(std::move(request), std::move(operation), context.now()); });
        context.carry_out();
    });
}

PEERKIT_DECL void request_tracker::submit_detached(outgoing_request request) {
    // Only this object completes the operation, so `this` outlives the callback's use.
    auto on_result = [this, topic = request.topic](member_answer const& outcome) {
        if (outcome.answer) return;
        ++context_.counters()->detached_failures;
        // Posted, because the notice handler must not re-enter the node in the middle of its work.
        post_task(context_.executor(), [logger = context_.share(logger_), topic, failure = outcome.answer.error()] {
            logger->on_detached_send_failed(topic, failure);
        });
    };
    auto operation = std::make_shared<callback_operation>(request.to, std::move(on_result));
    submit(std::move(request), std::move(operation));
}

PEERKIT_DECL void request_tracker::submit_internal(outgoing_request const& request, operation_ptr operation) {
    context_.call_logic([&](auto&, time_point now, gossip::outbox&) {
        if (auto const id = send(request, now))
            track(*id, std::move(operation));
        else
            operation->finish({fail(id.error())});
    });
}

PEERKIT_DECL void request_tracker::finish(gossip::delivery const& outcome, byte_view response) {
    queue_.on_finished(outcome.request);
    if (outcome.why)
        responses_.finish(outcome.request, {fail(*outcome.why)});
    else
        responses_.finish(outcome.request, {std::vector<std::byte>{response.begin(), response.end()}});
}

PEERKIT_DECL bool request_tracker::send_queued() {
    time_point const now = context_.now();
    return queue_.advance(
        now, [this] { return free_slots(); },
        [this, now](outgoing_request const& request) { return send(request, now); },
        [this](gossip::request_id id, operation_ptr const& operation) { track(id, operation); });
}

PEERKIT_DECL std::vector<request_tracker::operation_ptr> request_tracker::operations() const {
    std::vector<operation_ptr> pending;
    responses_.append_operations(pending);
    queue_.append_operations(pending);
    return pending;
}

PEERKIT_DECL void request_tracker::send_or_queue(outgoing_request request, operation_ptr operation, time_point now) {
    --(operation->is_bulk ? unstarted_bulk_ : unstarted_);
    if (operation->finished()) return; // cancelled before it started
    auto const ready = request.while_leaving ? context_.check_running() : check_accepting();
    if (!ready) return operation->finish({fail(ready.error())});
    bool const may_queue = !operation->is_bulk && (request.waits || wait_for_room_);
    if (may_queue && !queue_.may_send(request.to, operation, free_slots()))
        return queue_.push(std::move(request), std::move(operation), now);
    auto const id = send(request, now, operation->is_bulk);
    if (!id && may_queue && id.error() == gossip::gossip_error::too_many_requests)
        return queue_.push(std::move(request), std::move(operation), now);
    if (!id) return operation->finish({fail(id.error())});
    if (may_queue) queue_.on_sent(*id, request.to, operation);
    track(*id, std::move(operation));
}

PEERKIT_DECL result<gossip::request_id> request_tracker::send(outgoing_request const& request, time_point now,
                                                              bool is_bulk) {
    auto& logic = context_.logic();
    if (is_bulk)
        return logic.bulk_request(request.to, request.topic, request.payload, request.timeout, now, context_.outbox());
    if (request.confirm_only)
        return logic.send_reliably(request.to, request.topic, request.payload, request.timeout, now, context_.outbox());
    return logic.request(request.to, request.topic, request.payload, request.timeout, now, context_.outbox());
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
