// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/cancellation.hpp.
#ifndef PEERKIT_NET_IMPL_IO_CANCELLATION_IPP
#define PEERKIT_NET_IMPL_IO_CANCELLATION_IPP

#include <peerkit/net/cancellation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void stop_state::hook::unlink() noexcept {
    if (link_ == nullptr) return;
    *link_ = next_;
    if (next_ != nullptr) next_->link_ = link_;
    link_ = nullptr;
}

PEERKIT_DECL void stop_state::stop() {
    stopped_ = true;
    while (first_ != nullptr) {
        hook* const one = first_;
        one->unlink();
        auto const end = std::move(one->end_); // the call may destroy the hook
        end();
    }
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
