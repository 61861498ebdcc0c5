// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Enumerates and merges the set of departed members.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_DEPARTURES_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_DEPARTURES_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/departures.hpp>

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

[[nodiscard]] constexpr std::uint8_t flags_of(membership::departure how) noexcept {
    if (how == membership::departure::pruned) return wire::dead_flags::forced_out | wire::dead_flags::pruned;
    return how == membership::departure::forced ? wire::dead_flags::forced_out : 0;
}

[[nodiscard]] constexpr std::uint32_t fingerprint_of(departures::element const& member) noexcept {
    auto const how = static_cast<std::uint64_t>(departure_of(member.flags));
    return static_cast<std::uint32_t>(membership::fingerprint(member.key, member.incarnation, how)) + member.entries;
}

PEERKIT_DECL bool departures::is_replicated(const_context node, membership::departure how, time_point since) noexcept {
    return how != membership::departure::local && node.now() - since < node.tunables().tombstone_time;
}

// ---- Members without a row ------------------------------------------------------------------------------------------

PEERKIT_DECL bool departures::outdates(const_context node, wire::record_view const& record,
                                       bool as_departed) const noexcept {
    auto const* const known = forgotten_.find(record.short_id(), record.incarnation());
    if (known == nullptr || record.revoked()) return false;
    if (known->how == membership::departure::pruned) return true;
    // A claim that the member lives is worth a tombstone and a few attempts at contact, unless it is known to be old.
    return is_replicated(node, known->how, known->since) ? record.incarnation() < known->incarnation : as_departed;
}

PEERKIT_DECL void departures::on_inserted(context node, slot at, bool as_departed) noexcept {
    member& row = node.table()[at];
    auto const* const known = forgotten_.find(row.key, row.incarnation());
    if (known != nullptr && is_replicated(node, known->how, known->since)) {
        if (as_departed) row.since = known->since;
        if (row.state == member_state::dead) row.set_departure(std::min(known->how, membership::departure::forced));
    }
    forgotten_.erase(row.key);
}

// ---- Merging --------------------------------------------------------------------------------------------------------

PEERKIT_DECL void departures::confirm_local_verdicts(context node, slot partner) noexcept {
    if (partner == no_slot || node.table().count(member_state::dead) == 0) return;
    // Right after an outage of the whole network, the first nodes to meet agree that all others are dead.
    if (node.now() - node.table()[partner].since < 15 * node.tunables().probe_period) return;
    for (slot at = 0; at < node.table().end(); ++at) {
        member& row = node.table()[at];
        if (row.used && row.locally_dead()) row.set_departure(membership::departure::confirmed);
    }
}

PEERKIT_DECL bool departures::merge(context node, byte_view body, short_id sender) {
    auto const received = message::parse(body);
    if (!received) node.refuse_malformed();
    for (std::size_t i = 0; received && i < received->size(); ++i) merge(node, (*received)[i], sender);
    return received.has_value();
}

PEERKIT_DECL void departures::merge(context node, element const& theirs, short_id sender) {
    membership::departure const how = departure_of(theirs.flags);
    time_point const since = node.now() - std::chrono::seconds{theirs.age};
    if (theirs.incarnation > max_incarnation || !is_replicated(node, how, since)) return;
    if (theirs.key == node.self().key()) {
        if (!can_supply_record(theirs)) node.own_record().continue_above(node, theirs.incarnation);
        return;
    }

    if (slot const at = node.table().find(theirs.key); at != no_slot) {
        // A live member only becomes a suspect. Without this it might never, since witnesses need its record.
        std::uint64_t const ours = node.table()[at].incarnation();
        if (theirs.incarnation < ours || (theirs.incarnation > ours && can_supply_record(theirs))) return;
        if (theirs.incarnation > ours && node.table()[at].state == member_state::alive) {
            node.transport().send(node, at, [&](wire::packet_writer& packet) {
                (void)message::write(packet, message::kind::news, {}, std::span{&theirs, 1});
            });
        }
        return node.upcalls().on_departure(at, how, sender);
    }
    auto const* const known = forgotten_.find(theirs.key);
    // Hearsay never displaces anything, or any member could make this node forget the real departures.
    if (known == nullptr ? forgotten_.is_full()
                         : std::pair{theirs.incarnation, how} <= std::pair{known->incarnation, known->how})
        return;
    bool const is_same_departure = known != nullptr && known->incarnation == theirs.incarnation;
    forgotten_.add({theirs.key, theirs.incarnation, is_same_departure ? std::min(since, known->since) : since, how});
    node.self().count_accepted_update();
}

