// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Both sides of a push-pull state exchange.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_PUSH_PULL_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_PUSH_PULL_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/push_pull.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/entry_store.hpp>
#include <peerkit/gossip/members/tombstones.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL push_pull::stage push_pull::furthest_stage(const_context node, std::optional<ip_endpoint> where) noexcept {
    stage furthest = stage::none;
    for (stream_state const& s : node.connections().all()) {
        if (s.use != purpose::exchange || (where && s.where != *where)) continue;
        stage const current = s.exchanging ? stage::reading : s.session.began() ? stage::connected : stage::dialled;
        furthest = std::max(furthest, current);
    }
    return furthest;
}

PEERKIT_DECL bool push_pull::any_connected(const_context node) noexcept {
    auto const& connections = node.connections().all();
    return furthest_stage(node) >= stage::connected ||
           std::any_of(connections.begin(), connections.end(), [](stream_state const& s) { return s.exchanging; });
}

PEERKIT_DECL bool push_pull::is_redundant(const_context node, ip_endpoint const& where) noexcept {
    return furthest_stage(node) == stage::reading || furthest_stage(node, where) >= stage::connected;
}

PEERKIT_DECL void push_pull::begin(context node, stream_state& s) {
    send_state(node, s, s.reason == exchange_reason::join ? wire::exchange_flags::join : std::uint8_t{0});
}

PEERKIT_DECL bool push_pull::on_begin(const_context node, wire::message const& m, stream_state& s) noexcept {
    bool const is_initiator = s.use == purpose::exchange;
    bool const is_reply = (m.flags & wire::exchange_flags::reply) != 0;
    if (s.exchanging || (s.use != purpose::serve && !is_initiator) || is_reply != is_initiator) return false;
    s.exchanging = true;
    if (is_reply && (m.flags & wire::exchange_flags::full) != 0) s.refused = gossip_error::table_full;
    s.news_before = node.self().updates_accepted();
    s.alive_before = static_cast<std::uint32_t>(node.table().reachable()) - (is_recent(node, s.partner) ? 1U : 0U);
    if (!is_initiator && (m.flags & wire::exchange_flags::join) != 0) s.reason = exchange_reason::join;
    return true;
}

PEERKIT_DECL bool push_pull::on_end(context node, stream_state& s) {
    if (!s.exchanging) return false;
    if (s.use == purpose::exchange) return true;
    if (node.table().find(s.partner) == no_slot && node.table().size() >= node.table().max_size()) {
        // With our records, the initiator would take itself for a member.
        node.transport().send_frame(node, s, [&](wire::packet_writer& packet) {
            packet.exchange_begin(wire::exchange_flags::reply | wire::exchange_flags::full);
            packet.exchange_end(0);
        });
        return true;
    }
    if (!budget_.ready(s.where.address, node.now())) {
        // A full reply is expensive. Our own record is enough for a join, and anti-entropy delivers the rest.
        node.refuse(gossip_error::exchange_over_budget);
        node.transport().send_frame(node, s, [&](wire::packet_writer& packet) {
            packet.exchange_begin(wire::exchange_flags::reply);
            node.updates().write_member(node, node.self().own_slot(), packet);
            packet.exchange_end(1);
        });
        return true;
    }
    // The initiator's state is merged by now, so the reply is the union of both.
    std::uint64_t const before = node.counters().stream_bytes_sent;
    send_state(node, s, wire::exchange_flags::reply);
    budget_.charge(s.where.address, node.counters().stream_bytes_sent - before, node.now());
    return true;
}

