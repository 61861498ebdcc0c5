// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/change_feed.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_CHANGE_FEED_IPP
#define PEERKIT_NET_IMPL_NODE_CHANGE_FEED_IPP

#include <peerkit/net/detail/node/change_feed.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void change_feed::look() {
    waiting_ = false;
    if (!tell_) return;
    if (changes_.due() > timer_.now()) return wait();
    auto const batch = changes_.take();
    auto const tell = tell_; // it may replace itself
    if (!batch.empty()) tell(batch);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
