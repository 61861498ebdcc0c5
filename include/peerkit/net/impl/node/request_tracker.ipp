// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/request_tracker.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_REQUEST_TRACKER_IPP
#define PEERKIT_NET_IMPL_NODE_REQUEST_TRACKER_IPP

#include <peerkit/net/detail/node/request_tracker.hpp>

#include <peerkit/net/detail/io/tasks.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void request_tracker::begin(outgoing_request request, caller by) {
    ++unstarted_;
    if (auto* const batch = callers_.collecting()) return batch->push_back({std::move(request), std::move(by)});
    post_task(context_.executor(),
              [self = context_.share(*this), request = std::move(request), by = std::move(by)]() mutable {
                  node_context& context = self->context_;
                  context.guarded([&] { self->send_or_wait(std::move(request), std::move(by), context.now()); });
                  context.carry_out();
              });
}

PEERKIT_DECL void request_tracker::begin_detached(outgoing_request request) {
    // Only this object finishes the send, so it exists then.
    auto on_result = [this, topic = request.topic](member_answer const& outcome) {
        if (outcome.answer) return;
        ++context_.counters()->detached_failures;
        // Later, because the node may be in the middle of its own work.
        post_task(context_.executor(), [notices = context_.share(notices_), topic, why = outcome.answer.error()] {
            notices->on_detached_send_failed(topic, why);
        });
    };
    auto by = std::make_shared<callback_operation>(request.to, std::move(on_result));
    begin(std::move(request), std::move(by));
}

PEERKIT_DECL void request_tracker::begin_own(outgoing_request const& request, caller by) {
    context_.call_logic([&](auto&, time_point now, gossip::outbox&) {
        if (auto const id = send(request, now))
            await_result(*id, std::move(by));
        else
            by->finish({fail(id.error())});
    });
}

PEERKIT_DECL void request_tracker::finish(gossip::delivery const& outcome, byte_view answer) {
    waiting_.on_ended(outcome.request);
    if (outcome.why)
        callers_.finish(outcome.request, {fail(*outcome.why)});
    else
        callers_.finish(outcome.request, {std::vector<std::byte>{answer.begin(), answer.end()}});
}

PEERKIT_DECL bool request_tracker::begin_waiting() {
    time_point const now = context_.now();
    return waiting_.go_on(
        now, [this] { return free_places(); },
        [this, now](outgoing_request const& request) { return send(request, now); },
        [this](gossip::request_id id, caller const& by) { await_result(id, by); });
}

PEERKIT_DECL std::vector<request_tracker::caller> request_tracker::callers() const {
    std::vector<caller> all;
    callers_.append_callers(all);
    waiting_.append_callers(all);
    return all;
}

PEERKIT_DECL void request_tracker::send_or_wait(outgoing_request request, caller by, time_point now) {
    --unstarted_;
    if (by->finished()) return; // cancelled before it began
    auto const ready = request.while_leaving ? context_.check_running() : check_accepting();
    if (!ready) return by->finish({fail(ready.error())});
    bool const waits = request.waits || wait_for_room_;
    if (waits && !waiting_.may_begin(request.to, by, free_places()))
        return waiting_.add(std::move(request), std::move(by), now);
    auto const id = send(request, now);
    if (!id && waits && id.error() == gossip::gossip_error::too_many_requests)
        return waiting_.add(std::move(request), std::move(by), now);
    if (!id) return by->finish({fail(id.error())});
    if (waits) waiting_.on_begun(*id, request.to, by);
    await_result(*id, std::move(by));
}

PEERKIT_DECL result<gossip::request_id> request_tracker::send(outgoing_request const& request, time_point now) {
    auto& logic = context_.logic();
    if (request.confirm_only)
        return logic.send_reliably(request.to, request.topic, request.payload, request.timeout, now, context_.outbox());
    return logic.request(request.to, request.topic, request.payload, request.timeout, now, context_.outbox());
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
