// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses among the members that died or left, so that protocol cost does not grow with a cluster's history.
#ifndef PEERKIT_GOSSIP_MEMBERS_TOMBSTONES_HPP
#define PEERKIT_GOSSIP_MEMBERS_TOMBSTONES_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// Whether `a` entered its current state after `b`. Ties are broken, so that every standard library sorts alike.
[[nodiscard]] inline bool is_newer(member_table const& table, slot a, slot b) noexcept {
    return table[a].since != table[b].since ? table[a].since > table[b].since : a < b;
}

/// Replaces the contents of `slots` with the members in `state`, starting with the one that entered it last.
inline void list_newest_first(member_table const& table, member_state state, plain_vector<slot>& slots) {
    slots.clear();
    if (table.count(state) == 0) return;
    table.for_each([&](slot at, member const& row) {
        if (row.state == state) slots.push_back(at);
    });
    std::sort(slots.begin(), slots.end(), [&](slot a, slot b) { return is_newer(table, a, b); });
}

/// Iterates over the members to send to `partner` in a state exchange, in this order:
///
/// 1. This node, and all revocations: a live member may be admitted only as the successor that one of them names.
/// 2. The live members.
/// 3. The `max_tombstones` members that died last, which the partner needs to heal a partition, and as many that left.
///    Older and second-hand ones are included only if they have entries, which stay readable until their owner is
///    forgotten. The others travel without their records; see `gossip::detail::departures`.
///
/// Pruned tombstones and local verdicts are left out. The partner always gets its own tombstone: it may have restarted
/// below that incarnation, and has no other way to find out.
///
/// The table must not change during the iteration. Only a table with more tombstones than the limit causes allocations.
class exchange_cursor {
public:
    exchange_cursor(member_table const& table, slot self, short_id partner, std::size_t max_tombstones)
        : table_{&table}, self_{self}, partner_{partner},
          dead_cutoff_{cutoff(table, member_state::dead, max_tombstones)},
          left_cutoff_{cutoff(table, member_state::left, max_tombstones)} {}

    /// Returns the next member, or `no_slot` after the last.
    [[nodiscard]] slot next() noexcept {
        for (; pass_ != omitted; ++pass_, position_ = 0) {
            while (position_ < table_->end()) {
                if (slot const at = position_++; pass_of(at) == pass_) return at;
            }
        }
        return no_slot;
    }

private:
    enum pass : std::uint8_t { self_and_revocations, live_members, tombstones, omitted };

    /// The newest tombstone in `state` that exceeds the limit, or `no_slot` if all are within it.
    [[nodiscard]] static slot cutoff(member_table const& table, member_state state, std::size_t limit) {
        if (table.count(state) <= limit) return no_slot;
        plain_vector<slot> slots;
        list_newest_first(table, state, slots);
        slots.erase_if([&](slot at) { return table[at].hearsay() || table[at].revoked(); });
        return slots.size() > limit ? slots[limit] : no_slot;
    }

    [[nodiscard]] pass pass_of(slot at) const noexcept {
        member const& row = (*table_)[at];
        if (!row.used) return omitted;
        if (at == self_ || row.revoked()) return self_and_revocations;
        if (row.state <= member_state::suspect) return live_members;
        if (row.key == partner_) return tombstones;
        if (row.locally_dead() || row.pruned()) return omitted;
        if (table_->entries_sum(at) != 0) return tombstones;
        if (row.hearsay()) return omitted;
        slot const too_old = row.state == member_state::dead ? dead_cutoff_ : left_cutoff_;
        return too_old == no_slot || is_newer(*table_, at, too_old) ? tombstones : omitted;
    }

    member_table const* table_;
    slot self_;
    short_id partner_;
    slot dead_cutoff_;
    slot left_cutoff_;
    std::uint8_t pass_ = self_and_revocations;
    slot position_ = 0;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
