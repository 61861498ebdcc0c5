// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which of two views of a member wins. All nodes decide alike, so updates can be applied in any order.
#ifndef PEERKIT_GOSSIP_MEMBERS_PRECEDENCE_HPP
#define PEERKIT_GOSSIP_MEMBERS_PRECEDENCE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// What a node believes about a member: its own row, or another node's accusation.
struct belief {
    std::uint64_t incarnation = 0;
    member_state state = member_state::alive;
    departure how = departure::confirmed; ///< meaningless for a live member
};

/// How an accusation relates to this node's row.
enum class ruling : std::uint8_t {
    stale,     ///< the member has refuted it
    unproven,  ///< this node lacks the record that it refers to
    accuses,   ///< the member is live at that incarnation
    advances,  ///< the member has departed, and the accusation is more final
    outranked, ///< the member has departed, and this node's view is more final
    known,
};

/// @param claim its state is `suspect` or `dead`
[[nodiscard]] constexpr ruling judge(belief const& held, belief const& claim) noexcept {
    if (claim.incarnation != held.incarnation)
        return claim.incarnation < held.incarnation ? ruling::stale : ruling::unproven;
    if (held.state <= member_state::suspect) return ruling::accuses;
    if (claim.state != member_state::dead) return ruling::known;
    // Forcing out a member that has left changes nothing.
    bool const is_moot = held.state == member_state::left && claim.how == departure::forced;
    departure const how = is_moot ? departure::confirmed : claim.how;
    if (how == held.how) return ruling::known;
    return how > held.how ? ruling::advances : ruling::outranked;
}

/// Breaks the tie between two records with the same incarnation. A departure wins, and then a revocation that names no
/// successor, because a thief can name one too. Otherwise the greater bytes win.
[[nodiscard]] inline bool wins_tie(wire::record_view const& record, wire::record_view const& held,
                                   member_state held_state) noexcept {
    if (record.left() != (held_state == member_state::left)) return record.left();
    bool const names_successor = static_cast<bool>(record.successor());
    if (names_successor != static_cast<bool>(held.successor())) return !names_successor;
    return std::lexicographical_compare(held.bytes().begin(), held.bytes().end(), record.bytes().begin(),
                                        record.bytes().end());
}

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
