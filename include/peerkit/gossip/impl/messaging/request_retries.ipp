// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/messaging/request_client.hpp: when a request is repeated, on which path, and when it times out.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_REQUEST_RETRIES_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_REQUEST_RETRIES_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/request_client.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void request_client::tick(context node) {
    time_point const now = node.now();
    if (pending_.next() <= now) {
        pending_.for_each([&](pending_request& r) {
            if (std::min(r.next, r.deadline) > now) return;
            if (r.over)
                give_up(node, r, *r.over);
            else if (r.deadline <= now)
                give_up(node, r, lacks_path(node, r) ? gossip_error::no_path : gossip_error::request_timed_out);
            else if (r.unconfirmed)
                send_held(node, r);
            else
                repeat(node, r);
        });
        pending_.update_next();
    }
    send_ready(node);
}

/// Whether a request is unanswered for want of a relay: its datagrams have no path, or neither side can connect.
PEERKIT_DECL bool request_client::lacks_path(context node, pending_request const& r) noexcept {
    slot const at = node.table().find(r.to.short_id());
    if (!node.paths().is_behind_nat(at) || node.paths().has_relay(node, at)) return false;
    bool const lacks_connection =
        r.by_stream && node.own_relays().announced() && node.connections().shared_with(r.to.short_id()) == nullptr;
    return node.paths().cut_off_since(node, at) || (lacks_connection && !r.running);
}

PEERKIT_DECL void request_client::send_held(context node, pending_request& r) {
    slot const at = node.table().find(r.to.short_id());
    bool sent = at == no_slot;
    if (!sent) {
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            sent = wire::user_message_view{r.life, r.topic.view(), r.payload}.write(packet);
        });
    }
    if (sent)
        pending_.erase(r);
    else
        r.tried(node.now());
}

PEERKIT_DECL void request_client::repeat(context node, pending_request& r) {
    request_route& by = *pending_.route(r.to.short_id());
    stream_state const* const carrier = r.stream == stream_id{} ? nullptr : node.connections().find(r.stream);
    // Retransmitting a whole window would congest the link further, so under load only a stall justifies it.
    bool const is_loaded = carrier != nullptr && by.prefers_stream() && by.may_be_congested();
    duration const slack = is_loaded ? node.tunables().stream_timeout : node.tunables().probe_retry;
    if (carrier != nullptr && carrier->works() && carrier->flow.is_advancing(node.now(), slack)) {
        r.next = node.now() + r.wait;
        return;
    }
    if (!r.running) by.note_loss();
    if (!r.running && r.repeated && !node.relays().empty())
        node.paths().on_request_timeout(node, node.table().find(by.key));
    // Where a stream does not get through, a datagram may, and the other way round.
    bool const may_copy = !is_loaded || r.number < by.places.low() + request_route::many;
    if (r.by_stream && r.payload.size() <= limits::datagram_payload && may_copy) send_copy(node, by, r);
    // The waits of a request that the receiver is working on have grown already, so it spends one fewer on datagrams.
    unsigned const most_datagrams = pending_request::datagrams - (r.running ? 1U : 0U);
    if (r.tries >= most_datagrams && node.tunables().stream_fallback) r.by_stream = true;
    if (!r.by_stream) pending_.take_off_stream(by, r);
    if (r.repeated) check_connection(node, by, r);
    // A stream repeats by itself what is lost.
    if (r.stream == stream_id{}) make_ready(node, by, r);
    // The member may have to dial instead.
    slot const to = node.table().find(by.key);
    if (r.stream != stream_id{} && !by.single && to != no_slot && node.connections().shared_with(by.key) == nullptr)
        node.dial_backs().request_connection(node, to);
    r.repeated = true;
    r.tried(node.now());
}

/// Finds out whether the connection that a request or its answer takes still works.
PEERKIT_DECL void request_client::check_connection(context node, request_route& by, pending_request& r) {
    stream_state* const open = node.connections().shared_with(by.key);
    if (open == nullptr || !open->flow.paced() || (r.stream == stream_id{} && !r.running)) return;
    stream_state* const own = r.stream == stream_id{} ? open : node.connections().find(r.stream);
    if (own == nullptr || !own->shared) return pending_.take_off_stream(by, r); // no need to wait for that dial
    if (r.queued) return note_ready(node, by.key);
    // Any frame asks for a report.
    if (own->flow.in_flight() == 0)
        node.transport().send_frame(node, *own, [&](wire::packet_writer& packet) { write_ended(by, packet); });
}

PEERKIT_DECL void request_client::send_copy(context node, request_route& by, pending_request& r) {
    slot const to = node.table().find(by.key);
    if (to == no_slot || node.now() < by.closed_until) return;
    by.note_datagram(node.now());
    node.transport().send(node, to, [&](wire::packet_writer& packet) {
        write_ended(by, packet);
        (void)write(by, r, node.now(), packet);
    });
}

/// The receiver takes no request that is a whole window ahead of one that it may lack. So a request that does not get
/// through moves to the end. If a copy may have arrived, that could have it handled twice: it fails, once its way has
/// failed and the receiver has answered many later ones.
PEERKIT_DECL void request_client::pass_stuck(context node, request_route& by) {
    constexpr std::uint64_t window = wire::arrived_view::window;
    for (std::uint64_t const end = by.next; by.places.low() + window < end;) {
        pending_request& first = *pending_.find(by, by.places.low());
        stream_state const* const way = node.connections().find(first.stream);
        bool const has_way = first.tries < pending_request::datagrams || (way != nullptr && way->shared);
        if (first.surely_unhandled())
            pending_.renumber(by, first);
        else if (!has_way && by.responses - first.responses_before >= window / 2)
            give_up(node, first, gossip_error::not_reachable);
        else
            return;
    }
}

/// A request counts as lost once three later datagrams were answered (RFC 9002, 6.1.1). The search ends at the first
/// one that does not: later answers continue it.
PEERKIT_DECL void request_client::repeat_overtaken(context node, request_route& by) {
    constexpr std::uint64_t later = 3;
    for (std::uint64_t id = by.places.low(); id < by.places.end(); ++id) {
        pending_request* const r = pending_.find(by, id);
        if (r == nullptr || r->unconfirmed || r->running || r->ready || r->stream != stream_id{}) continue;
        if (r->datagram + later > by.answered) return;
        by.note_loss();
        r->repeated = true;
        r->next = node.now() + by.patience(r->wait);
        make_ready(node, by, *r);
    }
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
