// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/nat/member_paths.hpp.
#ifndef PEERKIT_GOSSIP_NAT_MEMBER_PATHS_IPP
#define PEERKIT_GOSSIP_NAT_MEMBER_PATHS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/nat/member_paths.hpp>
#include <peerkit/gossip/nat/observed_addresses.hpp>
#include <peerkit/gossip/nat/relay_path.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL std::size_t member_paths::lower_bound(slot at) const noexcept {
    auto const comes_before = [at](path_state const& state) { return state.at < at; };
    return static_cast<std::size_t>(std::partition_point(paths_.begin(), paths_.end(), comes_before) - paths_.begin());
}

PEERKIT_DECL member_paths::path_state const* member_paths::find(slot at, time_point now) const noexcept {
    path_state const* const state = paths_.begin() + lower_bound(at);
    return state != paths_.end() && state->at == at && (state->nat || now < state->tracked_until) ? state : nullptr;
}

PEERKIT_DECL member_paths::path_state* member_paths::find(slot at, time_point now) noexcept {
    return std::as_const(*this).find(at, now) != nullptr ? &paths_[lower_bound(at)] : nullptr;
}

PEERKIT_DECL bool member_paths::is_behind_nat(slot at) const noexcept { return find(at, never) != nullptr; }

PEERKIT_DECL ip_endpoint member_paths::direct_path(const_context node, slot at) const noexcept {
    path_state const* const state = find(at, node.now());
    return state != nullptr && state->direct ? state->direct : node.paths().default_path(node, at);
}

PEERKIT_DECL ip_endpoint member_paths::current_path(const_context node, slot at) const noexcept {
    path_state const* const state = find(at, node.now());
    if (state == nullptr) return node.paths().default_path(node, at);
    // If this node is one of the member's relays, the member's keepalives hold the mapping open.
    bool const is_kept_open = state->nat && state->nat->names(node.self().key()) && !state->failed_since;
    short_id const relay = node.now() < state->open_until || is_kept_open ? short_id{} : relays_for(node, at)[0];
    return relay != short_id{} ? path_through(relay) : direct_path(node, at);
}

PEERKIT_DECL bool member_paths::is_open(const_context node, slot at, ip_endpoint const& where) const noexcept {
    path_state const* const state = find(at, node.now());
    return state != nullptr && state->direct == where && node.now() < state->open_until;
}

PEERKIT_DECL member_paths::relay_pair member_paths::relays_for(const_context node, slot at) const noexcept {
    known_relays const& known = node.relays();
    if (known.empty()) return {};
    path_state const* const state = find(at, node.now());
    relay_pair relays{};
    std::size_t count = 0;
    for (short_id const named : state != nullptr && state->nat ? state->nat->relays : relay_pair{}) {
        if (known.contains(named) && node.is_live(node.table().find(named))) relays[count++] = named;
    }
    // The record names no live relay, so try those that the member would choose first.
    if (count == 0) {
        short_id const key = node.table()[at].key;
        relays[0] = known.next_for(node.table(), key);
        if (relays[0] != short_id{}) relays[1] = known.next_for(node.table(), key, relays[0]);
    }
    if (state != nullptr && state->relay != short_id{} && state->relay == relays[1]) std::swap(relays[0], relays[1]);
    return relays;
}

PEERKIT_DECL bool member_paths::has_relay(const_context node, slot at) const noexcept {
    path_state const* const state = find(at, never);
    auto const is_live_relay = [&](short_id relay) {
        return relay != short_id{} && node.is_live(node.table().find(relay));
    };
    return state != nullptr && (is_live_relay(state->nat->relays[0]) || is_live_relay(state->nat->relays[1]));
}

