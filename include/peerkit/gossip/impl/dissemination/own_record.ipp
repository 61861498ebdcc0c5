// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/own_record.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_OWN_RECORD_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_OWN_RECORD_IPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/gossip/detail/dissemination/own_record.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void own_record::on_record(context node, byte_view bytes, wire::record_key const& key, origin const& from,
                                        reply& answer) {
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
    // A member knows this node by the record that registries get.
    if (key.incarnation == node.self().incarnation() && record->run_key().empty())
        return answer.announce(node.self().own_slot());
    if (!node.signatures().verify(node, *record, from, answer)) return;
    if (record->revoked()) return node.retire(*record);
    // A node does not yield to another holder of its key that the others have declared dead.
    if (from.as_dead || record->left()) other_dead_ = key.incarnation;
    if (key.incarnation != other_dead_ && yields_to(node, *record)) return;
    if (key.incarnation > node.self().incarnation()) {
        // A record of an earlier run, whose incarnation was not stored: this node goes on above it. If that happens
        // again and again, another node has the same key and does the same.
        if (!adoptions_.take(node.now())) return notify_conflict(node);
        if (!node.announce_self(key.incarnation + 1, false)) return;
        node.self().begin_session(key.incarnation + 1);
        return answer.announce(node.self().own_slot());
    }
    if (!adoptions_.take(node.now())) return;
    notify_conflict(node);
    if (node.announce_self(key.incarnation + 1, false)) answer.announce(node.self().own_slot());
}

PEERKIT_DECL void own_record::refute(context node, short_id accuser) {
    // One new record refutes all accusations that were made before it.
    if (!refutations_.take(node.now())) return;
    if (!node.announce_self(node.self().incarnation() + 1, false)) return;
    ++node.counters().refutations;
    node.policies().self_refuted();
    node.notify(event_kind::self_refuted, cause::accused, node.self().own_slot(), accuser);
}

PEERKIT_DECL bool own_record::elsewhere(const_context node, wire::record_view const& record) noexcept {
    wire::record_view const own = node.table()[node.self().own_slot()].record();
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        if (own.index_of(record.gossip_endpoint(i))) return false;
    }
    return true;
}

PEERKIT_DECL bool own_record::yields_to(context node, wire::record_view const& record) {
    time_point const now = node.now();
    if (!elsewhere(node, record)) return false;
    ip_endpoint const where = record.first_endpoint();
    rival_.suspect(where, now);
    bool const outbid = record.incarnation() - node.self().incarnation() <= clone_reach;
    // At first the record may be that of an earlier run at another address.
    if (outbid || now - node.table()[node.self().own_slot()].since > std::chrono::minutes{1})
        notify_conflict(node, where);
    byte_view const ours = node.table()[node.self().own_slot()].record().said(), theirs = record.said();
    if (!outbid || !std::lexicographical_compare(ours.begin(), ours.end(), theirs.begin(), theirs.end())) return false;
    outbid_by_ = record.incarnation();
    // While the other node answers, trying again would only replace it for a moment.
    if (yield_until_ == time_point{} || (now >= yield_until_ && rival_.proven())) yield_until_ = now + yield_time;
    if (now < yield_until_) return true;
    yield_until_ = {};
    return false;
}

PEERKIT_DECL void own_record::notify_conflict(context node, ip_endpoint const& where) {
    if (notified_ != time_point{} && node.now() - notified_ < std::chrono::seconds{10}) return;
    notified_ = node.now();
    event e = node.make_event(node.self().own_slot(), event_kind::conflict, cause::announced, node.self().key(),
                              where ? where : node.table()[node.self().own_slot()].endpoint());
    e.what = error{contact_error::identity_in_use};
    node.notify(e);
}

PEERKIT_DECL void own_record::on_own_frame(context node, crypto::opened_frame const& frame, ip_endpoint const& from) {
    node.refuse(gossip_error::from_self);
    wire::envelope const& head = frame.envelope;
    bool const sent_here = head.session == node.self().session() && head.counter <= node.self().sent_frames();
    if (sent_here || !node.self().active()) return;
    auto const packet = node.transport().decode(node, frame.plain, limits::packet);
    if (!packet) return;
    auto messages = packet->messages();
    for (wire::message m; messages.next(m);) {
        bool const known = rival_.proven();
        if (m.type == wire::message_type::ack && rival_.answered(m.nonce, from)) {
            if (!known) notify_conflict(node, from);
            return;
        }
        if (m.type != wire::message_type::ping) continue;
        node.transport().send_unpaired(node, from, limits::packet, [&](wire::packet_writer& answer) {
            answer.ack(m.nonce, node.self().incarnation(), node.ring().epoch());
        });
        break;
    }
    rival_.suspect(from, node.now());
}

PEERKIT_DECL void own_record::tick(context node) {
    time_point const now = node.now();
    if (!node.self().active()) return rival_.forget(now);
    if (!rival_.lost()) {
        // It is still there: the time for which this node yields begins anew.
        if (rival_.proven() && now < yield_until_ && yield_until_ - now < yield_time / 2)
            yield_until_ = now + yield_time;
        rival_.ask(node.draw() | 1U, now);
        if (!node.paths().may_contact(rival_.where())) return;
        return node.transport().send_unpaired(node, rival_.where(), limits::packet, [&](wire::packet_writer& packet) {
            packet.ping(rival_.nonce(), node.self().incarnation(), node.ring().epoch());
        });
    }
    bool const was_there = rival_.proven();
    rival_.forget(now);
    if (!was_there || now >= yield_until_) return;
    yield_until_ = {};
    (void)node.announce_self(std::max(node.self().incarnation(), outbid_by_) + 1, false);
    node.updates().schedule(node);
}

PEERKIT_DECL void own_record::on_ping(time_point now) noexcept {
    if (now + yield_time - yield_until_ > std::chrono::seconds{10}) yield_until_ = {};
}

PEERKIT_DECL void own_record::on_clone_unreachable() noexcept {
    if (outbid_by_ != 0) other_dead_ = outbid_by_;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
