// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/group_request.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_GROUP_REQUEST_IPP
#define PEERKIT_NET_IMPL_NODE_GROUP_REQUEST_IPP

#include <peerkit/net/detail/node/group_request.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL asio::awaitable<result<void>> group_request::run(std::shared_ptr<node_runtime> on,
                                                              gossip::member_query which, outgoing_request what,
                                                              answer_handler take) {
    if (auto const ready = on->check_running(); !ready) co_return ready;
    group_request group{on, std::move(what), std::move(take)};
    on->logic().for_each_member(which, [&](gossip::member_view const& m) { group.to_.push_back(m.id()); });
    group.go_on();
    asio::cancellation_state const cancellation = co_await asio::this_coro::cancellation_state;
    for (;;) {
        try {
            co_await group.over_.wait();
            break;
        } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
            if (!ignore_weak_cancellation(cancellation)) co_return fail(net_error::cancelled);
        }
    }
    if (group.threw_) co_return fail(net_error::handler_failed, 0, "request_each");
    co_return on->check_running();
}

PEERKIT_DECL asio::awaitable<result<std::vector<member_answer>>> group_request::collect(
    std::shared_ptr<node_runtime> on, gossip::member_query which, outgoing_request what) {
    std::vector<member_answer> answers;
    answer_handler keep = [&answers](member_answer a) {
        answers.push_back(std::move(a));
        return true;
    };
    auto const done = co_await run(std::move(on), std::move(which), std::move(what), std::move(keep));
    if (!done) co_return fail(done.error());
    co_return answers;
}

PEERKIT_DECL void group_request::go_on() {
    std::size_t const most = std::max<std::size_t>(on_->logic().engine().numbers().max_requests / 2, 1);
    while (under_way_.size() < most && next_ < to_.size()) {
        what_.to = to_[next_++];
        what_.timeout = std::max<duration>(deadline_ - on_->now(), std::chrono::milliseconds{1});
        auto const take = [this](member_answer got) { on_answer(std::move(got)); };
        under_way_.push_back(std::make_shared<callback_operation>(what_.to, take));
        on_->requests().begin(what_, under_way_.back());
    }
    if (under_way_.empty()) over_.open();
}

PEERKIT_DECL void group_request::on_answer(member_answer got) {
    if (over_.is_open() || on_->stopped()) return over_.open();
    std::erase_if(under_way_, [](auto const& one) { return one->finished(); });
    bool wants_more = false;
    auto const name = [this] { return "the response handler for topic \"" + what_.topic + '"'; };
    at_exit const ends{[&] { // also if the handler of notices throws
        if (!wants_more) over_.open();
    }};
    threw_ = !on_->notices().contain(name, [&] { wants_more = take_(std::move(got)); });
    if (wants_more) go_on();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
