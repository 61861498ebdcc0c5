// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Eager push: sending a broadcast, receiving and forwarding it, and rejecting replays.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCASTS_IPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCASTS_IPP

#include <peerkit/crypto/detail/signed_broadcast.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/broadcasts.hpp>
#include <peerkit/gossip/messaging/sendable.hpp>

#include <chrono>
#include <limits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL broadcasts::broadcasts(tunables const& config, short_id self)
    : windows_{config.max_origins, config.message_keep * 2, config.broadcasts_per_second * 2,
               config.broadcasts_per_second * 2},
      store_{config.max_message_bytes, self}, send_limit_{config.broadcasts_per_second, config.broadcasts_per_second},
      verify_limit_{config.message_verifies_per_second, config.message_verifies_per_second * 2} {}

PEERKIT_DECL int broadcasts::check_invariants() const noexcept {
    int const code = windows_.check_invariants();
    return code != 0 ? code : store_.check_invariants();
}

PEERKIT_DECL void broadcasts::forget(short_id key) noexcept {
    store_.forget(key);
    missing_.erase_if([&](missing_broadcast const& m) { return m.origin == key; });
}

// ---- Sending --------------------------------------------------------------------------------------------------------

PEERKIT_DECL result<std::uint64_t> broadcasts::send(context node, std::string_view topic, byte_view payload) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "broadcast");
    if (auto const ok = check_sendable(topic, payload, limits::payload); !ok) return fail(ok.error());
    std::size_t const size = wire::broadcast_view::size_of(topic, payload.size());
    if (!can_accept_own(node, size, payload.size() > limits::datagram_payload)) {
        // If the cluster has grown, earlier broadcasts owe more transmissions, and only a round can free their space.
        next_send_ = std::min(next_send_, node.now() + node.tunables().message_interval);
        return fail(gossip_error::too_many_messages, 0, "broadcasts in flight");
    }
    if (!send_limit_.take(node.now())) return fail(gossip_error::too_many_messages, 0, "broadcasts");
    sign_buffer_.resize(size);
    auto const broadcast =
        crypto::sign_broadcast(node.policies(), node.self().network(), node.self().newest_session(), sequence_ + 1,
                               topic, payload, node.signatures().buffer(), sign_buffer_);
    if (!broadcast) return fail(broadcast.error());
    retain(node, *broadcast, sign_timestamp(node, *broadcast), node.now());
    tallies_.on_sent(broadcast->session(), ++sequence_);
    return sequence_;
}

/// Backpressure: this node's broadcasts in flight are limited in size, and in the span of their sequence numbers.
PEERKIT_DECL bool broadcasts::can_accept_own(const_context node, std::size_t size, bool is_large) const noexcept {
    unsigned const limit = transmit_limit(node);
    std::uint64_t const next = sequence_ + 1;
    return next - store_.lowest_spreading(node.now(), limit, next) < max_sequence_span &&
           store_.admits(node.self().key(), size, is_large, node.now(), limit);
}

/// Stores a broadcast, whether local or received, and schedules its push and its offers.
PEERKIT_DECL void broadcasts::retain(context node, wire::broadcast_view const& broadcast,
                                     std::optional<timestamp> const& stamp, time_point sent) {
    time_point const now = node.now();
    tunables const& config = node.tunables();
    store_.expire(now - config.message_keep);
    // A large broadcast spreads only by being fetched, so it is protected from eviction: at its origin until a member
    // has fetched it (see `on_fetch`), and at a forwarder for one offer interval.
    time_point const pinned_until = broadcast.fits_datagram()                 ? time_point{}
                                    : broadcast.origin() == node.self().key() ? sent + config.message_keep
                                                                              : now + config.offer_interval;
    store_.push(broadcast, sent, pinned_until, now, transmit_limit(node), stamp);
    node.counters().broadcasts_dropped = store_.dropped();
    // Waiting for the tick lets broadcasts that arrive together share packets.
    next_send_ = now;
    next_offer_ = std::min(next_offer_, now + config.message_interval * 4);
}

PEERKIT_DECL void broadcasts::tick(context node) {
    if (next_send_ <= node.now()) push_round(node);
    if (next_offer_ <= node.now()) offer_round(node);
    if (next_report_ <= node.now()) report_losses(node);
    if (tallies_.next() <= node.now()) tallies_.tick(node);
}

