// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scatter-gather: sends one request to many members.
#ifndef PEERKIT_NODE_IO_GROUP_REQUEST_HPP
#define PEERKIT_NODE_IO_GROUP_REQUEST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/io/callback_operation.hpp>
#include <peerkit/node/io/completion.hpp>
#include <peerkit/node/io/node_runtime.hpp>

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

/// Scatter-gather with a sliding window: at most half of the node's request slots are in flight, and all requests share
/// one deadline. The targets are fixed at the start, and the handler gets at most one outcome for each. Use it on the
/// node's executor.
class group_request {
public:
    /// Completes once every target has responded or timed out, or `on_response` has returned false.
    /// @param request its `to` is ignored, and its `timeout` covers the whole group
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<void>> run(std::shared_ptr<node_runtime> runtime,
                                                                        gossip::member_query query,
                                                                        outgoing_request request,
                                                                        answer_handler on_response);

    /// Like `run`, but returns the outcomes in order of arrival.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<std::vector<member_answer>>> collect(
        std::shared_ptr<node_runtime> runtime, gossip::member_query query, outgoing_request request);

    group_request(std::shared_ptr<node_runtime> runtime, outgoing_request request, answer_handler on_response)
        : runtime_{std::move(runtime)}, request_{std::move(request)}, on_response_{std::move(on_response)},
          deadline_{saturating_add(runtime_->now(), request_.timeout)}, done_{runtime_->executor()} {
        request_.waits = true;
    }

    /// Cancels the requests in flight, whose callbacks refer to this object.
    ~group_request() {
        done_.open();
        for (auto const& operation : in_flight_) operation->cancel();
    }

private:
    PEERKIT_DECL void fill_window();
    PEERKIT_DECL void handle_response(member_answer response);

    std::shared_ptr<node_runtime> runtime_;
    outgoing_request request_;
    answer_handler on_response_;
    time_point deadline_;
    gate done_;
    std::vector<node_id> targets_;
    std::size_t next_target_ = 0;
    bool handler_threw_ = false;
    std::vector<std::shared_ptr<pending_operation>> in_flight_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/group_request.ipp>
#endif

#endif
