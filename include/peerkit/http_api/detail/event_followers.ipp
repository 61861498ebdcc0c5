// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/event_followers.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_EVENT_FOLLOWERS_IPP
#define PEERKIT_HTTP_API_DETAIL_EVENT_FOLLOWERS_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/http_api/detail/event_followers.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void event_followers::add(http_responder to, std::string_view last_seen, std::string_view hidden,
                                       bool polls) {
    std::erase_if(open_, [](follower const& one) { return !one.stream.open(); });
    if (!polls && open_.size() >= most_) { // a stream that ends at once, which closes the connection
        (void)to.stream(
            api_error(503, "too many event streams (the limit is " + std::to_string(most_) + "); close one"));
        return;
    }
    std::optional<std::uint64_t> const seen = number_of(last_seen);
    std::string begin = "retry: 1000\n\n";
    if (!hidden.empty()) begin += text_of("hidden", hidden);
    bool const has_gap = seen ? *seen < (hidden.empty() ? last_dropped_ : last_dropped_for_all_) : !last_seen.empty();
    if (has_gap) begin += gap_after(seen);
    std::vector<http_stream::piece> missed;
    for (kept_event const& one : kept_) {
        if (one.number > seen.value_or(0) && (hidden.empty() || one.to == event_audience::all))
            missed.push_back(one.text);
    }
    http_response head{200, "text/event-stream", {{"Cache-Control", "no-store"}}, std::move(begin)};
    if (polls && missed.empty()) return to(std::move(head)); // unlike a stream, this keeps the connection open
    http_stream stream = to.stream(std::move(head), std::move(missed));
    if (!polls) open_.push_back({std::move(stream), hidden.empty()});
}

PEERKIT_DECL void event_followers::publish(std::string_view kind, std::string_view data, event_audience to) {
    auto const piece = std::make_shared<std::string const>(id_line(++number_) + text_of(kind, data));
    if (kept_.size() == most_kept) {
        last_dropped_ = kept_.front().number;
        if (kept_.front().to == event_audience::all) last_dropped_for_all_ = last_dropped_;
        kept_.pop_front();
    }
    kept_.push_back({number_, piece, to});
    send(piece, to);
}

PEERKIT_DECL std::optional<std::uint64_t> event_followers::number_of(std::string_view id) const {
    std::string const run = std::to_string(run_) + "-";
    if (!id.starts_with(run)) return std::nullopt;
    auto const number = peerkit::detail::parse_decimal(id.substr(run.size()));
    if (!number || *number > number_) return std::nullopt;
    return *number;
}

PEERKIT_DECL std::string event_followers::gap_after(std::optional<std::uint64_t> seen) const {
    json_writer out;
    out.open('{').field("time", wall_time()).field("event", "lagged");
    if (seen) {
        std::uint64_t const count = last_dropped_ - *seen;
        out.field("count", count).field("text", "lagged  events missed while disconnected: " + std::to_string(count));
    } else {
        out.field("text", "lagged  events may have been missed: the node has restarted, or the id is not its own");
    }
    // With an id of its own, the gap is reported once even if the client reconnects right after it.
    return id_line(last_dropped_) + text_of("event", std::move(out.close('}')).text());
}

PEERKIT_DECL void event_followers::send(http_stream::piece const& what, event_audience to) {
    std::erase_if(open_, [&](follower& one) {
        bool const gets = one.reads || to == event_audience::all;
        return gets ? !one.stream.send(what) : !one.stream.open();
    });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
