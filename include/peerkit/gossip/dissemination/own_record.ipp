// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Refutes accusations, and resolves conflicts with earlier sessions and clones.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_OWN_RECORD_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_OWN_RECORD_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/own_record.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void own_record::on_record(context node, byte_view bytes, wire::record_key const& key, origin const& from,
                                        packet_notes& said, reply& answer) {
    if (key.incarnation < node.self().incarnation()) {
        answer.announce(node.self().own_slot());
        return node.refuse(gossip_error::stale);
    }
    if (key.incarnation == node.self().incarnation() &&
        equal(bytes, node.table()[node.self().own_slot()].record_bytes())) {
        ++node.counters().duplicates;
        return;
    }
    if (!node.self().active()) return;
    auto const record = wire::record_view::parse(bytes);
    if (!record) return node.refuse_malformed();
    if (record->id() != node.self().id()) return node.refuse(gossip_error::short_id_taken);
    // The sender has our registry record, which lacks the session key. That is no conflict: send it the full one.
    if (key.incarnation == node.self().incarnation() && record->run_key().empty())
        return answer.announce(node.self().own_slot());
    if (!node.signatures().verify(node, *record, from, said)) return;
    if (record->revoked()) return node.retire(*record);
    // Never yield to a clone that is dead or has left.
    if (from.as_dead || record->left()) dead_clone_incarnation_ = key.incarnation;
    if (key.incarnation != dead_clone_incarnation_ && yields_to(node, *record)) return;
    if (key.incarnation > node.self().incarnation()) {
        // Presumably an earlier session's, so continue above it. If this keeps happening, a clone is doing the same.
        if (!takeovers_.take(node.now())) return notify_conflict(node);
        if (!node.announce_self(key.incarnation + 1, false)) return;
        // Members that remember the higher session would drop our frames as replays.
        node.self().begin_session(key.incarnation + 1);
        return answer.announce(node.self().own_slot());
    }
    // Two different records with the same incarnation: only a higher one makes all members agree.
    if (!takeovers_.take(node.now())) return;
    notify_conflict(node);
    if (node.announce_self(key.incarnation + 1, false)) answer.announce(node.self().own_slot());
}

PEERKIT_DECL void own_record::continue_above(context node, std::uint64_t incarnation) {
    if (incarnation <= node.self().incarnation() || !node.self().active() || is_yielding(node.now())) return;
    if (takeovers_.take(node.now()) && node.announce_self(incarnation + 1, false))
        node.self().begin_session(incarnation + 1);
}

PEERKIT_DECL void own_record::refute(context node, short_id accuser) {
    // Rate limiting is safe, because one new record refutes all earlier accusations.
    if (!refutations_.take(node.now())) return;
    node.self().health().on_accused(node.now(), node.tunables());
    if (!node.announce_self(node.self().incarnation() + 1, false)) return;
    ++node.counters().refutations;
    node.policies().self_refuted();
    node.notify(event_kind::self_refuted, cause::accused, node.self().own_slot(), accuser);
}

/// Every member verifies each announcement, so a cluster-wide fault could cause a thundering herd. Announcements are
/// therefore jittered, and stop once the number of impaired members reaches a limit.
PEERKIT_DECL void own_record::update_health(context node) {
    health_block const health = node.self().diagnosis();
    // A new record would revive a node that cannot hear.
    if (health == announced_health_ || node.self().hears_nobody()) return;
    std::size_t const members = node.table().reachable();
    if (uniform(node.rng(), std::uint64_t{std::min(1 + members / min_impaired, max_health_delay)}) != 0) return;
    if (health.reason != impairment::none) {
        std::size_t impaired = 0;
        node.table().for_each_live(
            [&](slot, member const& row) { impaired += impairment_of(row.record()) != impairment::none ? 1U : 0U; });
        if (impaired >= std::max(min_impaired, members / 8)) return;
    }
    (void)node.announce_self(node.self().incarnation() + 1, false);
}

PEERKIT_DECL bool own_record::is_elsewhere(const_context node, wire::record_view const& record) noexcept {
    wire::record_view const own = node.table()[node.self().own_slot()].record();
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        if (own.index_of(record.gossip_endpoint(i))) return false;
    }
    return true;
}