/// How often each node transmits a broadcast: half as often as a membership update, because offers repair the misses,
/// but at least `fan_out` times. A tiny cluster needs no more than two transmissions per peer.
PEERKIT_DECL unsigned broadcasts::transmit_limit(const_context node) noexcept {
    auto const others = static_cast<unsigned>(std::clamp<std::size_t>(node.table().reachable(), 1, 1000)) - 1U;
    return std::min(std::max<unsigned>(node.tunables().fan_out, (node.updates().retransmit_limit(node) + 1) / 2),
                    2 * others);
}

/// Sends pending broadcasts to `fan_out` members. The rest of the transmit limit is spent in later rounds.
PEERKIT_DECL void broadcasts::push_round(context node) {
    unsigned const limit = transmit_limit(node);
    std::array<slot, 4> recent{};
    recent.fill(no_slot);
    unsigned const fan_out = node.tunables().fan_out;
    for (unsigned packets = 0; packets < max_round_packets && store_.pending(limit); ++packets) {
        // Exceed the fan-out only while a backlog keeps some broadcast from reaching it.
        if (packets >= fan_out && !store_.pending(std::min(limit, fan_out))) break;
        // The first transmission of each broadcast goes to the successor.
        slot to = store_.untold() ? node.peers().successor(node) : no_slot;
        if (to == no_slot) to = random_target(node, recent);
        if (to == no_slot) break;
        if (recent[0] == no_slot) recent[0] = to;
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            bool const has_updates = !node.updates().empty();
            // Reserve space to piggyback membership updates, unless the broadcast needs the whole packet.
            packet.hold(has_updates ? updates::reserved_share(packet) : 0);
            fill(node, to, packet);
            if (packet.empty() && has_updates) {
                packet.release();
                fill(node, to, packet);
            }
            packet.release();
            if (!packet.empty()) node.updates().piggyback(node, packet);
        });
    }
    next_send_ = store_.pending(limit) ? node.now() + node.tunables().message_interval : never;
}

/// Picks a random live member that is not in `recent`, if it can, and records it there in place of the oldest.
PEERKIT_DECL membership::slot broadcasts::random_target(context node, std::array<slot, 4>& recent) {
    for (int tries = 0; tries < 24; ++tries) {
        slot const at = node.peers().pick(node);
        if (at == no_slot) break;
        if (std::find(recent.begin(), recent.end(), at) != recent.end() && node.table().reachable() > 2) continue;
        std::rotate(recent.begin(), recent.end() - 1, recent.end());
        recent[0] = at;
        return at;
    }
    return node.peers().pick(node);
}

PEERKIT_DECL void broadcasts::fill(context node, slot to, wire::packet_writer& packet) {
    store_.fill(transmit_limit(node), [&](message_store::entry const& entry) {
        if (entry.origin == node.table()[to].key) return true; // counts as sent: the origin has it
        if (!entry.large) return write_broadcast(node, to, entry, packet);
        wire::broadcast_range const offered{entry.origin, entry.session, entry.sequence, 1, true}; // lazy push only
        return wire::range_list_view::write(packet, wire::message_type::offer, std::span{&offered, 1});
    });
}

/// Writes the timestamp, a per-hop header (the receiver's incarnation and the broadcast's age in milliseconds) and the
/// signed bytes. Returns false if they do not fit.
PEERKIT_DECL bool broadcasts::write_broadcast(const_context node, slot to, message_store::entry const& entry,
                                              wire::packet_writer& packet) const {
    byte_view const bytes = store_.bytes_of(entry);
    if (entry.stamp) {
        std::size_t const stamped_size = 2 * wire::message_head + timestamp::size + wire::hop_size + bytes.size();
        // Only a broadcast that nearly fills a datagram may omit its timestamp; others wait for an emptier packet.
        if (stamped_size <= packet.remaining())
            entry.stamp->write(packet);
        else if (entry.large || stamped_size <= limits::packet - wire::detail::relayed_frame::overhead)
            return false;
    }
    byte_span const body = packet.body(wire::message_type::broadcast, wire::hop_size + bytes.size());
    if (body.empty()) return false;
    store_big(body.data(), node.table()[to].incarnation());
    auto const age = std::chrono::duration_cast<std::chrono::milliseconds>(node.now() - entry.since).count();
    store_big(body.data() + wire::life_size,
              static_cast<std::uint32_t>(std::clamp<std::int64_t>(age, 0, std::numeric_limits<std::uint32_t>::max())));
    copy_bytes(bytes, body.subspan(wire::hop_size));
    return true;
}

