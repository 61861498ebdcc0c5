// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Backpressure for outgoing requests: holds them until the node has a free request slot.
#ifndef PEERKIT_NODE_IO_BACKPRESSURE_QUEUE_HPP
#define PEERKIT_NODE_IO_BACKPRESSURE_QUEUE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/detail/send_queue.hpp>
#include <peerkit/node/io/completion.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Adds operations, cancellation and timeouts to `send_queue`, which shares the request slots fairly among
/// destinations. A request that times out here fails with `too_many_requests`, which tells its caller that it was never
/// sent.
class backpressure_queue {
public:
    using operation_ptr = std::shared_ptr<pending_operation>;
    /// The approximate memory of a queued request besides its payload, charged to `node_config::max_waiting_bytes`.
    static constexpr std::size_t overhead = 512;

    explicit backpressure_queue(std::size_t max_bytes) noexcept : queue_{max_bytes} {}

    [[nodiscard]] bool empty() const noexcept { return queue_.empty(); }
    [[nodiscard]] time_point next_deadline() const noexcept { return queue_.next_deadline(); }
    /// Returns whether a request may skip the queue, given the number of free slots.
    [[nodiscard]] bool may_send(node_id const& to, operation_ptr const& operation, std::size_t free_slots) const {
        return queue_.may_begin({to.short_id(), operation->reserved_slots}, free_slots);
    }
    void append_operations(std::vector<operation_ptr>& out) const {
        queue_.for_each([&](queued_request const& queued) { out.push_back(queued.operation); });
    }

    /// Queues a request, or fails it if the queue is full. This object must outlive the operation's stay in the queue.
    void push(outgoing_request request, operation_ptr operation, time_point now) {
        std::size_t const bytes = request.payload.size() + overhead;
        if (!queue_.fits(bytes))
            return operation->finish({fail(gossip::gossip_error::too_many_requests, 0, "max_waiting_bytes")});
        using std::chrono::milliseconds;
        time_point const deadline =
            now + std::clamp<duration>(request.timeout, milliseconds{1}, milliseconds{limits::patience});
        short_id const to = request.to.short_id();
        auto const ticket =
            queue_.push({to, operation->reserved_slots}, bytes, deadline, {std::move(request), operation, deadline});
        operation->on_cancel([this, ticket] { (void)queue_.take(ticket); });
    }

    /// Fails the expired requests, and sends as many others as `free_slots()` allows. Returns true if it sent any.
    /// @param send takes an `outgoing_request const&` and returns a `result<gossip::request_id>`
    /// @param track takes the id and the operation of each request that was sent
    template <typename FreeSlots, typename Send, typename Track>
    bool advance(time_point now, FreeSlots free_slots, Send send, Track track) {
        while (auto const expired = queue_.expired(now))
            queue_.take(*expired).operation->finish(
                {fail(gossip::gossip_error::too_many_requests, 0, "timed out in the send queue")});
        bool sent_any = false;
        while (auto const next = queue_.next(free_slots())) {
            queued_request& first = queue_.at(*next);
            first.request.timeout = first.deadline - now; // time in the queue counts
            auto const id = send(first.request);
            if (!id && id.error() == gossip::gossip_error::too_many_requests) break;
            queued_request const taken = queue_.take(*next);
            if (!id) {
                taken.operation->finish({fail(id.error())});
                continue;
            }
            on_sent(*id, taken.request.to, taken.operation);
            track(*id, taken.operation);
            sent_any = true;
        }
        return sent_any;
    }

    /// Charges a slot to the request's destination. Only requests that may queue are counted.
    void on_sent(gossip::request_id id, node_id const& to, operation_ptr const& operation) {
        queue_.on_begun(in_flight_.try_emplace(id, to.short_id(), operation->reserved_slots).first->second);
    }
    /// Releases the request's slot, if `on_sent` has counted it.
    void on_finished(gossip::request_id id) {
        if (in_flight_.empty()) return;
        if (auto const finished = in_flight_.extract(id)) queue_.on_ended(finished.mapped());
    }
    /// Fails all queued requests with `net_error::stopped`.
    void stop() {
        while (!queue_.empty())
            queue_.take(*queue_.expired(queue_.next_deadline())).operation->finish({fail(net_error::stopped)});
    }

private:
    struct queued_request {
        outgoing_request request;
        operation_ptr operation;
        time_point deadline;
    };

    peerkit::node::detail::send_queue<queued_request> queue_;
    std::unordered_map<gossip::request_id, peerkit::node::detail::send_queue<queued_request>::destination> in_flight_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
