// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Timeouts and retransmission for `request_client`, including the fallback from UDP to TCP.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_RETRIES_IPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_RETRIES_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/request_client.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void request_client::tick(context node) {
    time_point const now = node.now();
    if (pending_.next() <= now) {
        pending_.for_each([&](pending_request& req) {
            if (std::min(req.next, req.deadline) > now) return;
            if (req.is_bulk) extend_deadline(node, req);
            if (req.over)
                fail_request(node, req, *req.over);
            else if (req.deadline <= now)
                fail_request(node, req,
                             needs_relay(node, req) ? gossip_error::no_path : gossip_error::request_timed_out);
            else if (req.unconfirmed)
                send_deferred_message(node, req);
            else if (req.next <= now)
                retransmit(node, req);
        });
        pending_.update_next();
    }
    send_ready(node);
}

/// Restarts a bulk request's timeout from the last progress of whatever may still be ahead of it or of its response.
PEERKIT_DECL void request_client::extend_deadline(context node, pending_request& req) noexcept {
    request_route const& route = *pending_.route(req.to.short_id());
    time_point const last = std::max(route.last_bulk_received, req.is_read ? time_point::min() : route.last_progress);
    req.deadline = std::max(req.deadline, last + req.timeout);
    stream_state const* const conn = node.connections().find(req.stream);
    bool const is_written = conn != nullptr && conn->is_shared() && !req.ready && !req.queued &&
                            !conn->flow.scheduler().holds(lane::bulk_requests, req.number);
    if (is_written && req.stream_end == 0) req.stream_end = conn->flow.written();
    req.is_read = req.running || (is_written && conn->flow.acked() >= req.stream_end);
}

/// Whether a timeout is due to a missing relay: datagrams have no path, or neither side can accept a connection.
PEERKIT_DECL bool request_client::needs_relay(context node, pending_request const& req) noexcept {
    slot const at = node.table().find(req.to.short_id());
    if (!node.paths().is_behind_nat(at) || node.paths().has_relay(node, at)) return false;
    bool const lacks_connection =
        req.by_stream && node.own_relays().announced() && node.connections().shared_with(req.to.short_id()) == nullptr;
    return node.paths().cut_off_since(node, at) || (lacks_connection && !req.running);
}

/// Retries a best-effort message that was too large for an unproven address. It is still sent at most once.
PEERKIT_DECL void request_client::send_deferred_message(context node, pending_request& req) {
    slot const at = node.table().find(req.to.short_id());
    bool done = at == no_slot;
    if (!done) {
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            done = wire::user_message_view{req.life, req.topic.view(), req.payload}.write(packet);
        });
    }
    if (done)
        pending_.erase(req);
    else
        req.tried(node.now());
}

/// Handles an expired retransmission timer, and rearms it with exponential backoff. `req.running` means that the server
/// has sent a receipt, so silence is not a loss and the retransmission only polls for the response.
PEERKIT_DECL void request_client::retransmit(context node, pending_request& req) {
    request_route& route = *pending_.route(req.to.short_id());
    stream_state const* const conn = req.stream == stream_id{} ? nullptr : node.connections().find(req.stream);
    // Retransmitting a whole window would congest the link further, so under load only a stall justifies it.
    bool const is_loaded = conn != nullptr && route.prefers_stream() && route.may_be_congested();
    duration const slack = is_loaded ? node.tunables().stream_timeout : node.tunables().probe_retry;
    if (conn != nullptr && conn->works() && conn->flow.is_advancing(node.now(), slack)) {
        req.next = node.now() + req.wait;
        return;
    }
    if (!req.running) route.note_loss();
    if (!req.running && req.repeated && !node.relays().empty())
        node.paths().on_request_timeout(node, node.table().find(route.key));
    // UDP may get through where TCP does not, so a small request tries both.
    bool const may_copy = !is_loaded || req.number < route.places.low() + request_route::many;
    if (req.by_stream && req.payload.size() <= limits::datagram_payload && may_copy) send_udp_copy(node, route, req);
    // Fall back to TCP after a few tries; one fewer after a receipt, because the backoff has already grown.
    unsigned const max_udp_tries = pending_request::datagrams - (req.running ? 1U : 0U);
    if (req.tries >= max_udp_tries && node.tunables().stream_fallback) req.by_stream = true;
    if (!req.by_stream) pending_.take_off_stream(route, req);
    if (req.repeated) probe_connection(node, route, req);
    if (req.stream == stream_id{}) make_ready(node, route, req); // TCP does its own retransmission
    // Until there is a shared connection, keep asking the member to dial back.
    slot const to = node.table().find(route.key);
    if (req.stream != stream_id{} && to != no_slot && node.connections().shared_with(route.key) == nullptr)
        node.dial_backs().request_connection(node, to);
    req.repeated = true;
    req.tried(node.now());
}

