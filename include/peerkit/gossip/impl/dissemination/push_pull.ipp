// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/dissemination/push_pull.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DISSEMINATION_PUSH_PULL_IPP
#define PEERKIT_GOSSIP_IMPL_DISSEMINATION_PUSH_PULL_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/detail/dissemination/push_pull.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/broadcasts.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/membership/detail/entry_store.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL push_pull::stage push_pull::furthest_stage(const_context node, std::optional<ip_endpoint> where) noexcept {
    stage found = stage::none;
    for (stream_state const& s : node.connections().all()) {
        if (s.use != purpose::exchange || (where && s.where != *where)) continue;
        found = std::max(found, s.exchanging ? stage::reading : s.session.began() ? stage::connected : stage::dialled);
    }
    return found;
}

PEERKIT_DECL bool push_pull::any_connected(const_context node) noexcept {
    auto const& streams = node.connections().all();
    return furthest_stage(node) >= stage::connected ||
           std::any_of(streams.begin(), streams.end(), [](stream_state const& s) { return s.exchanging; });
}

PEERKIT_DECL bool push_pull::is_redundant(const_context node, ip_endpoint const& where) noexcept {
    return furthest_stage(node) == stage::reading || furthest_stage(node, where) >= stage::connected;
}

PEERKIT_DECL void push_pull::begin(context node, stream_state& s) {
    send_all(node, s, s.reason == exchange_reason::join ? wire::exchange_flags::join : std::uint8_t{0});
}

PEERKIT_DECL bool push_pull::on_begin(const_context node, wire::message const& m, stream_state& s) noexcept {
    bool const dialled = s.use == purpose::exchange;
    bool const reply_flag = (m.flags & wire::exchange_flags::reply) != 0;
    if (s.exchanging || (s.use != purpose::serve && !dialled) || reply_flag != dialled) return false;
    s.exchanging = true;
    s.news_before = node.self().updates_accepted();
    s.alive_before = static_cast<std::uint32_t>(node.table().reachable()) - (just_came(node, s.partner) ? 1U : 0U);
    if (!dialled && (m.flags & wire::exchange_flags::join) != 0) s.reason = exchange_reason::join;
    return true;
}

PEERKIT_DECL bool push_pull::on_end(context node, stream_state& s) {
    if (!s.exchanging) return false;
    if (s.use == purpose::exchange) return true;
    if (!budget_.ready(s.where.address, node.now())) {
        node.refuse(gossip_error::exchange_over_budget);
        node.transport().send_frame(node, s, [&](wire::packet_writer& packet) {
            packet.exchange_begin(wire::exchange_flags::reply);
            node.updates().write_member(node, node.self().own_slot(), packet);
            packet.exchange_end(1);
        });
        return true;
    }
    // The answer is sent after everything was taken over, so it contains what both know.
    std::uint64_t const before = node.counters().stream_bytes_sent;
    send_all(node, s, wire::exchange_flags::reply);
    budget_.charge(s.where.address, node.counters().stream_bytes_sent - before, node.now());
    return true;
}

/// Sends everything that the policy offers.
PEERKIT_DECL void push_pull::send_all(context node, stream_state& s, std::uint8_t flags) {
    using store = membership::entry_store;
    membership::member_table const& table = node.table();
    store const& held = node.entries().store();
    slot at = 0;
    store::id entry = store::none; // the last one sent of the row
    std::uint32_t announced = 0;
    bool begun = false, ended = false, half = false;
    constexpr std::size_t most_per_member = 3 + limits::record + 3 + 17 + 8 * limits::accusers;
    static_assert(signatures_per_frame * most_per_member < limits::stream_frame / 2);
    while (!ended) {
        node.transport().send_frame(node, s, [&](wire::packet_writer& packet) {
            if (!begun) {
                packet.exchange_begin(flags);
                node.broadcasts().tallies().write(node, table.find(s.partner), packet);
            }
            begun = true;
            unsigned signatures = 0;
            for (; at < table.end() && signatures < signatures_per_frame; ++at) {
                member const& row = table[at];
                // The partner may have begun again below its own tombstone, and cannot know of it from others.
                if (!row.used || (row.hearsay() && row.key != s.partner) || !node.policies().offers(row, s.reason))
                    continue;
                if (!half) {
                    node.updates().write_member(node, at, packet);
                    ++announced;
                    ++signatures;
                    entry = store::none;
                }
                half = false;
                for (auto next = held.next(at, entry); next != store::none && !half; next = held.next(at, entry)) {
                    half = !held[next].erased() &&
                           (++signatures > signatures_per_frame || !node.entries().write(held[next].bytes(), packet));
                    if (!half) entry = next;
                }
                if (half) return; // the rest of its entries begins the next frame
            }
            if (at == table.end()) ended = packet.exchange_end(announced);
        });
    }
}

/// The more news an exchange has brought, the sooner the next one comes.
PEERKIT_DECL void push_pull::finish(context node, stream_state const& s) {
    notice_merge(node, s);
    ++node.counters().exchanges;
    if (!node.self().active()) return;
    std::size_t const alive = node.table().reachable();
    if (alive < 2 && s.use == purpose::exchange && s.reason == exchange_reason::join) {
        // The other side may not be admitted as a member; the refusal of its record says why.
        return on_connection_lost(node, s, error{s.refused.value_or(gossip_error::stream_refused), 0, "members"});
    }
    bool const first = !node.self().joined() && alive > 1;
    if (!first) {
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

/// Who asked to join is told that it failed.
PEERKIT_DECL void push_pull::on_connection_lost(const_context node, stream_state const& s, error why) {
    if (s.use != purpose::exchange || s.reason != exchange_reason::join) return;
    event e = node.make_event(node.self().own_slot(), event_kind::join_failed, cause::requested, {}, s.where);
    e.what = why;
    node.out().notify(e);
}

/// Whether a member came up in the last ten seconds.
PEERKIT_DECL bool push_pull::just_came(const_context node, short_id key) noexcept {
    slot const at = node.table().find(key);
    return node.is_live(at) && at != node.self().own_slot() &&
           node.now() - node.table()[at].since < std::chrono::seconds{10};
}

/// One new member is a join. A new member that brings others, to a node that was not alone, comes from another cluster.
PEERKIT_DECL void push_pull::notice_merge(const_context node, stream_state const& s) {
    if (s.brought == 0 || s.alive_before < 2 || !node.self().active() || !just_came(node, s.partner)) return;
    node.out().notify(node.make_event(node.self().own_slot(), event_kind::cluster_merged, cause::state_exchange,
                                      s.partner, s.where, s.brought + 1));
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
