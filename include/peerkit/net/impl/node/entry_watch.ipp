// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/entry_watch.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_ENTRY_WATCH_IPP
#define PEERKIT_NET_IMPL_NODE_ENTRY_WATCH_IPP

#include <peerkit/net/entry_watch.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void entry_watch::set(std::string_view prefix, entry_handler handler) {
    auto const held = std::find_if(all_.begin(), all_.end(), [&](auto const& w) { return w->prefix == prefix; });
    if (held != all_.end()) all_.erase(held);
    if (handler) all_.push_back(std::make_shared<watcher>(watcher{std::string{prefix}, std::move(handler)}));
}

PEERKIT_DECL void entry_watch::tell(entry_change const& what, stop_state const* stop) const {
    for_each_handler(what.key, stop, [&](entry_handler const& handler) { handler(what); });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
