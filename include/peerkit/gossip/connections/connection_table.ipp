// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/connections/connection_table.hpp.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_CONNECTION_TABLE_IPP
#define PEERKIT_GOSSIP_CONNECTIONS_CONNECTION_TABLE_IPP

#include <peerkit/gossip/connections/connection_table.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL connection_table::connection_table() {
    // Enough for probes and anti-entropy, so that a settled node allocates nothing.
    streams_.reserve(32);
    positions_.reserve(32);
}

PEERKIT_DECL stream_state* connection_table::find(stream_id id) noexcept {
    stream_state* found = nullptr;
    // The hash is a bijection, so there are no collisions to rule out.
    positions_.find(hash(id), [&](std::uint32_t position) {
        found = &streams_[position];
        return true;
    });
    return found;
}

PEERKIT_DECL void connection_table::share(stream_state& s) {
    if (s.mode != stream_mode::single) return;
    shared_.insert(hash(s.partner), s.id);
    s.mode = stream_mode::shared;
}

PEERKIT_DECL stream_state* connection_table::shared_with(short_id partner) noexcept {
    auto const rank = [](stream_state const& s) { return std::pair{!is_relayed(s.where), s.id}; };
    stream_state* best = nullptr;
    shared_.find(hash(partner), [&](stream_id id) {
        stream_state& s = *find(id);
        if (s.works() && (best == nullptr || rank(s) > rank(*best))) best = &s;
        return false;
    });
    return best;
}

PEERKIT_DECL std::size_t connection_table::unpooled_count(const_context node) const noexcept {
    auto const unproven = static_cast<std::size_t>(std::ranges::count_if(streams_, &stream_state::unproven));
    return streams_.size() - unproven - std::min<std::size_t>(persistent_count(), node.tunables().max_connections);
}

PEERKIT_DECL stream_state& connection_table::add(const_context node, ip_endpoint const& where, duration timeout) {
    positions_.reserve();
    deadlines_.extend_to(streams_.size());
    stream_state& added = streams_.emplace_back();
    added.id = stream_id{++last_id_};
    added.where = where;
    added.deadline = node.now() + timeout;
    positions_.insert(hash(added.id), position_of(added));
    arm(added, node.now());
    return added;
}

PEERKIT_DECL result<stream_id> connection_table::dial(context node, ip_endpoint const& where, purpose use,
                                                      exchange_reason reason) {
    if (is_relayed(where)) return fail(gossip_error::unusable_address, 0, "stream"); // see `dial_backs`
    if (std::size_t const open = unpooled_count(node); open >= node.tunables().max_streams) {
        node.refuse(gossip_error::too_many_streams);
        return fail(gossip_error::too_many_streams, open, "streams");
    }
    stream_state& dialled = add(node, where, node.stretch(node.tunables().stream_timeout));
    dialled.use = use;
    dialled.reason = reason;
    if (use == purpose::exchange) node.upcalls().on_exchange_dialled();
    node.out().open_stream(dialled.id, where);
    return dialled.id;
}

PEERKIT_DECL stream_id connection_table::dial_member(context node, slot at, purpose use, std::uint16_t tried) {
    member const& row = node.table()[at];
    auto const candidates = node.paths().dial_addresses(node, at);
    for (std::size_t i = 0; i < candidates.size; ++i) {
        std::size_t const index = row.record().index_of(candidates.where[i]).value_or(limits::addresses);
        auto const bit = static_cast<std::uint16_t>(1U << index);
        if ((tried & bit) != 0) continue;
        auto const dialled = dial(node, candidates.where[i], use, exchange_reason::periodic);
        if (!dialled) break;
        stream_state& s = *find(*dialled);
        s.partner = row.key;
        s.tried = tried | bit;
        return *dialled;
    }
    return stream_id{};
}

PEERKIT_DECL bool connection_table::drop_idlest(context node) {
    stream_state const* idlest = nullptr;
    for (stream_state const& s : streams_) {
        if (s.is_shared() && (idlest == nullptr || s.deadline < idlest->deadline) && !is_busy(node, s)) idlest = &s;
    }
    if (idlest != nullptr) drop(node, idlest->id, std::nullopt, true);
    return idlest != nullptr;
}

PEERKIT_DECL bool connection_table::is_busy(context node, stream_state const& s) noexcept {
    return s.flow.report_due() != never || node.upcalls().is_in_use(s.id);
}

