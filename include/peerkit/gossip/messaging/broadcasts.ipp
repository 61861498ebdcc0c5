// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Eager push: transmitting, receiving and forwarding broadcasts, and rejecting replays.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCASTS_IPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCASTS_IPP

#include <peerkit/crypto/detail/signed_broadcast.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/broadcasts.hpp>

#include <bit>
#include <chrono>
#include <limits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL broadcasts::broadcasts(tunables const& config, short_id self)
    : windows_{config.max_origins, config.message_keep * 2, config.broadcasts_per_second * 2,
               config.broadcasts_per_second * 2},
      store_{config.max_message_bytes, self}, send_limit_{config.broadcasts_per_second, config.broadcasts_per_second},
      verify_limit_{config.message_verifies_per_second, config.message_verifies_per_second * 2},
      resign_limit_{config.message_verifies_per_second, config.message_verifies_per_second} {}

PEERKIT_DECL int broadcasts::check_invariants() const noexcept {
    int const code = windows_.check_invariants();
    return code != 0 ? code : store_.check_invariants();
}

PEERKIT_DECL void broadcasts::forget(short_id key) noexcept {
    store_.forget(key);
    missing_.erase_if([&](missing_broadcast const& m) { return m.origin == key; });
}

// ---- Transmitting ---------------------------------------------------------------------------------------------------

/// Stores a batch or a broadcast, whether local or received, and schedules its push and its offers.
PEERKIT_DECL void broadcasts::retain(context node, signed_broadcasts const& unit, std::optional<timestamp> const& stamp,
                                     time_point sent) {
    time_point const now = node.now();
    tunables const& config = node.tunables();
    store_.expire(now - config.message_keep);
    // A large broadcast spreads only by being fetched, so it is protected from eviction: at its origin until a member
    // has fetched it (see `on_fetch`), and at a forwarder for one offer interval.
    time_point const pinned_until = unit.fits_datagram()                 ? time_point{}
                                    : unit.origin() == node.self().key() ? sent + config.message_keep
                                                                         : now + config.offer_interval;
    store_.push(unit, sent, pinned_until, now, transmit_limit(node), stamp);
    count_load(node, unit, sent);
    if (std::exchange(node.counters().broadcasts_dropped, store_.dropped()) != store_.dropped()) last_eviction_ = now;
    if (!unit.fits_datagram()) large_size_ = std::max(unit.bytes().size(), large_size_ / 8 * 7);
    // Waiting for the tick lets broadcasts that arrive together share packets.
    next_send_ = now;
    next_offer_ = std::min(next_offer_, now + config.message_interval * 4);
}

PEERKIT_DECL void broadcasts::tick(context node) {
    if (next_signature_ <= node.now()) sign_batch_when_due(node);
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
    bool skips_successor = false;
    for (unsigned packets = 0; packets < max_round_packets && store_.pending(limit); ++packets) {
        // Exceed the fan-out only while a backlog keeps some broadcast from reaching it.
        if (packets >= fan_out && !store_.pending(std::min(limit, fan_out))) break;
        // The first transmission of each broadcast goes to the successor.
        slot to = store_.untold() && !skips_successor ? node.peers().successor(node) : no_slot;
        bool const is_successor = to != no_slot;
        if (to == no_slot) to = take_proven_target(node);
        if (to == no_slot) to = random_target(node, recent);
        if (to == no_slot) break;
        if (recent[0] == no_slot) recent[0] = to;
        if (push_to(node, to) || node.paths().is_path_proven(node, to)) continue;
        // A batch exceeds what an unproven address may be sent. In a large cluster most addresses are unproven, so come
        // back to the few that were just challenged instead of challenging ever more.
        skips_successor = true;
        bool const is_full = challenged_.size() == max_challenged;
        if (is_full && !is_successor) break;
        if (!is_full && challenged_.find_if([&](challenged_member const& m) { return m.at == to; }) == nullptr)
            challenged_.push_back({to, node.now() + node.tunables().probe_period});
    }
    next_send_ = store_.pending(limit) ? node.now() + node.tunables().message_interval : never;
}