PEERKIT_DECL bool departures::can_supply_record(element const& theirs) noexcept {
    return (theirs.flags & element::has_record) != 0 && departure_of(theirs.flags) != membership::departure::pruned;
}

PEERKIT_DECL departures::repair departures::repair_for(const_context node, element const& theirs) const noexcept {
    if (!can_supply_record(theirs) || theirs.key == node.self().key()) return repair::none;
    if (slot const at = node.table().find(theirs.key); at != no_slot) {
        member const& row = node.table()[at];
        if (theirs.incarnation > row.incarnation()) return repair::pull_record;
        bool const differs = theirs.entries != static_cast<std::uint32_t>(node.table().entries_sum(at));
        return differs && theirs.incarnation == row.incarnation() && !row.pruned() ? repair::compare_entries
                                                                                   : repair::none;
    }
    if (theirs.entries == 0 || node.table().size() >= node.table().max_size()) return repair::none;
    auto const* const known = forgotten_.find(theirs.key);
    bool const is_current = known != nullptr && known->incarnation == theirs.incarnation &&
                            known->how != membership::departure::pruned &&
                            is_replicated(node, known->how, known->since);
    return is_current ? repair::pull_record : repair::none;
}

// ---- Enumerating ----------------------------------------------------------------------------------------------------

template <typename Visit>
void departures::for_each(const_context node, id_range range, std::size_t& position,
                          Visit const& visit) const noexcept {
    membership::member_table const& table = node.table();
    // Rounded up, so that an element never grows younger on its way.
    auto const age_of = [&](time_point since) {
        auto const seconds = std::chrono::ceil<std::chrono::seconds>(node.now() - since).count();
        return static_cast<std::uint32_t>(std::min<std::int64_t>(seconds, std::numeric_limits<std::uint32_t>::max()));
    };
    if (table.size() == table.reachable()) position = std::max<std::size_t>(position, table.end());
    while (position < table.end()) {
        auto const at = static_cast<slot>(position++);
        member const& row = table[at];
        if (!row.used || !range.contains(row.key) || row.compared() || at == node.self().own_slot() ||
            row.incarnation() > max_incarnation || !is_replicated(node, row.how_departed(), row.since))
            continue;
        auto const flags = static_cast<std::uint8_t>(flags_of(row.how_departed()) | element::has_record);
        auto const entries = static_cast<std::uint32_t>(row.pruned() ? 0 : table.entries_sum(at));
        if (!visit(element{row.key, row.incarnation(), flags, age_of(row.since), entries})) return;
    }
    while (position - table.end() < forgotten_.entries().size()) {
        auto const& known = forgotten_.entries()[position++ - table.end()];
        if (!range.contains(known.key) || known.incarnation > max_incarnation ||
            !is_replicated(node, known.how, known.since))
            continue;
        if (!visit(element{known.key, known.incarnation, flags_of(known.how), age_of(known.since)})) return;
    }
}

PEERKIT_DECL departures::summary departures::summarise(const_context node, id_range range) const noexcept {
    summary found;
    std::size_t position = 0;
    for_each(node, range, position, [&](element const& departed) {
        found.sums[range.part_of(departed.key)] += fingerprint_of(departed);
        ++found.counts[range.part_of(departed.key)];
        ++found.total;
        return true;
    });
    return found;
}

PEERKIT_DECL departures::batch departures::next_batch(const_context node, id_range range, message const* known,
                                                      std::size_t& position) const noexcept {
    batch found;
    for_each(node, range, position, [&](element const& ours) {
        for (std::size_t i = 0; known != nullptr && i < known->size(); ++i) {
            if (element const theirs = (*known)[i]; theirs.key == ours.key) {
                if (fingerprint_of(theirs) == fingerprint_of(ours)) return true;
            }
        }
        found.elements[found.size++] = ours;
        return !found.is_full();
    });
    return found;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