PEERKIT_DECL membership::address_book::endpoints member_paths::candidate_paths(
    const_context node, slot at, membership::address_book::endpoints const& defaults) const noexcept {
    if (find(at, node.now()) == nullptr) return defaults;
    membership::address_book::endpoints candidates;
    auto const add = [&](ip_endpoint const& path) {
        auto const last = candidates.where.begin() + candidates.size;
        if (path && last != candidates.where.end() && std::find(candidates.where.begin(), last, path) == last)
            candidates.where[candidates.size++] = path;
    };
    add(current_path(node, at));
    for (short_id const relay : relays_for(node, at)) {
        if (relay != short_id{}) add(path_through(relay));
    }
    add(direct_path(node, at));
    for (std::size_t i = 0; i < defaults.size; ++i) add(defaults.where[i]);
    return candidates;
}

PEERKIT_DECL member_path member_paths::describe(const_context node, slot at) const noexcept {
    path_state const* const state = find(at, node.now());
    member_path summary{.hidden = is_behind_nat(at), .needs_relay = is_behind_nat(at) && !has_relay(node, at)};
    ip_endpoint const path = current_path(node, at);
    if (!path || !node.is_live(at) || (state != nullptr && state->failed_since)) {
        summary.kind = path_kind::none;
    } else if (is_relayed(path)) {
        summary.kind = path_kind::relayed;
        summary.relay = relay_of(path);
    } else if (node.paths().is_proven(node, at, path)) {
        summary.kind = path_kind::direct;
        summary.where = path;
    }
    return summary;
}

PEERKIT_DECL std::optional<time_point> member_paths::cut_off_since(const_context node, slot at) const noexcept {
    path_state const* const state = find(at, never);
    return state != nullptr && node.is_live(at) && !has_relay(node, at) ? state->failed_since : std::nullopt;
}

PEERKIT_DECL void member_paths::on_record(context node, slot at, bool same_session) {
    auto const nat = wire::detail::hidden_block::find(node.table()[at].record().blocks());
    if (!same_session || nat.has_value() != is_behind_nat(at)) forget(at);
    if (!nat) return;
    std::optional const previous = std::exchange(find_or_add(at).nat, nat);
    if (previous == nat) return;
    for (short_id const relay : previous.value_or(*nat).relays) {
        if (relay != short_id{} && !nat->names(relay))
            node.connections().outdate_relayed(node, relay, node.table()[at].key);
    }
    path_state& state = find_or_add(at);
    state.checked_until = {};
    // As the member's relay, prove the path before there is a frame to forward. New relays may also fix a failed path.
    if (nat->names(node.self().key()) || state.failed_since) schedule(node, at, state.check_at, node.now());
}

PEERKIT_DECL void member_paths::forget(slot at) noexcept {
    if (path_state* const state = paths_.begin() + lower_bound(at); state != paths_.end() && state->at == at)
        paths_.erase(state);
}

PEERKIT_DECL void member_paths::forget_address(slot at, ip_endpoint const& where) noexcept {
    path_state* const state = find(at, never);
    if (state == nullptr || state->direct != where) return;
    state->direct = {};
    state->open_until = state->checked_until = {};
}

PEERKIT_DECL void member_paths::expire(time_point now) noexcept {
    paths_.erase_if([&](path_state const& state) { return !state.nat && state.tracked_until <= now; });
}

PEERKIT_DECL member_paths::path_state& member_paths::find_or_add(slot at) {
    std::size_t const index = lower_bound(at);
    return index < paths_.size() && paths_[index].at == at ? paths_[index] : paths_.insert(index, {.at = at});
}

PEERKIT_DECL member_paths::path_state& member_paths::track(const_context node, slot at) {
    path_state* state = find(at, node.now());
    if (state == nullptr) state = &(find_or_add(at) = {.at = at, .open_until = never});
    state->tracked_until = node.now() + tracking_time;
    return *state;
}

PEERKIT_DECL void member_paths::schedule(context node, slot at, time_point& timer, time_point when) {
    timer = std::min(timer, when);
    if (scheduled_.find_if([&](slot other) { return other == at; }) == nullptr) scheduled_.push_back(at);
    node.paths().wake_at(timer);
}

