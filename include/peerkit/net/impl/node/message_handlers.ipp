// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/message_handlers.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_MESSAGE_HANDLERS_IPP
#define PEERKIT_NET_IMPL_NODE_MESSAGE_HANDLERS_IPP

#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/message_handlers.hpp>

#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void message_handlers::dispatch(gossip::delivery const& in_outbox, byte_view payload) {
    gossip::delivery const delivery = in_outbox; // both are copied, because the handler may grow the outbox
    payload_.assign(payload.begin(), payload.end());
    gossip::incoming const message{delivery, payload_};
    // Handlers that ran since the request arrived may have used up its time.
    if (std::exchange(ran_handler_, true) && deadline_of(delivery) <= context_.now()) return decline(delivery);
    if (has_new_removals() && context_.logic().engine().access_of(delivery) != gossip::sender_access::granted) {
        handler_deferred(delivery);
        return redeliver(net::message::copy_of(message));
    }
    call_handler(message);
}

PEERKIT_DECL asio::awaitable<void> message_handlers::await_access(std::shared_ptr<message_handlers> self,
                                                                  message waiting) {
    node_context& context = self->context_;
    while (!context.stopped() && context.now() < self->deadline_of(waiting.what)) {
        gossip::sender_access const access = context.logic().engine().access_of(waiting.what);
        if (access == gossip::sender_access::denied) break;
        if (access == gossip::sender_access::granted) {
            self->deferred_ = false;
            self->call_handler({waiting.what, waiting.payload});
            if (!self->deferred_) self->handler_ended(waiting.what);
            context.carry_out();
            break;
        }
        co_await pause_for(context.executor(), context.stopping(), std::chrono::milliseconds{20});
    }
}

PEERKIT_DECL void message_handlers::call_handler(gossip::incoming const& message) {
    if (auto const compiled = compiled_; compiled && (*compiled)(context_.share<handler_host>(*this), message)) return;
    auto found = by_topic_.find(message.topic());
    if (found == by_topic_.end() || !found->second) found = by_topic_.find(std::string_view{});
    if (found == by_topic_.end() || !found->second) return decline(message.what);
    auto const handler = found->second;
    (*handler)(context_.share<handler_host>(*this), message);
}

PEERKIT_DECL void message_handlers::answer(gossip::request_id to, byte_view with) {
    if (context_.stopped()) return;
    context_.call_logic([&](auto& logic, time_point now, gossip::outbox& out) {
        if (!logic.respond(to, with, now, out)) (void)logic.report_failure(to, now, out);
    });
}

PEERKIT_DECL void message_handlers::handler_failed(gossip::delivery const& what, std::string_view why) {
    if (context_.stopped()) return;
    if (what.awaited() != gossip::request_id{}) {
        context_.call_logic([&](auto& logic, time_point now, gossip::outbox& out) {
            (void)logic.report_failure(what.awaited(), now, out);
        });
    }
    notices_.on_handler_failed("the message handler for topic \"" + std::string{what.topic.view()} + '"', why);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
