// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/own_record.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_OWN_RECORD_IPP
#define PEERKIT_GOSSIP_IMPL_OWN_RECORD_IPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/own_record.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void own_record::on_record(engine_context& node, byte_view bytes, wire::record_key const& key,
                                        origin const& from, reply& answer) {
    if (key.incarnation < node.incarnation()) {
        answer.announce(node.self_row());
        return node.refuse(gossip_error::stale);
    }
    if (key.incarnation == node.incarnation() && equal(bytes, node.table()[node.self_row()].record_bytes())) {
        ++node.counted().duplicates;
        return;
    }
    if (!node.active()) return;
    auto const record = wire::record_view::parse(bytes);
    if (!record) return node.refuse_malformed();
    if (record->id() != node.id()) return node.refuse(gossip_error::short_id_taken);
    // A member knows this node by the record that registries get.
    if (key.incarnation == node.incarnation() && record->run_key().empty()) return answer.announce(node.self_row());
    if (!node.signed_well(*record, from, answer)) return;
    if (record->revoked()) return node.retire(*record);
    // A node does not yield to another holder of its key that the others have declared dead.
    if (from.as_dead || record->left()) other_dead_ = key.incarnation;
    if (key.incarnation != other_dead_ && yields_to(node, *record)) return;
    if (key.incarnation > node.incarnation()) {
        // A record of an earlier run, whose incarnation was not stored: this node goes on above it. If that happens
        // again and again, another node has the same key and does the same.
        if (!adoptions_.take(node.now())) return notify_conflict(node);
        if (!node.announce_self(key.incarnation + 1, false)) return;
        node.begin_session(key.incarnation + 1);
        return answer.announce(node.self_row());
    }
    if (!adoptions_.take(node.now())) return;
    notify_conflict(node);
    if (node.announce_self(key.incarnation + 1, false)) answer.announce(node.self_row());
}

PEERKIT_DECL void own_record::refute(engine_context& node, short_id accuser) {
    // One new record refutes all accusations that were made before it.
    if (!refutations_.take(node.now())) return;
    if (!node.announce_self(node.incarnation() + 1, false)) return;
    ++node.counted().refutations;
    node.self_refuted();
    node.notify(event_kind::self_refuted, cause::accused, node.self_row(), accuser);
}

PEERKIT_DECL bool own_record::elsewhere(engine_context const& node, wire::record_view const& record) noexcept {
    wire::record_view const own = node.table()[node.self_row()].record();
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        if (own.index_of(record.gossip_endpoint(i))) return false;
    }
    return true;
}

PEERKIT_DECL bool own_record::yields_to(engine_context& node, wire::record_view const& record) {
    time_point const now = node.now();
    if (!elsewhere(node, record)) return false;
    ip_endpoint const where = record.first_endpoint();
    rival_.suspect(where, now);
    bool const outbid = record.incarnation() - node.incarnation() <= clone_reach;
    // At first the record may be that of an earlier run at another address.
    if (outbid || now - node.table()[node.self_row()].since > std::chrono::minutes{1}) notify_conflict(node, where);
    byte_view const ours = node.table()[node.self_row()].record().said(), theirs = record.said();
    if (!outbid || !std::lexicographical_compare(ours.begin(), ours.end(), theirs.begin(), theirs.end())) return false;
    outbid_by_ = record.incarnation();
    // While the other node answers, trying again would only replace it for a moment.
    if (yield_until_ == time_point{} || (now >= yield_until_ && rival_.proven())) yield_until_ = now + yield_time;
    if (now < yield_until_) return true;
    yield_until_ = {};
    return false;
}

PEERKIT_DECL void own_record::notify_conflict(engine_context& node, ip_endpoint const& where) {
    if (notified_ != time_point{} && node.now() - notified_ < std::chrono::seconds{10}) return;
    notified_ = node.now();
    event e = node.event_about(node.self_row(), event_kind::conflict, cause::announced, node.key(),
                               where ? where : node.table()[node.self_row()].endpoint());
    e.what = error{contact_error::identity_in_use};
    node.notify(e);
}

PEERKIT_DECL void own_record::on_own_frame(engine_context& node, crypto::opened_frame const& frame,
                                           ip_endpoint const& from) {
    node.refuse(gossip_error::from_self);
    wire::envelope const& head = frame.envelope;
    bool const sent_here = head.session == node.session() && head.counter <= node.sent_frames();
    if (sent_here || !node.active()) return;
    auto const packet = node.read_packet(frame.plain, limits::packet);
    if (!packet) return;
    auto messages = packet->messages();
    for (wire::message m; messages.next(m);) {
        bool const known = rival_.proven();
        if (m.type == wire::message_type::ack && rival_.answered(m.nonce, from)) {
            if (!known) notify_conflict(node, from);
            return;
        }
        if (m.type != wire::message_type::ping) continue;
        node.send_open(from, limits::packet, [&](wire::packet_writer& answer) {
            answer.ack(m.nonce, node.incarnation(), node.ring().epoch());
        });
        break;
    }
    rival_.suspect(from, node.now());
}