PEERKIT_DECL void member_paths::on_use(context node, slot at) {
    time_point const now = node.now();
    path_state* const state = find(at, now);
    if (state == nullptr || !node.is_live(at) || (!state->nat && node.relays().empty())) return;
    // The check is delayed because this packet may be a ping, whose ack would cancel it.
    if (now >= state->checked_until && state->check_at == never)
        schedule(node, at, state->check_at, now + node.ping_timeout(at));
    // A single packet is not worth punching a hole for.
    bool const is_busy = now < std::exchange(state->busy_until, now + mapping_ttl);
    if (is_busy && now >= state->punch_backoff_until && is_relayed(current_path(node, at)))
        schedule(node, at, state->punch_at, now);
}

PEERKIT_DECL void member_paths::on_packet(context node, origin const& from) {
    path_state* const state = find(from.row, node.now());
    if (is_relayed(from.source)) {
        node.own_relays().on_inbound_failure(node);
        // The sender has no direct path to this node, so the reverse direction may be broken too.
        if (state == nullptr) (void)track(node, from.row);
        if (state != nullptr && state->failed_since) state->checked_until = {};
    } else if (state != nullptr && state->nat && from.source == state->direct && node.now() < state->open_until) {
        state->open_until = node.now() + mapping_ttl;
    }
}

PEERKIT_DECL void member_paths::on_ack(context node, slot at, ip_endpoint const& where) {
    time_point const now = node.now();
    path_state* const state = find(at, now);
    if (state == nullptr) return;
    if (is_relayed(where)) {
        // Only a running check may switch relays. Otherwise the slower relay's ack would replace the faster one.
        ip_endpoint const in_use = current_path(node, at);
        if (where != in_use && (state->rounds == 0 || now < state->open_until)) return;
        state->relay = relay_of(where);
        state->tracked_until = now + tracking_time;
    } else if (!state->nat) {
        return forget(at); // its own addresses work again
    } else {
        auto const is_announced = [&](ip_endpoint const& path) {
            return node.paths().announced(node, at, path).as == announced_as::endpoint;
        };
        bool const was_announced = now < state->open_until && is_announced(state->direct);
        // A member behind the same NAT may also respond at its public address (hairpinning). Keep the LAN path.
        if (was_announced && !is_announced(where)) return;
        state->direct = where;
        state->open_until = now + mapping_ttl;
        state->punches = 0;
        if (!was_announced && is_announced(where)) node.dial_backs().on_direct_path(node, at);
    }
    if (state->failed_since || state->rounds > 1) {
        // The path has recovered, so dial-backs and requests start afresh instead of waiting out their backoff.
        node.dial_backs().on_connected(node.table()[at].key);
        node.upcalls().on_path_recovered(node.table()[at].key);
    }
    state->checked_until = now + node.tunables().probe_period;
    state->check_at = never;
    state->rounds = 0;
    state->failed_since.reset();
}

PEERKIT_DECL void member_paths::on_request_timeout(context node, slot at) {
    if (!node.is_live(at) || relays_for(node, at)[0] == short_id{}) return;
    path_state& state = track(node, at);
    // Many requests may time out together. Run one check at a time, at least one ping timeout after the last ack.
    time_point const last_ack = state.checked_until - node.tunables().probe_period;
    if (state.rounds == 0 && !state.failed_since)
        schedule(node, at, state.check_at, std::max(node.now(), last_ack + node.ping_timeout(at)));
}

PEERKIT_DECL void member_paths::on_indirect_ack(context node, slot at) {
    if (relays_for(node, at)[0] != short_id{}) return on_request_timeout(node, at);
    if (!is_behind_nat(at)) track(node, at).failed_since = node.now();
}

PEERKIT_DECL bool member_paths::on_unreachable(context node, slot at) {
    path_state* const state = find(at, never);
    if (state == nullptr || relays_for(node, at)[0] == short_id{}) return false;
    state->open_until = {};
    return true;
}

PEERKIT_DECL void member_paths::avoid_relay(const_context node, slot at, short_id relay) noexcept {
    path_state* const state = find(at, node.now());
    if (state == nullptr) return;
    if (relay_pair const relays = relays_for(node, at); relays[0] == relay) state->relay = relays[1];
}

