// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's requests and reliable messages, from the call of the application to its result.
#ifndef PEERKIT_NET_DETAIL_NODE_REQUEST_TRACKER_HPP
#define PEERKIT_NET_DETAIL_NODE_REQUEST_TRACKER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/backpressure_queue.hpp>
#include <peerkit/net/detail/node/callback_operation.hpp>
#include <peerkit/net/detail/node/completion.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/detail/node/node_logger.hpp>
#include <peerkit/net/detail/node/response_dispatcher.hpp>
#include <peerkit/net/message.hpp>

#include <asio/post.hpp>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The callers whose sends are under way, or wait for room. The engine repeats the sends and ends them.
class request_tracker {
public:
    using caller = std::shared_ptr<pending_operation>;

    request_tracker(node_context& context, node_logger& notices, bool wait_for_room, std::size_t max_waiting_bytes)
        : context_{context}, notices_{notices}, wait_for_room_{wait_for_room}, waiting_{max_waiting_bytes} {}

    /// Begins a send of the application. May be called on any thread.
    PEERKIT_DECL void begin(outgoing_request request, caller by);
    /// Does the same for a send whose result the application does not read. A failure is counted and causes a notice.
    PEERKIT_DECL void begin_detached(outgoing_request request);
    /// Begins a request that the node makes for itself, also while it delivers before it leaves.
    PEERKIT_DECL void begin_own(outgoing_request const& request, caller by);
    /// The engine has ended a send.
    PEERKIT_DECL void finish(gossip::delivery const& outcome, byte_view answer);
    /// Fails all sends, because the node stops.
    void stop() {
        callers_.stop();
        waiting_.stop();
    }

    /// Calls `work()`, then the callers whose sends it has finished, and begins the sends that these make.
    template <typename Work>
    void answer_after(Work&& work) {
        auto& made = callers_.answer_after(context_.executor(), std::forward<Work>(work));
        if (made.empty()) return;
        time_point const now = context_.now();
        for (auto& one : made) send_or_wait(std::move(one.what), std::move(one.by), now);
        made.clear();
        if (!context_.stopped() && context_.logic().next_deadline() <= now)
            context_.logic().on_tick(now, context_.outbox());
    }
    /// Whether this thread is within a caller that `answer_after` has called.
    [[nodiscard]] bool is_answering() noexcept { return callers_.collecting() != nullptr; }

    /// Counts the sends in flight, including those that have yet to reach the engine.
    [[nodiscard]] std::size_t in_flight() const noexcept { return callers_.size() + unstarted_; }
    [[nodiscard]] bool any_waits() const noexcept { return !waiting_.empty(); }
    /// Returns when the first send that waits for room runs out of time.
    [[nodiscard]] time_point next_deadline() const noexcept { return waiting_.next_deadline(); }
    /// Begins the sends that wait, as far as there is room. Returns true if that has added actions to the outbox.
    [[nodiscard]] PEERKIT_DECL bool begin_waiting();

    /// Returns the callers of all sends that are under way, or wait for room.
    [[nodiscard]] PEERKIT_DECL std::vector<caller> callers() const;
    /// Returns how many detached sends had failed when the latest flush ended.
    [[nodiscard]] std::uint64_t detached_failures_flushed() const noexcept { return failures_flushed_; }
    /// A flush ends. Returns that number.
    [[nodiscard]] std::uint64_t flush_detached_failures() noexcept {
        return failures_flushed_ = context_.counters()->detached_failures;
    }
    /// Open when the node has delivered what it could before it leaves; null before that has begun.
    [[nodiscard]] std::shared_ptr<gate> last_delivery() const noexcept { return last_delivery_; }
    /// From now on the node accepts nothing new from the application.
    [[nodiscard]] std::shared_ptr<gate> begin_last_delivery() {
        return last_delivery_ = std::make_shared<gate>(context_.executor());
    }
    [[nodiscard]] result<void> check_accepting() const noexcept {
        if (last_delivery_ && !context_.stopped()) return fail(gossip::gossip_error::not_running, 0, "leave");
        return context_.check_running();
    }

private:
    PEERKIT_DECL void send_or_wait(outgoing_request request, caller by, time_point now);
    [[nodiscard]] PEERKIT_DECL result<gossip::request_id> send(outgoing_request const& request, time_point now);
    void await_result(gossip::request_id id, caller by) {
        by->on_cancel([this, id] { cancel(id); }); // `stop` finishes the caller before this object goes
        callers_.add(id, std::move(by));
    }
    void cancel(gossip::request_id id) {
        callers_.erase(id);
        waiting_.on_ended(id);
        context_.call_logic([&](auto& logic, time_point, gossip::outbox& out) { logic.cancel_request(id, out); });
    }
    [[nodiscard]] std::size_t free_places() const noexcept {
        std::size_t const most = context_.tunables().max_requests;
        return most - std::min(callers_.size(), most);
    }

    node_context& context_;
    node_logger& notices_;
    response_dispatcher callers_;
    std::atomic<std::size_t> unstarted_{0};
    bool wait_for_room_;
    backpressure_queue waiting_;
    std::uint64_t failures_flushed_ = 0;
    std::shared_ptr<gate> last_delivery_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/request_tracker.ipp>
#endif

#endif
