// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/event_followers.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_EVENT_FOLLOWERS_IPP
#define PEERKIT_HTTP_API_DETAIL_EVENT_FOLLOWERS_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/http_api/detail/event_followers.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>

#include <algorithm>
#include <iterator>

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
    std::optional<std::uint64_t> const seen = last_seen.empty() ? 0 : number_of(last_seen);
    std::vector<kept_event> const kept = kept_after(seen.value_or(0));
    std::string begin = "retry: 1000\n\n";
    if (!hidden.empty()) begin += text_of("hidden", hidden);
    if (!seen || *seen < (hidden.empty() ? last_dropped_ : last_dropped_for_all_)) {
        // With an id of its own, the gap is reported once even if the client reconnects right after it.
        begin += id_line(kept.empty() ? number_ : kept.front().number - 1);
        begin += lagged_text(seen ? std::optional{number_ - *seen - kept.size()} : std::nullopt);
    }
    std::vector<http_stream::piece> missed;
    for (kept_event const& event : kept) {
        if (hidden.empty() || event.to == event_audience::all) missed.push_back(event.text);
    }
    http_response head{200, "text/event-stream", {{"Cache-Control", "no-store"}}, std::move(begin)};
    if (polls && missed.empty()) return to(std::move(head)); // unlike a stream, this keeps the connection open
    http_stream stream = to.stream(std::move(head), std::move(missed));
    if (!polls) open_.push_back({std::move(stream), hidden.empty()});
}

PEERKIT_DECL void event_followers::publish(std::string_view kind, std::string_view data, event_audience to,
                                           bool is_membership_change) {
    auto const piece = std::make_shared<std::string const>(id_line(++number_) + text_of(kind, data));
    std::deque<kept_event>& history = is_membership_change ? membership_changes_ : other_events_;
    if (history.size() == (is_membership_change ? max_kept_membership_changes : most_kept)) {
        kept_event const& oldest = history.front();
        last_dropped_ = std::max(last_dropped_, oldest.number);
        if (oldest.to == event_audience::all) last_dropped_for_all_ = std::max(last_dropped_for_all_, oldest.number);
        history.pop_front();
    }
    history.push_back({number_, piece, to});
    send(piece, to);
}

PEERKIT_DECL std::vector<event_followers::kept_event> event_followers::kept_after(std::uint64_t seen) const {
    auto const unseen = [seen](std::deque<kept_event> const& history) {
        return std::ranges::upper_bound(history, seen, {}, &kept_event::number);
    };
    std::vector<kept_event> kept;
    std::merge(unseen(membership_changes_), membership_changes_.end(), unseen(other_events_), other_events_.end(),
               std::back_inserter(kept),
               [](kept_event const& left, kept_event const& right) { return left.number < right.number; });
    return kept;
}

PEERKIT_DECL std::optional<std::uint64_t> event_followers::number_of(std::string_view id) const {
    std::string const run = std::to_string(run_) + "-";
    if (!id.starts_with(run)) return std::nullopt;
    auto const number = peerkit::detail::parse_decimal(id.substr(run.size()));
    if (!number || *number > number_) return std::nullopt;
    return *number;
}

PEERKIT_DECL std::string event_followers::lagged_text(std::optional<std::uint64_t> count) {
    json_writer out;
    out.open('{').field("time", wall_time()).field("event", "lagged");
    if (count)
        out.field("count", *count).field("text", "lagged  events that are no longer kept: " + std::to_string(*count));
    else
        out.field("text", "lagged  events may have been missed: the node has restarted, or the id is not its own");
    return text_of("event", std::move(out.close('}')).text());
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
