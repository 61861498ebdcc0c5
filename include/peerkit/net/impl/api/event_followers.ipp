// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/api/event_followers.hpp.
#ifndef PEERKIT_NET_IMPL_API_EVENT_FOLLOWERS_IPP
#define PEERKIT_NET_IMPL_API_EVENT_FOLLOWERS_IPP

#include <peerkit/net/detail/api/event_followers.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void event_followers::add(http_responder to, std::string_view last_seen, std::string_view hidden) {
    std::erase_if(open_, [](follower const& one) { return !one.stream.open(); });
    if (open_.size() >= most_) { // a stream that ends at once, which closes the connection
        (void)to.stream(
            api_error(503, "too many event streams (the limit is " + std::to_string(most_) + "); close one"));
        return;
    }
    std::uint64_t seen = 0;
    std::string const run = std::to_string(run_) + "-";
    if (last_seen.starts_with(run))
        (void)std::from_chars(last_seen.data() + run.size(), last_seen.data() + last_seen.size(), seen);
    std::string begin = "retry: 1000\n\n";
    if (!hidden.empty()) begin += text_of("hidden", hidden);
    std::vector<http_stream::piece> missed;
    for (kept_event const& one : kept_) {
        if (one.number > seen && (hidden.empty() || one.to == event_audience::all)) missed.push_back(one.text);
    }
    http_response head{200, "text/event-stream", {{"Cache-Control", "no-store"}}, std::move(begin)};
    open_.push_back({to.stream(std::move(head), std::move(missed)), hidden.empty()});
}

PEERKIT_DECL void event_followers::publish(std::string_view kind, std::string_view data, event_audience to) {
    std::string const id = "id: " + std::to_string(run_) + "-" + std::to_string(++number_) + "\n";
    auto const piece = std::make_shared<std::string const>(id + text_of(kind, data));
    if (kept_.size() == most_kept) kept_.pop_front();
    kept_.push_back({number_, piece, to});
    send(piece, to);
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
