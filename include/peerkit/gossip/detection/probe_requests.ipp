// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of `prober` that probes on behalf of other members, as a helper or a witness.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBE_REQUESTS_IPP
#define PEERKIT_GOSSIP_DETECTION_PROBE_REQUESTS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detection/prober.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void prober::on_indirect_ping(context node, wire::message const& m, origin const& from) {
    if (from.over_stream) return node.refuse(gossip_error::message_out_of_place);
    // The request names a member, not an address, so it cannot direct pings at arbitrary hosts.
    slot const at = node.table().find(m.subject);
    slot const requester = node.sender_slot(from);
    if (at == no_slot || at == node.self().own_slot()) return node.refuse(gossip_error::unknown_subject);
    constexpr std::size_t ack_size =
        transport::overhead + 2 * wire::message_head + 20 + wire::detail::answer_proof_size;
    if (!node.transport().may_respond(node, requester, from.source, ack_size) ||
        !node.transport().may_ping_indirectly(node, at))
        return;
    if (!in_flight_.can_add(probe_reason::indirect, from.sender)) return node.refuse(gossip_error::too_many_relays);
    probe_plan const policy = node.policies().probe_times(node.tunables());
    probe_plan plan{};
    plan.tries = policy.helpers_retry ? 2 : 1;
    plan.waves = 0; // a helper asks no helpers of its own
    plan.retry = std::max(node.stretch(node.tunables().helper_retry), node.response_timeout(at));
    plan.verdict_after = std::max(node.stretch(node.tunables().helper_patience), node.response_timeout(at));
    auto paths = node.paths().candidate_paths(node, at);
    paths.size = std::min(paths.size, plan.tries);
    running_probe const indirect{.reason = probe_reason::indirect,
                                 .requester = from.sender,
                                 .request_nonce = m.nonce,
                                 .reply_to = from.source,
                                 .reply_to_proven = node.paths().is_proven(node, requester, from.source),
                                 .reports_failure = policy.nacks};
    start(node, at, indirect, plan, paths);
}

PEERKIT_DECL void prober::on_check(context node, wire::message const& m, origin const& from, reply& answer) {
    if (from.over_stream) return node.refuse(gossip_error::message_out_of_place);
    slot const at = node.table().find(m.subject);
    slot const requester = node.sender_slot(from);
    if (at == no_slot || at == node.self().own_slot() || requester == no_slot)
        return node.refuse(gossip_error::unknown_subject);
    member const& row = node.table()[at];
    // The requester has missed an update, which settles the matter without a probe.
    if (row.incarnation() > m.incarnation || row.state == member_state::left) return answer.announce(at);
    if (row.incarnation() < m.incarnation) answer.want(m.subject, row.incarnation());
    constexpr std::size_t report_size =
        transport::overhead + 2 * wire::message_head + 8 + wire::detail::answer_proof_size;
    if (!node.transport().may_respond(node, requester, from.source, report_size)) return;
    if (row.state == member_state::dead && !row.locally_dead()) {
        // Its final probes have failed already, so there is no need for another.
        answer.announce(at);
        return node.transport().send(node, from.source, requester, limits::packet,
                                     [&](wire::packet_writer& packet) { packet.unheard(m.nonce); });
    }
    // Abstain if a failed probe would prove nothing: this node is unhealthy, or may contact none of the addresses.
    bool const has_path = node.paths().candidate_paths(node, at).size != 0;
    if (!is_locally_healthy(node) || in_flight_.contains(probe_reason::witness, from.sender, m.subject) || !has_path)
        return;
    if (!in_flight_.can_add(probe_reason::witness, from.sender)) return node.refuse(gossip_error::too_many_relays);
    if (!node.transport().may_ping_indirectly(node, at)) return;
    ++node.counters().inquiries;
    running_probe const check{
        .reason = probe_reason::witness, .requester = from.sender, .request_nonce = m.nonce, .reply_to = from.source};
    bool const retry_better = node.paths().should_retry_better_address(node, at);
    start(node, at, check, shortened(plan_for(node, at)), node.paths().candidate_paths(node, at, retry_better));
}

/// A helper responds with an ack or with Lifeguard's nack, and a witness with `heard` or `unheard`.
PEERKIT_DECL void prober::respond_to_requester(context node, running_probe const& done, bool acked, byte_view proof) {
    if (done.requester == short_id{} || (!acked && !done.reports_failure)) return;
    bool const is_helper = done.reason == probe_reason::indirect;
    // `unheard` counts as an accusation, so it needs local health. A nack only shows that the helper is reachable.
    if (!acked && !is_helper && !is_locally_healthy(node)) return;
    slot const requester = node.table().find(done.requester);
    node.transport().send(node, done.reply_to, requester, limits::packet, [&](wire::packet_writer& packet) {
        if (!acked) return void(is_helper ? packet.nack(done.request_nonce) : packet.unheard(done.request_nonce));
        (void)packet.proof_for(proof);
        if (!is_helper) return void(packet.heard(done.request_nonce));
        packet.ack(done.request_nonce, node.self().incarnation(), node.ring().epoch());
        // Piggybacking to an address that may be spoofed would amplify traffic.
        if (done.reply_to_proven) node.updates().piggyback_if_near(node, requester, packet);
    });
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
