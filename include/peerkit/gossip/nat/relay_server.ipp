// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/nat/relay_server.hpp.
#ifndef PEERKIT_GOSSIP_NAT_RELAY_SERVER_IPP
#define PEERKIT_GOSSIP_NAT_RELAY_SERVER_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/nat/relay_path.hpp>
#include <peerkit/gossip/nat/relay_server.hpp>
#include <peerkit/wire/stream.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void relay_server::set_enabled(context node, bool enabled) {
    enabled_ = enabled;
    if (!enabled) close_if(node, [](relay_leg const&) { return true; });
}

PEERKIT_DECL relay_server::sender_buckets& relay_server::buckets_of(short_id key) {
    token_bucket const full_rate{limits_.bytes_per_second, limits_.bytes_per_second};
    token_bucket const probe_rate{probe_bytes_per_second, probe_bytes_per_second};
    return buckets_.try_emplace(key, sender_buckets{probe_rate, full_rate, full_rate}).first->second;
}

PEERKIT_DECL void relay_server::forget(context node, short_id key) {
    if (buckets_.empty() && legs_.empty()) return;
    buckets_.erase(key);
    close_if(node, [&](relay_leg const& leg) { return leg.sender == key; });
}

PEERKIT_DECL void relay_server::forward_datagram(context node, short_id sender,
                                                 wire::detail::relayed_frame const& header, byte_view packet) {
    slot const to = node.table().find(header.receiver);
    if (!enabled_ || to == no_slot || header.inner.sender != sender || header.receiver == sender)
        return node.refuse(gossip_error::not_relayed);
    ip_endpoint const where = node.paths().direct_path(node, to);
    // A member that is leaving no longer counts as live, but still waits for its leave to be acknowledged.
    if (!node.is_live(to) && !node.paths().is_open(node, to, where)) return node.refuse(gossip_error::not_relayed);
    auto const bytes = static_cast<std::uint32_t>(transport::overhead + packet.size());
    sender_buckets& buckets = buckets_of(sender);
    if (!(header.is_probe && buckets.probes.take(node.now(), bytes)) && !buckets.datagrams.take(node.now(), bytes))
        return node.refuse(gossip_error::relay_over_budget);
    if (!node.paths().is_proven(node, to, where)) {
        node.refuse(gossip_error::address_unproven);
        return node.transport().send_challenge(node, to, where);
    }
    if (node.transport().forward(node, where, to, packet)) node.counters().bytes_relayed += bytes;
}

PEERKIT_DECL relay_server::relay_leg* relay_server::find(stream_id id) noexcept {
    return legs_.find_if([&](relay_leg const& leg) { return leg.id == id; });
}

PEERKIT_DECL void relay_server::splice(context node, stream_state const& connection, short_id target) {
    stream_id const id = connection.id;
    short_id const sender = connection.partner;
    bool const is_allowed = enabled_ && connection.use == purpose::serve && !connection.is_shared() &&
                            !is_relayed(connection.where) && target != sender &&
                            node.is_live(node.table().find(sender)) && node.is_live(node.table().find(target));
    // An earlier leg that still waits for the same target has been abandoned by its sender.
    close_if(node, [&](relay_leg const& leg) {
        return leg.sender == sender && leg.target == target && leg.peer == stream_id{};
    });
    auto const senders_legs =
        std::count_if(legs_.begin(), legs_.end(), [&](relay_leg const& leg) { return leg.sender == sender; });
    bool const has_capacity = legs_.size() < limits_.streams && senders_legs <= limits_.streams / 4;
    if (!is_allowed || !has_capacity) {
        node.refuse(is_allowed ? gossip_error::relay_over_budget : gossip_error::not_relayed);
        return node.connections().drop(node, id, std::nullopt, true);
    }
    relay_leg added{.id = id,
                    .sender = sender,
                    .target = target,
                    .key_id = connection.session.key_id(),
                    .deadline = node.now() + node.tunables().stream_timeout};
    node.connections().drop(node, id, std::nullopt, false);
    auto const is_counterpart = [&](relay_leg const& leg) {
        return leg.sender == target && leg.target == sender && leg.peer == stream_id{};
    };
    if (relay_leg* const partner = legs_.find_if(is_counterpart)) {
        partner->peer = id;
        added.peer = partner->id;
        ++node.counters().streams_relayed;
    }
    legs_.push_back(std::move(added));
    node.paths().wake_at(node.now());
}

