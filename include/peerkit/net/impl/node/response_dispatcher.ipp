// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/response_dispatcher.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_RESPONSE_DISPATCHER_IPP
#define PEERKIT_NET_IMPL_NODE_RESPONSE_DISPATCHER_IPP

#include <peerkit/net/detail/node/response_dispatcher.hpp>

#include <peerkit/net/detail/io/tasks.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void response_dispatcher::finish(gossip::request_id id, completion how) {
    auto const found = waiting_.find(id);
    if (found == waiting_.end()) return;
    caller by = std::move(found->second);
    waiting_.erase(found);
    if (holding_)
        held_.push_back({std::move(by), std::move(how)});
    else
        by->finish(std::move(how));
}

PEERKIT_DECL void response_dispatcher::call(outcome& one, asio::any_io_executor const& executor) {
    response_dispatcher* const outer = std::exchange(calling(), this);
    std::exception_ptr thrown;
    try {
        one.by->finish_now(std::move(one.how));
    } catch (...) {
        thrown = std::current_exception();
    }
    calling() = outer;
    if (thrown) post_task(executor, [thrown] { std::rethrow_exception(thrown); });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
