// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Message dispatch, with deadline and access checks.
#ifndef PEERKIT_NODE_IO_MESSAGE_HANDLERS_IPP
#define PEERKIT_NODE_IO_MESSAGE_HANDLERS_IPP

#include <peerkit/io/cancellation.hpp>
#include <peerkit/node/io/message_handlers.hpp>

#include <algorithm>
#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void message_handlers::dispatch(gossip::delivery const& in_outbox, byte_view payload) {
    gossip::delivery const delivery = in_outbox; // both are copied, because the handler may grow the outbox
    payload_.assign(payload.begin(), payload.end());
    gossip::incoming const message{delivery, payload_};
    // Earlier handlers in this batch may have run past the request's deadline. The first one needs no clock read.
    if (std::exchange(ran_handler_, true) && deadline_of(delivery) <= context_.now()) return decline(delivery);
    if (has_new_removals() && context_.logic().engine().access_of(delivery) != gossip::sender_access::granted) {
        handler_deferred(delivery);
        return redeliver(net::message::copy_of(message));
    }
    call_handler(message);
}

PEERKIT_DECL asio::awaitable<void> message_handlers::await_access(std::shared_ptr<message_handlers> self,
                                                                  message queued) {
    node_context& context = self->context_;
    while (!context.stopped() && context.now() < self->deadline_of(queued.what)) {
        gossip::sender_access const access = context.logic().engine().access_of(queued.what);
        if (access == gossip::sender_access::denied) break;
        if (access == gossip::sender_access::granted) {
            self->deferred_ = false;
            self->call_handler({queued.what, queued.payload});
            if (!self->deferred_) self->handler_ended(queued.what);
            context.carry_out();
            break;
        }
        co_await pause_for(context.executor(), context.stopping(), std::chrono::milliseconds{20});
    }
}

PEERKIT_DECL void message_handlers::call_handler(gossip::incoming const& message) {
    if (auto const static_topics = static_topics_;
        static_topics && (*static_topics)(context_.share<handler_host>(*this), message))
        return;
    auto found = by_topic_.find(message.topic());
    // Maps rely on a refusal from a node that has not opened them.
    if ((found == by_topic_.end() || !found->second) && !message.topic().starts_with("peerkit/"))
        found = by_topic_.find(std::string_view{});
    if (found == by_topic_.end() || !found->second) return decline(message.what);
    auto const handler = found->second; // a copy, because the handler may replace itself
    (*handler)(context_.share<handler_host>(*this), message);
}

PEERKIT_DECL std::size_t message_handlers::count_unfinished() {
    auto const blocked = on_drain_ ? on_drain_() : std::vector<gossip::request_id>{};
    auto const& engine = context_.logic().engine();
    auto const hopeless = static_cast<std::size_t>(std::ranges::count_if(blocked, [&](gossip::request_id id) {
        time_point const deadline = engine.deadline_of(id);
        return deadline != never && deadline > context_.now();
    }));
    std::size_t const handlers = engine.undrained().handlers;
    return handlers - std::min(handlers, hopeless);
}

PEERKIT_DECL void message_handlers::answer(gossip::request_id id, byte_view response) {
    if (context_.stopped()) return;
    context_.call_logic([&](auto& logic, time_point now, gossip::outbox& out) {
        // A response that cannot be sent, such as an oversized one, fails the request rather than letting it time out.
        if (!logic.respond(id, response, now, out)) (void)logic.report_failure(id, now, out);
    });
}

PEERKIT_DECL void message_handlers::handler_failed(gossip::delivery const& delivery, std::string_view reason) {
    if (context_.stopped()) return;
    if (delivery.awaited() != gossip::request_id{}) {
        context_.call_logic([&](auto& logic, time_point now, gossip::outbox& out) {
            (void)logic.report_failure(delivery.awaited(), now, out);
        });
    }
    logger_.on_handler_failed("the message handler for topic \"" + std::string{delivery.topic.view()} + '"', reason);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
