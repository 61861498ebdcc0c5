// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of `prober` that runs a probe, from the first ping to an ack or an accusation.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBER_IPP
#define PEERKIT_GOSSIP_DETECTION_PROBER_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detection/prober.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The first ping goes out at once if another member is waiting for the result, and otherwise on the next tick.
PEERKIT_DECL void prober::start(context node, slot at, running_probe running, probe_plan const& plan,
                                membership::address_book::endpoints const& paths) {
    running.probe.begin(at, node.table()[at].key, node.draw() | 1U, paths, plan, node.now());
    if (running.requester == short_id{}) node.paths().on_use(node, at);
    running.counter_before = node.table()[at].window.highest;
    if (running.reason == probe_reason::indirect || running.reason == probe_reason::witness) {
        running.probe.question = {running.request_nonce, running.requester};
        take_step(node, running, running.probe.due(node.now()));
    }
    in_flight_.add(running);
}

PEERKIT_DECL void prober::tick(context node) {
    if (next_period_ <= node.now()) begin_period(node);
    if (in_flight_.next() > node.now()) return;
    // Stay on each probe until it has nothing due, because a late timer can leave several steps overdue.
    for (std::size_t i = 0; i < in_flight_.size();) {
        probe_step const step = in_flight_[i].probe.due(node.now());
        if (step == probe_step::verdict) {
            running_probe const failed = in_flight_[i];
            in_flight_.remove(i);
            on_failure(node, failed);
        } else if (step != probe_step::wait) {
            take_step(node, in_flight_[i], step);
        } else if (!in_flight_[i].probe.active()) {
            in_flight_.remove(i);
        } else {
            ++i;
        }
    }
    in_flight_.update_deadline();
}

PEERKIT_DECL void prober::take_step(context node, running_probe& running, probe_step step) {
    probe& p = running.probe;
    if (step == probe_step::wait) return;
    if (subject(node, p) == no_slot) return p.end();
    if (step == probe_step::ask) return probe_indirectly(node, p);
    bool const first = p.tries() == 1;
    // An update counts as sent even if it is lost, so none is spent on a member that may well be down.
    bool const piggyback = running.reason == probe_reason::periodic && first;
    p.for_each_due_address([&](std::size_t i) {
        if (!first) node.transport().send_skipped_hello(node, p.address(i), p.subject());
        send_ping(node, p.subject(), p.address(i), p.nonce_at(i), p.question, piggyback);
    });
    // Waiting for direct pings to time out is pointless if either side is known to lose most of them.
    auto const is_lossy = [&](slot at) { return impairment_of(node.table()[at].record()) == impairment::lossy; };
    if (first && last_helper_ != short_id{} && p.plan().waves != 0 &&
        (is_lossy(p.subject()) || is_lossy(node.self().own_slot())))
        (void)ask_helper(node, p, node.table().find(last_helper_));
}

PEERKIT_DECL void prober::send_ping(context node, slot to, ip_endpoint const& where, std::uint64_t nonce,
                                    passed_question const& on_behalf_of, bool piggyback) {
    auto const write = [&](wire::packet_writer& packet) {
        packet.ping(nonce, node.self().incarnation(), node.ring().epoch());
        if (on_behalf_of.asker != short_id{}) packet.prove_to(on_behalf_of.nonce, on_behalf_of.asker);
        // The member has no other means of learning that its announced addresses do not work.
        if (node.table()[to].elsewhere && where == node.paths().return_path(to) && !node.paths().has_relay(node, to))
            packet.observed(where);
        // Lifeguard's buddy system: a suspect hears of the suspicion with the ping, so that its ack can refute it.
        if (node.table()[to].state != member_state::alive) (void)node.updates().write_update(node, to, packet);
        if (piggyback) node.updates().piggyback_if_near(node, to, packet);
    };
    node.transport().send(node, where, to, node.paths().max_packet_size(node, to, where), write);
}

/// The direct pings have timed out: sends SWIM's ping-req to members that this probe has not asked yet. They are random
/// but for the last one that helped, which in a partial partition may be the only member that reaches both sides.
PEERKIT_DECL void prober::probe_indirectly(context node, probe& p) {
    unsigned asked = p.plan().helpers != 0 && ask_helper(node, p, node.table().find(last_helper_)) ? 1 : 0;
    // The draws are bounded because a small cluster may not have enough helpers.
    for (unsigned draws = 0; asked < p.plan().helpers && draws < 96U; ++draws) {
        slot const helper = node.random_alive(p.subject_key());
        if (helper == no_slot) break;
        if (ask_helper(node, p, helper)) ++asked;
    }
    // Like memberlist, also ping over TCP, so that a firewall that drops UDP causes no false positive.
    if (node.tunables().stream_fallback) dial_next_address(node, p);
    node.own_relays().on_probe_timeout(node);
    node.tcp_fallback().on_unanswered(node);
}

