// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that offer to relay, and the order in which to try them.
#ifndef PEERKIT_GOSSIP_NAT_KNOWN_RELAYS_HPP
#define PEERKIT_GOSSIP_NAT_KNOWN_RELAYS_HPP

#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Ranks the relays for each member by rendezvous hashing. Every node computes the same order, so the load spreads
/// evenly, and a node can predict the relays of a member whose record does not name them. Empty in most clusters.
class known_relays {
public:
    [[nodiscard]] bool empty() const noexcept { return relays_.empty(); }
    [[nodiscard]] bool contains(short_id key) const noexcept {
        return relays_.find_if([&](entry const& relay) { return relay.key == key; }) != nullptr;
    }

    /// Call for another member's new record. Returns whether the member is a relay.
    bool on_record(wire::record_view const& record) {
        forget(record.short_id());
        if (!record.has_capability(relay_capability)) return false;
        relays_.push_back({record.short_id(), wire::detail::hidden_block::find(record.blocks()).has_value()});
        return true;
    }
    void forget(short_id key) noexcept {
        relays_.erase_if([&](entry const& relay) { return relay.key == key; });
    }

    /// Returns the live relay that follows `after` in `member`'s order, or zero at the end. A zero `after` gives the
    /// first one. Relays that are behind NAT themselves are used only if there is no other.
    [[nodiscard]] short_id next_for(membership::member_table const& table, short_id member,
                                    short_id after = {}) const noexcept {
        auto const is_usable = [&](entry const& relay) {
            return relay.key != member && table[table.find(relay.key)].state <= membership::member_state::suspect;
        };
        auto const rank = [&](short_id key) {
            return word_hash::mixed(static_cast<std::uint64_t>(key) ^ static_cast<std::uint64_t>(member));
        };
        bool const all_behind_nat =
            relays_.find_if([&](entry const& relay) { return !relay.behind_nat && is_usable(relay); }) == nullptr;
        short_id next{};
        for (entry const& relay : relays_) {
            bool const follows = after == short_id{} || rank(relay.key) > rank(after);
            bool const is_nearer = next == short_id{} || rank(relay.key) < rank(next);
            if (follows && is_nearer && (all_behind_nat || !relay.behind_nat) && is_usable(relay)) next = relay.key;
        }
        return next;
    }

private:
    struct entry {
        short_id key{};
        bool behind_nat = false;
    };

    membership::detail::plain_vector<entry> relays_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