PEERKIT_DECL void own_record::tick(engine_context& node) {
    time_point const now = node.now();
    if (!node.active()) return rival_.forget(now);
    if (!rival_.lost()) {
        // It is still there: the time for which this node yields begins anew.
        if (rival_.proven() && now < yield_until_ && yield_until_ - now < yield_time / 2)
            yield_until_ = now + yield_time;
        rival_.ask(node.draw() | 1U, now);
        if (!node.may_contact(rival_.where())) return;
        return node.send_open(rival_.where(), limits::packet, [&](wire::packet_writer& packet) {
            packet.ping(rival_.nonce(), node.incarnation(), node.ring().epoch());
        });
    }
    bool const was_there = rival_.proven();
    rival_.forget(now);
    if (!was_there || now >= yield_until_) return;
    yield_until_ = {};
    (void)node.announce_self(std::max(node.incarnation(), outbid_by_) + 1, false);
    node.updates().arm(node);
}

PEERKIT_DECL void own_record::on_ping(time_point now) noexcept {
    if (now + yield_time - yield_until_ > std::chrono::seconds{10}) yield_until_ = {};
}

PEERKIT_DECL void own_addresses::on_observed(engine_context& node, wire::message const& m, origin const& from,
                                             reply const& answer) {
    // Together with a ping it means that the member reaches this node only there.
    if (!from.over_stream && answer.ack_count != 0) return on_unreached(node, m.where(), from);
    // Otherwise only what answers a question of this node counts.
    if (from.over_stream || !answer.answered) return node.refuse(gossip_error::message_out_of_place);
    if (!node.lives(node.sender_row(from))) return node.refuse(gossip_error::unknown_subject);
    ip_endpoint const where = m.where();
    if (!where || !observed_addresses::plausible(where.address, from.source.address))
        return node.refuse(gossip_error::implausible_address);
    if (node.is_own(where.address)) return void(on_left_out(node, where, from));
    if (seen_.note(where, from.sender, node.now())) adopt(node);
}

PEERKIT_DECL void own_addresses::expire(engine_context& node) {
    if (seen_.expire(node.now())) adopt(node);
}

/// Members use an address of this host that the node does not announce. If it can announce no more, the host is
/// notified, and can choose others. Otherwise the host has decided so.
PEERKIT_DECL bool own_addresses::on_left_out(engine_context& node, ip_endpoint const& where, origin const& from) {
    wire::record_view const own = node.table()[node.self_row()].record();
    if (own.address_count() < limits::addresses || where.port != own.gossip_port()) return false;
    bool const known = std::find(left_out_.begin(), left_out_.end(), where.address) != left_out_.end();
    if (known || left_out_.size() == most_left_out) return known;
    left_out_.push_back(where.address);
    node.out().notify(
        node.event_about(node.self_row(), event_kind::address_observed, cause::contacted, from.sender, where, 1));
    return true;
}

/// The host is notified when a second member reports that, or when there is no second one.
PEERKIT_DECL void own_addresses::on_unreached(engine_context& node, ip_endpoint const& where, origin const& from) {
    if (node.sender_row(from) == no_slot) return node.refuse(gossip_error::unknown_subject);
    // This node announces that address. The sender holds the record of another node with the same key, and does not
    // reach it.
    if (node.table()[node.self_row()].record().index_of(where)) return node.own_record().other_unreached();
    if (where.address.is_loopback()) return; // it is on this host, which has no other address now
    if (node.is_own(where.address) && on_left_out(node, where, from)) return;
    unreached_at_ = node.now();
    if (unreached_by_ == short_id{}) unreached_by_ = from.sender;
    if (unreached_told_ || (unreached_by_ == from.sender && node.table().reachable() > 2)) return;
    unreached_told_ = true;
    node.notify(event_kind::unreachable_address, cause::contacted, node.self_row(), from.sender);
}

/// Others see this node somewhere else than before.
PEERKIT_DECL void own_addresses::adopt(engine_context& node) {
    for (ip_family const family : {ip_family::v4, ip_family::v6}) {
        if (!seen_.changed(family)) continue;
        node.out().notify(node.event_about(node.self_row(), event_kind::address_observed, cause::contacted, {},
                                           seen_.believed(family), seen_.observers(family)));
    }
    if (node.chosen().advertise_observed && node.active()) (void)node.announce_self(node.incarnation() + 1, false);
}