PEERKIT_DECL void member_paths::on_ping_me(context node, byte_view body, origin const& from) {
    auto const request = wire::detail::ping_me::parse(body);
    if (!request) return node.refuse_malformed();
    slot const at = node.sender_slot(from);
    if (from.over_stream || !is_relayed(from.source) || !node.is_live(at))
        return node.refuse(gossip_error::message_out_of_place);
    if (!node.try_spend(from, ping_me_limit_)) return node.refuse(gossip_error::address_unproven);
    // The sender can name any address, so accept only one that the relay could have observed.
    ip_address const relay_address = node.paths().first_hop(node, from.source).address;
    bool const usable = request->seen_at && observed_addresses::plausible(request->seen_at.address, relay_address) &&
                        node.paths().may_contact(request->seen_at);
    if (request->seen_at && !usable) node.refuse(gossip_error::implausible_address);
    ping_addresses(node, at, usable ? request->seen_at : ip_endpoint{});
    if (request->is_answer) return;
    node.transport().send(node, from.source, at, limits::packet, [&](wire::packet_writer& packet) {
        wire::detail::ping_me{true, node.own_relays().observed_address()}.write(packet);
    });
}

PEERKIT_DECL void member_paths::tick(context node) {
    // Sending a ping may start a probe, which adds to `scheduled_`.
    std::swap(scheduled_, ticking_);
    for (slot const at : ticking_) {
        path_state* const state = find(at, node.now());
        if (state == nullptr) continue;
        if (state->punch_at <= node.now()) start_hole_punch(node, at, *state);
        if (state->check_at <= node.now()) run_check_round(node, at, *state);
        if (state->check_at != never) schedule(node, at, state->check_at, state->check_at);
    }
    ticking_.clear();
}

PEERKIT_DECL void member_paths::run_check_round(context node, slot at, path_state& state) {
    time_point const now = node.now();
    if (state.rounds == max_check_rounds || !node.is_live(at)) {
        state.rounds = 0;
        state.check_at = never;
        state.direct = {};
        // Without a relay, success is unlikely, so retry less often.
        state.checked_until = now + node.tunables().probe_period * (relays_for(node, at)[0] != short_id{} ? 1 : 5);
        if (state.failed_since) return;
        state.failed_since = now;
        if (cut_off_since(node, at)) last_cut_off_ = now;
        return;
    }
    bool const is_first_round = state.rounds == 0 && !state.failed_since;
    if (!is_first_round) state.open_until = {}; // fall back to a relay until a direct ack arrives
    auto const candidates = node.paths().candidate_paths(node, at);
    for (std::size_t i = 0; i < candidates.size && (i == 0 || !is_first_round); ++i) {
        node.transport().send_challenge(node, at, candidates.where[i]);
        // The broken part may be this node's path to the relay.
        if (!is_first_round && is_relayed(candidates.where[i]))
            node.paths().locate(node, node.table().find(relay_of(candidates.where[i])));
    }
    state.check_at = now + node.ping_timeout(at) * ++state.rounds;
}

PEERKIT_DECL void member_paths::start_hole_punch(context node, slot at, path_state& state) {
    state.punch_at = never;
    state.punch_backoff_until = node.now() + node.tunables().probe_period * (1 << state.punches);
    if (state.punches < max_backoff_doublings) ++state.punches;
    node.transport().send(node, node.paths().current_path(node, at), at, limits::packet,
                          [&](wire::packet_writer& packet) {
                              wire::detail::ping_me{false, node.own_relays().observed_address()}.write(packet);
                          });
}

PEERKIT_DECL void member_paths::ping_addresses(context node, slot at, ip_endpoint const& observed) {
    auto const defaults = node.paths().default_paths(node, at);
    for (std::size_t i = 0; i < defaults.size; ++i) {
        if (defaults.where[i] != observed) node.transport().send_challenge(node, at, defaults.where[i]);
    }
    node.transport().send_challenge(node, at, observed);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
