// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// This node's own broadcasts: backpressure, batching and signing.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCAST_SENDING_IPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCAST_SENDING_IPP

#include <peerkit/crypto/detail/signed_broadcast.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/broadcasts.hpp>
#include <peerkit/gossip/messaging/sendable.hpp>

#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL result<std::uint64_t> broadcasts::send(context node, std::string_view topic, byte_view payload) {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "broadcast");
    if (auto const ok = check_sendable(topic, payload, limits::payload); !ok) return fail(ok.error());
    time_point const now = node.now();
    std::uint64_t const session = node.self().newest_session();
    bool const is_large = payload.size() > limits::datagram_payload;
    bool const is_batched = wire::detail::batch_writer::can_hold(topic, payload.size()) &&
                            !unbatched_.any(node.table(), now - node.tunables().message_keep);
    bool const joins_batch =
        is_batched && !is_batch_closed_ && batch_.has_room(topic, payload.size()) && batch_.session() == session;
    if (!joins_batch && !batch_.empty()) {
        if (is_congested(node, false)) return fail(gossip_error::too_many_messages, 0, "broadcasts in the cluster");
        sign_batch(node);
    }
    std::size_t const size = is_batched ? batch_layout::max_size : wire::broadcast_view::size_of(topic, payload.size());
    if ((!joins_batch && !batch_.empty()) || !can_accept_own(node, size, is_large)) {
        // If the cluster has grown, earlier broadcasts owe more transmissions, and only a round can free their space.
        next_send_ = std::min(next_send_, now + node.tunables().message_interval);
        return fail(gossip_error::too_many_messages, 0, "broadcasts in flight");
    }
    if (!is_batched && is_congested(node, is_large))
        return fail(gossip_error::too_many_messages, 0, "broadcasts in the cluster");
    if (!send_limit_.take(now))
        return fail(gossip_error::too_many_messages, count_over(node.tunables().broadcasts_per_second),
                    "broadcasts_per_second");
    if (is_batched) {
        if (!joins_batch) begin_batch(node, session);
        batch_.add(topic, payload);
    } else {
        auto const single = sign_single(node, session, sequence_ + 1, topic, payload);
        if (!single) return fail(single.error());
        retain(node, signed_broadcasts{*single}, sign_timestamp(node, *single, wall_time(node)), now);
    }
    tallies_.on_sent(session, ++sequence_);
    return sequence_;
}

// ---- Backpressure ---------------------------------------------------------------------------------------------------

/// This node's broadcasts in flight are limited in size, and in the span of their sequence numbers.
PEERKIT_DECL bool broadcasts::can_accept_own(const_context node, std::size_t size, bool is_large) const noexcept {
    unsigned const limit = transmit_limit(node);
    std::uint64_t const next = sequence_ + 1;
    return next - store_.lowest_spreading(node.now(), limit, next) < max_sequence_span &&
           store_.admits(node.self().key(), size, is_large, node.now(), limit);
}

/// Whether the cluster has no capacity for another signature from this node yet.
PEERKIT_DECL bool broadcasts::is_congested(const_context node, bool is_large) const noexcept {
    // The pacers react only once broadcasts arrive. Until then every member could be sending the same burst, so limit
    // it to a share of what receivers verify in a few seconds.
    constexpr std::uint64_t min_burst = 16, burst_seconds = 8;
    std::uint64_t const burst = std::max(min_burst, burst_seconds * node.tunables().message_verifies_per_second /
                                                        std::max<std::uint64_t>(node.table().reachable(), 1));
    duration const spacing = duration{std::chrono::seconds{1}} / node.tunables().broadcasts_per_second;
    if (burst_ends_ >= node.now() + spacing * static_cast<duration::rep>(burst)) return true;
    // Receivers absorb this much: their verification budget has a burst, and they pin a large broadcast this long.
    duration const tolerance =
        std::clamp<duration>(node.tunables().offer_interval, std::chrono::seconds{2}, broadcast_pacer::max_tolerance);
    auto const must_wait = [&](broadcast_pacer const& pacer) {
        return pacer.wait(tolerance, node.table().reachable(), node.now()) > duration::zero();
    };
    return must_wait(signature_pacer_) || (is_large && must_wait(large_pacer_));
}