PEERKIT_DECL bool prober::ask_helper(context node, probe& p, slot helper) {
    if (helper == no_slot || helper == p.subject() || node.table()[helper].state != member_state::alive ||
        !p.ask(node.table()[helper].key))
        return false;
    node.transport().send(node, helper, [&](wire::packet_writer& packet) {
        packet.indirect_ping(p.nonce(), p.subject_key());
        node.updates().piggyback_if_near(node, helper, packet);
    });
    return true;
}

PEERKIT_DECL void prober::dial_next_address(context node, probe& p) {
    slot const at = subject(node, p);
    // Nothing accepts connections at a source port. An unannounced port of an announced address is one, and a relay
    // also sees the source ports of tunnels, at any address.
    auto const is_source_port = [&](ip_endpoint const& path) {
        if (at == no_slot) return false;
        wire::record_view const record = node.table()[at].record();
        announced_as const match = membership::announcement_of(record, path).as;
        return match == announced_as::address || (match == announced_as::nothing && node.relay_server().is_enabled() &&
                                                  path.port != record.gossip_port());
    };
    auto where = p.next_dial();
    while (where && (is_relayed(*where) || is_source_port(*where))) where = p.next_dial();
    if (!where || !*where) return;
    if (auto const connection = node.connections().dial(node, *where, purpose::probe, exchange_reason::periodic))
        node.connections().find(*connection)->nonce = p.nonce();
}

PEERKIT_DECL void prober::on_dial_refused(probe& p) noexcept {
    p.on_dial_refused();
    in_flight_.update_deadline();
}

PEERKIT_DECL bool prober::on_ack(context node, std::uint64_t nonce, origin const& from, packet_notes& said) {
    std::size_t const i = in_flight_.find(from.sender, nonce);
    if (i == in_flight_.size()) return false;
    running_probe const done = in_flight_[i];
    short_id const key = done.probe.subject_key();
    bool const from_subject = from.sender == key;
    // Unlike in SWIM, a helper must forward the subject's proof, or it could keep a crashed member alive.
    if (!from_subject && !node.transport().verify_ack_proof(node, key, nonce, said.proof)) return false;
    said.answered = true;
    in_flight_.remove(i);
    in_flight_.update_deadline();
    bool const direct = from_subject && !from.over_stream;
    node.self().health().on_ack(node.now(), node.tunables());
    if (!from_subject) last_helper_ = from.sender;
    if (done.reason == probe_reason::periodic && subject(node, done.probe) != no_slot) {
        // A loss that has another explanation says nothing about this node.
        if (direct || !is_unreliable(node, done.probe.subject())) node.policies().probe_answered(key, direct);
        if (!from.over_stream) assess_link(node, done.probe, nonce, direct);
    }
    // A helper pings only members that somebody else cannot reach, so its RTT samples would be biased.
    if (done.reason != probe_reason::indirect) {
        if (auto const rtt = done.probe.under_way(nonce, node.now());
            rtt && direct && subject(node, done.probe) != no_slot) {
            note_rtt(node, done.probe.subject(), *rtt);
            node.counters().round_trips.add(*rtt);
        }
        note_working_path(node, done.probe, *done.probe.address_of(nonce), from.over_stream, !from_subject);
    }
    respond_to_requester(node, done, true, said.proof);
    return true;
}

PEERKIT_DECL void prober::assess_link(context node, probe const& p, std::uint64_t nonce, bool is_direct) {
    auto const lost = is_direct ? probe::ping_number(p.nonce(), nonce) : p.tries();
    // Once this node is impaired every link counts, or it would seem to recover whenever all members are.
    if (!is_impaired(node, p.subject()) || is_impaired(node, node.self().own_slot()))
        node.self().health().on_probe_succeeded(p.subject_key(), static_cast<int>(lost), is_direct,
                                                node.table().reachable() - 1, node.now(), node.tunables());
    ip_endpoint const where = node.table()[p.subject()].record().first_endpoint();
    if (is_direct) return broken_links_.erase(where);
    // Behind NAT, that is expected until a relay takes over.
    if (!node.paths().is_behind_nat(p.subject()) && !node.own_addresses().is_unreachable(node.now()))
        broken_links_.add(where, contact_error::no_direct_path, node.now(), broken_link_probes);
}

