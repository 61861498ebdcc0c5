// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of http_api/detail/topic_feed.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_TOPIC_FEED_IPP
#define PEERKIT_HTTP_API_DETAIL_TOPIC_FEED_IPP

#include <peerkit/http_api/detail/topic_feed.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL result<void> topic_feed::subscribe() {
    return topics_->subscribe_batches(prefix_, [this](topic_batch const& batch) { on_batch(batch); })
        .map([this](subscription added) { subscription_ = std::move(added); });
}

PEERKIT_DECL void topic_feed::produce() {
    while (!held_.empty() && buffered() < write_bytes) release_oldest();
}

PEERKIT_DECL void topic_feed::on_batch(topic_batch const& batch) {
    if (!is_open()) return;
    held_.push_back(batch);
    if (held_.size() == 1 && buffered() < write_bytes) release_oldest();
    flush();
}

PEERKIT_DECL void topic_feed::release_oldest() {
    // Destroying the batch can deliver the next one, so take it out of the queue first.
    topic_batch const batch = std::move(held_.front());
    held_.pop_front();
    add_gap(batch.gap());
    batch.for_each([this, from = batch.gap().from.to_string()](data::topic_message const& received) {
        json_writer line;
        write_text_or_base64(line.open('{').field("from", from).field("topic", received.topic), "payload",
                             received.text());
        add_line(std::move(line.close('}')));
    });
}

PEERKIT_DECL void topic_feed::add_gap(data::topic_gap const& gap) {
    if (gap.count == 0) return;
    json_writer line;
    add_line(std::move(line.open('{').field("from", gap.from.to_string()).field("lost", gap.count).close('}')));
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
