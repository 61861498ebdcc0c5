// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of http_api/detail/data_streams.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_DATA_STREAMS_IPP
#define PEERKIT_HTTP_API_DETAIL_DATA_STREAMS_IPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/http_api/detail/api_router.hpp>
#include <peerkit/http_api/detail/data_streams.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void write_text_or_base64(json_writer& out, std::string const& name, std::string_view bytes) {
    if (!find_invalid_utf8(bytes))
        out.field(name, bytes);
    else
        out.key(name + "_base64").base64(as_bytes(bytes));
}

PEERKIT_DECL void json_feed::start(http_responder to, bool as_events) {
    if (auto const subscribed = subscribe(); !subscribed) return to(api_error(400, subscribed.error().message()));
    as_events_ = as_events;
    stream_ =
        to.stream({200, as_events ? "text/event-stream" : "application/x-ndjson", {{"Cache-Control", "no-store"}}});
    stream_->limit_send_buffer(send_buffer_bytes);
    keep_alive(); // tells the client that the stream has begun
}

PEERKIT_DECL void json_feed::keep_alive() {
    if (is_writing_) return;
    buffer_ += as_events_ ? ":\n\n" : "\n";
    flush();
}

PEERKIT_DECL void json_feed::add_line(json_writer line) {
    buffer_.append(as_events_ ? "data: " : "").append(std::move(line).text()).append(as_events_ ? "\n\n" : "\n");
}

PEERKIT_DECL void json_feed::flush() {
    if (!stream_ || !stream_->open() || std::exchange(is_writing_, true)) return;
    produce(); // may call `flush` again, by acknowledging a batch
    is_writing_ = !buffer_.empty();
    if (!is_writing_) return;
    auto on_drained = [weak = weak_from_this()] {
        auto const self = weak.lock();
        if (!self) return;
        self->is_writing_ = false;
        self->flush();
    };
    stream_->write(std::exchange(buffer_, {}), std::move(on_drained), stall_timeout);
}

PEERKIT_DECL void json_feed::disconnect() {
    if (stream_) stream_->abort();
}

PEERKIT_DECL void data_streams::add(std::shared_ptr<json_feed> feed, http_request const& request, http_responder to) {
    std::erase_if(feeds_, [](auto const& known) { return !known->is_open(); });
    if (feeds_.size() >= max_feeds_)
        return to(api_error(503, "too many topic and map streams (the limit is " + std::to_string(max_feeds_) +
                                     "); close one"));
    feed->start(std::move(to), request.header("accept").starts_with("text/event-stream"));
    if (feed->is_open()) feeds_.push_back(std::move(feed));
}

PEERKIT_DECL void data_streams::keep_alive() {
    std::erase_if(feeds_, [](auto const& feed) { return !feed->is_open(); });
    for (auto const& feed : std::vector{feeds_}) feed->keep_alive(); // a feed may run handlers that stop the API
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
