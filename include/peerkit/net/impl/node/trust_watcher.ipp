// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/trust_watcher.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_TRUST_WATCHER_IPP
#define PEERKIT_NET_IMPL_NODE_TRUST_WATCHER_IPP

#include <peerkit/net/detail/node/trust_watcher.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL asio::awaitable<void> trust_watcher::follow(std::shared_ptr<trust_watcher> self) {
    node_context& context = self->context_;
    auto const emit = self->notices_.emitter();
    for (;;) {
        co_await pause_for(context.executor(), context.stopping(), std::chrono::seconds{1});
        if (context.stopped()) co_return;
        self->keys_.follow([&](discovery::notice const& change) {
            // The tick closes the connections of a removed key.
            context.call_logic([](auto& logic, time_point now, gossip::outbox& out) { logic.on_tick(now, out); });
            emit(change);
        });
        if (context.stopped()) co_return;
        if (!self->files_.follow(emit) || context.stopped()) continue;
        gossip::access_lists lists = context.logic().engine().access();
        self->files_.update(lists);
        self->set_access(std::move(lists));
        context.carry_out();
    }
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