PEERKIT_DECL result<wire::record_view> own_addresses::sign(engine_context const& node, std::uint64_t incarnation,
                                                           bool left, byte_span room) const {
    auto const signed_record = [&](description const& self) {
        return crypto::sign_record(node, node.network(), self, incarnation, left, room, node.run_block());
    };
    if (node.chosen().advertise_observed && seen_.any()) {
        description more = node.chosen().self;
        for (ip_family const family : {ip_family::v4, ip_family::v6}) {
            ip_endpoint const seen = seen_.believed(family);
            if (seen && more.addresses.size() < limits::addresses)
                more.addresses.push_back({seen.address, seen.port, address_kind::observed});
        }
        auto record = signed_record(more);
        if (record) return record;
    }
    return signed_record(node.chosen().self);
}

PEERKIT_DECL void rival::suspect(ip_endpoint const& where, time_point now) noexcept {
    if (next_ != never || now < rest_until_) return;
    where_ = where;
    next_ = now;
}

PEERKIT_DECL void rival::ask(std::uint64_t nonce, time_point now) noexcept {
    nonce_ = nonce;
    ++unanswered_;
    next_ = saturating_add(now, period);
}

PEERKIT_DECL bool rival::answered(std::uint64_t nonce, ip_endpoint const& from) noexcept {
    if (nonce == 0 || nonce != nonce_) return false;
    nonce_ = 0;
    unanswered_ = 0;
    where_ = from;
    proven_ = true;
    return true;
}

PEERKIT_DECL void rival::forget(time_point now) noexcept {
    time_point const gone = proven_ ? now : gone_;
    *this = {};
    gone_ = gone;
    rest_until_ = saturating_add(now, period);
}

PEERKIT_DECL void own_record::other_unreached() noexcept {
    if (outbid_by_ != 0) other_dead_ = outbid_by_;
}

PEERKIT_DECL bool observed_addresses::note(ip_endpoint const& where, short_id by, time_point now) noexcept {
    vote* place = &votes_[0];
    for (vote& v : votes_) {
        if (v.where && v.by == by && v.where.address.family() == where.address.family()) {
            place = &v;
            break;
        }
        if (v.when < place->when) place = &v; // a free place has the earliest time there is
    }
    *place = {where, by, now};
    return expire(now);
}

PEERKIT_DECL void observed_addresses::forget(short_id by) noexcept {
    for (vote& v : votes_) {
        if (v.by == by) v = {};
    }
}

PEERKIT_DECL bool observed_addresses::expire(time_point now) noexcept {
    bool other = false;
    if (now < next_change_) return false;
    for (vote& v : votes_) {
        if (v.where && now - v.when > window) v = {};
    }
    for (belief& b : beliefs_) {
        ip_endpoint best{};
        std::size_t votes = 0;
        for (vote const& v : votes_) {
            if (!v.where || v.where.address.family() != family_of(b)) continue;
            std::size_t const agreed = count(v.where);
            // What is believed stays so unless another has more votes.
            if (agreed > votes || (agreed == votes && v.where == b.where)) {
                best = v.where;
                votes = agreed;
            }
        }
        if (votes < needed) best = {};
        b.changed = best != b.where;
        b.where = best;
        other = other || b.changed;
    }
    if (other) next_change_ = now + pause;
    return other;
}

PEERKIT_DECL ip_endpoint observed_addresses::believed(ip_family family) const noexcept {
    return family == ip_family::none ? ip_endpoint{} : of(family).where;
}

PEERKIT_DECL std::size_t observed_addresses::observers(ip_family family) const noexcept {
    ip_endpoint const where = believed(family);
    return where ? count(where) : 0;
}

PEERKIT_DECL observed_addresses::belief const& observed_addresses::of(ip_family family) const noexcept {
    return beliefs_[family == ip_family::v6 ? 1 : 0];
}

PEERKIT_DECL ip_family observed_addresses::family_of(belief const& b) const noexcept {
    return &b == beliefs_.data() ? ip_family::v4 : ip_family::v6;
}

PEERKIT_DECL std::size_t observed_addresses::count(ip_endpoint const& where) const noexcept {
    std::size_t found = 0;
    for (vote const& v : votes_) found += v.where == where ? 1U : 0U;
    return found;
}

PEERKIT_DECL void own_addresses::moved() noexcept {
    unreached_by_ = {};
    unreached_told_ = false;
}

PEERKIT_DECL bool own_addresses::unreached(time_point now) const noexcept {
    return unreached_at_ != time_point{} && now - unreached_at_ <= std::chrono::minutes{1};
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