/// Sends one datagram. Returns false if no broadcast fitted.
PEERKIT_DECL bool broadcasts::push_to(context node, slot to) {
    std::size_t written = 0;
    node.transport().send(node, to, [&](wire::packet_writer& packet) {
        bool const has_updates = !node.updates().empty();
        // Reserve space to piggyback membership updates, unless the broadcast needs the whole packet.
        packet.hold(has_updates ? updates::reserved_share(packet) : 0);
        written = fill(node, to, packet);
        packet.release();
        if (written == 0 && has_updates) written = fill(node, to, packet);
        if (!packet.empty()) node.updates().piggyback(node, packet);
    });
    return written != 0;
}

/// Returns a member that has answered the challenge of an earlier round, or `no_slot`.
PEERKIT_DECL membership::slot broadcasts::take_proven_target(context node) {
    challenged_.erase_if([&](challenged_member const& m) {
        return m.until <= node.now() || !node.table()[m.at].used || !node.is_live(m.at);
    });
    challenged_member* const proven =
        challenged_.find_if([&](challenged_member const& m) { return node.paths().is_path_proven(node, m.at); });
    if (proven == nullptr) return no_slot;
    slot const at = proven->at;
    challenged_.erase(proven);
    return at;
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

PEERKIT_DECL std::size_t broadcasts::fill(context node, slot to, wire::packet_writer& packet) {
    bool const reads_batches = unbatched_.find(to) == nullptr;
    // Large broadcasts are offered in one message, so that the receiver fetches them together.
    auto offered = fetch_job{}.ranges;
    std::size_t ranges = 0;
    std::size_t const written = store_.fill(transmit_limit(node), [&](message_store::entry const& entry) {
        if (entry.origin == node.table()[to].key) return true; // counts as sent: the origin has it
        if (entry.is_batch && !reads_batches) return true;     // the origin offers it: see `offer_own_batches`
        std::size_t const offer_size = wire::message_head + (ranges + 1) * wire::broadcast_range::size;
        if (!entry.large) return ranges == 0 && write_broadcast(node, to, entry, store_.bytes_of(entry), packet);
        if (ranges == offered.size() || packet.remaining() < offer_size) return false;
        offered[ranges++] = {entry.origin, entry.session, entry.sequence, 1, true};
        return true;
    });
    if (ranges != 0)
        (void)wire::range_list_view::write(packet, wire::message_type::offer, std::span{offered}.first(ranges));
    return written;
}

/// Writes the timestamp, a per-hop header (the receiver's incarnation and the broadcast's age in milliseconds) and the
/// signed bytes. Returns false if they do not fit.
PEERKIT_DECL bool broadcasts::write_broadcast(const_context node, slot to, message_store::entry const& entry,
                                              byte_view bytes, wire::packet_writer& packet) {
    if (entry.stamp) {
        std::size_t const stamped_size = 2 * wire::message_head + timestamp::size + wire::hop_size + bytes.size();
        // Only a broadcast that nearly fills a datagram may omit its timestamp; others wait for an emptier packet.
        if (stamped_size <= packet.remaining())
            entry.stamp->write(packet);
        else if (entry.large || stamped_size <= limits::packet - wire::detail::relayed_frame::overhead)
            return false;
    }
    auto const type = entry.is_batch ? wire::message_type::batch : wire::message_type::broadcast;
    byte_span const body = packet.body(type, wire::hop_size + bytes.size());
    if (body.empty()) return false;
    store_big(body.data(), node.table()[to].incarnation());
    auto const age = std::chrono::duration_cast<std::chrono::milliseconds>(node.now() - entry.since).count();
    store_big(body.data() + wire::life_size,
              static_cast<std::uint32_t>(std::clamp<std::int64_t>(age, 0, std::numeric_limits<std::uint32_t>::max())));
    copy_bytes(bytes, body.subspan(wire::hop_size));
    return true;
}

// ---- Receiving ------------------------------------------------------------------------------------------------------

PEERKIT_DECL result<wire::detail::signed_broadcasts> broadcasts::parse(wire::message const& message) noexcept {
    byte_view const bytes = message.record.subspan(wire::hop_size);
    if (message.type == wire::message_type::batch) return signed_broadcasts::parse_batch(bytes);
    auto const single = wire::broadcast_view::parse(bytes);
    if (!single) return fail(single.error());
    return signed_broadcasts{*single};
}

/// The checks run in order of cost, so that duplicates and floods never reach signature verification.
PEERKIT_DECL void broadcasts::on_broadcast(context node, wire::message const& message, origin const& from,
                                           packet_notes& said, reply& answer) {
    time_point const now = node.now();
    byte_view const body = message.record;
    byte_view const stamp_body = std::exchange(said.timestamp, {});
    auto const unit = parse(message);
    if (!unit) return node.refuse_malformed();
    auto const stamp = timestamp::parse(unit->is_batch() ? byte_view{} : stamp_body);
    // A session is numbered by its first incarnation, so a lower one means the forwarder addressed an earlier session.
    if (load_big<std::uint64_t>(body.data()) < node.self().first_incarnation()) return node.refuse(gossip_error::stale);
    if (unit->origin() == node.self().key()) return node.refuse(gossip_error::from_self);
    // No member retains a broadcast this long, so the age is wrong. Another forwarder will report a better one.
    duration const age = std::chrono::milliseconds{load_big<std::uint32_t>(body.data() + wire::life_size)};
    if (age > node.tunables().message_keep * 2) return node.refuse(gossip_error::stale);
    auto const fresh_count = static_cast<std::uint32_t>(std::popcount(windows_.missing(unit->range())));
    if (fresh_count == 0) {
        if (windows_.stale(unit->origin(), unit->session())) return node.refuse(gossip_error::stale);
        node.counters().broadcasts_repeated += unit->count();
        // An origin that reuses a number for another broadcast has been rolled back.
        if (from.sender == unit->origin() && !is_stored(*unit)) answer.reports_seen = true;
        // Duplicates count towards the transmit limit, which damps a broadcast that has already spread.
        store_.count(unit->origin(), unit->session(), unit->first(), now - age);
        return;
    }
    // Verification needs the origin's record, even a dead one. Ask for it; an offer will bring the broadcast again.
    slot const at = node.table().find(unit->origin());
    if (at == no_slot) {
        answer.want(unit->origin(), 0);
        return node.refuse(gossip_error::unknown_subject);
    }
    if (node.table()[at].revoked()) return node.refuse(gossip_error::not_admitted);
    // Only peek at the rate limit here. Charging it before verification would let a forger exhaust it.
    if (!windows_.ready(unit->origin(), now, fresh_count)) return node.refuse(gossip_error::too_many_messages);
    // Backpressure: accept only what can be forwarded. The broadcast will be offered again.
    if (!store_.admits(unit->origin(), unit->bytes().size(), !unit->fits_datagram(), now, transmit_limit(node)))
        return node.refuse(gossip_error::too_many_messages);
    // A broadcast from before the start is never delivered: a restart command must not reach the restarted node.
    bool const predates_start = age > now - started_;
    if (predates_start && !is_age_corroborated(node, *unit, from.sender)) return node.refuse(gossip_error::stale);
    node_id const author = node.table()[at].record().id();
    std::string_view const domain = unit->is_batch() ? batch_layout::domain : crypto::broadcast_domain;
    if (!node.signatures().verify(node, from, verify_limit_, author, domain, unit->signed_part(), unit->signature()))
        return;
    if (!predates_start && !is_proven_fresh(node, *unit, stamp, from.sender)) {
        refetch_from_origin(node, *unit, from);
        return node.refuse(gossip_error::stale);
    }
    if (!windows_.take(unit->origin(), now, fresh_count)) return node.refuse(gossip_error::too_many_messages);
    deliver(node, *unit, author, predates_start);
    schedule_loss_report(node);
    if (predates_start) return node.refuse(gossip_error::stale);
    retain(node, *unit, stamp, now - age); // forward it
}

/// Delivers the broadcasts that are new. Part of a batch may have arrived singly, through a member that needs that.
PEERKIT_DECL void broadcasts::deliver(context node, signed_broadcasts const& unit, node_id const& author,
                                      bool predates_start) {
    unit.for_each([&](std::uint64_t sequence, std::string_view topic, byte_view payload) {
        if (!windows_.fresh(unit.origin(), unit.session(), sequence)) return;
        // From here on, copies are duplicates. Old broadcasts are marked too, so that they are not fetched again.
        windows_.mark(unit.origin(), unit.session(), sequence, node.now(), !predates_start);
        if (predates_start) return;
        ++node.counters().broadcasts_delivered;
        delivery received{delivery_kind::broadcast, author, bounded_text<limits::topic>::cut(topic)};
        received.session = unit.session();
        received.sequence = sequence;
        // The outbox hands it to `node_runtime`, whose `message_handlers::dispatch` calls the topic's handler.
        node.out().deliver(received, payload);
    });
}

PEERKIT_DECL bool broadcasts::is_stored(signed_broadcasts const& unit) const noexcept {
    auto const* const stored = store_.find(unit.origin(), unit.session(), unit.first());
    return stored != nullptr && equal(store_.bytes_of(*stored), unit.bytes());
}

// ---- Replay protection ----------------------------------------------------------------------------------------------

/// Whether the origin vouches that the broadcast is newer than this node's session. The age proves nothing, because
/// any forwarder can forge it. Once one broadcast has passed, later ones of its session need no timestamp check.
PEERKIT_DECL bool broadcasts::is_proven_fresh(context node, signed_broadcasts const& unit,
                                              std::optional<timestamp> const& stamp, short_id forwarder) const {
    if (forwarder == unit.origin() || unit.session() >= node.self().first_incarnation()) return true;
    if (windows_.is_expected(unit.origin(), unit.session(), unit.first())) return true;
    if (unit.is_batch()) return unit.sent_at() >= node.self().first_incarnation();
    wire::record_view const author = node.table()[node.table().find(unit.origin())].record();
    // A minimal client signs no timestamps. A record without a run key is a registry's copy, which has no blocks.
    bool const signs_no_timestamps =
        !author.run_key().empty() && !wire::find_block(author.blocks(), timestamp::block_type);
    if (signs_no_timestamps) return true;
    if (!stamp || stamp->time < node.self().first_incarnation()) return false;
    // A bad signature is not charged to the forwarder, which may have had no reason to check it.
    ++node.counters().signatures_checked;
    return node.signatures().is_valid(node, author.id(), timestamp::domain, stamp->signed_part(unit.bytes()),
                                      stamp->signature);
}

/// Handles a broadcast of unproven freshness: its timestamp was dropped in transit, the origin's clock is behind, or it
/// is a replay. The age on the origin's own copy can be trusted.
PEERKIT_DECL void broadcasts::refetch_from_origin(context node, signed_broadcasts const& unit, origin const& from) {
    slot const author = node.table().find(unit.origin());
    broadcast_id const id{unit.origin(), unit.session(), unit.first()};
    auto const is_in_flight = [&](missing_broadcast const& m) {
        return m == id && m.asked == id.origin && m.until > node.now();
    };
    if (!node.is_live(author) || missing_.find_if(is_in_flight) != nullptr || !node.try_spend(from, fetch_limit_))
        return;
    wire::broadcast_range const wanted = unit.range();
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
PEERKIT_DECL bool broadcasts::is_age_corroborated(const_context node, signed_broadcasts const& unit,
                                                  short_id reporter) noexcept {
    if (node.table().reachable() <= 2) return true; // there is no second member
    broadcast_id const id{unit.origin(), unit.session(), unit.first()};
    auto const known = std::find(age_reports_.begin(), age_reports_.end(), id);
    if (known != age_reports_.end()) return known->reporter != reporter;
    age_reports_[age_report_cursor_++ % age_reports_.size()] = {id, reporter};
    return false;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
