// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Waits until other members have what a node has accepted, also before it leaves.
#ifndef PEERKIT_NET_DETAIL_NODE_FLUSH_OPERATION_HPP
#define PEERKIT_NET_DETAIL_NODE_FLUSH_OPERATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/callback_operation.hpp>
#include <peerkit/net/detail/node/completion.hpp>
#include <peerkit/net/detail/node/node_runtime.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/detail/flush.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <asio/awaitable.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Covers the requests, reliable messages, broadcasts, entries and backlogs that the node has when this object is made.
/// Lives on the node's executor.
class flush_operation {
public:
    /// @see node_base::flush
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<void>> flush(std::shared_ptr<node_runtime> on,
                                                                          duration timeout);

    /// Delivers what the node has accepted, and then leaves. The node leaves even if the caller stops waiting for it.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> leave(std::shared_ptr<node_runtime> on,
                                                                  std::shared_ptr<pending_operation> caller);

    flush_operation(std::shared_ptr<node_runtime> on, std::vector<backlog_count> backlogs)
        : on_{std::move(on)}, spread_{on_->logic().engine(), on_->now()}, sends_{on_->requests().callers()},
          backlogs_{std::move(backlogs)} {}
    flush_operation(flush_operation const&) = delete;
    flush_operation& operator=(flush_operation const&) = delete;
    /// Cancels the questions that are under way, so none of them calls this object later.
    ~flush_operation() {
        for (auto const& one : questions_) one->cancel();
    }

private:
    using state = peerkit::node::detail::flush::state;

    /// Further callers of `leave` wait for the first one.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> deliver_once(std::shared_ptr<node_runtime> on);

    [[nodiscard]] PEERKIT_DECL static std::vector<backlog_count> backlogs_of(node_runtime& on, bool leaves);
    [[nodiscard]] PEERKIT_DECL std::size_t backlog_left() const;

    [[nodiscard]] PEERKIT_DECL asio::awaitable<void> wait(duration timeout, bool leaves);
    PEERKIT_DECL void ask(peerkit::node::detail::flush::request question);

    /// How many items of each kind are not confirmed.
    [[nodiscard]] PEERKIT_DECL std::vector<std::pair<std::size_t, char const*>> unconfirmed(
        std::size_t failed_sends) const;
    PEERKIT_DECL void report_what_is_left() const;

    std::shared_ptr<node_runtime> on_;
    peerkit::node::detail::flush spread_;
    std::vector<std::shared_ptr<pending_operation>> sends_, questions_;
    std::vector<backlog_count> backlogs_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/flush_operation.ipp>
#endif

#endif
