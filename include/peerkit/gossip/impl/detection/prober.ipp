// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/detection/prober.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DETECTION_PROBER_IPP
#define PEERKIT_GOSSIP_IMPL_DETECTION_PROBER_IPP

#include <peerkit/gossip/detail/detection/prober.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Which member, and when ----------------------------------------------------------------------------------------

PEERKIT_DECL void prober::begin(context node) noexcept {
    next_ = node.now() + uniform(node.rng(), node.tunables().probe_period);
}

PEERKIT_DECL void prober::resume(const_context node, duration gap) noexcept {
    running_.clear();
    watched_.postpone(gap);
    next_ = node.now() + node.tunables().probe_period;
}

PEERKIT_DECL void prober::tick(context node) {
    if (next_ <= node.now()) probe_next(node);
    if (running_.next() > node.now()) return;
    for (std::size_t i = 0; i < running_.size();) {
        probe_step const step = running_[i].probe.due(node.now());
        if (step == probe_step::verdict) {
            running_probe const over = running_[i];
            running_.remove(i);
            conclude(node, over);
        } else if (step != probe_step::wait) {
            take_step(node, running_[i], step);
        } else if (!running_[i].probe.active()) {
            running_.remove(i);
        } else {
            ++i;
        }
    }
    running_.refresh();
}

PEERKIT_DECL void prober::probe_next(context node) {
    // Periods are counted from where they should have begun, so that lateness does not add up.
    next_ = std::max(saturating_add(next_, node.policies().probe_interval(node.tunables())),
                     node.now() + node.tunables().probe_period / 2);
    if (node.own_record().is_yielding(node.now())) return; // no member answers a node whose key another one uses
    if (node.self().traits().detector.watch == watching::heartbeats) return beat(node);
    node.ring().count();
    greet_watchers(node);
    if (running_.holds_turn()) return; // the answers may take longer than a period
    look_around(node);
    slot const target = next_target(node);
    if (target == no_slot) return;
    ++node.counters().probes;
    bool const look = node.paths().should_retry_better_address(node, target);
    start(node, target, {.why = probe_reason::turn}, plan_for(node, target),
          node.paths().candidate_paths(node, target, look));
}

/// On the ring a node probes the same member for a while, and does not learn which addresses of the others work. So it
/// now and then probes one that has several addresses, preferably one that has not answered yet.
PEERKIT_DECL void prober::look_around(context node) {
    if (node.self().traits().detector.watch != watching::ring) return;
    if ((++periods_ & 1U) != 0) return;
    for (int tries = 0; tries < 4; ++tries) {
        slot const at = node.random_alive(node.self().key());
        if (at == no_slot || node.table().with_several() == 0 || !node.table()[at].several || !can_start_extra_probe())
            continue;
        member const& row = node.table()[at];
        if (row.proven != 0 && row.look == 0 && (node.draw() & 7U) != 0) continue;
        if (node.accusations().is_investigating(node, row.key)) continue;
        return start_extra_probe(node, at);
    }
}

/// On the ring: the next member that is not accused already. Otherwise the next member of this pass; each pass probes
/// every member once, in a new random order.
PEERKIT_DECL membership::slot prober::next_target(context node) noexcept {
    if (node.self().traits().detector.watch == watching::ring) {
        slot at = node.ring().successor(node.table(), node.self().key());
        while (at != no_slot && node.accusations().is_investigating(node, node.table()[at].key))
            at = node.ring().after(node.table(), node.self().key(),
                                   node.ring().distance(node.self().key(), node.table()[at].key));
        return at;
    }
    for (int pass = 0; pass < 2; ++pass) {
        while (order_at_ < order_.size()) {
            slot const at = order_[order_at_++];
            node.table()[at].in_order = false;
            member const& row = node.table()[at];
            if (row.used && at != node.self().own_slot() && row.state <= member_state::suspect) return at;
        }
        order_at_ = 0;
        order_.clear();
        node.table().for_each([&](slot at, member const& row) {
            if (at == node.self().own_slot() || row.state > member_state::suspect) return;
            order_.push_back(at);
            node.table()[at].in_order = true;
        });
        shuffle(std::span{order_}, node.rng());
    }
    return no_slot;
}

