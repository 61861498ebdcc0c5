// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The callers whose requests wait until their node has room for them.
#ifndef PEERKIT_NET_DETAIL_NODE_BACKPRESSURE_QUEUE_HPP
#define PEERKIT_NET_DETAIL_NODE_BACKPRESSURE_QUEUE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/net/detail/node/completion.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/detail/send_queue.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A send that gets no room in time fails with `too_many_requests`, so its caller knows that it was not handled.
class backpressure_queue {
public:
    using caller = std::shared_ptr<pending_operation>;
    /// What a send counts for `node_config::max_waiting_bytes` besides its payload: about the memory that it takes.
    static constexpr std::size_t overhead = 512;

    explicit backpressure_queue(std::size_t most_bytes) noexcept : queue_{most_bytes} {}

    [[nodiscard]] bool empty() const noexcept { return queue_.empty(); }
    [[nodiscard]] time_point next_deadline() const noexcept { return queue_.next_deadline(); }
    /// Whether a send may begin without waiting, if the node has `free` places.
    [[nodiscard]] bool may_begin(node_id const& to, caller const& by, std::size_t free) const {
        return queue_.may_begin({to.short_id(), by->reserved_places}, free);
    }
    void append_callers(std::vector<caller>& to) const {
        queue_.for_each([&](send const& one) { to.push_back(one.by); });
    }

    /// Lets a send wait, or fails it if too many do. This object must stay until it has ended.
    PEERKIT_DECL void add(outgoing_request what, caller by, time_point now);

    /// Fails the sends whose time is over, and begins those for which there is room. `free()` returns the number of
    /// free places. `begin(outgoing_request const&)` returns a `result<gossip::request_id>`, and `begun(id, caller)`
    /// takes over the caller. Returns true if a send has begun.
    template <typename Free, typename Begin, typename Begun>
    bool go_on(time_point now, Free free, Begin begin, Begun begun) {
        while (auto const late = queue_.expired(now))
            queue_.take(*late).by->finish(
                {fail(gossip::gossip_error::too_many_requests, 0, "timed out in the send queue")});
        bool any = false;
        while (auto const next = queue_.next(free())) {
            send& first = queue_.at(*next);
            first.what.timeout = first.deadline - now;
            auto const id = begin(first.what);
            if (!id && id.error() == gossip::gossip_error::too_many_requests) break;
            send const taken = queue_.take(*next);
            if (!id) {
                taken.by->finish({fail(id.error())});
                continue;
            }
            on_begun(*id, taken.what.to, taken.by);
            begun(*id, taken.by);
            any = true;
        }
        return any;
    }

    /// A send that would have waited has begun.
    void on_begun(gossip::request_id id, node_id const& to, caller const& by) {
        queue_.on_begun(under_way_.try_emplace(id, to.short_id(), by->reserved_places).first->second);
    }
    /// Any request of the node has ended.
    void on_ended(gossip::request_id id) {
        if (under_way_.empty()) return;
        if (auto const ended = under_way_.extract(id)) queue_.on_ended(ended.mapped());
    }
    /// The node stops.
    void stop() {
        while (!queue_.empty())
            queue_.take(*queue_.expired(queue_.next_deadline())).by->finish({fail(net_error::stopped)});
    }

private:
    struct send {
        outgoing_request what;
        caller by;
        time_point deadline;
    };

    peerkit::node::detail::send_queue<send> queue_;
    std::unordered_map<gossip::request_id, peerkit::node::detail::send_queue<send>::destination> under_way_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/backpressure_queue.ipp>
#endif

#endif