PEERKIT_DECL void prober::on_late_ack(context node, slot sender, std::uint64_t nonce) {
    short_id const key = node.table()[sender].key;
    auto const late = late_acks_.on_ack(key, nonce, node.now());
    if (!late) return;
    ++node.counters().late_acks;
    node.self().load().on_slow_member(key, node.now(), node.tunables());
    if (late->is_long_path) note_rtt(node, sender, late->delay);
    node.policies().accusation_confirmed(key); // the ack did arrive, so the failure was not this node's fault
}

/// A stalling member's delays are not those of the network, and would lengthen the probes of all members.
PEERKIT_DECL void prober::note_rtt(context node, slot at, duration rtt) {
    if (rtt < node.tunables().probe_retry || impairment_of(node.table()[at].record()) != impairment::stalling)
        node.contacts().measured(at, rtt);
}

/// Only a direct ack proves an address. One over TCP or through a helper suggests that the direct UDP path is broken.
PEERKIT_DECL void prober::note_working_path(context node, probe const& p, std::size_t address, bool over_tcp,
                                            bool through_helper) {
    slot const at = subject(node, p);
    if (!over_tcp && !through_helper && at != no_slot) node.paths().on_probe_ack(node, at, p.address(address));
    if (over_tcp) {
        ++node.counters().probes_by_stream;
        if (at != no_slot) node.notify_udp_blocked(at);
    } else if (through_helper) {
        ++node.counters().probes_by_helper;
        if (at != no_slot) node.paths().on_indirect_ack(node, at);
    }
}

/// No ack arrived in time. SWIM would suspect the subject here; peerkit first rules out a fault of this node.
PEERKIT_DECL void prober::on_failure(context node, running_probe const& failed) {
    // A helper gives up early, so an ack that is too late for it need not be late at all.
    if (failed.reason != probe_reason::indirect) late_acks_.on_failure(failed.probe, node.now());
    if (failed.requester != short_id{}) return respond_to_requester(node, failed, false, {});
    if (failed.reason == probe_reason::rtt) return;
    bool const periodic = failed.reason == probe_reason::periodic;
    if (periodic) ++node.counters().probes_failed;
    node.self().load().on_silent_member(failed.probe.subject_key(), node.now(), node.tunables());
    node.self().health().on_probe_failed();
    slot const at = subject(node, failed.probe);
    if (!node.is_live(at)) return;
    if (periodic) {
        node.paths().on_probe_failed(node.table()[at]);
        node.transport().require_handshake(node, at);
    }
    // Extra probes and impaired members are likely to fail, so they do not count towards local health.
    bool const may_accuse = periodic && !is_impaired(node, at) ? node.policies().probe_failed(failed.probe.failure())
                                                               : is_locally_healthy(node);
    node.accusations().probe_successors(node, node.table()[at].key);
    // An isolated node may never become healthy, but it must still notice that the others are gone.
    if (may_accuse || node.self().is_isolated()) return node.accusations().accuse(node, at);
    if (periodic) ++node.counters().probes_unsure;
}

PEERKIT_DECL bool prober::is_locally_healthy(const_context node) noexcept { return node.policies().sound(); }

PEERKIT_DECL probe_plan prober::plan_for(const_context node, slot target) noexcept {
    probe_plan plan = node.policies().probe_times(node.tunables());
    for (duration* const time : {&plan.retry, &plan.helpers_after, &plan.helpers_again, &plan.verdict_after})
        *time = node.stretch(*time);
    return stretched(plan, node.response_timeout(target), node.response_timeout(no_slot));
}

PEERKIT_DECL membership::slot prober::subject(const_context node, probe const& p) noexcept {
    member const& row = node.table()[p.subject()];
    return row.used && row.key == p.subject_key() ? p.subject() : no_slot;
}

PEERKIT_DECL running_probe const* prober::find_awaiting(short_id sender, std::uint64_t nonce) const noexcept {
    std::size_t const i = in_flight_.find(sender, nonce);
    return i == in_flight_.size() ? nullptr : &in_flight_[i];
}

PEERKIT_DECL probe* prober::find(std::uint64_t nonce) noexcept {
    std::size_t const i = in_flight_.find(nonce);
    return i == in_flight_.size() ? nullptr : &in_flight_[i].probe;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
