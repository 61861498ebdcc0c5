// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Flush and graceful leave: waits until other members have confirmed everything that the node has accepted.
#ifndef PEERKIT_NODE_IO_FLUSH_OPERATION_HPP
#define PEERKIT_NODE_IO_FLUSH_OPERATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/detail/flush.hpp>
#include <peerkit/node/io/callback_operation.hpp>
#include <peerkit/node/io/completion.hpp>
#include <peerkit/node/io/node_runtime.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <asio/awaitable.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A delivery barrier. It takes a snapshot of the node's outstanding requests, reliable messages, broadcasts, entries
/// and backlogs, and polls until all are confirmed or the timeout expires. Use it on the node's executor.
class flush_operation {
public:
    /// @see node_base::flush
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> flush(std::shared_ptr<node_runtime> runtime,
                                                                  duration timeout,
                                                                  std::shared_ptr<pending_operation> operation);

    /// Drains the node and then leaves the cluster, even if the caller cancels its wait.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> leave(std::shared_ptr<node_runtime> runtime,
                                                                  std::shared_ptr<pending_operation> operation);

    flush_operation(std::shared_ptr<node_runtime> runtime, std::vector<backlog_count> backlogs)
        : runtime_{std::move(runtime)}, replication_{runtime_->logic().engine(), runtime_->now()},
          sends_{runtime_->requests().operations()}, backlogs_{std::move(backlogs)} {}
    flush_operation(flush_operation const&) = delete;
    flush_operation& operator=(flush_operation const&) = delete;
    /// Cancels the confirmation requests in flight, whose callbacks refer to this object.
    ~flush_operation() {
        for (auto const& request : confirmations_) request->cancel();
    }

private:
    using state = peerkit::node::detail::flush::state;

    /// Refuses new requests and waits for the handlers of earlier ones, which may still send and write.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> finish_handlers(std::shared_ptr<node_runtime> runtime);
    /// Stops accepting new work and flushes. Concurrent calls wait for the first one.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> drain(std::shared_ptr<node_runtime> runtime);

    [[nodiscard]] PEERKIT_DECL static std::vector<backlog_count> collect_backlogs(node_runtime& runtime,
                                                                                  bool is_leaving);
    [[nodiscard]] PEERKIT_DECL std::size_t remaining_backlog() const;

    [[nodiscard]] PEERKIT_DECL asio::awaitable<void> wait(duration timeout, bool is_leaving);
    PEERKIT_DECL void request_confirmation(peerkit::node::detail::flush::request request);

    /// Returns the number of unconfirmed items of each kind, with the kind's name.
    [[nodiscard]] PEERKIT_DECL std::vector<std::pair<std::size_t, char const*>> unconfirmed(
        std::size_t failed_sends) const;
    /// Each logs what a leaving node leaves behind, and returns that as an error.
    /// @{
    [[nodiscard]] PEERKIT_DECL result<void> report_unconfirmed() const;
    [[nodiscard]] PEERKIT_DECL result<void> report_losses() const;
    /// @}

    std::shared_ptr<node_runtime> runtime_;
    peerkit::node::detail::flush replication_;
    std::vector<std::shared_ptr<pending_operation>> sends_, confirmations_;
    std::vector<backlog_count> backlogs_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/flush_operation.ipp>
#endif

#endif