PEERKIT_DECL void prober::add_member(context node, slot at) {
    if (node.self().traits().detector.watch != watching::shuffled) return;
    // Members come faster than they are probed: the next pass is soon enough.
    if (order_.size() - order_at_ >= node.table().size()) return;
    if (order_at_ > order_.size() / 2) {
        order_.erase(order_.begin(), order_.begin() + static_cast<std::ptrdiff_t>(order_at_));
        order_at_ = 0;
    }
    if (node.table()[at].in_order) return;
    order_.push_back(at); // may fail, and then it is not in the order
    node.table()[at].in_order = true;
    std::size_t const place =
        order_at_ + static_cast<std::size_t>(uniform(node.rng(), std::uint64_t{order_.size() - order_at_}));
    std::swap(order_.back(), order_[place]);
}

PEERKIT_DECL void prober::beat(context node) {
    if (!watched_.known()) watched_.rebuild(node.table(), node.self().key(), node.now());
    watched_.for_each_watcher([&](short_id watcher) {
        slot const at = node.table().find(watcher);
        if (at == no_slot) return;
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            packet.heartbeat(node.self().incarnation(), node.ring().epoch());
            node.updates().piggyback(node, packet);
        });
    });
    watched_.for_each_silent(node.tunables().probe_period * node.self().traits().silence, node.now(),
                             [&](short_id silent) {
                                 ++node.counters().probes_failed;
                                 slot const at = node.table().find(silent);
                                 if (node.is_live(at) && (node.policies().sound() || node.self().is_isolated()))
                                     node.accusations().accuse(node, at);
                             });
}

/// Address translation lets in only packets from where this node has sent something lately. So the node asks something
/// of the members that watch it on the ring, now and next.
PEERKIT_DECL void prober::greet_watchers(context node) {
    if (node.self().traits().detector.watch != watching::ring || !node.own_addresses().is_unreachable(node.now()))
        return;
    for (std::uint32_t const ahead : {0U, 1U}) {
        slot const at = node.ring().predecessor(node.table(), node.self().key(), ahead);
        if (at != no_slot && can_start_extra_probe() && !has_extra_probe(node.table()[at].key))
            start_extra_probe(node, at);
    }
}

PEERKIT_DECL void prober::start_extra_probe(context node, slot at) {
    ++node.counters().inquiries;
    bool const look = node.paths().should_retry_better_address(node, at);
    start(node, at, {.why = probe_reason::doubt}, hurried(plan_for(node, at)),
          node.paths().candidate_paths(node, at, look));
}

PEERKIT_DECL bool prober::measure_rtt(context node, slot at) {
    if (!running_.room_for(probe_reason::measure)) return false;
    auto where = node.paths().candidate_paths(node, at);
    where.size = std::min<std::uint8_t>(where.size, 1);
    start(node, at, {.why = probe_reason::measure}, {.waves = 0, .verdict_after = node.tunables().verdict_after},
          where);
    return true;
}

PEERKIT_DECL void prober::on_unreachable(context node, slot at, ip_endpoint const& where) {
    if (at != no_slot) {
        member const& row = node.table()[at];
        if (row.state == member_state::alive && !is_periodic_target(row.key) &&
            !node.accusations().is_investigating(node, row.key) && can_start_extra_probe() &&
            take_report(node, row.key))
            start_extra_probe(node, at);
    }
    for (std::size_t i = 0; i < running_.size(); ++i) {
        // The member that asked for a ping tries a stream itself.
        if (running_[i].why != probe_reason::relay && running_[i].why != probe_reason::measure)
            running_[i].probe.on_unreachable(where, node.now());
    }
    running_.refresh();
}

/// A firewall may reject the datagrams to a member that answers over TCP. Each of them then leads to a report.
PEERKIT_DECL bool prober::take_report(const_context node, short_id subject) noexcept {
    report* oldest = &reports_[0];
    for (report& r : reports_) {
        if (r.subject == subject && r.until > node.now()) return false;
        if (r.until < oldest->until) oldest = &r;
    }
    if (oldest->until > node.now()) return false;
    *oldest = {subject, node.now() + node.tunables().contact_period};
    return true;
}

