// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tracks a node's outgoing requests and reliable messages, from the application's call to their completion.
#ifndef PEERKIT_NODE_IO_REQUEST_TRACKER_HPP
#define PEERKIT_NODE_IO_REQUEST_TRACKER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/detail/send_queue.hpp>
#include <peerkit/node/io/callback_operation.hpp>
#include <peerkit/node/io/completion.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>
#include <peerkit/node/io/response_dispatcher.hpp>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Connects the application's operations to the engine's requests; retransmission and timeouts are the engine's job.
/// Each request in flight takes one of `tunables::max_requests` slots. Without a free slot, a request either fails or
/// waits in a `send_queue`, which shares the slots fairly among destinations. A request that times out there fails with
/// `too_many_requests`, which tells its caller that it was never sent. Bulk requests need no slot. Every operation
/// completes exactly once, at the latest in `stop`.
class request_tracker {
public:
    using operation_ptr = std::shared_ptr<pending_operation>;
    /// The approximate memory of a queued request besides its payload, charged to `node_config::max_waiting_bytes`.
    static constexpr std::size_t queue_overhead = 512;

    request_tracker(node_context& context, node_logger& logger, bool wait_for_room, std::size_t max_waiting_bytes)
        : context_{context}, logger_{logger}, wait_for_room_{wait_for_room}, queue_{max_waiting_bytes} {}

    /// Submits a request or reliable message for the application. May be called on any thread.
    PEERKIT_DECL void submit(outgoing_request request, operation_ptr operation);
    /// Like `submit`, but fire-and-forget: a failure is counted and logged.
    PEERKIT_DECL void submit_detached(outgoing_request request);
    /// Sends one of the node's own requests, which bypasses the queue and is allowed while the node drains.
    PEERKIT_DECL void submit_internal(outgoing_request const& request, operation_ptr operation);
    /// Completes the operation of a request that the engine has finished.
    PEERKIT_DECL void finish(gossip::delivery const& outcome, byte_view response);
    /// Fails all operations with `net_error::stopped`.
    PEERKIT_DECL void stop();

    /// Runs `work()`, invokes the handlers of the requests that it finished, and sends their follow-ups as one batch.
    template <typename Work>
    void complete_after(Work&& work) {
        auto& follow_ups = responses_.complete_after(context_.executor(), std::forward<Work>(work));
        if (follow_ups.empty()) return;
        time_point const now = context_.now();
        for (auto& next : follow_ups) send_or_queue(std::move(next.request), std::move(next.operation), now);
        follow_ups.clear();
        // The engine transmits on its tick. Ticking now saves a trip through the event loop.
        if (!context_.stopped() && context_.logic().next_deadline() <= now)
            context_.logic().on_tick(now, context_.outbox());
    }
    /// Returns whether this thread is inside a handler that `complete_after` has invoked.
    [[nodiscard]] bool is_completing() noexcept { return responses_.follow_up_batch() != nullptr; }

    /// Counts the sends in flight, including those that have yet to reach the engine.
    [[nodiscard]] std::size_t in_flight() const noexcept { return responses_.size() + unstarted_; }
    [[nodiscard]] std::size_t bulk_in_flight() const noexcept { return responses_.bulk_count() + unstarted_bulk_; }
    [[nodiscard]] bool has_queued() const noexcept { return !queue_.empty(); }
    /// Returns when the first queued request times out.
    [[nodiscard]] time_point next_deadline() const noexcept { return queue_.next_deadline(); }
    /// Fails the expired requests, and moves queued ones into free slots. Returns true if it sent any, which may have
    /// added actions to the outbox.
    [[nodiscard]] PEERKIT_DECL bool send_queued();

    /// Returns the operations of all requests that are in flight or queued.
    [[nodiscard]] PEERKIT_DECL std::vector<operation_ptr> operations() const;
    /// Returns how many detached sends had failed when the last flush ended.
    [[nodiscard]] std::uint64_t reported_failures() const noexcept { return reported_failures_; }
    /// Called when a flush reports the first `total` failures to the application.
    void mark_failures_reported(std::uint64_t total) noexcept {
        reported_failures_ = std::max(reported_failures_, total);
    }
    /// Opens once a leaving node has delivered what it could. Null until `begin_drain`.
    [[nodiscard]] std::shared_ptr<gate> drain_gate() const noexcept { return drain_gate_; }
    /// Rejects all new work from the application, and returns the `drain_gate`.
    [[nodiscard]] std::shared_ptr<gate> begin_drain() {
        return drain_gate_ = std::make_shared<gate>(context_.executor());
    }
    [[nodiscard]] result<void> check_accepting() const noexcept {
        if (drain_gate_ && !context_.stopped()) return fail(gossip::gossip_error::not_running, 0, "leave");
        return context_.check_running();
    }

private:
    struct queued_request {
        outgoing_request request;
        operation_ptr operation;
        time_point deadline;
    };
    using send_queue = peerkit::node::detail::send_queue<queued_request>;

    PEERKIT_DECL void send_or_queue(outgoing_request request, operation_ptr operation, time_point now);
    /// Queues a request, or fails it if the queue is full.
    PEERKIT_DECL void enqueue(outgoing_request request, operation_ptr operation, time_point now);
    [[nodiscard]] PEERKIT_DECL result<gossip::request_id> send(outgoing_request const& request, time_point now,
                                                               bool is_bulk = false);
    void track(gossip::request_id id, operation_ptr operation) {
        operation->on_cancel([this, id] { cancel(id); }); // safe: `stop` finishes the operation first
        responses_.add(id, std::move(operation));
    }
    void cancel(gossip::request_id id) {
        responses_.erase(id);
        release_slot(id);
        context_.call_logic([&](auto& logic, time_point, gossip::outbox& out) { logic.cancel_request(id, out); });
    }
    /// Charges a slot to the request's destination. Only requests that may queue are counted.
    void charge_slot(gossip::request_id id, node_id const& to, operation_ptr const& operation) {
        queue_.on_begun(charged_.try_emplace(id, to.short_id(), operation->reserved_slots).first->second);
    }
    /// Releases the request's slot, if `charge_slot` has counted it.
    void release_slot(gossip::request_id id) {
        if (charged_.empty()) return;
        if (auto const finished = charged_.extract(id)) queue_.on_ended(finished.mapped());
    }
    [[nodiscard]] std::size_t free_slots() const noexcept {
        std::size_t const slots = context_.tunables().max_requests;
        return slots - std::min(responses_.size(), slots);
    }

    node_context& context_;
    node_logger& logger_;
    response_dispatcher responses_;
    std::atomic<std::size_t> unstarted_{0}; ///< submitted, but not yet sent or queued
    std::atomic<std::size_t> unstarted_bulk_{0};
    bool wait_for_room_;
    send_queue queue_;
    std::unordered_map<gossip::request_id, send_queue::destination> charged_;
    std::uint64_t reported_failures_ = 0;
    std::shared_ptr<gate> drain_gate_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/request_tracker.ipp>
#endif

#endif