PEERKIT_DECL bool connection_table::make_room(context node) {
    // Half of `max_streams` stays free for probes and anti-entropy.
    if (persistent_count() < node.tunables().max_connections + node.tunables().max_streams / 2 || drop_idlest(node))
        return true;
    node.refuse(gossip_error::too_many_streams);
    return false;
}

PEERKIT_DECL void connection_table::drop(context node, stream_id id, std::optional<error> why, bool close) {
    stream_state* const found = find(id);
    if (found == nullptr) return;
    stream_state const s = std::move(*found);
    positions_.erase(hash(id), position_of(*found));
    if (s.is_shared()) shared_.erase(hash(s.partner), id);
    if (stream_state& last = streams_.back(); found != &last) {
        positions_.erase(hash(last.id), position_of(last));
        positions_.insert(hash(last.id), position_of(*found));
        *found = std::move(last);
        arm(*found, node.now());
    }
    streams_.pop_back();
    deadlines_.set(streams_.size(), never);
    node.upcalls().on_connection_ended(s, why.has_value());
    if (s.is_tunnel()) node.tcp_fallback().on_closed(node, s);
    if (close) node.out().close_stream(id);
    if (why) node.upcalls().on_connection_failed(s, *why);
}

PEERKIT_DECL bool connection_table::may_stay(const_context node, short_id key) const noexcept {
    std::size_t const max_inbound = node.tunables().max_streams - node.tunables().max_streams / 4;
    std::size_t inbound = 0, pooled = 0, of_member = 0;
    for (stream_state const& s : streams_) {
        if (s.use != purpose::serve || s.partner == short_id{}) continue;
        ++inbound;
        if (s.is_persistent() && pooled < node.tunables().max_connections) ++pooled;
        if (s.partner == key) ++of_member;
    }
    return inbound - pooled < max_inbound && of_member < (max_inbound + 1) / 2 &&
           unpooled_count(node) <= node.tunables().max_streams;
}

PEERKIT_DECL void connection_table::arm(stream_state const& s, time_point now) noexcept {
    bool const is_due = s.is_outdated() || s.flow.owes_report();
    deadlines_.set(position_of(s), std::min({is_due ? now : s.deadline, s.flow.report_due(), s.flow.resume_at()}));
}

PEERKIT_DECL void connection_table::outdate(stream_state& s, time_point now) noexcept {
    s.health = stream_health::outdated;
    arm(s, now);
}

PEERKIT_DECL void connection_table::outdate_stale(const_context node, wire::record_view const& before,
                                                  wire::record_view const& now) noexcept {
    for (stream_state& s : streams_) {
        if (s.partner != now.short_id() || (!s.is_shared() && s.use != purpose::request)) continue;
        auto const announces = [&](wire::record_view const& record) {
            return membership::announcement_of(record, s.where).as != announced_as::nothing;
        };
        bool const is_previous_session =
            s.session.proven() && s.partner_session <= before.incarnation() && !equal(before.run_key(), now.run_key());
        if (is_previous_session || (announces(before) && !announces(now))) outdate(s, node.now());
    }
}

PEERKIT_DECL void connection_table::outdate_relayed(const_context node, short_id relay, short_id partner) noexcept {
    for (stream_state& s : streams_) {
        if (relay_of(s.where) == relay && (partner == short_id{} || s.partner == partner)) outdate(s, node.now());
    }
}

PEERKIT_DECL void connection_table::outdate_dials(const_context node, short_id partner) noexcept {
    for (stream_state& s : streams_) {
        bool const is_replaced = s.use == purpose::request || s.use == purpose::fetch;
        if (is_replaced && s.partner == partner && !s.session.began()) outdate(s, node.now());
    }
}

PEERKIT_DECL void connection_table::postpone(duration gap) noexcept {
    for (stream_state& s : streams_) {
        s.deadline = saturating_add(s.deadline, gap);
        s.flow.postpone(gap);
    }
    deadlines_.postpone(gap);
}

PEERKIT_DECL int connection_table::check_invariants(const_context node) const noexcept {
    if (unpooled_count(node) > node.tunables().max_streams) return 33;
    for (stream_state const& s : streams_) {
        time_point const due =
            s.is_outdated() || s.flow.owes_report() ? node.now() : std::min(s.deadline, s.flow.report_due());
        if (deadlines_[position_of(s)] > std::max(due, node.now())) return 34;
        if (s.is_shared() && !shared_.find(hash(s.partner), [&](stream_id id) { return id == s.id; })) return 35;
    }
    return 0;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
