// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends a request to many members.
#ifndef PEERKIT_NET_DETAIL_NODE_GROUP_REQUEST_HPP
#define PEERKIT_NET_DETAIL_NODE_GROUP_REQUEST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/callback_operation.hpp>
#include <peerkit/net/detail/node/completion.hpp>
#include <peerkit/net/detail/node/node_runtime.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>

#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Sends one request to each member of a group, some at a time, and collects what comes back. Lives on the node's
/// executor.
class group_request {
public:
    /// Returns when all have answered or the timeout is over, or `take` has returned false.
    /// @param what `to` does not matter, and `timeout` counts for all together
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<void>> run(std::shared_ptr<node_runtime> on,
                                                                        gossip::member_query which,
                                                                        outgoing_request what, answer_handler take);

    /// Returns all answers.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<std::vector<member_answer>>> collect(
        std::shared_ptr<node_runtime> on, gossip::member_query which, outgoing_request what);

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
    PEERKIT_DECL void go_on();
    PEERKIT_DECL void on_answer(member_answer got);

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

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/group_request.ipp>
#endif

#endif
