// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/pipeline.hpp.
#ifndef PEERKIT_DATA_DETAIL_PIPELINE_IPP
#define PEERKIT_DATA_DETAIL_PIPELINE_IPP

#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL std::size_t pipeline::free_slots() const {
    // A flow never holds more slots than remain free, so stalled flows leave some for the others.
    std::size_t const slots = std::max(node_.spare_requests(is_bulk_), guaranteed_slots);
    if (charged() >= window() || in_flight_ >= slots) return 0;
    return std::min((slots - in_flight_ + 1) / 2, (window() - charged()) / (expected_response_ + 1) + 1);
}

PEERKIT_DECL pipeline::sent_request pipeline::on_sent(std::size_t size) {
    ++in_flight_;
    request_bytes_ += size;
    last_sent_ = node_.now();
    was_last_large_ = size >= large_request;
    return {size, in_flight_, {last_sent_, request_bytes_, window()}};
}

PEERKIT_DECL void pipeline::on_ended(sent_request const& sent, result<std::size_t> const& response_size) {
    time_point const now = node_.now();
    if (response_size) {
        expected_response_ = std::max(*response_size, expected_response_ - expected_response_ / 16);
        duration const took = now - sent.sample.sent_at;
        delay_ = delay_ == duration{} ? took : delay_ + (took - delay_) / 4;
        gossip::detail::send_window::sample sample = sent.sample;
        sample.in_flight += sent.in_flight * expected_response_;
        window_.on_acked(sample, now);
    } else if (response_size.error() == gossip::gossip_error::request_timed_out) {
        window_.reset();
    }
    --in_flight_;
    request_bytes_ -= sent.size;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
