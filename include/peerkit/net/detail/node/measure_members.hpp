// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Pings many members, to learn their round trip times.
#ifndef PEERKIT_NET_DETAIL_NODE_MEASURE_MEMBERS_HPP
#define PEERKIT_NET_DETAIL_NODE_MEASURE_MEMBERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/error.hpp>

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

/// Pings the members that match until each has a round trip time. Returns how many have none when the time is over.
[[nodiscard]] PEERKIT_DECL asio::awaitable<result<std::size_t>> measure_members(std::shared_ptr<node_context> on,
                                                                                gossip::member_query which,
                                                                                duration timeout);

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/measure_members.ipp>
#endif

#endif