// ---- Receiving ------------------------------------------------------------------------------------------------------

/// The checks run in order of cost, so that duplicates and floods never reach signature verification.
PEERKIT_DECL void broadcasts::on_broadcast(context node, byte_view body, origin const& from, packet_notes& said,
                                           reply& answer) {
    time_point const now = node.now();
    auto const stamp = timestamp::parse(std::exchange(said.timestamp, {}));
    auto const broadcast = wire::broadcast_view::parse(body.subspan(wire::hop_size));
    if (!broadcast) return node.refuse_malformed();
    // A session is numbered by its first incarnation, so a lower one means the forwarder addressed an earlier session.
    if (load_big<std::uint64_t>(body.data()) < node.self().first_incarnation()) return node.refuse(gossip_error::stale);
    if (broadcast->origin() == node.self().key()) return node.refuse(gossip_error::from_self);
    // No member retains a broadcast this long, so the age is wrong. Another forwarder will report a better one.
    duration const age = std::chrono::milliseconds{load_big<std::uint32_t>(body.data() + wire::life_size)};
    if (age > node.tunables().message_keep * 2) return node.refuse(gossip_error::stale);
    if (!windows_.fresh(broadcast->origin(), broadcast->session(), broadcast->sequence())) {
        if (windows_.stale(broadcast->origin(), broadcast->session())) return node.refuse(gossip_error::stale);
        ++node.counters().broadcasts_repeated;
        // An origin that reuses a number for another broadcast has been rolled back.
        if (from.sender == broadcast->origin() && !is_stored(*broadcast)) answer.reports_seen = true;
        // Duplicates count towards the transmit limit, which damps a broadcast that has already spread.
        store_.count(broadcast->origin(), broadcast->session(), broadcast->sequence(), now - age);
        return;
    }
    // Verification needs the origin's record, even a dead one. Ask for it; an offer will bring the broadcast again.
    slot const at = node.table().find(broadcast->origin());
    if (at == no_slot) {
        answer.want(broadcast->origin(), 0);
        return node.refuse(gossip_error::unknown_subject);
    }
    if (node.table()[at].revoked()) return node.refuse(gossip_error::not_admitted);
    // Only peek at the rate limit here. Charging it before verification would let a forger exhaust it.
    if (!windows_.ready(broadcast->origin(), now)) return node.refuse(gossip_error::too_many_messages);
    // Backpressure: accept only what can be forwarded. The broadcast will be offered again.
    if (!store_.admits(broadcast->origin(), broadcast->bytes().size(), !broadcast->fits_datagram(), now,
                       transmit_limit(node)))
        return node.refuse(gossip_error::too_many_messages);
    // A broadcast from before the start is never delivered: a restart command must not reach the restarted node.
    bool const predates_start = age > now - started_;
    if (predates_start && !is_age_corroborated(node, *broadcast, from.sender)) return node.refuse(gossip_error::stale);
    node_id const author = node.table()[at].record().id();
    if (!node.signatures().verify(node, from, verify_limit_, author, crypto::broadcast_domain, broadcast->signed_part(),
                                  broadcast->signature()))
        return;
    if (!predates_start && !is_proven_fresh(node, *broadcast, stamp, from.sender)) {
        refetch_from_origin(node, *broadcast, from);
        return node.refuse(gossip_error::stale);
    }
    if (!windows_.take(broadcast->origin(), now)) return node.refuse(gossip_error::too_many_messages);
    // From here on, copies are duplicates. Old broadcasts are marked too, so that they are not fetched again.
    windows_.mark(broadcast->origin(), broadcast->session(), broadcast->sequence(), now, !predates_start);
    schedule_loss_report(node);
    if (predates_start) return node.refuse(gossip_error::stale);
    ++node.counters().broadcasts_delivered;
    delivery received{delivery_kind::broadcast, author, bounded_text<limits::topic>::cut(broadcast->topic())};
    received.session = broadcast->session();
    received.sequence = broadcast->sequence();
    // The outbox hands it to `node_runtime`, whose `message_handlers::dispatch` calls the topic's handler.
    node.out().deliver(received, broadcast->payload());
    retain(node, *broadcast, stamp, now - age); // forward it
}