/// The cluster's capacity is half of what a receiver accepts, which leaves the other half for catching up.
PEERKIT_DECL void broadcasts::count_load(const_context node, signed_broadcasts const& unit, time_point sent) noexcept {
    tunables const& config = node.tunables();
    auto const charge = [&](broadcast_pacer& pacer, duration cost) {
        if (unit.origin() == node.self().key())
            pacer.on_sent(cost, node.now());
        else
            pacer.on_received(cost, node.now());
    };
    // What this node missed in a stall or a partition is not current load. An overloaded cluster is never silent.
    constexpr duration min_silence = std::chrono::seconds{1};
    bool is_catch_up = false;
    if (unit.origin() == node.self().key()) {
        burst_ends_ =
            std::max(burst_ends_, node.now()) + duration{std::chrono::seconds{1}} / config.broadcasts_per_second;
    } else {
        if (node.now() >= last_received_ + min_silence) silence_ended_ = node.now();
        last_received_ = node.now();
        is_catch_up = sent + min_silence / 2 < silence_ended_;
    }
    if (!is_catch_up) charge(signature_pacer_, duration{std::chrono::seconds{2}} / config.message_verifies_per_second);
    if (unit.fits_datagram()) return;
    duration const interval = std::min(config.offer_interval, broadcast_pacer::max_tolerance);
    duration const for_bytes = interval * static_cast<duration::rep>(unit.bytes().size()) /
                               static_cast<duration::rep>(config.max_message_bytes / 4);
    // However small it is, each member has to fetch it.
    charge(large_pacer_, std::max(for_bytes, duration{std::chrono::seconds{2}} / fetches_per_second));
}

// ---- Batching -------------------------------------------------------------------------------------------------------

PEERKIT_DECL void broadcasts::begin_batch(const_context node, std::uint64_t session) noexcept {
    batch_.begin(node.self().key(), session, sequence_ + 1, wall_time(node));
    batch_began_ = next_signature_ = node.now();
    is_batch_closed_ = false;
}

/// Like Nagle's algorithm, this waits for more broadcasts only under load, which keeps senders from being refused.
PEERKIT_DECL void broadcasts::sign_batch_when_due(context node) {
    constexpr duration tolerance = std::chrono::milliseconds{100};
    duration const wait = signature_pacer_.wait(tolerance, node.table().reachable(), node.now());
    // Look again after an interval at most, because the load may fall.
    next_signature_ = node.now() + node.tunables().message_interval;
    if (wait > duration::zero())
        next_signature_ = std::min(next_signature_, node.now() + wait);
    else
        sign_batch(node);
}

PEERKIT_DECL void broadcasts::sign_batch(context node) {
    if (batch_.empty()) return;
    if (!store_.admits(node.self().key(), batch_.size(), false, node.now(), transmit_limit(node))) {
        next_send_ = std::min(next_send_, node.now() + node.tunables().message_interval);
        return;
    }
    auto const batch = batch_.finish([&](byte_view bytes) { return sign(node, batch_layout::domain, bytes); });
    if (batch) retain(node, *batch, std::nullopt, batch_began_);
    batch_.clear();
    next_signature_ = never;
    batches_kept_until_ = node.now() + node.tunables().message_keep;
}

PEERKIT_DECL void broadcasts::on_record(const_context node, slot at, bool is_new_session) {
    if (is_new_session) {
        tallies_.on_new_session(at);
        // A batch is as old as its first broadcast, so the member would discard later ones along with it.
        is_batch_closed_ = true;
    }
    // An incarnation is close to the wall-clock time at which its session started.
    wire::record_view const record = node.table()[at].record();
    constexpr std::uint64_t max_uptime = std::chrono::microseconds{std::chrono::hours{24}}.count();
    std::uint64_t const uptime =
        std::min(wall_time(node) - std::min(record.incarnation(), wall_time(node)), max_uptime);
    time_point const started = node.now() - std::chrono::microseconds{static_cast<std::int64_t>(uptime)};
    unbatched_.on_record(at, record, is_new_session, started);
}

// ---- Signing --------------------------------------------------------------------------------------------------------

/// A session number is the wall-clock start time in microseconds, so adding the uptime gives the time without a clock.
PEERKIT_DECL std::uint64_t broadcasts::wall_time(const_context node) const noexcept {
    auto const uptime = static_cast<std::uint64_t>((node.now() - started_) / std::chrono::microseconds{1});
    return node.self().first_incarnation() + uptime;
}

PEERKIT_DECL crypto::signature broadcasts::sign(context node, std::string_view domain, byte_view bytes) {
    return node.policies().sign(
        crypto::detail::bytes_to_sign(domain, node.self().network(), bytes, node.signatures().buffer()));
}

/// The view is valid until the next call.
PEERKIT_DECL result<wire::broadcast_view> broadcasts::sign_single(context node, std::uint64_t session,
                                                                  std::uint64_t sequence, std::string_view topic,
                                                                  byte_view payload) {
    sign_buffer_.resize(wire::broadcast_view::size_of(topic, payload.size()));
    return crypto::sign_broadcast(node.policies(), node.self().network(), session, sequence, topic, payload,
                                  node.signatures().buffer(), sign_buffer_);
}

PEERKIT_DECL broadcasts::timestamp broadcasts::sign_timestamp(context node, wire::broadcast_view const& broadcast,
                                                              std::uint64_t time) {
    timestamp stamp{.time = time};
    stamp.signature = sign(node, timestamp::domain, stamp.signed_part(broadcast.bytes()));
    return stamp;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