/// Makes sure that a stall is noticed on the connection that carries the request or its response.
PEERKIT_DECL void request_client::probe_connection(context node, request_route& route, pending_request& req) {
    stream_state* const shared = node.connections().shared_with(route.key);
    if (shared == nullptr || !shared->flow.paced() || (req.stream == stream_id{} && !req.running)) return;
    stream_state* const conn = req.stream == stream_id{} ? shared : node.connections().find(req.stream);
    if (conn == nullptr || !conn->is_shared())
        return pending_.take_off_stream(route, req); // no need to wait for that dial
    if (req.queued) return schedule_send(node, route.key);
    // Any frame elicits a progress report, whose absence reveals the stall.
    if (conn->flow.in_flight() == 0)
        node.transport().send_frame(node, *conn,
                                    [&](wire::packet_writer& packet) { write_completed_ids(route, packet); });
}

PEERKIT_DECL void request_client::send_udp_copy(context node, request_route& route, pending_request& req) {
    slot const to = node.table().find(route.key);
    if (to == no_slot || node.now() < route.closed_until) return;
    route.note_datagram(node.now());
    node.transport().send(node, to, [&](wire::packet_writer& packet) {
        write_completed_ids(route, packet);
        (void)write_request(route, req, node.now(), packet);
    });
}

/// Resolves head-of-line blocking: the server accepts no id a whole window ahead of one that it may lack. A stuck
/// request gets a new id if the server cannot have handled it. Otherwise that could run it twice, so it fails instead,
/// once UDP and TCP have both failed it and the server has answered many later requests.
PEERKIT_DECL void request_client::unblock_window(context node, request_route& route) {
    constexpr std::uint64_t window = wire::arrived_view::window;
    for (std::uint64_t const end = route.next; route.places.low() + window < end;) {
        pending_request& oldest = *pending_.find(route, route.places.low());
        stream_state const* const conn = node.connections().find(oldest.stream);
        bool const may_get_through =
            oldest.tries < pending_request::datagrams || (conn != nullptr && conn->is_shared());
        if (oldest.surely_unhandled())
            pending_.renumber(route, oldest);
        else if (!may_get_through && route.responses - oldest.responses_before >= window / 2)
            fail_request(node, oldest, gossip_error::not_reachable);
        else
            return;
    }
}

/// A request counts as lost once a datagram sent three or more after it is answered (RFC 9002, 6.1.1). The scan stops
/// at the first request that is not lost; later responses resume it.
PEERKIT_DECL void request_client::fast_retransmit(context node, request_route& route) {
    constexpr std::uint64_t reorder_threshold = 3;
    for (std::uint64_t id = route.places.low(); id < route.places.end(); ++id) {
        pending_request* const req = pending_.find(route, id);
        if (req == nullptr || req->unconfirmed || req->running || req->ready || req->stream != stream_id{}) continue;
        if (req->datagram + reorder_threshold > route.answered) return;
        route.note_loss();
        req->repeated = true;
        req->next = node.now() + route.patience(req->wait);
        make_ready(node, route, *req);
    }
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