PEERKIT_DECL bool broadcasts::is_stored(wire::broadcast_view const& broadcast) const noexcept {
    auto const* const stored = store_.find(broadcast.origin(), broadcast.session(), broadcast.sequence());
    return stored != nullptr && equal(store_.bytes_of(*stored), broadcast.bytes());
}

// ---- Replay protection ----------------------------------------------------------------------------------------------

/// A session number is the wall-clock start time in microseconds, so adding the uptime gives the time without a clock.
PEERKIT_DECL broadcasts::timestamp broadcasts::sign_timestamp(context node,
                                                              wire::broadcast_view const& broadcast) const {
    auto const uptime = static_cast<std::uint64_t>((node.now() - started_) / std::chrono::microseconds{1});
    timestamp stamp{.time = node.self().first_incarnation() + uptime};
    stamp.signature = node.policies().sign(crypto::detail::bytes_to_sign(
        timestamp::domain, node.self().network(), stamp.signed_part(broadcast), node.signatures().buffer()));
    return stamp;
}

/// Whether the origin vouches that the broadcast is newer than this node's session. The age proves nothing, because
/// any forwarder can forge it. Once one broadcast has passed, later ones of its session need no timestamp check.
PEERKIT_DECL bool broadcasts::is_proven_fresh(context node, wire::broadcast_view const& broadcast,
                                              std::optional<timestamp> const& stamp, short_id forwarder) const {
    if (forwarder == broadcast.origin() || broadcast.session() >= node.self().first_incarnation()) return true;
    if (windows_.is_expected(broadcast.origin(), broadcast.session(), broadcast.sequence())) return true;
    wire::record_view const author = node.table()[node.table().find(broadcast.origin())].record();
    // A minimal client signs no timestamps. A record without a run key is a registry's copy, which has no blocks.
    bool const signs_no_timestamps =
        !author.run_key().empty() && !wire::find_block(author.blocks(), timestamp::block_type);
    if (signs_no_timestamps) return true;
    if (!stamp || stamp->time < node.self().first_incarnation()) return false;
    // A bad signature is not charged to the forwarder, which may have had no reason to check it.
    ++node.counters().signatures_checked;
    return node.signatures().is_valid(node, author.id(), timestamp::domain, stamp->signed_part(broadcast),
                                      stamp->signature);
}

/// Handles a broadcast of unproven freshness: its timestamp was dropped in transit, the origin's clock is behind, or it
/// is a replay. The age on the origin's own copy can be trusted.
PEERKIT_DECL void broadcasts::refetch_from_origin(context node, wire::broadcast_view const& broadcast,
                                                  origin const& from) {
    slot const author = node.table().find(broadcast.origin());
    broadcast_id const id{broadcast.origin(), broadcast.session(), broadcast.sequence()};
    auto const is_in_flight = [&](missing_broadcast const& m) {
        return m == id && m.asked == id.origin && m.until > node.now();
    };
    if (!node.is_live(author) || missing_.find_if(is_in_flight) != nullptr || !node.try_spend(from, fetch_limit_))
        return;
    wire::broadcast_range const wanted{id.origin, id.session, id.sequence, 1, !broadcast.fits_datagram()};
    track_missing(node, wanted, id.origin, node.now() + node.ping_timeout(author));
    // Arrival over TCP suggests that UDP is blocked.
    if (from.over_stream && fetch_over_tcp(node, author, std::span{&wanted, 1})) return;
    // Like an indirect ping, this goes to a third party, so the same anti-amplification limit applies.
    if (wanted.large || !node.transport().may_ping_indirectly(node, author)) return;
    node.transport().send(node, author, [&](wire::packet_writer& packet) {
        (void)wire::range_list_view::write(packet, wire::message_type::fetch, std::span{&wanted, 1});
    });
}

/// Whether two different members have reported that the broadcast predates this node's start. One is not enough: its
/// clock may have jumped, and the verdict is final.
PEERKIT_DECL bool broadcasts::is_age_corroborated(const_context node, wire::broadcast_view const& broadcast,
                                                  short_id reporter) noexcept {
    if (node.table().reachable() <= 2) return true; // there is no second member
    broadcast_id const id{broadcast.origin(), broadcast.session(), broadcast.sequence()};
    auto const known = std::find(age_reports_.begin(), age_reports_.end(), id);
    if (known != age_reports_.end()) return known->reporter != reporter;
    age_reports_[age_report_cursor_++ % age_reports_.size()] = {id, reporter};
    return false;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
