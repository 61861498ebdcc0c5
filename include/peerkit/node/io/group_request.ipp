// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sliding window of a scatter-gather request.
#ifndef PEERKIT_NODE_IO_GROUP_REQUEST_IPP
#define PEERKIT_NODE_IO_GROUP_REQUEST_IPP

#include <peerkit/node/io/group_request.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL asio::awaitable<result<void>> group_request::run(std::shared_ptr<node_runtime> runtime,
                                                              gossip::member_query query, outgoing_request request,
                                                              answer_handler on_response) {
    if (auto const ready = runtime->check_running(); !ready) co_return ready;
    group_request group{runtime, std::move(request), std::move(on_response)};
    runtime->logic().for_each_member(query, [&](gossip::member_view const& m) { group.targets_.push_back(m.id()); });
    group.fill_window();
    asio::cancellation_state const cancellation = co_await asio::this_coro::cancellation_state;
    for (;;) {
        try {
            co_await group.done_.wait();
            break;
        } catch (std::system_error const&) { // Asio throws this into a cancelled coroutine
            // Requests have side effects, so only terminal cancellation is honoured.
            if (!ignore_weak_cancellation(cancellation)) co_return fail(net_error::cancelled);
        }
    }
    if (group.handler_threw_) co_return fail(net_error::handler_failed, 0, "request_each");
    co_return runtime->check_running();
}

PEERKIT_DECL asio::awaitable<result<std::vector<member_answer>>> group_request::collect(
    std::shared_ptr<node_runtime> runtime, gossip::member_query query, outgoing_request request) {
    std::vector<member_answer> answers;
    answer_handler append = [&answers](member_answer response) {
        answers.push_back(std::move(response));
        return true;
    };
    auto const outcome = co_await run(std::move(runtime), std::move(query), std::move(request), std::move(append));
    if (!outcome) co_return fail(outcome.error());
    co_return answers;
}

PEERKIT_DECL void group_request::fill_window() {
    std::size_t const window = std::max<std::size_t>(runtime_->logic().engine().numbers().max_requests / 2, 1);
    while (in_flight_.size() < window && next_target_ < targets_.size()) {
        request_.to = targets_[next_target_++];
        request_.timeout = std::max<duration>(deadline_ - runtime_->now(), std::chrono::milliseconds{1});
        auto const callback = [this](member_answer response) { handle_response(std::move(response)); };
        in_flight_.push_back(std::make_shared<callback_operation>(request_.to, callback));
        runtime_->requests().submit(request_, in_flight_.back());
    }
    if (in_flight_.empty()) done_.open();
}

PEERKIT_DECL void group_request::handle_response(member_answer response) {
    if (done_.is_open() || runtime_->stopped()) return done_.open();
    std::erase_if(in_flight_, [](auto const& operation) { return operation->finished(); });
    bool wants_more = false;
    auto const name = [this] { return "the response handler for topic \"" + request_.topic + '"'; };
    at_exit const on_exit{[&] { // runs even if the notice handler throws
        if (!wants_more) done_.open();
    }};
    handler_threw_ =
        !runtime_->notices().call_and_log_exception(name, [&] { wants_more = on_response_(std::move(response)); });
    if (wants_more) fill_window();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
