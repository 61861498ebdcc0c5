// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Pings members to measure their round-trip times.
#ifndef PEERKIT_NODE_IO_MEASURE_MEMBERS_HPP
#define PEERKIT_NODE_IO_MEASURE_MEMBERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/node/io/node_context.hpp>

#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Pings the matching members until each has an RTT sample or the timeout expires. Returns how many still have none.
[[nodiscard]] inline asio::awaitable<result<std::size_t>> measure_members(std::shared_ptr<node_context> context,
                                                                          gossip::member_query query,
                                                                          duration timeout) {
    constexpr std::chrono::milliseconds poll_interval{5}, retry_interval{200};
    query.others = true;
    query.departed = false;
    time_point const deadline = saturating_add(context->now(), timeout);
    std::map<node_id, time_point> last_ping; // the minimum for a member that was never pinged
    std::vector<std::pair<time_point, node_id>> unmeasured;
    for (;;) {
        if (auto const ready = context->check_running(); !ready) co_return fail(ready.error());
        unmeasured.clear();
        context->logic().for_each_member(query, [&](gossip::member_view const& m) {
            if (!m.round_trip())
                unmeasured.emplace_back(last_ping.try_emplace(m.id(), time_point::min()).first->second, m.id());
        });
        if (unmeasured.empty()) co_return unmeasured.size();
        std::ranges::sort(unmeasured); // least recently pinged first, so that silent members cannot starve the rest
        for (auto const& target : unmeasured) {
            if (target.first > context->now() - retry_interval) break;
            if (!context->call_if_running(
                    [&](auto& logic, auto now, auto& out) { return logic.measure(target.second, now, out); }))
                break; // the engine's limit on pings in flight
            last_ping[target.second] = context->now();
        }
        if (context->now() >= deadline) co_return unmeasured.size();
        try {
            co_await pause_for(context->executor(), context->stopping(), poll_interval);
        } catch (std::system_error const&) { // Asio throws this into a cancelled coroutine
            co_return fail(net_error::cancelled);
        }
    }
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