// ---- Steps of a probe ----------------------------------------------------------------------------------------------

PEERKIT_DECL membership::slot prober::subject(const_context node, probe const& p) noexcept {
    member const& row = node.table()[p.subject()];
    return row.used && row.key == p.subject_key() ? p.subject() : no_slot;
}

PEERKIT_DECL void prober::take_step(context node, running_probe& r, probe_step step) {
    probe& p = r.probe;
    if (step == probe_step::wait) return;
    if (subject(node, p) == no_slot) return p.end();
    if (step == probe_step::ask) return ask_helpers(node, p);
    bool const first = p.tries() == 1;
    p.for_each_due_address([&](std::size_t i) {
        if (!first) node.transport().send_skipped_hello(node, p.address(i), p.subject());
        send_ping(node, p.subject(), p.address(i), p.nonce_at(i), p.question, r.why == probe_reason::turn && first);
    });
}

PEERKIT_DECL void prober::ask_helpers(context node, probe& p) {
    for (unsigned asked = 0, tries = 0; asked < p.plan().helpers && tries < 96u; ++tries) {
        slot const at = node.random_alive(p.subject_key());
        if (at == no_slot) break;
        if (!p.ask(node.table()[at].key)) continue;
        ++asked;
        node.transport().send(node, at, [&](wire::packet_writer& packet) {
            packet.indirect_ping(p.nonce(), p.subject_key());
            node.updates().piggyback(node, packet);
        });
    }
    if (node.tunables().stream_fallback) dial_next_address(node, p);
    node.own_relays().on_probe_timeout(node);
    node.tcp_fallback().on_unanswered(node);
}

PEERKIT_DECL void prober::dial_next_address(context node, probe& p) {
    slot const at = subject(node, p);
    // Another port of an advertised address is only a source port. A relay also knows those of tunnels, at any address.
    auto const is_source_port = [&](ip_endpoint const& way) {
        if (at == no_slot) return false;
        wire::record_view const record = node.table()[at].record();
        announced_as const known = membership::announcement_of(record, way).as;
        return known == announced_as::address ||
               (known == announced_as::nothing && node.relay_server().is_enabled() && way.port != record.gossip_port());
    };
    auto where = p.next_dial();
    while (where && (is_relayed(*where) || is_source_port(*where))) where = p.next_dial();
    if (!where || !*where) return;
    if (auto const made = node.connections().dial(node, *where, purpose::probe, exchange_reason::periodic))
        node.connections().find(*made)->nonce = p.nonce();
}

PEERKIT_DECL void prober::send_ping(context node, slot to, ip_endpoint const& where, std::uint64_t nonce,
                                    passed_question const& question, bool with_news) {
    node.transport().send(node, where, to, node.paths().max_packet_size(node, to, where),
                          [&](wire::packet_writer& packet) {
                              packet.ping(nonce, node.self().incarnation(), node.ring().epoch());
                              if (question.asker != short_id{}) packet.prove_to(question.nonce, question.asker);
                              // The member cannot know that its announced addresses do not work.
                              if (node.table()[to].elsewhere && where == node.paths().return_path(to) &&
                                  !node.paths().has_relay(node, to))
                                  packet.observed(where);
                              // A suspected member gets the accusation with the ping (Lifeguard's buddy rule), so its answer can refute it.
                              if (node.table()[to].state != member_state::alive)
                                  (void)node.updates().write_update(node, to, packet);
                              // Not with repeated pings: an update counts as sent, and the member may not receive anything.
                              if (with_news) node.updates().piggyback(node, packet);
                          });
}

// ---- Outcomes ------------------------------------------------------------------------------------------------------

