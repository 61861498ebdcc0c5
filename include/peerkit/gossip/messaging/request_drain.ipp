// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The drain of `request_server`: before a leave, makes sure that clients have their responses.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_DRAIN_IPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_DRAIN_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/request_server.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void request_server::begin_drain(context node) {
    if (is_draining()) return;
    drain_nonce_ = node.draw() | 1U;
    tick_drain(node);
}

PEERKIT_DECL drain_status request_server::undrained() const noexcept {
    drain_status status;
    served_.for_each_owed([&](served_request const& served) {
        ++(served.waiting && !served.ready ? status.handlers : status.responses);
    });
    return status;
}

PEERKIT_DECL bool request_server::on_ack(std::uint64_t nonce, short_id sender) noexcept {
    if (!is_draining()) return false;
    bool is_ours = false;
    served_.for_each_owed([&](served_request& served) {
        if (served.from != sender || nonce_of(served) != nonce) return;
        served.owed = false;
        is_ours = true;
    });
    return is_ours;
}

PEERKIT_DECL void request_server::on_unreachable(short_id key) noexcept {
    if (!is_draining()) return;
    served_.for_each_owed([&](served_request& served) {
        if (served.from == key && served.resends != 0) served.owed = false;
    });
}

PEERKIT_DECL void request_server::tick_drain(context node) {
    next_drain_ = never;
    std::size_t burst = 0;
    served_.for_each_owed([&](served_request& served) {
        bool const is_awaited = node.now() < served.until - served_requests::grace;
        served.owed = is_awaited && (served.waiting || served.ready || pursue_response(node, served, burst));
        if (served.owed) next_drain_ = node.now() + drain_interval;
    });
}

/// Resends a response if that is due, and counts it in `burst`. Returns false once there is no reason to wait for it.
PEERKIT_DECL bool request_server::pursue_response(context node, served_request& served, std::size_t& burst) {
    slot const at = node.table().find(served.from);
    request_source& client = *served_.source(served.from);
    if (!node.is_live(at)) return false;
    if (served.unsent) return true;
    if (stream_state const* const conn = node.connections().find(served.stream);
        conn != nullptr && conn->flow.paced()) {
        if (conn->flow.scheduler().holds(lane_of(served), served.id)) return true;
        if (served.stream_end == 0) served.stream_end = conn->flow.written();
        return conn->flow.acked() < served.stream_end;
    }
    // A client that lacked the response would have asked again by now.
    duration const age = node.now() - served.sent_at;
    if (age > 2 * pending_request::longest_wait || served.status == wire::response_status::not_kept) return false;
    // A large response may have been lost with its connection, in which case the client dials again.
    if (served.answer.size() > limits::datagram_payload) return age < max_resends * node.ping_timeout(at);
    if (served.resends != 0 && age < node.ping_timeout(at)) return true;
    if (served.resends == max_resends) return false;
    if (burst == max_resend_burst) return true;
    ++burst;
    ++served.resends;
    served.sent_at = node.now();
    // They share a packet, so an ack for the ping acknowledges the response.
    auto const write = [&](wire::packet_writer& packet) {
        if (write_response(client, served, stream_id{}, packet))
            packet.ping(nonce_of(served), node.self().incarnation(), node.ring().epoch());
    };
    node.transport().send(node, at, write, transport::max_unproven_response);
    return true;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
