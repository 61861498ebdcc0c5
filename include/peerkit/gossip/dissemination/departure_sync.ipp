// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of `digest_sync` that compares the departed members.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_DEPARTURE_SYNC_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_DEPARTURE_SYNC_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/digest_sync.hpp>
#include <peerkit/gossip/dissemination/digest_sync.ipp>

#include <array>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A node that knows of no departure sends nothing. It learns of them when it is asked in turn.
PEERKIT_DECL void digest_sync::write_departure_sums(const_context node, wire::packet_writer& packet) noexcept {
    auto const ours = node.departures().summarise(node, {});
    if (ours.total != 0) (void)departures::message::write(packet, {}, ours.sums);
}

PEERKIT_DECL void digest_sync::compare_departures(context node, byte_view body, response_state& to) {
    auto const theirs = departures::message::parse(body);
    if (!theirs) return node.refuse_malformed();
    if (theirs->type() == departures::message::kind::news) return repair_departed(node, *theirs, to);
    // The other steps scan the whole table, so they are rate limited.
    if (!node.try_spend(to.from, to.budget)) return node.refuse(gossip_error::comparison_over_budget);
    if (theirs->type() == departures::message::kind::sums) return narrow_departures(node, *theirs, to);

    repair_departed(node, *theirs, to);
    std::size_t position = 0;
    for (std::size_t sent = 0; sent < max_departure_messages; ++sent) {
        auto const news = node.departures().next_batch(node, theirs->range(), &*theirs, position);
        if (news.size == 0) return;
        send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            (void)departures::message::write(packet, departures::message::kind::news, theirs->range(), news.view());
        });
    }
}

/// Lists our departed members in some of the parts that differ, or splits those parts further.
PEERKIT_DECL void digest_sync::narrow_departures(context node, departures::message const& theirs, response_state& to) {
    using id_range = departures::id_range;
    auto const respond = [&](id_range range, std::size_t count) {
        send(node, wire::digest_kind::repair, to, [&](wire::packet_writer& packet) {
            if (count > departures::message::max_members && range.bits < id_range::max_bits)
                return void(departures::message::write(packet, range, node.departures().summarise(node, range).sums));
            std::size_t position = 0;
            auto const all = node.departures().next_batch(node, range, nullptr, position);
            (void)departures::message::write(packet, departures::message::kind::question, range, all.view());
        });
    };
    auto const ours = node.departures().summarise(node, theirs.range());
    std::size_t sent = 0;
    // Start anywhere, so that parts which cannot be repaired do not hide the others.
    for (unsigned i = 0; i < id_range::parts && sent < max_departure_messages; ++i) {
        auto const part = static_cast<unsigned>((to.salt / spot_check_ratio + i) % id_range::parts);
        if (ours.sums[part] == theirs.sum(part)) continue;
        if (ours.total <= departures::message::max_members / 2) return respond(theirs.range(), ours.total);
        respond(theirs.range().part(part), ours.counts[part]);
        ++sent;
    }
}

/// Asks for the records and entries that the partner's list has shown to differ.
PEERKIT_DECL void digest_sync::repair_departed(context node, departures::message const& theirs, response_state& to) {
    std::array<wire::pulled, departures::message::max_members> to_pull{};
    std::array<slot, departures::message::max_members> to_compare{};
    std::size_t pulls = 0, comparisons = 0;
    for (std::size_t i = 0; i < theirs.size(); ++i) {
        auto const next_step = node.departures().repair_for(node, theirs[i]);
        slot const at = node.table().find(theirs[i].key);
        if (next_step == departures::repair::pull_record)
            to_pull[pulls++] = {theirs[i].key, at == no_slot ? 0 : node.table()[at].incarnation()};
        // The partner answers our marks with its own, so only one side needs to begin.
        if (next_step == departures::repair::compare_entries && theirs.type() == departures::message::kind::question)
            to_compare[comparisons++] = at;
    }
    send_records(node, {}, std::span{to_pull}.first(pulls), std::span{to_compare}.first(comparisons), to);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
