// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/measure_members.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_MEASURE_MEMBERS_IPP
#define PEERKIT_NET_IMPL_NODE_MEASURE_MEMBERS_IPP

#include <peerkit/net/detail/node/measure_members.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL asio::awaitable<result<std::size_t>> measure_members(std::shared_ptr<node_context> on,
                                                                  gossip::member_query which, duration timeout) {
    constexpr std::chrono::milliseconds looks_every{5}, repeats_after{200};
    which.others = true;
    which.departed = false;
    time_point const end = saturating_add(on->now(), timeout);
    std::map<node_id, time_point> pinged; // when last; the least time if never
    std::vector<std::pair<time_point, node_id>> left;
    for (;;) {
        if (auto const ready = on->check_running(); !ready) co_return fail(ready.error());
        left.clear();
        on->logic().for_each_member(which, [&](gossip::member_view const& m) {
            if (!m.round_trip()) left.emplace_back(pinged.try_emplace(m.id(), time_point::min()).first->second, m.id());
        });
        if (left.empty()) co_return left.size();
        std::ranges::sort(left); // members that do not answer must not keep others from their turn
        for (auto const& one : left) {
            if (one.first > on->now() - repeats_after) break;
            if (!on->call_if_running(
                    [&](auto& logic, auto now, auto& out) { return logic.measure(one.second, now, out); }))
                break; // too many at a time
            pinged[one.second] = on->now();
        }
        if (on->now() >= end) co_return left.size();
        try {
            co_await pause_for(on->executor(), on->stopping(), looks_every);
        } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
            co_return fail(net_error::cancelled);
        }
    }
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
