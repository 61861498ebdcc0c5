// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests and pings to many members.
#ifndef PEERKIT_NET_DETAIL_GROUP_REQUEST_HPP
#define PEERKIT_NET_DETAIL_GROUP_REQUEST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/completion.hpp>
#include <peerkit/net/detail/node_runtime.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>

#include <asio/awaitable.hpp>
#include <asio/this_coro.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A request whose outcome goes to a function. The node calls it directly, on its executor.
class member_request final : public pending_operation {
public:
    using handler = std::function<void(member_answer)>;

    member_request(node_id const& to, handler take) : to_{to}, take_{std::move(take)} {}

private:
    void complete(completion how) override { take_({to_, std::move(how.answer)}); }

    node_id to_;
    handler take_;
};

/// Sends one request to each member of a group, some at a time, and collects what comes back. Lives on the node's
/// executor.
class group_request {
public:
    /// Returns when all have answered or the timeout is over, or `take` has returned false.
    /// @param what `to` does not matter, and `timeout` counts for all together
    [[nodiscard]] static asio::awaitable<result<void>> run(std::shared_ptr<node_runtime> on, gossip::member_query which,
                                                           outgoing_request what, answer_handler take) {
        if (auto const ready = on->check_running(); !ready) co_return ready;
        group_request group{on, std::move(what), std::move(take)};
        on->logic().for_each_member(which, [&](gossip::member_view const& m) { group.to_.push_back(m.id()); });
        group.go_on();
        try {
            co_await group.over_.wait();
        } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
            co_return fail(net_error::cancelled);
        }
        if (group.threw_) co_return fail(net_error::handler_failed, 0, "request_each");
        co_return on->check_running();
    }

    /// Returns all answers.
    [[nodiscard]] static asio::awaitable<result<std::vector<member_answer>>> collect(std::shared_ptr<node_runtime> on,
                                                                                     gossip::member_query which,
                                                                                     outgoing_request what) {
        std::vector<member_answer> answers;
        answer_handler keep = [&answers](member_answer a) {
            answers.push_back(std::move(a));
            return true;
        };
        auto const done = co_await run(std::move(on), std::move(which), std::move(what), std::move(keep));
        if (!done) co_return fail(done.error());
        co_return answers;
    }

    group_request(std::shared_ptr<node_runtime> on, outgoing_request what, answer_handler take)
        : on_{std::move(on)}, what_{std::move(what)}, take_{std::move(take)},
          deadline_{saturating_add(on_->now(), what_.timeout)}, over_{on_->executor()} {
        what_.waits = true;
    }

    /// Cancels the requests that are under way, so none of them calls this object later.
    ~group_request() {
        over_.open();
        for (auto const& one : under_way_) one->cancel();
    }

private:
    void go_on() {
        std::size_t const most = std::max<std::size_t>(on_->logic().engine().numbers().max_requests / 2, 1);
        while (under_way_.size() < most && next_ < to_.size()) {
            what_.to = to_[next_++];
            what_.timeout = std::max<duration>(deadline_ - on_->now(), std::chrono::milliseconds{1});
            auto const take = [this](member_answer got) { on_answer(std::move(got)); };
            under_way_.push_back(std::make_shared<member_request>(what_.to, take));
            on_->begin_request(what_, under_way_.back());
        }
        if (under_way_.empty()) over_.open();
    }
    void on_answer(member_answer got) {
        if (over_.is_open() || on_->stopped()) return over_.open();
        std::erase_if(under_way_, [](auto const& one) { return one->finished(); });
        bool wants_more = false;
        auto const name = [this] { return "the function for answers with the topic \"" + what_.topic + '"'; };
        detail::at_exit const ends{[&] { // also if the handler of notices throws
            if (!wants_more) over_.open();
        }};
        threw_ = !on_->contain(name, [&] { wants_more = take_(std::move(got)); });
        if (wants_more) go_on();
    }

    std::shared_ptr<node_runtime> on_;
    outgoing_request what_;
    answer_handler take_;
    time_point deadline_;
    gate over_;
    std::vector<node_id> to_;
    std::size_t next_ = 0;
    bool threw_ = false;
    std::vector<std::shared_ptr<pending_operation>> under_way_;
};

/// Pings the members that match until each has a round trip time. Returns how many have none when the time is over.
[[nodiscard]] inline asio::awaitable<result<std::size_t>> measure_members(std::shared_ptr<node_runtime> on,
                                                                          gossip::member_query which,
                                                                          duration timeout) {
    constexpr std::chrono::milliseconds looks_every{5}, repeats_after{200};
    which.others = true;
    which.departed = false;
    time_point const end = saturating_add(on->now(), timeout);
    std::map<node_id, time_point> pinged; // when last; the least time if never
    std::vector<std::pair<time_point, node_id>> left;
    for (;;) {
        if (auto const ready = on->check_running(); !ready) co_return fail(ready.error());
        left.clear();
        on->logic().for_each_member(which, [&](gossip::member_view const& m) {
            if (!m.round_trip()) left.emplace_back(pinged.try_emplace(m.id(), time_point::min()).first->second, m.id());
        });
        if (left.empty()) co_return left.size();
        std::ranges::sort(left); // members that do not answer must not keep others from their turn
        for (auto const& one : left) {
            if (one.first > on->now() - repeats_after) break;
            if (!on->ask_running([&](auto& logic, auto now, auto& out) { return logic.measure(one.second, now, out); }))
                break; // too many at a time
            pinged[one.second] = on->now();
        }
        if (on->now() >= end) co_return left.size();
        try {
            co_await pause_for(on->executor(), on->stopping(), looks_every);
        } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
            co_return fail(net_error::cancelled);
        }
    }
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