PEERKIT_DECL bool prober::on_ack(context node, std::uint64_t nonce, origin const& from, reply& answer) {
    std::size_t const i = running_.find(from.sender, nonce);
    if (i == running_.size()) return false;
    running_probe const over = running_[i];
    short_id const key = over.probe.subject_key();
    bool const itself = from.sender == key;
    // What a helper says counts only with a proof of the subject.
    if (!itself && !node.transport().verify_ack_proof(node, key, nonce, answer.proof)) return false;
    answer.answered = true;
    running_.remove(i);
    running_.refresh();
    if (over.why == probe_reason::turn) node.policies().probe_answered(key, itself && !from.over_stream);
    // A relay pings a member that somebody else does not reach. Its answer does not show the usual round trip.
    if (over.why != probe_reason::relay) {
        if (auto const taken = over.probe.under_way(nonce, node.now());
            taken && itself && !from.over_stream && subject(node, over.probe) != no_slot) {
            node.contacts().measured(over.probe.subject(), *taken);
            node.counters().round_trips.add(*taken);
        }
        note_working_path(node, over.probe, *over.probe.address_of(nonce), from.over_stream, !itself);
    }
    report_outcome(node, over, true, answer.proof);
    return true;
}

/// Handles a probe that got no answer in time.
PEERKIT_DECL void prober::conclude(context node, running_probe const& over) {
    if (over.asker != short_id{}) return report_outcome(node, over, false, {});
    if (over.why == probe_reason::measure) return;
    bool const turn = over.why == probe_reason::turn;
    if (turn) ++node.counters().probes_failed;
    slot const at = subject(node, over.probe);
    if (!node.is_live(at)) return;
    if (turn) {
        node.paths().on_probe_failed(node.table()[at]);
        node.transport().require_handshake(node, at);
    }
    bool const sure = turn ? node.policies().probe_failed(over.probe.failure()) : node.policies().sound();
    node.accusations().probe_successors(node, node.table()[at].key);
    if (sure || node.self().is_isolated()) return node.accusations().accuse(node, at);
    if (turn) ++node.counters().probes_unsure;
}

/// Tells the member that asked for a probe, if one did, whether the subject has answered.
PEERKIT_DECL void prober::report_outcome(context node, running_probe const& over, bool alive, byte_view proof) {
    if (over.asker == short_id{} || (!alive && !over.reports)) return;
    bool const relays = over.why == probe_reason::relay;
    if (!alive && !relays && !node.policies().sound()) return;
    node.transport().send(
        node, over.where, node.table().find(over.asker), limits::packet, [&](wire::packet_writer& packet) {
            if (!alive) return void(relays ? packet.nack(over.asked_nonce) : packet.unheard(over.asked_nonce));
            (void)packet.proof_for(proof);
            if (!relays) return void(packet.heard(over.asked_nonce));
            packet.ack(over.asked_nonce, node.self().incarnation(), node.ring().epoch());
            if (over.proven) node.updates().piggyback(node, packet);
        });
}

// ---- Questions of other members ------------------------------------------------------------------------------------

PEERKIT_DECL void prober::on_indirect_ping(context node, wire::message const& m, origin const& from) {
    if (from.over_stream) return node.refuse(gossip_error::message_out_of_place);
    // A node pings for another one only addresses that are in the subject's own signed record.
    slot const at = node.table().find(m.subject);
    slot const asker = node.sender_slot(from);
    if (at == no_slot || at == node.self().own_slot()) return node.refuse(gossip_error::unknown_subject);
    // The answer is an acknowledgement with a proof.
    constexpr std::size_t size = transport::overhead + 2 * wire::message_head + 20 + wire::detail::answer_proof_size;
    if (!node.transport().may_respond(node, asker, from.source, size) ||
        !node.transport().may_ping_indirectly(node, at))
        return;
    if (!running_.room_for(probe_reason::relay)) return node.refuse(gossip_error::too_many_relays);
    probe_plan const whole = node.policies().probe_times(node.tunables());
    probe_plan plan{};
    plan.tries = whole.helpers_retry ? 2 : 1;
    plan.waves = 0;
    plan.retry = std::max(node.tunables().helper_retry, node.response_timeout(at));
    plan.verdict_after = std::max(node.tunables().helper_patience, node.response_timeout(at));
    auto where = node.paths().candidate_paths(node, at);
    where.size = std::min(where.size, plan.tries);
    running_probe made{.why = probe_reason::relay, .asker = from.sender, .asked_nonce = m.nonce, .where = from.source};
    made.proven = node.paths().is_proven(node, asker, from.source);
    made.reports = whole.nacks;
    start(node, at, made, plan, where);
}