/// Sends the members that `exchange_cursor` and the anti-entropy policy select, each followed by its unerased entries.
PEERKIT_DECL void push_pull::send_state(context node, stream_state& s, std::uint8_t flags) {
    using store_type = membership::entry_store;
    membership::member_table const& table = node.table();
    store_type const& store = node.entries().store();
    membership::detail::exchange_cursor members{table, node.self().own_slot(), s.partner,
                                                std::max(min_tombstones, table.reachable())};
    slot at = members.next();
    store_type::id last_entry = store_type::none; // the last one sent for row `at`
    std::size_t position = 0;
    departures::batch departed = node.departures().next_batch(node, {}, nullptr, position);
    std::uint32_t announced = 0;
    bool begun = false, ended = false, is_row_split = false;
    constexpr std::size_t max_member_size = 3 + limits::record + 3 + 17 + 8 * limits::accusers;
    static_assert(signatures_per_frame * max_member_size < limits::stream_frame / 2);
    while (!ended) {
        node.transport().send_frame(node, s, [&](wire::packet_writer& packet) {
            if (!begun) {
                packet.exchange_begin(flags);
                node.upcalls().write_tallies(table.find(s.partner), packet);
            }
            begun = true;
            // The departures come first, so that the tombstones inherit their ages.
            for (; departed.size != 0; departed = node.departures().next_batch(node, {}, nullptr, position)) {
                if (packet.size() > limits::stream_frame / 4) return;
                (void)departures::message::write(packet, departures::message::kind::news, {}, departed.view());
            }
            unsigned signatures = 0;
            for (; at != no_slot && signatures < signatures_per_frame; at = members.next()) {
                if (!node.policies().offers(table[at], s.reason)) continue;
                if (!is_row_split) {
                    node.updates().write_member(node, at, packet);
                    ++announced;
                    ++signatures;
                    last_entry = store_type::none;
                }
                is_row_split = false;
                for (auto next = store.next(at, last_entry); next != store_type::none && !is_row_split;
                     next = store.next(at, last_entry)) {
                    is_row_split =
                        !store[next].erased() && (++signatures > signatures_per_frame ||
                                                  !packet.copy(wire::message_type::entry, store[next].bytes()));
                    if (!is_row_split) last_entry = next;
                }
                if (is_row_split) return; // the next frame resumes after `last_entry`
            }
            if (at == no_slot) ended = packet.exchange_end(announced);
        });
    }
}

PEERKIT_DECL void push_pull::finish(context node, stream_state const& s) {
    detect_merge(node, s);
    ++node.counters().exchanges;
    if (!node.self().active()) return;
    std::size_t const alive = node.table().reachable();
    if (alive < 2 && s.use == purpose::exchange && s.reason == exchange_reason::join) {
        // The join added no member. If we refused the partner's record, report that reason.
        if (s.refused == gossip_error::table_full) return on_connection_lost(node, s, contact_error::table_full);
        return on_connection_lost(node, s, error{s.refused.value_or(gossip_error::stream_refused), 0, "members"});
    }
    bool const has_just_joined = !node.self().joined() && alive > 1;
    if (!has_just_joined) {
        if (s.use == purpose::exchange)
            node.digest_sync().adapt_interval(node, node.self().updates_accepted() - s.news_before, true);
        return;
    }
    node.digest_sync().expedite(node);
    cause const why = s.reason == exchange_reason::join      ? cause::requested
                      : s.reason == exchange_reason::contact ? cause::contacted
                                                             : cause::scheduled;
    node.notify_joined(why, s.partner, s.where);
}

PEERKIT_DECL void push_pull::on_connection_lost(const_context node, stream_state const& s, error why) {
    if (s.use != purpose::exchange || s.reason != exchange_reason::join) return;
    event failure = node.make_event(node.self().own_slot(), event_kind::join_failed, cause::requested, {}, s.where);
    failure.what = why;
    node.out().notify(failure);
}

/// Whether another member has come up in the last ten seconds.
PEERKIT_DECL bool push_pull::is_recent(const_context node, short_id key) noexcept {
    slot const at = node.table().find(key);
    return node.is_live(at) && at != node.self().own_slot() &&
           node.now() - node.table()[at].since < std::chrono::seconds{10};
}

/// Reports a cluster merge: we were not alone, and a partner that is itself new has brought further members.
PEERKIT_DECL void push_pull::detect_merge(const_context node, stream_state const& s) {
    if (s.brought == 0 || s.alive_before < 2 || !node.self().active() || !is_recent(node, s.partner)) return;
    node.out().notify(node.make_event(node.self().own_slot(), event_kind::cluster_merged, cause::state_exchange,
                                      s.partner, s.where, s.brought + 1));
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
