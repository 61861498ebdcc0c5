// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/relay_server.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_RELAY_SERVER_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_RELAY_SERVER_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/nat/relay_path.hpp>
#include <peerkit/gossip/detail/nat/relay_server.hpp>
#include <peerkit/wire/stream.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL relay_server::relay_server(relay_limits const& chosen) noexcept : limits_{chosen} {}

PEERKIT_DECL void relay_server::set_enabled(context node, bool willing) {
    willing_ = willing;
    if (!willing) end_each(node, [](leg const&) { return true; });
}

PEERKIT_DECL relay_server::budgets& relay_server::budgets_of(short_id key) {
    token_bucket const whole{limits_.bytes_per_second, limits_.bytes_per_second};
    return budgets_.try_emplace(key, budgets{{probe_bytes, probe_bytes}, whole, whole}).first->second;
}

PEERKIT_DECL void relay_server::forget(context node, short_id key) {
    if (budgets_.empty() && legs_.empty()) return;
    budgets_.erase(key);
    end_each(node, [&](leg const& one) { return one.sender == key; });
}

PEERKIT_DECL void relay_server::forward_datagram(context node, short_id sender, wire::detail::relayed_frame const& what,
                                                 byte_view packet) {
    slot const to = node.table().find(what.receiver);
    if (!willing_ || to == no_slot || what.inner.sender != sender || what.receiver == sender)
        return node.refuse(gossip_error::not_relayed);
    ip_endpoint const where = node.paths().direct_path(node, to);
    // A member that leaves waits for confirmations.
    if (!node.is_live(to) && !node.paths().is_open(node, to, where)) return node.refuse(gossip_error::not_relayed);
    auto const bytes = static_cast<std::uint32_t>(transport::overhead + packet.size());
    budgets& left = budgets_of(sender);
    if (!(what.is_probe && left.probes.take(node.now(), bytes)) && !left.datagrams.take(node.now(), bytes))
        return node.refuse(gossip_error::relay_over_budget);
    if (!node.paths().is_proven(node, to, where)) {
        node.refuse(gossip_error::address_unproven);
        return node.transport().send_challenge(node, to, where);
    }
    if (node.transport().forward(node, where, to, packet)) node.counters().bytes_relayed += bytes;
}

// ---- Streams -------------------------------------------------------------------------------------------------------

PEERKIT_DECL relay_server::leg* relay_server::find(stream_id id) noexcept {
    return legs_.find_if([&](leg const& one) { return one.id == id; });
}

PEERKIT_DECL void relay_server::splice(context node, stream_state const& s, short_id other) {
    stream_id const id = s.id;
    short_id const sender = s.partner;
    bool const is_possible = willing_ && s.use == purpose::serve && !s.shared && !is_relayed(s.where) &&
                             other != sender && node.is_live(node.table().find(sender)) &&
                             node.is_live(node.table().find(other));
    // The member has given up an earlier stream for the same purpose.
    end_each(node,
             [&](leg const& one) { return one.sender == sender && one.beyond == other && one.other == stream_id{}; });
    auto const held = std::count_if(legs_.begin(), legs_.end(), [&](leg const& one) { return one.sender == sender; });
    bool const has_room = legs_.size() < limits_.streams && held <= limits_.streams / 4;
    if (!is_possible || !has_room) {
        node.refuse(is_possible ? gossip_error::relay_over_budget : gossip_error::not_relayed);
        return node.connections().drop(node, id, std::nullopt, true);
    }
    leg made{.id = id,
             .sender = sender,
             .beyond = other,
             .key_id = s.session.key_id(),
             .deadline = node.now() + node.tunables().stream_timeout};
    node.connections().drop(node, id, std::nullopt, false);
    auto const waits_for_it = [&](leg const& one) {
        return one.sender == other && one.beyond == sender && one.other == stream_id{};
    };
    if (leg* const partner = legs_.find_if(waits_for_it)) {
        partner->other = id;
        made.other = partner->id;
        ++node.counters().streams_relayed;
    }
    legs_.push_back(std::move(made));
    node.paths().wake_at(node.now());
}

PEERKIT_DECL bool relay_server::write(context node, leg const& from, byte_view frame) {
    if (!budgets_of(from.sender).streams.take(node.now(), static_cast<std::uint32_t>(frame.size()))) return false;
    node.transport().forward(node, from.other, frame);
    node.counters().bytes_relayed += frame.size();
    return true;
}

PEERKIT_DECL void relay_server::on_frame(context node, stream_id id, byte_view frame) {
    leg* const from = find(id);
    if (from == nullptr) return;
    bool const is_joined = from->other != stream_id{};
    // Until the other member has come, there is only the first message of their handshake.
    if (!is_joined && (!from->waiting.empty() || frame.size() > limits::datagram)) {
        node.refuse(gossip_error::stream_protocol);
        return end(node, id);
    }
    if (is_joined) from->deadline = node.now() + 2 * node.tunables().stream_timeout;
    if (is_joined && from->waiting.empty() && write(node, *from, frame)) return;
    std::array<std::byte, wire::stream_prefix> length{};
    wire::write_stream_prefix(length, frame.size());
    from->waiting.insert(from->waiting.end(), length.begin(), length.end());
    from->waiting.insert(from->waiting.end(), frame.begin(), frame.end());
    waiting_ += length.size() + frame.size();
    node.paths().wake_at(node.now() + release_gap);
    if (waiting_ <= most_waiting) return;
    node.refuse(gossip_error::relay_over_budget);
    auto const is_shorter = [](leg const& a, leg const& b) { return a.waiting.size() < b.waiting.size(); };
    end(node, std::max_element(legs_.begin(), legs_.end(), is_shorter)->id);
}

PEERKIT_DECL bool relay_server::release(context node, leg& from) {
    if (from.other == stream_id{} || from.waiting.empty()) return false;
    byte_view const rest = byte_view{from.waiting}.subspan(from.released);
    std::size_t const size = load_big<std::uint32_t>(rest.data());
    if (!write(node, from, rest.subspan(wire::stream_prefix, size))) return false;
    from.released += wire::stream_prefix + size;
    if (from.released * 2 < from.waiting.size()) return true;
    from.waiting = {from.waiting.begin() + static_cast<std::ptrdiff_t>(from.released), from.waiting.end()};
    waiting_ -= std::exchange(from.released, 0);
    return true;
}

PEERKIT_DECL void relay_server::on_closed(context node, stream_id id) { end(node, id, true); }

PEERKIT_DECL void relay_server::end(context node, stream_id id, bool is_closed) {
    leg* const found = find(id);
    if (found == nullptr) return;
    stream_id const other = found->other;
    waiting_ -= found->waiting.size();
    legs_.erase(found);
    if (!is_closed) node.out().close_stream(id);
    end(node, other);
}

PEERKIT_DECL time_point relay_server::tick(context node) {
    // One frame of each stream in turn, so that the streams of a member share its budget.
    for (std::size_t idle = 0; waiting_ != 0 && idle < legs_.size();) {
        std::size_t const next = (turn_ + idle + 1) % legs_.size();
        bool const released = release(node, legs_[next]);
        if (released) turn_ = next;
        idle = released ? 0 : idle + 1;
    }
    end_each(node, [&](leg const& one) {
        return one.deadline <= node.now() && (one.other == stream_id{} || one.waiting.empty());
    });
    time_point next = never;
    for (leg const& one : legs_) {
        bool const waits_for_budget = one.other != stream_id{} && !one.waiting.empty();
        next = std::min(next, waits_for_budget ? node.now() + release_gap : one.deadline);
    }
    return next;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
