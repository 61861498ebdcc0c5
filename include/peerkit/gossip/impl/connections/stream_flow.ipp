// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/connections/stream_flow.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_STREAM_FLOW_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_STREAM_FLOW_IPP

#include <peerkit/gossip/detail/connections/stream_flow.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void stream_flow::on_written(std::size_t bytes, time_point now) noexcept {
    written_ += bytes;
    if (!paced() || bytes == 0) return;
    if (report_due_ == never) await_report(now);
    if (in_flight() >= window_.size()) window_was_full_ = true;
    if (timed_ != 0) return;
    timed_ = written_;
    timed_bytes_ = in_flight();
    timed_since_ = now;
}

PEERKIT_DECL void stream_flow::on_report(std::uint64_t total, time_point now) noexcept {
    if (total <= confirmed_ || total > written_) return;
    confirmed_ = total;
    if (timed_ != 0 && total >= timed_) measured(std::max(now - timed_since_, duration{}));
    overdue_ = false;
    report_due_ = never;
    if (paced() && in_flight() != 0) await_report(now);
}

PEERKIT_DECL void stream_flow::measured(duration delay) noexcept {
    timed_ = 0;
    delay_ = delay;
    delay_bytes_ = timed_bytes_;
    window_.on_acked(window_.size(), delay, std::exchange(window_was_full_, false));
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
