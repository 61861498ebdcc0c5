// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/connections/connection_table.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_CONNECTION_TABLE_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_CONNECTION_TABLE_IPP

#include <peerkit/gossip/detail/connections/connection_table.hpp>
#include <peerkit/gossip/detail/dissemination/push_pull.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL stream_state* connection_table::find(stream_id id) noexcept {
    for (stream_state& s : streams_) {
        if (s.id == id) return &s;
    }
    return nullptr;
}

PEERKIT_DECL stream_state* connection_table::shared_with(short_id partner) noexcept {
    auto const rank = [](stream_state const& s) { return std::pair{!is_relayed(s.where), s.id}; };
    stream_state* newest = nullptr;
    for (stream_state& s : streams_) {
        if (s.shared && s.partner == partner && s.works() && (newest == nullptr || rank(s) > rank(*newest)))
            newest = &s;
    }
    return newest;
}

PEERKIT_DECL std::size_t connection_table::unpooled_count(const_context node) const noexcept {
    auto const unproven = static_cast<std::size_t>(std::ranges::count_if(streams_, &stream_state::unproven));
    return streams_.size() - unproven - std::min<std::size_t>(persistent_count(), node.tunables().max_connections);
}

PEERKIT_DECL stream_state& connection_table::add(const_context node, ip_endpoint const& where, duration timeout) {
    stream_state& made = streams_.emplace_back();
    made.id = stream_id{++last_id_};
    made.where = where;
    made.deadline = node.now() + timeout;
    next_ = std::min(next_, made.deadline);
    return made;
}

PEERKIT_DECL result<stream_id> connection_table::dial(context node, ip_endpoint const& where, purpose use,
                                                      exchange_reason reason) {
    if (is_relayed(where)) return fail(gossip_error::unusable_address, 0, "stream"); // see `dial_backs`
    if (std::size_t const open = unpooled_count(node); open >= node.tunables().max_streams) {
        node.refuse(gossip_error::too_many_streams);
        return fail(gossip_error::too_many_streams, open, "streams");
    }
    stream_state& made = add(node, where, node.tunables().stream_timeout);
    made.use = use;
    made.reason = reason;
    if (use == purpose::exchange) node.digest_sync().on_dialled();
    node.out().open_stream(made.id, where);
    return made.id;
}

PEERKIT_DECL stream_id connection_table::dial_member(context node, slot at, purpose use, std::uint16_t tried) {
    member const& row = node.table()[at];
    auto const candidates = node.paths().dial_addresses(node, at);
    for (std::size_t i = 0; i < candidates.size; ++i) {
        std::size_t const index = row.record().index_of(candidates.where[i]).value_or(limits::addresses);
        auto const bit = static_cast<std::uint16_t>(1U << index);
        if ((tried & bit) != 0) continue;
        auto const made = dial(node, candidates.where[i], use, exchange_reason::periodic);
        if (!made) break;
        stream_state& s = *find(*made);
        s.partner = row.key;
        s.tried = tried | bit;
        return *made;
    }
    return stream_id{};
}

PEERKIT_DECL bool connection_table::drop_idlest(context node) {
    stream_state const* idlest = nullptr;
    for (stream_state const& s : streams_) {
        if (s.shared && (idlest == nullptr || s.deadline < idlest->deadline) && !is_busy(node, s)) idlest = &s;
    }
    if (idlest != nullptr) drop(node, idlest->id, std::nullopt, true);
    return idlest != nullptr;
}

PEERKIT_DECL bool connection_table::is_busy(context node, stream_state const& s) noexcept {
    return s.flow.report_due() != never || node.request_client().uses(s.id) || node.request_server().uses(s.id);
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
    if (found != &streams_.back()) *found = std::move(streams_.back());
    streams_.pop_back();
    arm(node);
    if (s.use == purpose::request || s.shared) node.request_client().on_stream_lost(node, s, why.has_value());
    if (s.use == purpose::fetch) node.broadcasts().on_stream_ended(s.partner, node.now());
    if (s.is_tunnel) node.tcp_fallback().on_closed(node, s);
    if (close) node.out().close_stream(id);
    if (why) push_pull::on_connection_lost(node, s, *why);
}

PEERKIT_DECL bool connection_table::may_stay(const_context node, short_id key) const noexcept {
    std::size_t const most = node.tunables().max_streams - node.tunables().max_streams / 4;
    std::size_t inbound = 0, pooled = 0, of_member = 0;
    for (stream_state const& s : streams_) {
        if (s.use != purpose::serve || s.partner == short_id{}) continue;
        ++inbound;
        if (s.is_persistent() && pooled < node.tunables().max_connections) ++pooled;
        if (s.partner == key) ++of_member;
    }
    return inbound - pooled < most && of_member < (most + 1) / 2 && unpooled_count(node) <= node.tunables().max_streams;
}

PEERKIT_DECL void connection_table::arm(const_context node) noexcept {
    next_ = never;
    for (stream_state const& s : streams_) {
        bool const is_due = s.outdated || s.flow.owes_report();
        next_ = std::min({next_, is_due ? node.now() : s.deadline, s.flow.report_due(), s.flow.resume_at()});
    }
}

PEERKIT_DECL void connection_table::outdate_stale(const_context node, wire::record_view const& before,
                                                  wire::record_view const& now) noexcept {
    for (stream_state& s : streams_) {
        if (s.partner != now.short_id() || (!s.shared && s.use != purpose::request)) continue;
        auto const announces = [&](wire::record_view const& record) {
            return membership::announcement_of(record, s.where).as != announced_as::nothing;
        };
        bool const of_earlier_run =
            s.session.proven() && s.partner_session <= before.incarnation() && !equal(before.run_key(), now.run_key());
        if (!of_earlier_run && (announces(now) || !announces(before))) continue;
        s.outdated = true;
        arm(node);
    }
}

PEERKIT_DECL void connection_table::outdate_relayed(const_context node, short_id relay, short_id partner) noexcept {
    for (stream_state& s : streams_) {
        if (relay_of(s.where) == relay && (partner == short_id{} || s.partner == partner)) s.outdated = true;
    }
    arm(node);
}

PEERKIT_DECL void connection_table::outdate_dials(const_context node, short_id partner) noexcept {
    for (stream_state& s : streams_) {
        bool const is_replaced = s.use == purpose::request || s.use == purpose::fetch;
        if (is_replaced && s.partner == partner && !s.session.began()) s.outdated = true;
    }
    arm(node);
}

PEERKIT_DECL void connection_table::postpone(duration gap) noexcept {
    for (stream_state& s : streams_) {
        s.deadline = saturating_add(s.deadline, gap);
        s.flow.postpone(gap);
    }
    next_ = saturating_add(next_, gap);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
