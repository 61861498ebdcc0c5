// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Admission of outgoing requests.
#ifndef PEERKIT_NODE_IO_REQUEST_TRACKER_IPP
#define PEERKIT_NODE_IO_REQUEST_TRACKER_IPP

#include <peerkit/node/io/request_tracker.hpp>

#include <peerkit/core/limits.hpp>
#include <peerkit/io/detail/tasks.hpp>

#include <chrono>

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
    release_slot(outcome.request);
    if (outcome.why)
        responses_.finish(outcome.request, {fail(*outcome.why)});
    else
        responses_.finish(outcome.request, {std::vector<std::byte>{response.begin(), response.end()}});
}

PEERKIT_DECL void request_tracker::stop() {
    responses_.stop();
    while (!queue_.empty())
        queue_.take(*queue_.expired(queue_.next_deadline())).operation->finish({fail(net_error::stopped)});
}

PEERKIT_DECL bool request_tracker::send_queued() {
    time_point const now = context_.now();
    while (auto const expired = queue_.expired(now))
        queue_.take(*expired).operation->finish(
            {fail(gossip::gossip_error::too_many_requests, 0, "timed out in the send queue")});
    bool sent_any = false;
    while (auto const next = queue_.next(free_slots())) {
        queued_request& first = queue_.at(*next);
        first.request.timeout = first.deadline - now; // time in the queue counts
        auto const id = send(first.request, now);
        if (!id && id.error() == gossip::gossip_error::too_many_requests) break;
        queued_request const taken = queue_.take(*next);
        if (!id) {
            taken.operation->finish({fail(id.error())});
            continue;
        }
        charge_slot(*id, taken.request.to, taken.operation);
        track(*id, taken.operation);
        sent_any = true;
    }
    return sent_any;
}

PEERKIT_DECL std::vector<request_tracker::operation_ptr> request_tracker::operations() const {
    std::vector<operation_ptr> pending;
    responses_.append_operations(pending);
    queue_.for_each([&](queued_request const& queued) { pending.push_back(queued.operation); });
    return pending;
}

PEERKIT_DECL void request_tracker::send_or_queue(outgoing_request request, operation_ptr operation, time_point now) {
    --(operation->is_bulk ? unstarted_bulk_ : unstarted_);
    if (operation->finished()) return; // cancelled before it started
    auto const ready = request.while_leaving ? context_.check_running() : check_accepting();
    if (!ready) return operation->finish({fail(ready.error())});
    bool const may_queue = !operation->is_bulk && (request.waits || wait_for_room_);
    if (may_queue && !queue_.may_begin({request.to.short_id(), operation->reserved_slots}, free_slots()))
        return enqueue(std::move(request), std::move(operation), now);
    auto const id = send(request, now, operation->is_bulk);
    if (!id && may_queue && id.error() == gossip::gossip_error::too_many_requests)
        return enqueue(std::move(request), std::move(operation), now);
    if (!id) return operation->finish({fail(id.error())});
    if (may_queue) charge_slot(*id, request.to, operation);
    track(*id, std::move(operation));
}

PEERKIT_DECL void request_tracker::enqueue(outgoing_request request, operation_ptr operation, time_point now) {
    std::size_t const bytes = request.payload.size() + queue_overhead;
    if (!queue_.fits(bytes))
        return operation->finish({fail(gossip::gossip_error::too_many_requests, 0, "max_waiting_bytes")});
    using std::chrono::milliseconds;
    time_point const deadline =
        now + std::clamp<duration>(request.timeout, milliseconds{1}, milliseconds{limits::patience});
    short_id const to = request.to.short_id();
    auto const ticket =
        queue_.push({to, operation->reserved_slots}, bytes, deadline, {std::move(request), operation, deadline});
    operation->on_cancel([this, ticket] { (void)queue_.take(ticket); }); // safe: `stop` finishes the operation first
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