PEERKIT_DECL void prober::on_check(context node, wire::message const& m, origin const& from, reply& answer) {
    if (from.over_stream) return node.refuse(gossip_error::message_out_of_place);
    slot const at = node.table().find(m.subject);
    slot const asker = node.sender_slot(from);
    if (at == no_slot || at == node.self().own_slot() || asker == no_slot)
        return node.refuse(gossip_error::unknown_subject);
    member const& row = node.table()[at];
    if (row.incarnation() > m.incarnation || row.state == member_state::left) return answer.announce(at);
    if (row.incarnation() < m.incarnation) answer.want(m.subject, row.incarnation());
    // The answer is a verdict, with a proof if the subject is alive.
    constexpr std::size_t size = transport::overhead + 2 * wire::message_head + 8 + wire::detail::answer_proof_size;
    if (!node.transport().may_respond(node, asker, from.source, size)) return;
    if (row.state == member_state::dead) {
        // This node pinged it in vain before it declared it dead.
        answer.announce(at);
        return node.transport().send(node, from.source, asker, limits::packet,
                                     [&](wire::packet_writer& packet) { packet.unheard(m.nonce); });
    }
    auto const where = node.paths().candidate_paths(node, at);
    // A node that may not contact the subject knows nothing of it.
    if (!node.policies().sound() || running_.holds(probe_reason::check, from.sender, m.subject) || where.size == 0)
        return;
    if (!running_.room_for(probe_reason::check, from.sender)) return node.refuse(gossip_error::too_many_relays);
    if (!node.transport().may_ping_indirectly(node, at)) return;
    ++node.counters().inquiries;
    running_probe made{.why = probe_reason::check, .asker = from.sender, .asked_nonce = m.nonce, .where = from.source};
    bool const look = node.paths().should_retry_better_address(node, at);
    start(node, at, made, hurried(plan_for(node, at)), node.paths().candidate_paths(node, at, look));
}

/// Begins a probe. The first ping goes out now if another member waits for it, and otherwise with the next tick.
PEERKIT_DECL void prober::start(context node, slot at, running_probe made, probe_plan const& plan,
                                membership::address_book::endpoints const& where) {
    made.probe.begin(at, node.table()[at].key, node.draw() | 1U, where, plan, node.now());
    if (made.asker == short_id{}) node.paths().on_use(node, at);
    made.counter_before = node.table()[at].window.highest;
    if (made.why == probe_reason::relay || made.why == probe_reason::check) {
        made.probe.question = {made.asked_nonce, made.asker};
        take_step(node, made, made.probe.due(node.now()));
    }
    running_.add(made);
}

PEERKIT_DECL void prober::stop() noexcept {
    next_ = never;
    running_.keep_relays();
}

PEERKIT_DECL void prober::on_dial_refused(probe& p) noexcept {
    p.on_dial_refused();
    running_.refresh();
}

PEERKIT_DECL running_probe const* prober::find_awaiting(short_id sender, std::uint64_t nonce) const noexcept {
    std::size_t const i = running_.find(sender, nonce);
    return i == running_.size() ? nullptr : &running_[i];
}

PEERKIT_DECL probe* prober::find(std::uint64_t nonce) noexcept {
    std::size_t const i = running_.find(nonce);
    return i == running_.size() ? nullptr : &running_[i].probe;
}

PEERKIT_DECL probe_plan prober::plan_for(const_context node, slot target) noexcept {
    return stretched(node.policies().probe_times(node.tunables()), node.response_timeout(target),
                     node.response_timeout(no_slot));
}

/// Records the path on which the target responded.
PEERKIT_DECL void prober::note_working_path(context node, probe const& p, std::size_t address, bool over_stream,
                                            bool through_helper) {
    slot const at = subject(node, p);
    if (!over_stream && !through_helper && at != no_slot) node.paths().on_probe_ack(node, at, p.address(address));
    if (over_stream) {
        ++node.counters().probes_by_stream;
        if (at != no_slot) node.notify_udp_blocked(at);
    } else if (through_helper) {
        ++node.counters().probes_by_helper;
        if (at != no_slot) node.paths().on_indirect_ack(node, at);
    }
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
