// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that need a signature on each broadcast.
#ifndef PEERKIT_GOSSIP_MESSAGING_UNBATCHED_MEMBERS_HPP
#define PEERKIT_GOSSIP_MESSAGING_UNBATCHED_MEMBERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/detail/broadcast_batch.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/detail/user_message.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Tracks the members whose record does not declare that they read batches: release 0.4 and minimal clients. It has at
/// most one entry per row of the member table, and none in a cluster that is fully upgraded.
class unbatched_members {
public:
    struct entry {
        membership::slot at = membership::no_slot;
        time_point started{};                 ///< estimated start of its session; it needs no earlier broadcast
        wire::broadcast_range offer_cursor{}; ///< the last range of this node's batches that it was offered
    };

    /// Call for each record that the table stores. `started` counts only if the session is new.
    void on_record(membership::slot at, wire::record_view const& record, bool is_new_session, time_point started) {
        byte_view const blocks = record.blocks();
        // A record without a run key is a registry's copy, which has no blocks and cannot be sent anything.
        bool const is_unbatched = !record.left() && wire::find_block(blocks, wire::run_block::type) &&
                                  !wire::find_block(blocks, wire::detail::batch_layout::block_type);
        std::size_t const index = place(at);
        if (index == entries_.size() || entries_[index].at != at) {
            if (is_unbatched) entries_.insert(index, {at, started});
        } else if (!is_unbatched) {
            entries_.erase(&entries_[index]);
        } else if (is_new_session) {
            entries_[index] = {at, started};
        }
    }

    /// Null if the member reads batches.
    [[nodiscard]] entry const* find(membership::slot at) const noexcept {
        std::size_t const index = place(at);
        return index < entries_.size() && entries_[index].at == at ? &entries_[index] : nullptr;
    }

    /// Whether any of them is live, or was declared dead after `since` and may only be cut off.
    [[nodiscard]] bool any(membership::member_table const& table, time_point since) const noexcept {
        return std::any_of(entries_.begin(), entries_.end(), [&](entry const& e) {
            return is_live(table[e.at]) || (table[e.at].used && table[e.at].since > since);
        });
    }

    /// Returns the live ones in rotation, or null if there is none.
    [[nodiscard]] entry* next_live(membership::member_table const& table) noexcept {
        for (std::size_t tries = 0; tries < entries_.size(); ++tries) {
            entry& candidate = entries_[turn_++ % entries_.size()];
            if (is_live(table[candidate.at])) return &candidate;
        }
        return nullptr;
    }

private:
    [[nodiscard]] static bool is_live(membership::member const& row) noexcept {
        return row.used && row.state <= membership::member_state::suspect;
    }
    [[nodiscard]] std::size_t place(membership::slot at) const noexcept {
        auto const is_before = [&](entry const& e) { return e.at < at; };
        return static_cast<std::size_t>(std::partition_point(entries_.begin(), entries_.end(), is_before) -
                                        entries_.begin());
    }

    membership::detail::plain_vector<entry> entries_; ///< by slot; a freed row keeps its entry until it is reused
    std::size_t turn_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
