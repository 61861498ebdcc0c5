// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Matches responses to the operations that await them, and batches their completion handlers.
#ifndef PEERKIT_NODE_IO_RESPONSE_DISPATCHER_HPP
#define PEERKIT_NODE_IO_RESPONSE_DISPATCHER_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/io/completion.hpp>

#include <asio/any_io_executor.hpp>

#include <exception>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Maps the ids of requests in flight to their operations, and completes those without posting where that is safe.
///
/// Every posted handler costs Asio another reactor poll, and a round trip would need two. So responses from the network
/// are deferred until the node has processed its input, and their handlers are then invoked inline. Follow-up requests
/// from those handlers are collected, and sent together after the last one returns.
class response_dispatcher {
public:
    using operation_ptr = std::shared_ptr<pending_operation>;
    struct follow_up {
        outgoing_request request;
        operation_ptr operation;
    };

    void add(gossip::request_id id, operation_ptr operation) {
        if (operation->is_bulk) ++bulk_count_;
        in_flight_.emplace(id, std::move(operation));
    }
    /// The requests in flight that take a slot, which bulk requests do not.
    [[nodiscard]] std::size_t size() const noexcept { return in_flight_.size() - bulk_count_; }
    [[nodiscard]] std::size_t bulk_count() const noexcept { return bulk_count_; }
    void append_operations(std::vector<operation_ptr>& out) const {
        for (auto const& [id, operation] : in_flight_) out.push_back(operation);
    }
    void erase(gossip::request_id id) { (void)take(id); }
    /// Completes a request's operation, unless it was cancelled.
    void finish(gossip::request_id id, completion outcome) {
        operation_ptr operation = take(id);
        if (!operation) return;
        if (is_deferring_)
            deferred_.push_back({std::move(operation), std::move(outcome)});
        else
            operation->finish(std::move(outcome));
    }
    void stop() {
        bulk_count_ = 0;
        for (auto const& [id, operation] : std::exchange(in_flight_, {})) operation->finish({fail(net_error::stopped)});
    }

    /// Runs `work()`, and then the handlers of the requests that it finished. Returns their follow-up requests, which
    /// stay valid until the next call. A handler's exception is rethrown later, from the executor's `run()`.
    template <typename Work>
    [[nodiscard]] std::vector<follow_up>& complete_after(asio::any_io_executor const& executor, Work&& work) {
        try {
            is_deferring_ = true;
            std::forward<Work>(work)();
            is_deferring_ = false;
        } catch (...) {
            is_deferring_ = false;
            // Post the responses that have already arrived, so that they are not lost.
            for (finished_request& entry : std::exchange(deferred_, {}))
                entry.operation->finish(std::move(entry.outcome));
            throw;
        }
        follow_ups_.clear();
        for (finished_request& entry : deferred_) invoke(entry, executor);
        deferred_.clear();
        return follow_ups_;
    }
    /// Returns the batch for follow-up requests, or null unless this thread is inside a handler that `complete_after`
    /// has invoked. May be called on any thread.
    [[nodiscard]] std::vector<follow_up>* follow_up_batch() noexcept {
        return current() == this ? &follow_ups_ : nullptr;
    }

private:
    struct finished_request {
        operation_ptr operation;
        completion outcome;
    };

    [[nodiscard]] operation_ptr take(gossip::request_id id) {
        auto const found = in_flight_.extract(id);
        if (!found) return nullptr;
        if (found.mapped()->is_bulk) --bulk_count_;
        return std::move(found.mapped());
    }
    [[nodiscard]] static response_dispatcher*& current() noexcept {
        thread_local response_dispatcher* on_this_thread = nullptr;
        return on_this_thread;
    }
    void invoke(finished_request& entry, asio::any_io_executor const& executor) {
        response_dispatcher* const outer = std::exchange(current(), this);
        std::exception_ptr thrown;
        try {
            entry.operation->finish_now(std::move(entry.outcome));
        } catch (...) {
            thrown = std::current_exception();
        }
        current() = outer;
        // Rethrowing here would stop the node and skip the remaining handlers.
        if (thrown) post_task(executor, [thrown] { std::rethrow_exception(thrown); });
    }

    std::unordered_map<gossip::request_id, operation_ptr> in_flight_;
    std::size_t bulk_count_ = 0;
    std::vector<finished_request> deferred_;
    std::vector<follow_up> follow_ups_;
    bool is_deferring_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