PEERKIT_DECL bool relay_server::try_forward(context node, relay_leg const& from, byte_view frame) {
    if (!buckets_of(from.sender).frames.take(node.now(), static_cast<std::uint32_t>(frame.size()))) return false;
    node.transport().forward(node, from.peer, frame);
    node.counters().bytes_relayed += frame.size();
    return true;
}

PEERKIT_DECL void relay_server::on_frame(context node, stream_id id, byte_view frame) {
    relay_leg* const from = find(id);
    if (from == nullptr) return;
    bool const is_spliced = from->peer != stream_id{};
    // Before the target connects, the only legitimate frame is the first message of the end-to-end handshake.
    if (!is_spliced && (!from->queue.empty() || frame.size() > limits::datagram)) {
        node.refuse(gossip_error::stream_protocol);
        return close(node, id);
    }
    if (is_spliced) from->deadline = node.now() + 2 * node.tunables().stream_timeout;
    if (is_spliced && from->queue.empty() && try_forward(node, *from, frame)) return;
    std::array<std::byte, wire::stream_prefix> length{};
    wire::write_stream_prefix(length, frame.size());
    from->queue.insert(from->queue.end(), length.begin(), length.end());
    from->queue.insert(from->queue.end(), frame.begin(), frame.end());
    queued_bytes_ += length.size() + frame.size();
    node.paths().wake_at(node.now() + drain_interval);
    if (queued_bytes_ <= max_queued_bytes) return;
    node.refuse(gossip_error::relay_over_budget);
    auto const is_shorter = [](relay_leg const& a, relay_leg const& b) { return a.queue.size() < b.queue.size(); };
    close(node, std::max_element(legs_.begin(), legs_.end(), is_shorter)->id);
}

PEERKIT_DECL bool relay_server::forward_queued(context node, relay_leg& from) {
    if (from.peer == stream_id{} || from.queue.empty()) return false;
    byte_view const rest = byte_view{from.queue}.subspan(from.forwarded);
    std::size_t const size = load_big<std::uint32_t>(rest.data());
    if (!try_forward(node, from, rest.subspan(wire::stream_prefix, size))) return false;
    from.forwarded += wire::stream_prefix + size;
    if (from.forwarded * 2 < from.queue.size()) return true; // compact only at half, for amortised linear time
    from.queue = {from.queue.begin() + static_cast<std::ptrdiff_t>(from.forwarded), from.queue.end()};
    queued_bytes_ -= std::exchange(from.forwarded, 0);
    return true;
}

PEERKIT_DECL void relay_server::close(context node, stream_id id, bool already_closed) {
    relay_leg* const leg = find(id);
    if (leg == nullptr) return;
    stream_id const peer = leg->peer;
    queued_bytes_ -= leg->queue.size();
    legs_.erase(leg);
    if (!already_closed) node.out().close_stream(id);
    close(node, peer);
}

PEERKIT_DECL time_point relay_server::tick(context node) {
    // Round-robin, one frame at a time, so that a sender's legs share its rate limit fairly.
    for (std::size_t idle = 0; queued_bytes_ != 0 && idle < legs_.size();) {
        std::size_t const next = (last_served_ + idle + 1) % legs_.size();
        bool const forwarded = forward_queued(node, legs_[next]);
        if (forwarded) last_served_ = next;
        idle = forwarded ? 0 : idle + 1;
    }
    close_if(node, [&](relay_leg const& leg) {
        return leg.deadline <= node.now() && (leg.peer == stream_id{} || leg.queue.empty());
    });
    time_point next = never;
    for (relay_leg const& leg : legs_) {
        bool const is_throttled = leg.peer != stream_id{} && !leg.queue.empty();
        next = std::min(next, is_throttled ? node.now() + drain_interval : leg.deadline);
    }
    return next;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
