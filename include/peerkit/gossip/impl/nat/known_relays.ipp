// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/known_relays.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_KNOWN_RELAYS_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_KNOWN_RELAYS_IPP

#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/gossip/detail/nat/known_relays.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL bool known_relays::contains(short_id key) const noexcept {
    return relays_.find_if([&](relay const& one) { return one.key == key; }) != nullptr;
}

PEERKIT_DECL bool known_relays::on_record(wire::record_view const& record) {
    forget(record.short_id());
    if (!record.has_capability(relay_capability)) return false;
    relays_.push_back({record.short_id(), wire::detail::hidden_block::find(record.blocks()).has_value()});
    return true;
}

PEERKIT_DECL void known_relays::forget(short_id key) noexcept {
    relays_.erase_if([&](relay const& one) { return one.key == key; });
}

PEERKIT_DECL short_id known_relays::next_for(membership::member_table const& table, short_id member,
                                             short_id after) const noexcept {
    auto const counts = [&](relay const& one) {
        return one.key != member && table[table.find(one.key)].state <= membership::member_state::suspect;
    };
    auto const place_of = [&](short_id key) {
        return word_hash::mixed(static_cast<std::uint64_t>(key) ^ static_cast<std::uint64_t>(member));
    };
    bool const all_hidden = relays_.find_if([&](relay const& one) { return !one.hidden && counts(one); }) == nullptr;
    short_id found{};
    for (relay const& one : relays_) {
        bool const follows = after == short_id{} || place_of(one.key) > place_of(after);
        bool const is_nearer = found == short_id{} || place_of(one.key) < place_of(found);
        if (follows && is_nearer && (all_hidden || !one.hidden) && counts(one)) found = one.key;
    }
    return found;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