/// Applies the tie-break to a verified record for our key, whose incarnation is at least ours.
PEERKIT_DECL bool own_record::yields_to(context node, wire::record_view const& record) {
    time_point const now = node.now();
    // A record with one of our addresses is an earlier session's.
    if (!is_elsewhere(node, record)) return false;
    ip_endpoint const where = record.first_endpoint();
    clone_.suspect(where, now);
    bool const is_close = record.incarnation() - node.self().incarnation() <= max_clone_lead;
    // Soon after a start, a record that is far ahead may be an earlier session's at another address.
    if (is_close || now - node.table()[node.self().own_slot()].since > std::chrono::minutes{1})
        notify_conflict(node, where);
    byte_view const ours = node.table()[node.self().own_slot()].record().said(), theirs = record.said();
    if (!is_close || !std::lexicographical_compare(ours.begin(), ours.end(), theirs.begin(), theirs.end()))
        return false;
    yielded_to_ = record.incarnation();
    // Keep yielding while the clone responds: a retry would only displace it briefly.
    if (yield_until_ == time_point{} || (now >= yield_until_ && clone_.proven())) yield_until_ = now + yield_time;
    if (now < yield_until_) return true;
    yield_until_ = {};
    return false;
}

PEERKIT_DECL void own_record::notify_conflict(context node, ip_endpoint const& where) {
    if (last_notified_ != time_point{} && node.now() - last_notified_ < std::chrono::seconds{10}) return;
    last_notified_ = node.now();
    event report = node.make_event(node.self().own_slot(), event_kind::conflict, cause::announced, node.self().key(),
                                   where ? where : node.table()[node.self().own_slot()].endpoint());
    report.what = error{contact_error::identity_in_use};
    node.notify(report);
}

PEERKIT_DECL void own_record::on_own_frame(context node, crypto::opened_frame const& frame, ip_endpoint const& from) {
    node.refuse(gossip_error::from_self);
    wire::envelope const& head = frame.envelope;
    bool const is_own_echo = head.session == node.self().session() && head.counter <= node.self().sent_frames();
    if (is_own_echo || !node.self().active()) return;
    auto const packet = node.transport().decode(node, frame.plain, limits::packet);
    if (!packet) return;
    auto messages = packet->messages();
    for (wire::message m; messages.next(m);) {
        bool const was_proven = clone_.proven();
        if (m.type == wire::message_type::ack && clone_.answered(m.nonce, from)) {
            if (!was_proven) notify_conflict(node, from);
            return;
        }
        if (m.type != wire::message_type::ping) continue;
        // Let the clone detect us too. There is no pair key for our own identity.
        node.transport().send_unpaired(node, from, [&](wire::packet_writer& answer) {
            answer.ack(m.nonce, node.self().incarnation(), node.ring().epoch());
        });
        break;
    }
    clone_.suspect(from, node.now());
}

PEERKIT_DECL void own_record::tick(context node) {
    time_point const now = node.now();
    if (!node.self().active()) return clone_.forget(now);
    if (!clone_.lost()) {
        // The clone is still there, so extend the yield before it expires.
        if (clone_.proven() && now < yield_until_ && yield_until_ - now < yield_time / 2)
            yield_until_ = now + yield_time;
        clone_.ask(node.draw() | 1U, now);
        if (!node.paths().may_contact(clone_.where())) return;
        return node.transport().send_unpaired(node, clone_.where(), [&](wire::packet_writer& packet) {
            packet.ping(clone_.nonce(), node.self().incarnation(), node.ring().epoch());
        });
    }
    bool const was_proven = clone_.proven();
    clone_.forget(now);
    if (!was_proven || now >= yield_until_) return;
    yield_until_ = {};
    (void)node.announce_self(std::max(node.self().incarnation(), yielded_to_) + 1, false);
    node.updates().schedule(node);
}

PEERKIT_DECL void own_record::on_ping(time_point now) noexcept {
    if (now + yield_time - yield_until_ > std::chrono::seconds{10}) yield_until_ = {};
}

PEERKIT_DECL void own_record::on_clone_unreachable() noexcept {
    if (yielded_to_ != 0) dead_clone_incarnation_ = yielded_to_;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
